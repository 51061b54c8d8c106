/** Shrinks a history that fails, and describes the failure. */
import type { Event, History } from "./events.ts";
import { play, type Result } from "./play.ts";

/**
 * Removes events for as long as the same kind of violation remains. fast-check could only remove whole episodes. The situation of an
 * automatic history depends on its other events, so it loses only those that cannot change it.
 */
export async function shrink(history: History, kind: string): Promise<History> {
  const isOptional = ({ type }: Event): boolean =>
    history.automatic === undefined || ["wait", "compact", "doctor", "schedule backups"].includes(type);
  let { events } = history;
  for (let before = Number.POSITIVE_INFINITY; events.length < before;) {
    before = events.length;
    // The first event installs the site.
    for (let at = events.length - 1; at > 0; at--) {
      if (!isOptional(events[at]!)) continue;
      const shorter = events.toSpliced(at, 1);
      const { violations } = await play({ ...history, events: shorter });
      if (violations.some((violation) => violation.kind === kind)) events = shorter;
    }
  }
  return { ...history, events };
}

/** Returns the events, and then the first violation of each kind. It is empty if there is no violation. */
export function describeFailure({ log, violations }: Result): string {
  if (violations.length === 0) return "";
  const lines = violations
    .filter((violation) => violation === violations.find(({ kind }) => kind === violation.kind))
    .map(({ kind, detail }) => `  => ${kind}\n     ${detail}`);
  return [...log.map((line) => `  ${line}`), ...lines].join("\n");
}
