/** Under which codes `ovnha doctor` reports what another command refuses or warns of. A new code does not compile until it is here. */
import type { CheckCode, Manifest } from "../../packages/backup/src/index.ts";
import type { FindingCode, FoundNotice } from "../../packages/cluster/src/core.ts";
import type { GateVerdict } from "../../packages/operations/src/index.ts";

export type Counterpart =
  | readonly [FindingCode | FoundNotice["code"], ...(FindingCode | FoundNotice["code"])[]]
  /** The command's own message is complete, and does not send the reader to `doctor`. The text says why `doctor` lacks it. */
  | { readonly onlyThere: string };

/** Returns the codes of which `doctor` must report one. */
export function codesOf(counterpart: Counterpart): readonly string[] {
  return "onlyThere" in counterpart ? [] : counterpart;
}

const PASSING = { onlyThere: "it ends within seconds, or becomes a finding" };
const NO_QUORUM = [
  "no-quorum",
  "no-leader",
  "stale-leader",
  "replication-stalled",
  "split-suspect",
  "no-answer",
] as const;
const NO_MEMBER = ["not-a-member", "database-missing", "not-clustered", "leader-while-joining"] as const;
const CHANGING = ["joining", "join-in-progress", "catchup-stuck", "leaving", "leaving-stuck"] as const;

/** `FINDING` carries the code of its finding. */
export const OF_GATE: Readonly<Record<Exclude<GateVerdict["reasons"][number]["code"], "FINDING">, Counterpart>> = {
  MEMBER_SILENT: [
    "peer-down",
    "peer-hung",
    "member-silent",
    "member-unreachable",
    "no-answer",
    "disconnected",
    ...NO_MEMBER,
    ...CHANGING,
  ],
  NO_LEADER: [...NO_QUORUM],
  NO_QUORUM: [...NO_QUORUM, "cluster-id-mismatch"],
  NOT_CLUSTERED: ["not-clustered"],
  TWO_CLUSTERS: ["cluster-id-mismatch"],
  QUORUM_AFTER: ["no-fault-tolerance", "single-member", ...NO_QUORUM],
  UNEXPECTED_SIZE: [
    "missing-members",
    "unexpected-members",
    "duplicate-address",
    "removed-while-down",
    "no-working-relay",
    "no-answer",
    "restart-unsafe",
  ],
  CHANGE_UNDER_WAY: [...CHANGING, "removing", "election-timer-changing"],
  STORAGE: ["storage-failed", "storage-inconsistent"],
  CANNOT_COME_BACK: [
    "file-unreadable",
    "file-missing",
    "file-not-open",
    "file-damaged",
    "storage-volatile",
    "restart-unsafe",
    "pods-rejected",
  ],
  MIXED_RELEASES: ["restart-unsafe"],
  EARLY_CONVERSION: ["schema-mismatch"],
  NO_STATUS: ["control-silent"],
  CRASHING: ["crash-loop", "restart-unsafe"],
  LOCKED: ["plan-unfinished"],
  NOT_SETTLED: PASSING,
  NOT_CAUGHT_UP: PASSING,
  NOT_COMMITTED: PASSING,
  TOO_OLD: PASSING,
  NOT_ASKED: ["restart-unsafe"],
  PODS_NOT_READY: ["restart-unsafe"],
};

const OF_GUARD = { onlyThere: "it is about the guard's own identity file, which `protect --check` examines" };

export const OF_CHECK_DIRS: Readonly<Record<CheckCode, Counterpart>> = {
  MISSING: ["file-missing", "file-not-open", "directory-unfit"],
  NOT_A_FOLDER: ["file-missing", "file-unreadable", "directory-unfit"],
  UNREADABLE: ["file-unreadable", "directory-unfit"],
  VOLATILE: ["storage-volatile", "directory-unfit"],
  READ_ONLY: ["directory-unfit"],
  NETWORK: ["directory-unfit"],
  OWNER: ["directory-unfit"],
  MODE: ["directory-unfit"],
  SPACE: ["directory-unfit", "disk-full"],
  STALE_PID: ["peer-down", "stale-pid-file"],
  DAMAGED_FILE: ["file-damaged", "file-torn"],
  FILE_MISSING: ["file-missing"],
  WIPED: ["file-missing", "guard-blocked"],
  IDENTITY_CHANGED: ["identity-changed", "cluster-id-mismatch", "address-changed", "guard-blocked", "directory-unfit"],
  WENT_BACK: ["state-went-backwards", "guard-blocked"],
  EXPECTED_FILE: ["directory-unfit"],
  ADMITTED: { onlyThere: "it repeats an operator's decision" },
  IDENTITY_INSIDE: ["directory-unfit"],
  IDENTITY_UNKNOWN: OF_GUARD,
  NOT_REMEMBERED: OF_GUARD,
  NOT_IN_POD: { onlyThere: "it is no fault, and doctor lists the same directories as not checked" },
};

/** The reasons why a new backup is not verified. */
export const OF_BACKUP: Readonly<Record<NonNullable<Manifest["loss"]>["kind"] | "doubt" | "damaged", Counterpart>> = {
  shrunk: ["backup-failed"],
  damaged: ["backup-failed"],
  emptied: ["data-missing", "content-lost", "backup-failed"],
  replaced: ["data-missing", "backup-failed"],
  "rolled-back": ["data-missing", "backup-failed"],
  doubt: ["data-replaced", "identity-unknown"],
};
