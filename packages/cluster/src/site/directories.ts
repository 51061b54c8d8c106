/** What the directories of a layout must be like: their owner, their permissions and their free space. */
import type { DirectoryRule } from "./profile.ts";

const MEBI = 1024 * 1024;
/** Enough for the file, its copy during a compaction, and one day of growth. */
const FREE_DATABASES = 512 * MEBI;
const NOT_FOR_OTHERS = 0o022;

export const ROOT = { user: "root", group: "root" } as const;

export const databaseDirectory = (path: string, owner?: DirectoryRule["owner"]): DirectoryRule => ({
  path,
  holds: "databases",
  persistent: true,
  required: true,
  owner,
  forbiddenMode: NOT_FOR_OTHERS,
  freeBytesMin: FREE_DATABASES,
});

export const nodeDatabase = (path: string, required = false): DirectoryRule => ({
  ...databaseDirectory(path),
  holds: "node database",
  required,
  freeBytesMin: 64 * MEBI,
});

/** Never required: after a boot it does not exist until the start script creates it, and the check runs before that script. */
export const runDirectory = (path: string): DirectoryRule => ({
  path,
  holds: "run files",
  persistent: false,
  required: false,
  forbiddenMode: 0o002,
  freeBytesMin: 1 * MEBI,
});

export const tlsDirectory = (path: string): DirectoryRule => ({
  path,
  holds: "tls",
  persistent: true,
  required: false,
  forbiddenMode: NOT_FOR_OTHERS,
  freeBytesMin: 0,
});

export const cniDirectory = (...files: readonly string[]): DirectoryRule => ({
  path: "/etc/cni/net.d",
  holds: "cni configuration",
  persistent: true,
  required: false,
  forbiddenMode: NOT_FOR_OTHERS,
  freeBytesMin: 1 * MEBI,
  expected: {
    anyOf: files,
    why: "if the OVN databases are down, repair them first. Then check this node's CNI agent pod, which writes the CNI configuration file once it is ready",
  },
});
