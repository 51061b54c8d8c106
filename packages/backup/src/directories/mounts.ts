/** Finds the file system of a folder in `/proc/self/mountinfo` (proc_pid_mountinfo(5)). */

export interface Mount {
  readonly id: number;
  readonly parentId: number;
  /** Where it is mounted. */
  readonly mountPoint: string;
  /** The folder of the file system that is mounted there. Other than `/` for a bind mount. */
  readonly root: string;
  readonly type: string;
  readonly source: string;
  readonly readOnly: boolean;
  /** The file system itself is read-only, as after a disk error. In a sandbox or a container, only the mount is. */
  readonly isFileSystemReadOnly?: true;
  /** Where an overlay stores its changes. In a container, this is a path of the host. */
  readonly upperDirectory?: string | undefined;
}

const IN_MEMORY = "is in memory";

/**
 * A pod cannot see the host's mounts, so the path of an overlay's upper layer has to decide. /run is a tmpfs, but live systems
 * also mount their persistent partition below it.
 */
const HOST_RAM_PATH = /^\/(run|dev\/shm)\/(?!.*persisten)/;

/** File systems whose content is lost by a reboot, or when the container is replaced. */
const VOLATILE: Readonly<Record<string, string>> = {
  tmpfs: IN_MEMORY,
  ramfs: IN_MEMORY,
  devtmpfs: IN_MEMORY,
  rootfs: IN_MEMORY,
  overlay: "is the writable layer of a container or of a live image",
  overlayfs: "is the writable layer of a container or of a live image",
  aufs: "is the writable layer of a container or of a live image",
};

/** ovsdb-server needs locks and fsync, which depend on the file server here. */
const NETWORK = new Set(["nfs", "nfs4", "cifs", "smb3", "9p", "fuse.glusterfs", "ceph", "fuse.sshfs"]);

/** Returns whether file systems of this type keep their files in RAM. */
export function isInMemory(type: string): boolean {
  return VOLATILE[type] === IN_MEMORY;
}

export type MountKind = "persistent" | "volatile" | "network" | "read-only";

/** Decides whether files on a mount survive a reboot, with the reason. */
export function classifyMount(mount: Mount): { readonly kind: MountKind; readonly reason: string } {
  const volatile = Object.hasOwn(VOLATILE, mount.type) ? VOLATILE[mount.type] : undefined;
  if (volatile !== undefined)
    return { kind: "volatile", reason: `${mount.type}, mounted on ${mount.mountPoint}, ${volatile}` };
  if (mount.readOnly)
    return { kind: "read-only", reason: `${mount.type}, mounted on ${mount.mountPoint}, is read-only` };
  if (NETWORK.has(mount.type))
    return { kind: "network", reason: `${mount.type}, mounted on ${mount.mountPoint}, is a network file system` };
  return { kind: "persistent", reason: `${mount.type}, mounted on ${mount.mountPoint}` };
}

/** Spaces, tabs, line feeds and backslashes are written as three octal digits. */
function unescapeOctal(text: string): string {
  if (!text.includes("\\")) return text;
  return text.replace(/\\([0-7]{3})/g, (_whole, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
}

/** Parses `mountinfo`, and ignores invalid lines. */
export function parseMounts(text: string): Mount[] {
  const mounts: Mount[] = [];
  for (const line of text.split("\n")) {
    const [before, after] = line.split(" - ", 2);
    const [id, parentId, , root, mountPoint, options] = before?.split(" ") ?? [];
    const [type, source, superOptions] = after?.split(" ") ?? [];
    if (mountPoint === undefined || root === undefined || options === undefined || type === undefined) continue;
    const upperDirectory = /(?:^|,)upperdir=([^,]+)/.exec(superOptions ?? "")?.[1];
    const isFileSystemReadOnly = (superOptions ?? "").split(",").includes("ro");
    mounts.push({
      id: Number(id),
      parentId: Number(parentId),
      mountPoint: unescapeOctal(mountPoint),
      root: unescapeOctal(root),
      type,
      source: unescapeOctal(source ?? ""),
      readOnly: options.split(",").includes("ro") || isFileSystemReadOnly,
      ...(isFileSystemReadOnly && { isFileSystemReadOnly }),
      ...(upperDirectory !== undefined && { upperDirectory: unescapeOctal(upperDirectory) }),
    });
  }
  return mounts;
}

/** Returns the mount of a path without symbolic links: the one with the longest mount point; of equal ones, the last. */
export function mountOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  let best: Mount | undefined;
  for (const mount of mounts) {
    const at = mount.mountPoint;
    if (at !== "/" && path !== at && !path.startsWith(`${at}/`)) continue;
    if (best === undefined || at.length >= best.mountPoint.length) best = mount;
  }
  return best;
}

/** Describes the mount of a path without symbolic links, if files that are written there stay in RAM. */
export function describeRamMount(path: string, mounts: readonly Mount[]): string | undefined {
  const mount = mountOf(path, mounts);
  if (mount === undefined) return undefined;
  const { type, mountPoint, upperDirectory } = mount;
  if (isInMemory(type)) return `${type} mounted on ${mountPoint}`;
  if (upperDirectory === undefined) return undefined;
  const upper = mountOf(upperDirectory, mounts);
  const isVisible = upper !== undefined && upper !== mount && upper.mountPoint !== "/";
  const isInRam = isVisible ? isInMemory(upper.type) : HOST_RAM_PATH.test(upperDirectory);
  return isInRam ? `an overlay on ${mountPoint} that writes to ${upperDirectory}` : undefined;
}
