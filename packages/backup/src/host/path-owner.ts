/**
 * Decides with whose rights files below a path may be changed. The user who owns a folder can replace everything in it by links at
 * any moment, so a process with more rights than that user must not follow such a path.
 */
import { shellWord } from "@ovnha/client/util/shell-word";

/** One folder or link on the way from `/` to a folder, as lstat(2) reports it. */
export interface PathPart {
  readonly path: string;
  /** `st_mode`: type and permission bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Users and groups that the caller trusts, so they may change the path. */
export interface Trusted {
  readonly uids: ReadonlySet<number>;
  readonly gids: ReadonlySet<number>;
}

export type PathVerdict =
  /** Only trusted users can change any name on the path. */
  | { readonly kind: "trusted" }
  /** A symbolic link that only trusted users can change: follow it, and check the path again. */
  | { readonly kind: "link"; readonly at: string }
  /** From the folder `base` on, this user can replace every name. */
  | { readonly kind: "owned"; readonly base: string; readonly uid: number; readonly gid: number }
  | { readonly kind: "refused"; readonly reason: string; readonly remedy: string };

const TYPE = 0o170000;
const LINK = 0o120000;
const STICKY = 0o1000;

/** Checks who can change the names on a path. `parts`: `/`, `/var`, `/var/lib`, …; files are changed in the last one. */
export function checkPath(parts: readonly PathPart[], { uids, gids }: Trusted): PathVerdict {
  for (const [index, { path, mode, uid, gid }] of parts.entries()) {
    const isLink = (mode & TYPE) === LINK;
    if (!uids.has(uid)) {
      if (!isLink) return { kind: "owned", base: path, uid, gid };
      return {
        kind: "refused",
        reason: `${path} is unsafe, because it is a symbolic link that user ${uid} can redirect`,
        remedy: "use a path without symbolic links",
      };
    }
    if (isLink) return { kind: "link", at: path };
    const others = (mode & 0o002) !== 0 ? "every user" : undefined;
    const writers = others ?? ((mode & 0o020) !== 0 && !gids.has(gid) ? `group ${gid}` : undefined);
    // In a sticky folder, users can rename only what is theirs; in the last one, they could add links under our names.
    const isSafe = writers === undefined || ((mode & STICKY) !== 0 && index < parts.length - 1);
    if (!isSafe)
      return {
        kind: "refused",
        reason: `${path} is unsafe, because ${writers} can write to it and replace its files with links`,
        // The server may need this right until the folder belongs to its user.
        remedy: `make the database server's user the owner, and then remove the write permission: chown USER ${shellWord(path)} && chmod ${others === undefined ? "g" : "o"}-w ${shellWord(path)}`,
      };
  }
  return { kind: "trusted" };
}

/** Returns `/`, `/a` and `/a/b` for `/a/b`. */
export function pathParts(path: string): string[] {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  return ["/", ...names.map((_, index) => `/${names.slice(0, index + 1).join("/")}`)];
}

/**
 * Returns the path with the link at `at` replaced by its target. Undefined if the target has `..` after a name: this name can be a
 * link itself, so the text does not show where the path leads.
 */
export function followLink(path: string, at: string, target: string): string | undefined {
  const folders = target.startsWith("/") ? [] : at.split("/").slice(1, -1);
  const names = target.split("/").filter((name) => name !== "" && name !== ".");
  while (names[0] === "..") {
    names.shift();
    folders.pop();
  }
  if (names.includes("..")) return undefined;
  return `/${[...folders, ...names].join("/")}${path.slice(at.length)}`;
}
