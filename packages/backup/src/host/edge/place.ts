/** Enters folders of a host with the rights of the user who can replace their files. */
import type { RunResult } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { followLink, checkPath, pathParts, type PathPart } from "../path-owner.ts";

export interface Place {
  /** The folder as the operator wrote it. */
  readonly folder: string;
  /** Prefix of every command that works there. */
  readonly prefix: readonly string[];
  /** The path of the folder for that command. Undefined: `folder`. */
  readonly seen: string | undefined;
}

/** What is needed of a {@link Host} to enter a folder there. */
export interface HostCommands {
  readonly name: string;
  readonly runner: { readonly name: string };
  run(command: readonly string[]): Promise<RunResult>;
  error(code: "IO" | "NOT_FOUND", path: string, message: string, remedy?: string): BackupError;
}

/** The limit of Linux (path_resolution(7)). */
const LINKS_MAX = 40;

const ROOT = { uids: new Set([0]), gids: new Set([0]) };

/**
 * Enters a folder as root, and runs the command with the rights of its owner. The owner may be unable to reach the folder by its
 * path: Docker keeps volumes below a folder that only root can enter.
 */
const ENTER = 'cd -- "$1" && shift && exec "$@"';

/** Prints the user's id, and a line for each path. It is one command, because each command can be a round trip to the host. */
const LOOK = 'id -u && exec stat -c "%f|%u|%g" -- "$@"';

/** @throws BackupError `IO` if the folder cannot be used safely; `NOT_FOUND` if it does not exist. */
export async function placeOf(host: HostCommands, folder: string): Promise<Place> {
  let path = folder;
  for (let links = 0; links < LINKS_MAX; links++) {
    const parts = await lookAt(host, path);
    // A user other than root cannot change to another user.
    if (parts === undefined) return { folder, prefix: [], seen: undefined };
    const verdict = checkPath(parts, ROOT);
    switch (verdict.kind) {
      case "trusted":
        return { folder, prefix: [], seen: undefined };
      case "owned": {
        const below = path.slice(verdict.base.length);
        const asOwner = await asUser(host, verdict.uid, verdict.gid);
        return { folder, prefix: ["sh", "-c", ENTER, "ovnha", verdict.base, ...asOwner], seen: `.${below}` };
      }
      case "refused":
        throw host.error("IO", folder, verdict.reason, verdict.remedy);
      case "link": {
        const { stdout } = await host.run(["readlink", "-n", "--", verdict.at]);
        const next = followLink(path, verdict.at, stdout);
        if (next === undefined)
          throw host.error(
            "IO",
            folder,
            `cannot safely follow the symbolic link ${verdict.at} to ${stdout}`,
            "use a path without symbolic links",
          );
        path = next;
        break;
      }
      default:
        return verdict satisfies never;
    }
  }
  throw host.error("IO", folder, `${folder} has too many levels of symbolic links`);
}

/** Undefined: the commands of this host do not run as root. */
async function lookAt(host: HostCommands, path: string): Promise<PathPart[] | undefined> {
  const parts = pathParts(path);
  const { stdout, stderr } = await host.run(["sh", "-c", LOOK, "ovnha", ...parts]);
  const [self, ...lines] = stdout.split("\n").slice(0, -1);
  if (self !== "0") return undefined;
  const found = lines.map((line, index): PathPart => {
    const [mode = "0", uid = "", gid = ""] = line.split("|");
    return { path: parts[index] ?? "", mode: Number.parseInt(mode, 16), uid: Number(uid), gid: Number(gid) };
  });
  // After a link or a folder of another user, the rest of the path does not matter.
  if (found.length === parts.length || ["owned", "link"].includes(checkPath(found, ROOT).kind)) return found;
  throw host.error("NOT_FOUND", path, `${path} does not exist: ${stderr.trim().split("\n")[0] ?? ""}`);
}

/** Returns a command prefix that runs a command with the rights of a user. */
async function asUser(host: HostCommands, uid: number, gid: number): Promise<string[]> {
  const { exitCode, stdout } = await host.run(["id", "-G", `${uid}`]);
  // Users of containers often have no name on the host.
  const groups = exitCode === 0 ? stdout.trim().split(" ") : [`${gid}`];
  const all = groups.join(",");
  const ways = [
    ["setpriv", `--reuid=${uid}`, `--regid=${groups[0]}`, `--groups=${all}`, "--"],
    ["chroot", "--skip-chdir", `--userspec=${uid}:${groups[0]}`, `--groups=${all}`, "/"],
  ];
  const reasons: string[] = [];
  for (const way of ways) {
    const test = await host.run([...way, "true"]);
    if (test.exitCode === 0) return way;
    reasons.push(test.stderr.trim() || `${way[0]} exited with code ${test.exitCode}`);
  }
  throw new BackupError(
    "UNSUPPORTED",
    `${host.name} (${host.runner.name}): cannot switch to user ${uid}, who owns the files, because both setpriv and chroot failed: ${reasons.join("; ")}`,
    { remedy: `install util-linux on that host, or connect as user ${uid}` },
  );
}

/** Returns a path in the form that the command needs, and any other text as it is. */
export function inPlace({ folder, seen }: Place, word: string): string {
  if (seen === undefined) return word;
  if (word === folder) return seen;
  return word.startsWith(`${folder}/`) ? `${seen}${word.slice(folder.length)}` : word;
}
