export { createSession, deadlineMs, monitorOfRequest, monitorOfUpdate, step } from "./step.ts";
export type {
  Conditions,
  Effect,
  Input,
  LifecycleEvent,
  MonitoredTable,
  MonitoredTables,
  ReloadReason,
  SampledRow,
  SessionOptions,
  SessionState,
  SessionStatus,
} from "./types.ts";
export type { ServerChoice } from "./server-row.ts";
