/** The safety options of the calls that plan or execute changes. Without `accept`, for example, a call is only stricter. */
import { checkSafetyOptions, type SafetyRules } from "@ovnha/client/util/safety-options";
import { PlanError } from "./plan/error.ts";

const HISTORY = { has: "databases" };
const EVIDENCE = { expected: "object", history: HISTORY } as const;

type GuardedCall =
  | "acceptCluster"
  | "admitBootstrap"
  | "execute"
  | "drill"
  | "convertSchemas"
  | "protect"
  | "withdrawAdmission"
  | "undelete"
  | "Keeper"
  | "passGate"
  | "planDrill"
  | "planKick"
  | "planLeave"
  | "planTimer"
  | "planRestart"
  | "planRestore"
  | "planProtection"
  | "planUndelete"
  | "readSource"
  | "surveyRecovery"
  | "surveyRestore"
  | "prepareRecovery";

const RULES: Readonly<Record<GuardedCall, SafetyRules>> = {
  // The value of `undo` is a boolean or "lose writes".
  execute: { writes: true, options: { ...EVIDENCE, confirm: "function", freshBackup: "function", undo: "any" } },
  acceptCluster: { writes: true, options: { clusters: "array", databases: "array", confirm: "function" } },
  admitBootstrap: { writes: true, options: { databases: "array", confirm: "function" } },
  withdrawAdmission: { options: { databases: "array" } },
  drill: { writes: true, options: EVIDENCE },
  convertSchemas: { writes: true },
  protect: { writes: true },
  undelete: { writes: true },
  Keeper: { writes: true },
  passGate: { options: { member: "string", holdMs: "number" } },
  planDrill: { options: EVIDENCE },
  planKick: { options: EVIDENCE },
  planLeave: { options: EVIDENCE },
  planTimer: { options: EVIDENCE },
  planRestart: { options: { ...EVIDENCE, members: "array" } },
  planRestore: { options: { freeze: "boolean", sourceAgeMsMax: "number" } },
  planProtection: { options: { keepGuards: "boolean" } },
  planUndelete: {
    options: {
      table: "string",
      atMs: "number",
      sinceMs: "number",
      untilMs: "number",
      tables: "array",
      client: "string",
      stateFolder: "string",
    },
  },
  readSource: { options: { verify: "boolean" } },
  surveyRecovery: { options: { databases: "array", keep: "array", history: HISTORY } },
  surveyRestore: { options: { databases: "array" } },
  prepareRecovery: { options: { databases: "array", keep: "array", history: HISTORY, undo: "any" } },
};

/** Throws if `call` would ignore or misread a safety option. */
export function checkOptions(call: GuardedCall, options: unknown): void {
  checkSafetyOptions(call, options, RULES[call], (message) => new PlanError("ARGUMENT", message));
}
