/** What is normal for a while, and a finding of its own if it lasts. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { findingKey } from "../history/history.ts";
import type { FindingDefinition } from "./definition.ts";

/** Returns a check for occurrences of another finding that have lasted for a number of election timers. */
export function lasting(
  { code, check }: FindingDefinition,
  { timers, leastMs }: { readonly timers: number; readonly leastMs: number },
): NonNullable<FindingDefinition["check"]> {
  return (context) => {
    const { view, history, nowMs } = context;
    if (history === undefined || check === undefined) return [];
    return check(context).flatMap((subject) => {
      const before = history.findings[findingKey(code, subject.members)];
      const lastsMs = before === undefined ? 0 : nowMs - before.firstMs;
      if (before === undefined || lastsMs < Math.max(leastMs, timers * view.timerMs)) return [];
      const text = `ongoing for ${formatDuration(lastsMs)} (${before.sightings + 1} checks)`;
      return [{ ...subject, evidence: [...subject.evidence, { source: "history", text }] }];
    });
  };
}
