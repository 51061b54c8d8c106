/** Deprecated aliases for what `@ovnha/backup` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */
import * as cluster from "@ovnha/cluster/core";
import type { DatabaseContent } from "@ovnha/dbfile";
import type { TlsSource } from "@ovnha/client";
import { BackupError } from "./error.ts";
import * as rotation from "./catalogue/rotation.ts";
import { compareLive, type LiveComparison } from "./verify/edge/compare-live.ts";

export {
  /** @deprecated It is internal now. */ compareIdentity,
  /** @deprecated It is internal now. */ formatRemembered,
  /** @deprecated It is internal now. */ parseRemembered,
  /** @deprecated It is internal now. */ type FileIdentity,
  /** @deprecated It is internal now. */ type IdentityChange,
  /** @deprecated It is internal now. */ type IdentityFinding,
  /** @deprecated It is internal now. */ type Remembered,
  /** @deprecated It is internal now. */ type RememberedFile,
} from "./directories/identity.ts";
export {
  /** @deprecated Use `checkDirectories`. */ classifyMount as judgeMount,
  /** @deprecated It is internal now. */ mountOf,
  /** @deprecated It is internal now. */ parseMounts,
  /** @deprecated It is internal now. */ type Mount,
  /** @deprecated It is internal now. */ type MountKind,
} from "./directories/mounts.ts";
export {
  /** @deprecated Use `checkDirectories`. */ checkFolders as judgeDirectories,
  /** @deprecated It is internal now. */ type CheckFacts,
  /** @deprecated It is internal now. */ type CheckSeverity,
  /** @deprecated It is internal now. */ type CheckVerdict,
  /** @deprecated It is internal now. */ type DatabaseFacts,
  /** @deprecated It is internal now. */ type DirectoryFacts,
  /** @deprecated It is internal now. */ type StalePid,
} from "./directories/verdict.ts";
export type { /** @deprecated It is internal now. */ BackupErrorOptions } from "./error.ts";
export {
  /** @deprecated Use `takeBackup`, which writes the manifest. */ formatManifest,
  /** @deprecated Import it from `@ovnha/ovsdb/backup/core`. */ parseManifest,
  /** @deprecated It is internal now. */ type BackupCluster,
  /** @deprecated It is internal now. */ type BackupSource,
} from "./store/manifest.ts";
export type { /** @deprecated It is internal now. */ VerifiedMark } from "./store/mark.ts";
export type {
  /** @deprecated It is internal now. */ CheckResult,
  /** @deprecated It is internal now. */ ClusterToStandaloneResult,
  /** @deprecated It is internal now. */ CompareOperator,
  /** @deprecated It is internal now. */ OfflineTransaction,
  /** @deprecated It is internal now. */ ToolVersion,
} from "./tool/edge/types.ts";
export type {
  /** @deprecated It is internal now. */ Difference,
  /** @deprecated It is internal now. */ RowDifference,
  /** @deprecated It is internal now. */ TableDifference,
} from "./verify/comparison.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ DATABASE_KEYS,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ DATABASE_NAMES,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ HERE,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ PROFILES,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type ClientReset,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type Command,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type DatabaseKey,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type DatabaseLayout,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type DirectoryRule,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type LayoutProfile,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type Owner,
} from "@ovnha/cluster/core";

/** Callers of this package catch a `BackupError`. */
function withBackupError<T>(call: () => T): T {
  try {
    return call();
  } catch (cause) {
    throw cause instanceof cluster.ClusterError ? new BackupError("ARGUMENT", cause.message, { cause }) : cause;
  }
}

/** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */
export function findProfile(name: string): cluster.LayoutProfile {
  return withBackupError(() => cluster.findProfile(name));
}

/** @deprecated Use `fillCommands` of `@ovnha/ovsdb/cluster/core`. */
export function fillCommand(command: cluster.Command, values: Readonly<Record<string, string>>): cluster.Command {
  return withBackupError(() => cluster.fillCommands([command], values)[0] ?? command);
}

/** @deprecated Use the options of `verifyBackup`. */
export type LiveOptions = {
  readonly remote: string;
  readonly tls?: TlsSource | undefined;
  /** Has no effect; limit the time with `signal`. */
  readonly connectMs?: number | undefined;
  /** Has no effect; limit the time with `signal`. */
  readonly silenceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** @deprecated Use `verifyBackup`, which can compare a backup with a server. */
export function compareWithServer(content: DatabaseContent, options: LiveOptions): Promise<LiveComparison> {
  const { remote, tls, signal } = options;
  return compareLive(content, { remote, tls }, signal);
}

/** @deprecated Use `rotate`. */
export type RotationSet = Omit<rotation.RotationSet, "backups"> & {
  readonly databases: readonly string[];
  readonly verified: readonly string[];
};

/** @deprecated Use `rotate`. */
export type RotationPlan = {
  readonly keep: readonly { readonly set: RotationSet; readonly reasons: readonly string[] }[];
  readonly remove: readonly RotationSet[];
  readonly freedBytes: number;
};

/** @deprecated Use `rotate`, which also has a dry run. */
export function planRotation(
  sets: readonly RotationSet[],
  policy: rotation.RotationPolicy,
  nowMs: number,
): RotationPlan {
  const given = new Map<rotation.RotationSet, RotationSet>();
  for (const set of sets) {
    const backups = set.databases.map((database) => ({ database, isVerified: set.verified.includes(database) }));
    given.set({ ...set, backups }, set);
  }
  const { keep, remove, freedBytes } = rotation.planRotation([...given.keys()], policy, nowMs);
  const original = (set: rotation.RotationSet): RotationSet => given.get(set) as RotationSet;
  return { keep: keep.map((kept) => ({ ...kept, set: original(kept.set) })), remove: remove.map(original), freedBytes };
}
