/** When a longer election timer helps, and the command for it. */
import { type AdvisedCommand, ovnha } from "../advice/advice.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { advice, type Context, type Subject } from "./definition.ts";

/** No longer timer is proposed, in ms: every failure of a leader stops all writes for that long. */
const TIMER_CEILING_MS = 10_000;

/** Returns the command that sets the election timer of a database. */
export function timerCommand(database: string, ms: number): AdvisedCommand {
  const name = Object.entries(DATABASE_OF).find(([, schema]) => schema === database)?.[0] ?? database;
  return ovnha("timer", name, ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`);
}

/** Returns a remedy that adds a longer timer to a repair, if a timer below the ceiling outlasts the delay. */
export function withLongerTimer({ view }: Context, delayMs: number, repair: string): Pick<Subject, "remedy"> {
  if (2 * delayMs <= view.timerMs || 2 * delayMs > TIMER_CEILING_MS) return {};
  const ms = Math.min(TIMER_CEILING_MS, Math.ceil((3 * delayMs) / 1_000) * 1_000);
  const when = view.leader === undefined ? "As soon as there is a leader" : "In the meantime";
  return {
    remedy: advice("timer", [
      repair,
      { text: `${when}, raise the election timer: {command}.`, command: timerCommand(view.database, ms) },
    ]),
  };
}

/** Lowers a delay to information if the election timer is unknown. A proposed timer could then be shorter than the actual one. */
export function ifTimerUnknown({ view, expected }: Context, repair: string): Pick<Subject, "severity" | "remedy"> {
  const isReported = view.voices.length > 0 || view.members.some(({ status }) => status?.electionTimer !== undefined);
  if (isReported || expected.electionTimerMs !== undefined) return {};
  const text = `This finding assumes the default election timer of 1 s, because no cluster/status output shows the actual timer. ${repair}`;
  return { severity: "info", remedy: advice("inspect", text) };
}
