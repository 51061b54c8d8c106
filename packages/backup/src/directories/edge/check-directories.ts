import { mkdir, unlink, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Site, SiteMember } from "@ovnha/cluster";
import { hostRunners } from "@ovnha/cluster/internal";
import { type DatabaseKey, folderOf, runnerAt } from "@ovnha/cluster/internal/core";
import type { Runner } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { replaceFile } from "@ovnha/client/util/edge/files";
import { needsAdmission, withAdmission, withoutIds } from "../admission.ts";
import { blockingVerdict } from "../guard-verdict.ts";
import { formatRemembered, IDENTITY_PATH, type Remembered, type RememberedFile } from "../identity.ts";
import { parseMounts } from "../mounts.ts";
import { isThroughPod, type Places, placesOf } from "../places.ts";
import { withoutHidden } from "../pod-view.ts";
import { type CheckFacts, type CheckFinding, type CheckVerdict, type DatabaseFacts, checkFolders } from "../verdict.ts";
import { readAdmission, useAdmission } from "./admission.ts";
import { type Inspector, localInspector, remoteInspector } from "./inspector.ts";
import { leaveVerdict } from "./leave-verdict.ts";
import {
  inspectFile,
  inspectFolder,
  inspectIdentity,
  nearestWhereabouts,
  readRemembered,
  reasonOf,
  stalePid,
} from "./member-facts.ts";
import { inspectRam } from "./ram.ts";
import { recreateDirectory } from "./recreate-directory.ts";

