/** Says what preceded the elections in some logs, and what to check. A live finding and a note about a paste share it. */
import type { Line } from "../observe/log-lines.ts";
import { type ElectionCause, lookUpElections } from "../observe/look-ups/elections.ts";

const WORDS: Readonly<Record<ElectionCause, { readonly seen: string; readonly advice: string }>> = {
  start: {
    seen: "followed a start of the server itself",
    advice: "find out what restarts the server, such as a liveness probe or a crash",
  },
  stall: {
    seen: "happened during a stall of a member",
    advice: "check the CPU and disk load on the host that logs a long poll interval",
  },
  "peer-closed": {
    seen: "followed a closed Raft connection",
    advice: "check whether a member keeps restarting, or a firewall resets the Raft connections",
  },
  unknown: {
    seen: "had no visible cause",
    advice: "check for packet loss, a slow disk, or a leader that is too busy for the election timer",
  },
};

/** Returns the number of elections with each cause, and advice for only those causes, both in lower case. Undefined if there was no election. */
export function explainElections(
  logs: readonly (readonly Line[])[],
): { readonly seen: string; readonly advice: string } | undefined {
  const ofLogs = lookUpElections(logs);
  const found = (Object.keys(WORDS) as ElectionCause[])
    .map((cause) => ({ ...WORDS[cause], cause, count: ofLogs.reduce((sum, causes) => sum + causes[cause], 0) }))
    .filter(({ count }) => count > 0)
    .sort((one, other) => other.count - one.count);
  if (found.length === 0) return undefined;
  // Every server starts once, so that alone is no reason to look for restarts.
  const hasRestarts = ofLogs.some(({ start }) => start > 1);
  const faults = found.filter(({ cause }) => cause !== "start" || hasRestarts || found.length === 1);
  const parts = found.map(({ count, seen }) => `${count} ${count === 1 ? "election" : "elections"} ${seen}`);
  return { seen: new Intl.ListFormat("en").format(parts), advice: `${faults.map(({ advice }) => advice).join("; ")}.` };
}
