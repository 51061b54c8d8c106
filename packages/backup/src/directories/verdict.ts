/**
 * Decides whether the servers of a member may start. A blocked server is missing from its quorum, so a finding refuses the
 * start only when starting would be worse. docs/operate/disk-guard.md#on-hosts gives the reason for each refusal.
 *
 * Everything else is a warning. A truncated last record is normal after a power failure. With little space or no free inode, only
 * compaction may fail. On a read-only file system, the server fails by itself. A join file cannot bootstrap a cluster.
 */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { shellWord } from "@ovnha/client/util/shell-word";
import { compareIdentity, type IdentityFinding, type Remembered, type RememberedFile } from "./identity.ts";
import { classifyMount, type Mount } from "./mounts.ts";
import { type DirectoryRule, folderOf } from "@ovnha/cluster/internal/core";

/** What stat(2), statfs(2) and the mount table report about one folder. */
export type DirectoryFacts =
  | { readonly state: "missing"; readonly path: string }
  | { readonly state: "not a folder"; readonly path: string; readonly what: string }
  | { readonly state: "unreadable"; readonly path: string; readonly reason: string }
  | {
      readonly state: "present";
      readonly path: string;
      /** Without symbolic links. */
      readonly realPath: string;
      readonly uid: number;
      readonly gid: number;
      /** The owner of a database file in it. */
      readonly fileUid?: number | undefined;
      /** Undefined: the system has no name for the id. */
      readonly user?: string | undefined;
      readonly group?: string | undefined;
      /** Permission bits. */
      readonly mode: number;
      readonly freeBytes: number;
      /** Undefined: the file system does not report it. */
      readonly freeInodes?: number | undefined;
      readonly mount: Mount | undefined;
      readonly names: readonly string[];
    };

/** A database file with its identity, or the reason why it cannot be read. */
export type DatabaseFacts =
  | { readonly state: "missing"; readonly path: string }
  | { readonly state: "damaged"; readonly path: string; readonly reason: string }
  /** The check could not read the file, which says nothing about its content. */
  | { readonly state: "unreadable"; readonly path: string; readonly reason: string }
  | {
      readonly state: "present";
      readonly file: RememberedFile;
      readonly uid: number;
      readonly mode: number;
      /** Damage that ovsdb-server would refuse or ignore. */
      readonly damage?: string | undefined;
    };

/** A pid file whose process does not exist, as a crash leaves it. */
export type StalePid = { readonly path: string; readonly pid: number };

export interface CheckFacts {
  readonly host: string;
  readonly directories: readonly DirectoryFacts[];
  readonly files: readonly DatabaseFacts[];
  readonly stalePids: readonly StalePid[];
  /** Undefined: no identity was remembered yet. */
  readonly remembered: Remembered | undefined;
  /** Why the identity file could not be read, although it exists. */
  readonly identityError?: string | undefined;
  /** The file with the remembered identity. It must not be in a folder that is checked. */
  readonly identityPath: string | undefined;
  /** The file system of the identity file, if it is in RAM. */
  readonly identityInRam?: string | undefined;
  /** The paths of the node that the check cannot see, because it runs in a pod. */
  readonly hidden?: readonly string[] | undefined;
}

export type CheckSeverity = "refuse" | "warn" | "note";

/** Stable; safe to switch on. */
export type CheckCode =
  | "MISSING"
  | "NOT_A_FOLDER"
  | "UNREADABLE"
  | "VOLATILE"
  | "READ_ONLY"
  | "NETWORK"
  | "OWNER"
  | "MODE"
  | "SPACE"
  | "EXPECTED_FILE"
  | "STALE_PID"
  | "DAMAGED_FILE"
  | "IDENTITY_INSIDE"
  | "IDENTITY_UNKNOWN"
  | "NOT_REMEMBERED"
  | "FILE_MISSING"
  | "WIPED"
  | "IDENTITY_CHANGED"
  | "WENT_BACK"
  | "ADMITTED"
  | "NOT_IN_POD";

