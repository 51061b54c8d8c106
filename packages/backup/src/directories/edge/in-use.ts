/** Applies the directory check to the database directory of a running server, with one command that changes nothing. */
import type { DirectoryRule } from "@ovnha/cluster/internal/core";
import { parseSpace, SPACE_FORMAT, usableBytes } from "@ovnha/cluster/internal";
import type { Runner } from "@ovnha/runner";
import { mountOf, parseMounts } from "../mounts.ts";
import { type CheckFinding, checkFolder, type DirectoryFacts } from "../verdict.ts";

/** Arguments: the directory and the database file. Prints four lines, and then the mount table. */
export const DIRECTORY_SCRIPT: string = `
cd -P -- "$1" && pwd -P &&
  stat -L -c '%u %g %a %U %G' -- . "$2" &&
  stat -f -c '${SPACE_FORMAT} %d %c' . &&
  exec cat /proc/self/mountinfo
`;

const COMMAND_MS = 5_000;

/** Returns what `checkDirectories` finds in the directory of `file`. It is empty if the directory cannot be read. */
export async function checkDirectoryInUse(
  runner: Runner,
  rule: DirectoryRule,
  file: string,
  signal: AbortSignal,
): Promise<CheckFinding[]> {
  const args = ["-c", DIRECTORY_SCRIPT, "ovnha", rule.path, file];
  const result = await runner.run("sh", args, { readsOnly: true, timeoutMs: COMMAND_MS, signal }).catch(() => {});
  const facts = result?.exitCode === 0 ? parseDirectory(rule.path, result.stdout) : undefined;
  return facts === undefined ? [] : checkFolder(rule, facts, true);
}

const REPORT = /^(\/.*)\n(\d+) (\d+) ([0-7]+) (\S+) (\S+)\n(\d+) .*\n(\S+) (\d+) (\d+)\n/;

function parseDirectory(path: string, text: string): DirectoryFacts | undefined {
  const [head, realPath = "", uid, gid, mode = "", user, group, fileUid, space = "", freeInodes, inodes] =
    REPORT.exec(text) ?? [];
  if (head === undefined) return undefined;
  const named = (name: string | undefined): string | undefined => (name === "UNKNOWN" ? undefined : name);
  return {
    state: "present",
    path,
    realPath,
    uid: Number(uid),
    gid: Number(gid),
    user: named(user),
    group: named(group),
    mode: Number.parseInt(mode, 8),
    freeBytes: usableBytes(parseSpace(space), fileUid === "0"),
    freeInodes: inodes === "0" ? undefined : Number(freeInodes),
    mount: mountOf(realPath, parseMounts(text.slice(head.length))),
    names: [],
  };
}
