/** Applies the directory check to the directories of a running member, with one command that changes nothing. */
import type { DirectoryRule } from "@ovnha/cluster/internal/core";
import { parseSpace, SPACE_FORMAT, usableBytes } from "@ovnha/cluster/internal";
import type { Runner } from "@ovnha/runner";
import { describeRamMount, type Mount, mountOf, parseMounts } from "../mounts.ts";
import { isVisibleInPod } from "../pod-view.ts";
import { type CheckFinding, checkFolder, type DirectoryFacts } from "../verdict.ts";

/**
 * Each directory has three arguments: its path, its database file or ".", and whether to list it. Prints a report for each that
 * ends with NUL, and then the mount table. The report is empty if a parent directory cannot be searched.
 */
const DIRECTORY_SCRIPT = `
while [ $# -gt 0 ]; do
  if [ -d "$1" ]; then (
    cd -P -- "$1" && pwd -P &&
      stat -L -c '%u %g %a %U %G' -- . "$2" &&
      stat -f -c '${SPACE_FORMAT} %d %c' . &&
      { [ "$3" = no ] || ls -A; }
  ) elif [ -f "$1" ]; then echo file
  else
    parent=$1
    until [ -e "$parent" ]; do parent=$(dirname -- "$parent"); done
    [ ! -x "$parent" ] || echo missing
  fi
  printf '\\0'
  shift 3
done
exec cat /proc/self/mountinfo
`;

const COMMAND_MS = 5_000;

export type DirectoryInUse = {
  readonly rule: DirectoryRule;
  /** A database file in the directory. */
  readonly file?: string | undefined;
  /** The command runs in a pod. */
  readonly isInPod?: boolean | undefined;
};

export type CheckedDirectory = {
  readonly findings: readonly CheckFinding[];
  readonly isFileSystemReadOnly: boolean;
  /** It cannot be read, or belongs to a node whose pod does not see it. */
  readonly isUnread?: true;
};

/** Returns what `checkDirectories` finds in each of these directories. */
export async function checkDirectoriesInUse(
  runner: Runner,
  directories: readonly DirectoryInUse[],
  signal?: AbortSignal,
): Promise<CheckedDirectory[]> {
  const words = directories.flatMap(({ rule, file = "." }) => [rule.path, file, rule.expected ? "yes" : "no"]);
  const options = { readsOnly: true, timeoutMs: COMMAND_MS, signal };
  const result = await runner.run("sh", ["-c", DIRECTORY_SCRIPT, "ovnha", ...words], options).catch(() => {});
  const reports = result?.exitCode === 0 ? result.stdout.split("\0") : [];
  const mounts = parseMounts(reports.pop() ?? "");
  return directories.map((directory, index) => {
    const facts = parseDirectory(directory, reports[index] ?? "", mounts);
    if (facts === undefined || (directory.isInPod === true && !isVisibleInPod(directory.rule, facts)))
      return { findings: [], isFileSystemReadOnly: false, isUnread: true };
    return {
      findings: findingsOf(directory, facts, mounts),
      isFileSystemReadOnly: facts.state === "present" && facts.mount?.isFileSystemReadOnly === true,
    };
  });
}

function findingsOf({ rule, file }: DirectoryInUse, facts: DirectoryFacts, mounts: readonly Mount[]): CheckFinding[] {
  const findings = checkFolder(rule, facts, file !== undefined);
  // A host without a chassis or without TLS lacks those directories, and a missing database has a finding of its own.
  if (facts.state === "missing") return rule.expected === undefined ? [] : findings;
  if (facts.state !== "present") return findings;
  // An overlay gets the other directories back from its image.
  const isRestored = file === undefined && describeRamMount(facts.realPath, mounts) === undefined;
  return findings.filter(({ code }) => !(isRestored && code === "VOLATILE"));
}

const REPORT = /^(\/.*)\n(\d+) (\d+) ([0-7]+) (\S+) (\S+)\n(\d+) .*\n(\S+) (\d+) (\d+)\n/;

function parseDirectory(
  { rule: { path }, file }: DirectoryInUse,
  text: string,
  mounts: readonly Mount[],
): DirectoryFacts | undefined {
  if (text === "missing\n") return { state: "missing", path };
  if (text === "file\n") return { state: "not a folder", path, what: "a file" };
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
    fileUid: file === undefined ? undefined : Number(fileUid),
    user: named(user),
    group: named(group),
    mode: Number.parseInt(mode, 8),
    freeBytes: usableBytes(parseSpace(space), fileUid === "0"),
    freeInodes: inodes === "0" ? undefined : Number(freeInodes),
    mount: mountOf(realPath, mounts),
    names: text.slice(head.length).split("\n"),
  };
}