export interface CheckFinding {
  readonly code: CheckCode;
  readonly severity: CheckSeverity;
  readonly path: string;
  readonly message: string;
  readonly remedy: string;
}

export interface CheckVerdict {
  readonly host: string;
  /** Whether the servers may be started. */
  readonly fit: boolean;
  readonly findings: readonly CheckFinding[];
  /** One line for each folder and file without a finding. */
  readonly fine: readonly string[];
}

/** Compares facts with rules. `facts.directories` has the same order as `rules`. */
export function checkFolders(rules: readonly DirectoryRule[], facts: CheckFacts): CheckVerdict {
  const findings: CheckFinding[] = [];
  const fine: string[] = [];
  for (const [index, rule] of rules.entries()) {
    const directory = facts.directories[index];
    if (directory === undefined) continue;
    const hasDatabase = facts.files.some((file) => file.state !== "missing" && folderOf(pathOf(file)) === rule.path);
    const found = checkFolder(rule, directory, hasDatabase);
    findings.push(...found);
    if (found.length === 0 && directory.state === "present") fine.push(describe(rule, directory));
  }
  for (const { path, pid } of facts.stalePids)
    findings.push({
      code: "STALE_PID",
      severity: "note",
      path,
      message: `${path} is a stale PID file: process ${pid} is not running`,
      remedy:
        "if the server stopped unexpectedly, check its log. You can leave the PID file, because the server replaces it when it starts",
    });
  findings.push(...checkFiles(facts, fine));
  const { hidden = [] } = facts;
  if (hidden[0] !== undefined)
    findings.push({
      code: "NOT_IN_POD",
      severity: "note",
      path: hidden[0],
      message: `the pod cannot see these paths of its node, so they were not checked: ${hidden.join(", ")}`,
      remedy: "run `ovnha backup check-dirs --no-remember` on the node itself",
    });
  return { host: facts.host, fit: findings.every(({ severity }) => severity !== "refuse"), findings, fine };
}

function describe(rule: DirectoryRule, directory: DirectoryFacts & { readonly state: "present" }): string {
  const mount = directory.mount === undefined ? "mount unknown" : classifyMount(directory.mount).reason;
  const who = `${directory.user ?? directory.uid}:${directory.group ?? directory.gid}`;
  return `${rule.path} (${rule.holds}): ${mount}; ${who}, mode ${octal(directory.mode)}, ${formatBytes(directory.freeBytes)} free`;
}

const pathOf = (file: DatabaseFacts): string => (file.state === "present" ? file.file.path : file.path);
const octal = (mode: number): string => `0${mode.toString(8)}`;

