/** The safety options of the calls that write database files. */
import { checkSafetyOptions, type SafetyRules } from "@ovnha/client/util/safety-options";
import { DbFileError } from "./error.ts";

type GuardedCall = "compact" | "joinCluster";

const RULES: Readonly<Record<GuardedCall, SafetyRules>> = {
  // Without a target, the source is replaced.
  compact: { writes: true, options: { target: "any" } },
  joinCluster: { options: { clusterId: "string" } },
};

/** Throws if `call` would ignore or misread a safety option. */
export function checkOptions(call: GuardedCall, options: unknown): void {
  checkSafetyOptions(call, options, RULES[call], (message) => new DbFileError("ARGUMENT", message));
}
