/** The safety options of the calls that write or delete backups and database files. */
import { checkSafetyOptions, type SafetyRules } from "@ovnha/client/util/safety-options";
import { BackupError } from "./error.ts";

export type GuardedCall =
  | "takeBackup"
  | "takeArchive"
  | "followBackup"
  | "uploadBackups"
  | "compact"
  | "convert"
  | "joinCluster"
  | "transact"
  | "fixCluster"
  | "rejoinCluster";

const RULES: Readonly<Record<GuardedCall, SafetyRules>> = {
  takeBackup: { options: { isSiteCluster: "function" } },
  takeArchive: { options: { isSiteCluster: "function" } },
  followBackup: { options: { isSiteCluster: "function", keepBytes: "number" } },
  uploadBackups: { writes: true },
  // Without a target, these two replace the source.
  compact: { writes: true, options: { target: "any" } },
  convert: { writes: true, options: { target: "any" } },
  joinCluster: { options: { clusterId: "string" } },
  transact: { writes: true },
  fixCluster: { writes: true },
  rejoinCluster: { writes: true },
};

/** A lost retention rule deletes the backups that it would keep. */
const RETENTION = {
  last: "number",
  withinMs: "number",
  hourly: "number",
  daily: "number",
  weekly: "number",
  monthly: "number",
  yearly: "number",
} as const;

function argumentError(message: string): BackupError {
  return new BackupError("ARGUMENT", message);
}

/** Throws if `call` would ignore or misread a safety option. */
export function checkOptions(call: GuardedCall, options: unknown): void {
  checkSafetyOptions(call, options, RULES[call], argumentError);
}

/** Throws if a rotation would ignore a retention rule, because the rule is misspelled or outside `policy`. */
export function checkRetention(call: string, options: { readonly policy: object }): void {
  checkSafetyOptions(call, options.policy, { options: RETENTION }, argumentError);
  const isLost = (name: string): boolean =>
    Object(options)[name] !== undefined && Object(options.policy)[name] === undefined;
  const lost = Object.keys(RETENTION).find(isLost);
  if (lost !== undefined)
    throw argumentError(`${call}: invalid option "${lost}", so nothing was done; move it into "policy"`);
}
