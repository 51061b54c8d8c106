/** Pasted `cluster/status` text: what it shows, and a story that begins with such a cluster. */
import { type DatabaseVerdict, explainPaste, type Health, type PasteReport } from "@ovnha/cluster/core";
import { blockedAnswer, isBlocked, liveCluster, spareOf } from "../plan/live.ts";
import { tooFewMembers } from "../plan/rule.ts";
import { ScenarioError } from "../scenario/error.ts";
import { FIRST_CHOICES, IF_ONLY_DOWN, type Story } from "./story.ts";

export type Explanation = {
  readonly headline: string;
  /** `neutral`: the text shows neither a fault nor its absence. */
  readonly tone: "good" | "neutral" | "bad";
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

const TONES: Readonly<Record<Health, Explanation["tone"]>> = {
  ok: "good",
  warning: "bad",
  critical: "bad",
  unknown: "neutral",
  "not-applicable": "neutral",
};

export function unexplained(why: string): Explanation {
  return { headline: "No result", tone: "bad", lines: [why], gaps: [], starts: [] };
}

/** Throws for a text that is too large. */
export function explain(text: string): Explanation {
  const report = explainPaste(text);
  const { health, verdict, errors, logs, unknowns, next, statuses } = report;
  if (statuses.length + errors.length === 0)
    return unexplained("No cluster/status output found. Paste the output of ovs-appctl cluster/status.");
  const lines: string[] = [];
  const starts: Explanation["starts"][number][] = [];
  for (const diagnosed of verdict.databases) {
    const { database, health, quorum, findings } = diagnosed;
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
      const { advice, start } = startOf(report, diagnosed);
      lines.push(...advice);
      if (start !== undefined) starts.push(start);
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      lines.push(`${database} cannot be simulated: ${error.message}.`);
    }
  }
  for (const { text, meaning } of errors) lines.push(`The server answered: ${text}. ${meaning}`);
  if (logs.length > 0)
    lines.push("The text also contains logs. To analyze those, save them and run ovnha doctor FILE.");
  const gaps = [
    ...unknowns.map((text) => `Not known: ${text}`),
    ...next.map(({ where, command }) => `Next, paste the output of this command from ${where}: ${command}`),
  ];
  const about =
    statuses.length === 0
      ? { headline: "cluster/status failed", tone: "bad" as const }
      : { headline: HEADLINES[health], tone: TONES[health] };
  return { ...about, lines: limited(lines), gaps: limited(gaps), starts: starts.slice(0, LINES_MAX) };
}

/** Throws `ScenarioError` if the statuses of the database describe no single cluster. */
function startOf(
  report: PasteReport,
  { database, quorum }: DatabaseVerdict,
): { readonly advice: readonly string[]; readonly start?: Explanation["starts"][number] } {
  const live = liveCluster(report, database);
  const { electionTimerMs, active, inactive, blockers } = live;
  const silent = quorum.voters.filter(({ liveness }) => liveness === "silent");
  const staleIds = silent.filter(({ isGhost }) => isGhost).map(({ short }) => short);
  // The simulation has no member that runs without responding. It leaves such a member down, which costs the same vote.
  const silentIds = silent.filter(({ isGhost }) => !isGhost).map(({ short }) => short);
  const downIds = silentIds.filter((short) => inactive.every(({ id }) => id !== short));
  const counts = { members: active, ghosts: silent.length };
  const refusal = isBlocked(live) ? blockedAnswer(blockers) : tooFewMembers(counts);
  const advice = [
    `${spareOf(live)}.`,
    ...staleIds.map((id) => `Server ID ${id} is stale: a server with a different ID now uses its address.`),
    ...(downIds.length > 0 ? [`Not responding: ${downIds.join(", ")}. ${IF_ONLY_DOWN}`] : []),
    ...(refusal === undefined ? [] : [refusal]),
  ];
  // If the counts do not show the fault, the simulated cluster would be healthier than the real one.
  const hidesFault = blockers.length > 0 || inactive.some(({ id }) => !silentIds.includes(id));
  if (active === 0 || (hidesFault && tooFewMembers(counts) === undefined)) return { advice };
  const choices = { ...FIRST_CHOICES, ...counts, electionTimerMs, ...(silentIds.length > 0 && { silentIds }) };
  const text = `Simulate restarting ${database}: ${counts.members} active, ${counts.ghosts} unresponsive, election timer ${electionTimerMs} ms`;
  return { advice, start: { text, story: { choices, clicks: [], seed: 1 } } };
}

function limited(lines: readonly string[]): string[] {
  const more = lines.length > LINES_MAX ? [`… and ${lines.length - LINES_MAX} more.`] : [];
  return [...lines.slice(0, LINES_MAX).map((line) => line.slice(0, LINE_LENGTH_MAX)), ...more];
}
