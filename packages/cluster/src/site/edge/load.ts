/** Finds and reads the site file. It can name commands, so a file that other users can write is refused. */
import { constants, type Stats } from "node:fs";
import { open } from "node:fs/promises";
import { homedir } from "node:os";
import { join, normalize, resolve } from "node:path";
import { textOfBytes, withUnixLines } from "@ovnha/client/util/text";
import { archiveOf } from "@ovnha/dbfile/internal";
import { shellWord } from "@ovnha/client/util/shell-word";
import { ClusterError } from "../../error.ts";
import { parseSite } from "../parse.ts";
import type { Site } from "../site.ts";
import { isStoredCopy, repairStoredCopy } from "../stored-copy.ts";

const SITE_BYTES_MAX: number = 1024 * 1024;

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: "does not exist",
  EACCES: "cannot be read by this user",
  EISDIR: "is a directory",
  ENOTDIR: "does not exist, because part of its path is not a directory",
};

/**
 * The places where a site file is searched, in this order: `$OVNHA_SITE`, the user's configuration folder, `/etc/ovnha`.
 * The current folder is not one of them: it may belong to another user.
 */
export function siteFiles(environment: Readonly<Record<string, string | undefined>>): string[] {
  const { OVNHA_SITE: own, XDG_CONFIG_HOME: config } = environment;
  if (own !== undefined && own !== "") return [own];
  const user = config?.startsWith("/") ? config : join(homedir(), ".config");
  return [join(user, "ovnha", "site.yaml"), "/etc/ovnha/site.yaml"];
}

/**
 * Reads a site file.
 * @throws ClusterError `INVALID_CONFIG` with the path, the reason and the remedy.
 */
export async function readSite(path: string): Promise<Site> {
  return { ...parseSite(await readSiteText(path), path), path: resolve(path) };
}

/** Reads a site file without parsing it. @throws as `readSite` does */
export async function readSiteText(path: string): Promise<string> {
  return (await readTrusted(path)) ?? "";
}

/** Reads the first site file that exists. Returns undefined if there is none; `$OVNHA_SITE` must exist. */
export async function findSite(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Promise<Site | undefined> {
  const isNamed = (environment["OVNHA_SITE"] ?? "") !== "";
  for (const path of siteFiles(environment)) {
    const text = await readTrusted(path, !isNamed);
    if (text !== undefined) return { ...parseSite(text, path), path: resolve(path) };
  }
  return undefined;
}

async function readTrusted(path: string, isOptional = false): Promise<string | undefined> {
  const invalid = (what: string, cause?: unknown): ClusterError =>
    new ClusterError("INVALID_CONFIG", `${path} ${what}`, { cause });
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const chunk of trustedPieces(path, invalid)) {
      if (bytes > SITE_BYTES_MAX) break;
      chunks.push(chunk);
      bytes += chunk.length;
    }
  } catch (cause) {
    if (cause instanceof ClusterError) throw cause;
    const { code = "", message } = cause as NodeJS.ErrnoException;
    if (code === "ENOENT" && isOptional) return undefined;
    const remedy =
      code === "EACCES"
        ? "run ovnha as root or as the file's owner"
        : "check the path, or create a site file with `ovnha init`";
    throw invalid(`${CAUSES[code] ?? `cannot be read: ${message}`}; ${remedy}`, cause);
  }
  if (bytes > SITE_BYTES_MAX)
    throw invalid(
      `is larger than the ${SITE_BYTES_MAX / 2 ** 20} MiB limit for a site file; check that the path is correct`,
    );
  const text = withUnixLines(textOfBytes(Buffer.concat(chunks)));
  return isStoredCopy(path) ? repairStoredCopy(text) : text;
}

async function* trustedPieces(path: string, invalid: (what: string) => Error): AsyncGenerator<Uint8Array, void> {
  const archive = await archiveOf(path);
  const entry = archive?.entries.get(normalize(path));
  if (archive !== undefined && entry?.accesses !== undefined) {
    // Whoever can write the archive can write all that it has, owners and modes too.
    const writers = [archive.stats, ...entry.accesses].map(otherWriter);
    const inner = writers.pop();
    const outer = writers.find((found) => found !== undefined);
    const writer = outer === undefined ? inner : `is in an archive that ${outer}`;
    if (writer === undefined) return yield* archive.pieces(entry);
    throw invalid(
      `${writer}, which is unsafe because ovnha runs commands from the site file. Extract the file, review it, and pass it with --site`,
    );
  }
  // Without O_NONBLOCK, a named pipe with no writer would hold the process for ever.
  await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const stats = await file.stat();
  if (stats.isDirectory()) throw invalid("is a directory; specify a file");
  const writer = stats.isFile() ? otherWriter(stats) : undefined;
  if (writer !== undefined)
    throw invalid(
      `${writer}, which is unsafe because ovnha runs commands from the site file. Review the file, make sure that you or root own it, and run: chmod go-w ${shellWord(path)}`,
    );
  yield* file.createReadStream({ end: SITE_BYTES_MAX });
}

/** How a user other than root, this user and the user of sudo could have written a file; ssh has the same rule. */
function otherWriter(stats: Pick<Stats, "mode" | "uid" | "gid">): string | undefined {
  const own = process.getuid?.();
  if (own === undefined) return undefined;
  const { SUDO_UID, SUDO_GID } = process.env;
  const isSudo = own === 0 && SUDO_UID !== undefined;
  if (![0, own, ...(isSudo ? [Number(SUDO_UID)] : [])].includes(stats.uid)) return `belongs to user ${stats.uid}`;
  const ownGroups = [0, process.getgid?.(), ...(isSudo ? [Number(SUDO_GID)] : [])];
  const isOpen = (stats.mode & 0o002) !== 0 || ((stats.mode & 0o020) !== 0 && !ownGroups.includes(stats.gid));
  return isOpen ? `can be written by other users (mode 0${(stats.mode & 0o777).toString(8)})` : undefined;
}
