/** Files of the operator's machine that decide what a restore does: only trusted users may have written them. */
import { constants } from "node:fs";
import { lstat, mkdir, open, readlink } from "node:fs/promises";
import { resolve } from "node:path";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { PlanError } from "../error.ts";
import { commandText } from "../text.ts";
import { checkPath, followLink, ioError, type PathPart, pathParts, type Trusted } from "@ovnha/backup/internal";

/** This user, root, and the user who called sudo. */
function trustedHere(): Trusted {
  const ids = (own: number | undefined, sudo: string | undefined): Set<number> => {
    const isSudo = process.getuid?.() === 0 && sudo !== undefined && /^\d+$/.test(sudo);
    return new Set([0, ...(own === undefined ? [] : [own]), ...(isSudo ? [Number(sudo)] : [])]);
  };
  const { SUDO_UID, SUDO_GID } = process.env;
  return { uids: ids(process.getuid?.(), SUDO_UID), gids: ids(process.getgid?.(), SUDO_GID) };
}

/**
 * Reads a file that another user could not have written. Undefined if it does not exist.
 *
 * @throws PlanError `REFUSED` if another user owns it or may write it, `LIMIT`, `IO`
 */
export async function readOwn(path: string, bytesMax: number): Promise<string | undefined> {
  const trusted = trustedHere();
  const refuse = (what: string): PlanError =>
    new PlanError("REFUSED", `${path} ${what}, so ovnha does not trust the file`, {
      path,
      remedy:
        "run ovnha as the user who created the file. Alternatively, review its content and take ownership: " +
        `chown ${process.getuid?.() ?? 0} ${commandText([path])} && chmod go-w ${commandText([path])}`,
    });
  // A named pipe would block the process until another one writes to it.
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  const file = await open(path, flags).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error.code === "ELOOP" ? refuse("is a symbolic link") : ioError(error, path);
  });
  if (file === undefined) return undefined;
  try {
    const stat = await file.stat();
    const { uid, gid, mode, size } = stat;
    if (!stat.isFile()) throw refuse("is not a regular file");
    if (!trusted.uids.has(uid)) throw refuse(`belongs to user ${uid}`);
    if ((mode & 0o002) !== 0 || ((mode & 0o020) !== 0 && !trusted.gids.has(gid)))
      throw refuse(`can be written by other users (mode 0${(mode & 0o777).toString(8)})`);
    if (size > bytesMax)
      throw new PlanError(
        "LIMIT",
        `${path} is too large: ${formatBytes(size)} (the limit is ${formatBytes(bytesMax, Math.floor)})`,
        { path },
      );
    return await file.readFile("utf8");
  } finally {
    await file.close();
  }
}

/** Makes a folder for this user alone, or checks the one that exists. @throws PlanError `REFUSED`, `IO` */
export async function makeOwnFolder(folder: string): Promise<void> {
  await requireOwnFolder(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 }).catch((error: unknown) => {
    throw ioError(error, folder);
  });
  await requireOwnFolder(folder);
}

const LINKS_MAX = 40;

/**
 * Refuses a folder that another user could exchange for a link while this process writes into it. Parts of the path that do
 * not exist yet are ignored.
 *
 * @throws PlanError `REFUSED`, `IO`
 */
async function requireOwnFolder(folder: string): Promise<void> {
  let path = resolve(folder);
  for (let links = 0; links < LINKS_MAX; links++) {
    const verdict = checkPath(await lookAt(path), trustedHere());
    if (verdict.kind === "trusted") return;
    if (verdict.kind === "link") {
      const next = followLink(path, verdict.at, await readlink(verdict.at));
      if (next === undefined) break;
      path = next;
      continue;
    }
    const reason = verdict.kind === "refused" ? verdict.reason : `${verdict.base} belongs to user ${verdict.uid}`;
    throw new PlanError("REFUSED", `cannot use ${folder} as the work directory: ${reason}`, {
      path: folder,
      remedy: "use --work to choose a directory that only you can modify, such as one under /var/lib/ovnha",
    });
  }
  throw new PlanError("IO", `cannot resolve ${folder}: too many levels of symbolic links`, { path: folder });
}

async function lookAt(path: string): Promise<PathPart[]> {
  const found: PathPart[] = [];
  // Kubernetes often makes the top of a volume writable for everyone, but the chart's pod has only one user.
  const parts = pathParts(path).filter((part) => part !== process.env["OVNHA_PRIVATE_VOLUME"]);
  for (const part of parts) {
    const stat = await lstat(part).catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return undefined;
      throw ioError(error, part);
    });
    if (stat === undefined) {
      // This process will make it.
      found.push({ path: part, mode: 0o040700, uid: 0, gid: 0 });
      break;
    }
    found.push({ path: part, mode: stat.mode, uid: stat.uid, gid: stat.gid });
  }
  return found;
}
