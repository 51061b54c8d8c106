/** How much of a file system's free space a user can write to. */

/** The fields of statfs(2) that describe free space. */
export type FileSystemSpace = {
  /** The magic number of the file system type. */
  readonly type: number;
  readonly bsize: number;
  readonly blocks: number;
  readonly bfree: number;
  readonly bavail: number;
};

/** The format with which `stat -f` prints a {@link FileSystemSpace}. */
export const SPACE_FORMAT = "%t:%S:%b:%f:%a";

const EXT_MAGIC = 0xef53;
/**
 * ext4 reports some blocks as free that not even root can use: 2 % of the device, and at most 4096 blocks (`reserved_clusters`
 * in sysfs). statfs(2) leaves the metadata out of the size, so the share is rounded up.
 */
const KERNEL_SHARE = 0.03;
const KERNEL_BLOCKS_MAX = 4096;

/** Parses the output of `stat -f` with {@link SPACE_FORMAT}. */
export function parseSpace(text: string): FileSystemSpace {
  const [type = "", ...counts] = text.trim().split(":");
  const [bsize = 0, blocks = 0, bfree = 0, bavail = 0] = counts.map(Number);
  return { type: Number.parseInt(type, 16), bsize, blocks, bfree, bavail };
}

/** Returns the bytes that a user can still write. ext2, ext3 and ext4 reserve blocks for root, by default 5 %. */
export function usableBytes({ type, bsize, blocks, bfree, bavail }: FileSystemSpace, isRoot: boolean): number {
  if (!isRoot || type !== EXT_MAGIC) return bavail * bsize;
  const kernelBlocks = Math.min(Math.ceil(blocks * KERNEL_SHARE), KERNEL_BLOCKS_MAX);
  return Math.max(bavail, bfree - kernelBlocks) * bsize;
}