/** Compares one directory with its rule. `hasDatabase`: a database file is in it. */
export function checkFolder(rule: DirectoryRule, directory: DirectoryFacts, hasDatabase: boolean): CheckFinding[] {
  const { path } = rule;
  const severity: CheckSeverity = rule.required ? "refuse" : "warn";
  const one = (code: CheckCode, how: CheckSeverity, message: string, remedy: string): CheckFinding => ({
    code,
    severity: how,
    path,
    message: `${path} (${rule.holds}) ${message}`,
    remedy,
  });
  switch (directory.state) {
    case "missing":
      return rule.isOptional === true ? [] : [one("MISSING", severity, "does not exist", missingRemedy(rule))];
    case "not a folder":
      return [one("NOT_A_FOLDER", severity, `is ${directory.what}, not a directory`, "replace it with a directory")];
    case "unreadable":
      return [
        one(
          "UNREADABLE",
          "warn",
          `cannot be read: ${directory.reason}`,
          "run the check as root, or as the directory's owner",
        ),
      ];
    case "present":
      break;
  }
  const findings: CheckFinding[] = [];
  const find = (...args: Parameters<typeof one>): unknown => findings.push(one(...args));
  checkMount(rule, directory, hasDatabase ? "warn" : severity, find);
  const { owner } = rule;
  // A server that runs as the owner of its files could not compact them in a directory of root.
  const isServersOwn = owner?.user === "root" && directory.fileUid === directory.uid;
  if (owner !== undefined && !isServersOwn && !owns(owner.user, directory.user, directory.uid))
    find(
      "OWNER",
      "warn",
      `is owned by ${directory.user ?? directory.uid}, but should be owned by ${owner.user}`,
      `chown ${owner.user}:${owner.group} ${shellWord(path)}`,
    );
  if ((directory.mode & rule.forbiddenMode) !== 0)
    find(
      "MODE",
      "warn",
      `has mode ${octal(directory.mode)}, so other users can write to it`,
      `chmod ${octal(directory.mode & ~rule.forbiddenMode)} ${shellWord(path)}`,
    );
  if (directory.freeBytes < rule.freeBytesMin)
    find(
      "SPACE",
      directory.freeBytes === 0 ? severity : "warn",
      `has ${formatBytes(directory.freeBytes)} free, but needs ${formatBytes(rule.freeBytesMin)}`,
      "free up disk space before the server starts. A full disk can corrupt the database file",
    );
  if (directory.freeInodes === 0)
    find(
      "SPACE",
      "warn",
      "has no free inodes, so the server cannot compact its database",
      "delete unneeded files on this file system",
    );
  const { expected } = rule;
  if (expected !== undefined && !expected.anyOf.some((name) => directory.names.includes(name)))
    find("EXPECTED_FILE", "warn", `contains none of the expected files: ${expected.anyOf.join(", ")}`, expected.why);
  return findings;
}

function missingRemedy(rule: DirectoryRule): string {
  if (!rule.persistent)
    return `no action is needed if the start script creates the directory, as ovn-ctl does. Otherwise run: mkdir -p ${shellWord(rule.path)}`;
  return "check that the file system is mounted, and that nothing deletes the directory at boot. Do not create an empty directory";
}

function checkMount(
  rule: DirectoryRule,
  directory: DirectoryFacts & { readonly state: "present" },
  ifVolatile: CheckSeverity,
  find: (code: CheckCode, severity: CheckSeverity, message: string, remedy: string) => unknown,
): void {
  if (directory.mount === undefined) return;
  const { kind, reason } = classifyMount(directory.mount);
  if (kind === "read-only") find("READ_ONLY", "warn", `is read-only: ${reason}`, "remount the file system read-write");
  if (!rule.persistent) return;
  if (kind === "volatile")
    find(
      "VOLATILE",
      ifVolatile,
      `will not survive a reboot: ${reason}`,
      "move the directory to a disk or a persistent volume, and exclude it from any file synchronization at boot",
    );
  if (kind === "network")
    find(
      "NETWORK",
      "warn",
      `is not on a local disk: ${reason}`,
      "make sure that locks and fsync work there, or use a local disk",
    );
}

function owns(wanted: string, user: string | undefined, uid: number): boolean {
  return /^\d+$/.test(wanted) ? Number(wanted) === uid : user === undefined || user === wanted;
}

/** Warns of an identity file in the directory of one of these database files. */
export function checkIdentityPath(path: string | undefined, files: readonly string[]): CheckFinding[] {
  if (path === undefined || !files.some((file) => sameFolder(file, path))) return [];
  const message = `the identity file ${path} is in a database directory, so it would be wiped together with the databases`;
  const remedy = "keep the identity file on another file system";
  return [{ code: "IDENTITY_INSIDE", severity: "warn", path, message, remedy }];
}

/** Returns the warning about an identity file that exists, but cannot be used. */
export function unreadableIdentity(path: string, message: string): CheckFinding {
  const remedy = `repair or delete ${path}. Until then, this check detects only a missing or damaged database file. Before you delete the identity file, check that the database files belong to this member. To create a new one, run \`ovnha backup check-dirs\``;
  return { code: "UNREADABLE", severity: "warn", path, message, remedy };
}