export interface CheckDirectoriesOptions {
  /** Names the members' directories and files. Its `identity` is the file with the saved IDs. Default: `/var/lib/ovnha/identity.json`. */
  readonly site: Site;
  /** The member to check, on its own host. Default: the member that runs on this machine. */
  readonly member?: string | undefined;
  /** Checks only these databases, so that a fault of the other one does not keep their servers off. Default: all of the member. */
  readonly databases?: readonly DatabaseKey[] | undefined;
  /** The servers can only start together, as in one pod. They are then kept off only if none of them may start. */
  readonly together?: boolean | undefined;
  /** Other places of folders, such as `{ "/etc/origin": "/host/etc/origin" }` for mounts in a container. */
  readonly moved?: Readonly<Record<string, string>> | undefined;
  /**
   * Writes the identity of the member if its servers may start. That works only on the host itself, so `true` throws for another
   * host. `"if here"` skips it there, and also on a machine without a database file.
   */
  readonly remember?: boolean | "if here" | undefined;
  /** With `remember`: writes it although the identity has changed, such as after a restore. */
  readonly replace?: boolean | undefined;
  /**
   * Leaves the verdict beside each database file, where `doctor` and the keeper take it for the disk guard's, and uses up an
   * operator's admission. After a proven wipe, it recreates a missing database directory. Set it only if the result decides whether
   * the servers start. It has no effect on another host.
   */
  readonly leaveVerdict?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface CheckedDirectories extends CheckVerdict {
  /** Whether the identity was written. */
  readonly remembered: boolean;
  /** The databases that were checked, and against whose start nothing speaks. */
  readonly fitDatabases: readonly DatabaseKey[];
}

/** What a restore, or a start script, changes on purpose. */
const IDENTITY_CODES: ReadonlySet<string> = new Set(["WIPED", "WENT_BACK", "IDENTITY_CHANGED"]);

const ADMITTED = { verdict: "admitted", message: "The server may start." } as const;

/**
 * Checks the directories and database files of a member, and reports whether its servers may start. It refuses a start only
 * when starting would be worse, as with a wiped disk or another cluster's file. Every other problem is a warning.
 * It changes nothing, except with `remember` or `leaveVerdict`.
 *
 * @throws BackupError `NO_TOOL`, `ARGUMENT`, `IO`, `ABORTED`
 */
export async function checkDirectories(options: CheckDirectoriesOptions): Promise<CheckedDirectories> {
  const { site, signal } = options;
  const runners = hostRunners(site);
  const member = memberOf(site, runners, options.member);
  const runner = runnerAt(runners, member.name);
  const isHere = options.member === undefined || isLocal(runner);
  const inspector = isHere ? localInspector(signal) : remoteInspector(runner, Object.values(member.databases), signal);
  return checkMember(member, inspector, options);
}

/** Does the work of {@link checkDirectories} for a member whose files `inspector` reads. */
export async function checkMember(
  member: SiteMember,
  inspector: Inspector,
  options: Omit<CheckDirectoriesOptions, "member">,
): Promise<CheckedDirectories> {
  const { site, signal } = options;
  if (!inspector.isHere && options.remember === true)
    throw new BackupError("ARGUMENT", `cannot save the identity of ${member.name} from another host`, {
      remedy: `run the check on ${member.name} itself`,
    });
  const keys = member.serves.filter((key) => options.databases?.includes(key) !== false);
  if (keys.length === 0)
    throw new BackupError("ARGUMENT", `${member.name} serves none of the selected databases`, {
      remedy: `select ${member.serves.join(" or ")}`,
    });
  const placesFor = (serves: readonly DatabaseKey[]): Places =>
    placesOf(site, { ...member, serves }, inspector.isHere, options.moved ?? {});
  const { rules, layouts } = placesFor(keys);
  const mounts = parseMounts((await inspector.text("/proc/self/mountinfo")) ?? "");
  const { identity = IDENTITY_PATH } = site;
  const databaseFiles = await Promise.all(layouts.map(({ file }) => inspectFile(inspector, file, mounts)));
  const facts: CheckFacts = {
    host: inspector.host,
    directories: await Promise.all(rules.map(({ path }) => inspectFolder(inspector, path, mounts, databaseFiles))),
    files: databaseFiles,
    stalePids: (await Promise.all(layouts.map(({ pidFile }) => stalePid(inspector, pidFile)))).flatMap(
      (found) => found ?? [],
    ),
    ...(await inspectIdentity(inspector, identity)),
    identityPath: resolve(identity),
    identityInRam: await inspectRam(inspector, identity),
  };
  // A question that was canceled must not count as "does not exist".
  if (signal?.aborted === true)
    throw new BackupError("ABORTED", "the directory check was canceled", { cause: signal.reason });
  const servers: CheckedServer[] = [];
  for (const [index, key] of keys.entries()) {
    const [{ file }, state] = [layouts[index]!, databaseFiles[index]!];
    const paths = [...placesFor([key]).rules.map(({ path }) => path), file];
    const lines = await readAdmission(inspector, identity, file);
    const admission = lines !== undefined && needsAdmission(state, lines) ? lines : undefined;
    servers.push({ key, file, paths, isMissing: state.state === "missing", admission });
  }
  const seen = isThroughPod(member, inspector.isHere) ? withoutHidden(site, rules, facts) : { rules, facts };
  let found = checkFolders(seen.rules, seen.facts);
  for (const { admission, file, paths } of servers) if (admission) found = withAdmission(found, file, paths);
  const refusalsOf = (key: DatabaseKey): CheckFinding[] => {
    const { paths = [] } = servers.find((server) => server.key === key) ?? {};
    return found.findings.filter(({ severity, path }) => severity === "refuse" && paths.includes(path));
  };
  const fitDatabases = keys.filter((key) => refusalsOf(key).length === 0);
  // A member that is kept off for one database would also be missing from the majority of the other.
  const isExcused = options.together === true && fitDatabases.length > 0;
  const verdict = { ...(isExcused ? withWarningsOnly(found) : found), fitDatabases };
  if (options.leaveVerdict === true && inspector.isHere)
    for (const server of servers) {
      const { key, file, isMissing } = server;
      if (verdict.fit) await spendAdmission(server, resolve(identity), inspector);
      const before = isMissing ? facts.remembered?.files.find(({ path }) => path === file) : undefined;
      const now = before && (await nearestWhereabouts(inspector, folderOf(file), mounts).catch(() => undefined));
      // A server can also be blocked by the other database's fault.
      const refusals = fitDatabases.includes(key) ? keys.flatMap(refusalsOf) : refusalsOf(key);
      const left = verdict.fit ? ADMITTED : blockingVerdict(refusals, before, now);
      if (left.verdict === "wiped" && before?.directory) await recreateDirectory(folderOf(file), before.directory);
      await leaveVerdict(file, key, left);
    }
  const isReplaced = options.replace === true;
  const learned = keys.filter((key) => refusalsOf(key).every(({ code }) => isReplaced && IDENTITY_CODES.has(code)));
  // An unreadable identity file stays: it is the only sign that a missing database once existed.
  const isAllowed = facts.identityError === undefined && (isExcused || learned.length === keys.length);
  const isMemberHere = inspector.isHere && (isReplaced || databaseFiles.some(({ state }) => state === "present"));
  const isWanted = options.remember === "if here" ? isMemberHere : options.remember === true;
  if (!isWanted || !isAllowed) return { ...verdict, remembered: false };
  const path = resolve(identity);
  const files = facts.files.filter((_, index) => learned.some((key) => key === keys[index]));
  // A repair removes the IDs of both databases, and only the check of the repaired one runs again. So it also learns the other one.
  for (const { file } of placesFor(member.serves.filter((key) => !keys.includes(key))).layouts) {
    const known = facts.remembered?.files.find((entry) => entry.path === file);
    if (known?.sid !== undefined) continue;
    const other = await inspectFile(inspector, file, mounts);
    if (other.state === "present" && (known === undefined || known.database === other.file.database)) files.push(other);
  }
  try {
    await inTurn(path, async () =>
      replaceFile(path, formatRemembered(renew(files, await readRemembered(inspector, path), isReplaced)), {
        mode: 0o640,
      }),
    );
    return { ...verdict, remembered: true };
  } catch (error) {
    // The databases may be on another disk than this file. Their servers must start even if this one is full.
    const message = `cannot save the member's identity file: ${reasonOf(error)}`;
    const remedy = `make sure that ${dirname(path)} is writable and has free space`;
    const finding = { code: "NOT_REMEMBERED", severity: "warn", path, message, remedy } as const;
    return { ...verdict, findings: [...verdict.findings, finding], remembered: false };
  }
}

/** One of the servers that are checked. `paths` are its file and its directories. */
type CheckedServer = {
  readonly key: DatabaseKey;
  readonly file: string;
  readonly paths: readonly string[];
  readonly isMissing: boolean;
  /** The lines of the admission that this start needs, if there is one. */
  readonly admission: readonly string[] | undefined;
};

/** A failure must not block the start. The admission then expires, and an operator has to accept the new cluster. */
async function spendAdmission(
  { key, file, admission }: CheckedServer,
  identity: string,
  inspector: Inspector,
): Promise<void> {
  if (admission === undefined) return;
  const forgetIds = async (): Promise<void> => {
    const remembered = await readRemembered(inspector, identity);
    if (remembered) await replaceFile(identity, formatRemembered(withoutIds(remembered, file)), { mode: 0o640 });
  };
  await Promise.allSettled([useAdmission(identity, file, key, admission), inTurn(identity, forgetIds)]);
}

function withWarningsOnly(verdict: CheckVerdict): CheckVerdict {
  const findings = verdict.findings.map((finding) =>
    finding.severity === "refuse" ? { ...finding, severity: "warn" as const } : finding,
  );
  return { ...verdict, fit: true, findings };
}

/** The member with this name; without a name, the one that runs on this machine. */
function memberOf(
  { members, source }: Site,
  runners: Readonly<Record<string, Runner>>,
  name: string | undefined,
): SiteMember {
  const found =
    name === undefined
      ? (members.find((member) => isLocal(runnerAt(runners, member.name))) ??
        members.find((member) => member.name === hostname()) ??
        members[0])
      : members.find((member) => member.name === name);
  if (found !== undefined) return found;
  const names = members.map((member) => member.name).join(", ");
  throw new BackupError("ARGUMENT", `${source} has no member ${name}`, { remedy: `use one of ${names}` });
}

function isLocal(runner: Runner): boolean {
  return runner.name === "local";
}

/** What exists now, and what was remembered about other files. With `replace`, missing files are forgotten. */
function renew(files: readonly DatabaseFacts[], before: Remembered | undefined, replace: boolean): Remembered {
  const now = files.flatMap((file): RememberedFile[] => (file.state === "present" ? [file.file] : []));
  const gone = new Set(files.flatMap((file) => (file.state === "missing" && replace ? [file.path] : [])));
  const kept = (before?.files ?? []).filter(({ path }) => !gone.has(path) && !now.some((file) => file.path === path));
  return { format: "ovnha-identity", formatVersion: 1, rememberedMs: Date.now(), files: [...now, ...kept] };
}

/** How long a check waits for another one to write the identity, in ms. An older lock is that of a process that was killed. */
const TURN_MS = 5_000;

/** The checks of both databases run at the same time during a boot, and each changes its own part of one file. */
async function inTurn(path: string, change: () => Promise<void>): Promise<void> {
  const lock = `${path}.lock`;
  await mkdir(dirname(path), { recursive: true, mode: 0o750 });
  const isTaken = (): Promise<boolean> =>
    writeFile(lock, "", { flag: "wx" }).then(
      () => false,
      (error: NodeJS.ErrnoException) => error.code === "EEXIST",
    );
  for (let waitedMs = 0; waitedMs < TURN_MS && (await isTaken()); waitedMs += 20) await pause(20);
  await change().finally(() => unlink(lock).catch(() => {}));
}
