/** The ids of steps. Journals store them, and the code that reads a plan's progress asks for them, so they never change. */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";

/** Each occurs at most once in a plan, and is about the whole site. */
export type SiteStepId =
  | "preflight"
  | "pause"
  | "stop-northbound"
  | "stop-accidental"
  | "scale"
  | "send"
  | "keep-away"
  | "freeze"
  | "stop"
  | "move"
  | "forget"
  | "guard"
  | "place"
  | "return"
  | "start"
  | "resume"
  | "release"
  | "thaw"
  | "start-northd"
  | "start-standby"
  | "refill"
  | "reset"
  | "clients"
  | "backup"
  | "await"
  | "gate"
  | "find";

type OfDatabase = "fetch" | "convert" | "create" | "elect" | "verify" | "count";
/** The rest of the id names a member, a server id, a database or a value. */
type OfPart =
  | "look"
  | "row"
  | "log"
  | "join"
  | "send"
  | "stop"
  | "remove"
  | "move"
  | "place"
  | "start"
  | "restart"
  | "pod"
  | "kick"
  | "leave"
  | "timer"
  | "hand-over"
  | "prove";

export type StepId = SiteStepId | `${OfDatabase}.${DatabaseKey}` | `${OfPart}.${string}`;