/** Returns the finding for a database file that differs from its saved identity. */
export function identityFinding(path: string, { change, message, remedy, fatal }: IdentityFinding): CheckFinding {
  const code = change === "wiped" ? "WIPED" : change === "went-back" ? "WENT_BACK" : "IDENTITY_CHANGED";
  return { code, severity: fatal ? "refuse" : "warn", path, message, remedy };
}

function checkFiles(facts: CheckFacts, fine: string[]): CheckFinding[] {
  const findings: CheckFinding[] = [];
  const { remembered, identityPath, identityError } = facts;
  findings.push(...checkIdentityPath(identityPath, facts.files.map(pathOf)));
  if (identityPath !== undefined && facts.identityInRam !== undefined)
    findings.push({
      code: "VOLATILE",
      severity: "warn",
      path: identityPath,
      message: `the identity file ${identityPath} is in RAM (${facts.identityInRam}), so after a reboot this check cannot detect a wipe`,
      remedy: "keep the identity file on a disk",
    });
  if (identityPath !== undefined && identityError !== undefined)
    findings.push(unreadableIdentity(identityPath, identityError));
  for (const file of facts.files) {
    const path = pathOf(file);
    if (file.state === "unreadable") {
      const message = `${path} was not checked: ${file.reason}`;
      const remedy = "run the check as root, and look for disk errors in the kernel log";
      findings.push({ code: "UNREADABLE", severity: "warn", path, message, remedy });
      continue;
    }
    if (file.state === "missing" && identityError !== undefined) {
      const message = `${path} is missing. This host probably had a database, because it has an identity file (which is unreadable)`;
      const remedy = "do not start the server. Run `ovnha recover`";
      findings.push({ code: "FILE_MISSING", severity: "refuse", path, message, remedy });
      continue;
    }
    const before = remembered?.files.find((entry) => entry.path === path);
    if (file.state === "present" && file.damage !== undefined)
      findings.push({
        code: "DAMAGED_FILE",
        severity: "warn",
        path,
        message: `${path}: ${file.damage}`,
        remedy:
          "keep a copy of the file before the server starts. The server ignores a damaged end, and discards it at the next write",
      });
    if (file.state === "damaged") {
      findings.push({
        code: "DAMAGED_FILE",
        severity: "refuse",
        path,
        message: `${path} cannot be read: ${file.reason}`,
        remedy:
          "keep the file. If the cluster has a quorum, replace this member with `ovnha replace`. Otherwise compare all members' files with `ovnha file rank`",
      });
      continue;
    }
    if (before === undefined) {
      findings.push(...unknown(file, path, identityPath));
      continue;
    }
    const changes = compareIdentity(before, file.state === "present" ? file.file : undefined, identityPath);
    findings.push(...changes.map((change) => identityFinding(path, change)));
    if (changes.length === 0) fine.push(`${path}: matches the saved identity (${before.sid ?? "standalone"})`);
  }
  return findings;
}

/** The findings for a file without a remembered identity, as on the first boot. */
function unknown(
  file: Exclude<DatabaseFacts, { state: "damaged" | "unreadable" }>,
  path: string,
  identityPath: string | undefined,
): CheckFinding[] {
  if (file.state === "missing")
    return [
      {
        code: "FILE_MISSING",
        severity: "warn",
        path,
        message: `${path} does not exist, and there is no saved identity to show whether it existed before`,
        remedy:
          "if this member was in a cluster before, do not start its server. The start script could bootstrap a second cluster (split brain)",
      },
    ];
  if (identityPath === undefined) return [];
  const remedy =
    "if this is the correct database file, save its identity: run `ovnha backup check-dirs` on this member";
  return [
    {
      code: "IDENTITY_UNKNOWN",
      severity: "note",
      path,
      message: `no identity is saved for ${path}, so this check cannot detect a wiped or replaced file`,
      remedy,
    },
  ];
}

function sameFolder(file: string, other: string): boolean {
  const folder = file.slice(0, file.lastIndexOf("/") + 1);
  return other.startsWith(folder);
}
