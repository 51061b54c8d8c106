/** Pasted `cluster/status` text: what it shows, and a story that begins with such a cluster. */
import { explainPaste, type Health } from "@ovnha/cluster/core";
import { liveCluster, spareOf } from "../plan/live.ts";
import { ScenarioError } from "../scenario/error.ts";
import { FIRST_CHOICES, IF_ONLY_DOWN, type Story } from "./story.ts";

export type Explanation = {
  readonly headline: string;
  readonly isGood: boolean;
  readonly lines: readonly string[];
  /** What the text does not tell, and what to paste next. */
  readonly gaps: readonly string[];
  /** One for each database of which the text says enough. */
  readonly starts: readonly { readonly text: string; readonly story: Story }[];
};

const LINES_MAX = 60;
const LINE_LENGTH_MAX = 1000;

const HEADLINES: Readonly<Record<Health, string>> = {
  ok: "No fault found",
  warning: "Warning",
  critical: "Critical",
  unknown: "Not enough information",
  "not-applicable": "Not a Raft cluster",
};

export function unexplained(why: string): Explanation {
  return { headline: "No result", isGood: false, lines: [why], gaps: [], starts: [] };
}

/** Throws for a text that is too large. */
export function explain(text: string): Explanation {
  const { health, verdict, observation, errors, logs, unknowns, next, statuses } = explainPaste(text);
  if (statuses.length === 0)
    return unexplained("No cluster/status output found. Paste the output of ovs-appctl cluster/status.");
  const lines: string[] = [];
  const starts: Explanation["starts"][number][] = [];
  for (const { database, health, quorum, findings } of verdict.databases) {
    // A list that lacks a server would give the numbers of a smaller cluster.
    const isCut = statuses.every((each) => each.database !== database || each.cut !== undefined);
    const votes = quorum.configured === 0 ? "" : ` The quorum is ${quorum.needed} of ${quorum.configured}.`;
    lines.push(
      `${database}: ${isCut ? "the cluster/status output is truncated. Paste all of it." : `${health}.${votes}`}`,
    );
    for (const { severity, title, members } of findings)
      lines.push(`${severity}: ${title}${members.length > 0 ? `: ${members.join(", ")}` : ""}`);
    if (isCut) continue;
    try {
      const live = liveCluster(observation, database);
      const { members, ghosts, electionTimerMs, withoutStatus } = live;
      const unresponsive = withoutStatus.filter(({ isAlive }) => !isAlive).map(({ id }) => id);
      const staleIds = unresponsive.filter((id) => quorum.voters.some(({ short, isGhost }) => isGhost && short === id));
      const silentIds = unresponsive.filter((id) => !staleIds.includes(id));
      lines.push(
        `${spareOf(live)}.`,
        ...staleIds.map((id) => `Server ID ${id} is stale: a server with a different ID now uses its address.`),
        ...(silentIds.length > 0 ? [`Not responding: ${silentIds.join(", ")}. ${IF_ONLY_DOWN}`] : []),
      );
      const choices = {
        ...FIRST_CHOICES,
        members,
        ghosts,
        electionTimerMs,
        ...(silentIds.length > 0 && { silentIds }),
      };
      starts.push({
        text: `Simulate restarting ${database}: ${members} running, ${ghosts} unresponsive, election timer ${electionTimerMs} ms`,
        story: { choices, clicks: [], seed: 1 },
      });
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      lines.push(`${database} cannot be simulated: ${error.message}.`);
    }
  }
  if (errors.length + logs.length > 0)
    lines.push("The text also contains logs or error messages. To analyze those, save them and run ovnha doctor FILE.");
  const gaps = [
    ...unknowns.map((text) => `Not known: ${text}`),
    ...next.map(({ where, command }) => `Next, paste the output of this command from ${where}: ${command}`),
  ];
  const about = { headline: HEADLINES[health], isGood: health === "ok" };
  return { ...about, lines: limited(lines), gaps: limited(gaps), starts: starts.slice(0, LINES_MAX) };
}

function limited(lines: readonly string[]): string[] {
  const more = lines.length > LINES_MAX ? [`… and ${lines.length - LINES_MAX} more.`] : [];
  return [...lines.slice(0, LINES_MAX).map((line) => line.slice(0, LINE_LENGTH_MAX)), ...more];
}
