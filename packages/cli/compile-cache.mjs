// Node.js runs what it finds in its compile cache, and the command often runs as root. The cache is therefore used only in a
// directory that no other user can change. Node.js's default directory is in /tmp, where anyone could create it first.
import { mkdirSync, realpathSync, statSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { basename, dirname, isAbsolute, join } from "node:path";

const WRITABLE_BY_OTHERS = 0o022;
const OPEN_TO_OTHERS = 0o077;
const STICKY = 0o1000;

/** Keeps compiled code in `ovnha` under the user's cache directory. Does nothing if that directory is unsafe or unusable. */
export function enablePrivateCompileCache({ XDG_CACHE_HOME, HOME = "", NODE_DISABLE_COMPILE_CACHE }) {
  const caches = XDG_CACHE_HOME || join(HOME, ".cache");
  if (NODE_DISABLE_COMPILE_CACHE !== undefined || !isAbsolute(caches)) return;
  try {
    const directory = ensureDirectory(join(ensureDirectory(caches), "ovnha"));
    const { uid, mode } = statSync(directory);
    if (uid === process.geteuid() && (mode & OPEN_TO_OTHERS) === 0) enableCompileCache(directory);
  } catch {
    // Without the cache, the command only starts more slowly.
  }
}

/**
 * Creates a directory if its parent exists, and returns its real path. Throws if another user could replace it. The parent is
 * checked first, so that `sudo -E` leaves no directory of root in a user's home.
 */
function ensureDirectory(path) {
  mkdirSync(join(protectedPath(dirname(path)), basename(path)), { recursive: true, mode: 0o700 });
  return protectedPath(path);
}

/** Returns the real path of a directory. Throws if a user other than root and this one could replace it, or an entry in it. */
function protectedPath(path) {
  const real = realpathSync.native(path);
  for (let directory = real; ; directory = dirname(directory)) {
    const { uid, mode } = statSync(directory);
    const isShared = (mode & WRITABLE_BY_OTHERS) !== 0 && (mode & STICKY) === 0;
    if (isShared || (uid !== 0 && uid !== process.geteuid())) throw new Error(`another user can change ${directory}`);
    if (directory === dirname(directory)) return real;
  }
}
