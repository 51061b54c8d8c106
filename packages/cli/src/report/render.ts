/** An observation and its verdict as text: a headline, a table and the findings of each database. */
import type {
  DatabaseObservation,
  DatabaseVerdict,
  Finding,
  Health,
  Observation,
  Severity,
  Verdict,
} from "@ovnha/cluster/core";
import { type FindingCause, groupByCause } from "@ovnha/cluster/internal/core";
import { REBUILT_INDEX_MIN } from "@ovnha/cluster/internal";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print, table } from "../terminal/text.ts";
import { isSameCause, urgentRemedy } from "@ovnha/cluster/internal";
import { memberRows } from "./member-rows.ts";

export function printStatus(terminal: Terminal, observation: Observation, verdict: Verdict): void {
  print(terminal, renderStatus(terminal, observation, verdict));
}

export function renderStatus(terminal: Terminal, observation: Observation, verdict: Verdict): string {
  const parts = observation.databases.map((seen) => {
    const judged = verdict.databases.find(({ database }) => database === seen.database);
    return renderDatabase(terminal, seen, judged, verdict);
  });
  return parts.join("\n");
}

function renderDatabase(
  terminal: Terminal,
  seen: DatabaseObservation,
  judged: DatabaseVerdict | undefined,
  verdict: Verdict,
): string {
  const { bold, dim } = colours(terminal);
  const name = bold(seen.database);
  const members = renderMembers(terminal, seen, judged);
  if (judged === undefined) return `${name}\n${members}`;
  const facts = factsOf(judged);
  const head = `${name}  ${healthInColour(terminal, judged.health)}  ${headline(judged)}\n`;
  const findings = renderCauses(terminal, judged, verdict);
  return `${head}${facts === "" ? "" : dim(`  ${facts}\n`)}${members}${findings.join("")}`;
}

/** Who leads, and how many members may still fail. */
export function headline({ quorum, leader, answered, asked, layout }: DatabaseVerdict): string {
  if (quorum.state === "not-applicable")
    return [...layoutWords(layout), `${answered} of ${asked} responding`].join(", ");
  const none = quorum.state === "unknown" ? "leader unknown" : "no leader";
  const who = leader === undefined ? none : `leader ${leader.member ?? leader.short ?? "unidentified"}`;
  if (quorum.configured === 0) return who;
  const spare =
    quorum.state === "no"
      ? `no quorum (needs ${count(quorum.needed, "vote")})`
      : `tolerates ${count(quorum.toleranceLeft, "failure")}`;
  const members = `${quorum.live} of ${count(quorum.configured, "member")}`;
  // A follower does not hear the other followers.
  if (quorum.toleranceLeft > Math.max(0, quorum.live - quorum.needed)) return `${who}, ${members} seen`;
  return `${who}, ${members} up, ${spare}`;
}

function layoutWords(layout: DatabaseVerdict["layout"]): string[] {
  if (layout?.kind === "relays") return ["only relays"];
  if (layout?.kind === "standalone") return ["standalone"];
  if (layout?.kind !== "active-standby") return [];
  const active = Object.keys(layout.roles).filter((member) => layout.roles[member] === "active");
  return ["active/standby", active.length === 0 ? "no active server seen" : `${active.join(" and ")} active`];
}

export function factsOf({ term, electionTimerMs, clusterId }: DatabaseVerdict): string {
  return [
    ...(term === undefined ? [] : [`term ${term}`]),
    ...(electionTimerMs === undefined ? [] : [`election timer ${electionTimerMs} ms`]),
    ...(clusterId === undefined ? [] : [`cluster ID ${clusterId.slice(0, 8)}`]),
  ].join(", ");
}

const HEAD = [
  "member",
  "role",
  "state",
  "id",
  "behind",
  "last msg",
  "links",
  "last entry",
  "address",
  "reached via",
] as const;
/** What a narrow terminal can do without; the first one is left out first. */
const DISPENSABLE = ["reached via", "address", "last entry", "links", "last msg", "id", "behind"] as const;
const REBUILT = { column: "last entry", text: "a very high log index is normal after a rebuild" } as const;

function renderMembers(terminal: Terminal, seen: DatabaseObservation, judged: DatabaseVerdict | undefined): string {
  const { bold, dim, red, yellow } = colours(terminal);
  const rows = memberRows(seen, judged).map(({ name, role, state, isWell, links, ...row }) => [
    name === undefined ? dim("(unnamed)") : bold(name),
    role === "leader" ? bold(role) : role === "candidate" ? yellow(role) : role,
    isWell ? state : red(state),
    row.id,
    row.behind,
    row.heard,
    links === undefined ? "" : `${links.up} up${links.down === 0 ? "" : `, ${red(`${links.down} down`)}`}`,
    String(row.index ?? ""),
    row.address,
    row.answers,
  ]);
  const isRebuilt = memberRows(seen, judged).some(({ index = 0 }) => index >= REBUILT_INDEX_MIN);
  const note = isRebuilt ? REBUILT : undefined;
  return table(terminal, HEAD, rows, { indent: "  ", dispensable: DISPENSABLE, isSplit: true, note });
}

const EVIDENCE_MAX = 3;

/** A cause that hits several databases is explained under the first one. */
function renderCauses(terminal: Terminal, judged: DatabaseVerdict, { databases }: Verdict): string[] {
  const earlier = databases.slice(0, databases.indexOf(judged));
  return groupByCause(judged.findings).map((cause) => {
    const first = earlier.find(({ findings }) => groupByCause(findings).some((other) => isSameCause(cause, other)));
    if (first === undefined) return renderCause(terminal, cause);
    const { code, members } = cause.finding;
    const who = members.length === 0 ? "" : ` (${members.join(", ")})`;
    const following = [...new Set(cause.consequences.map((finding) => finding.code))].join(", ");
    return `  same as in ${first.database}: ${code}${who}${following === "" ? "" : `; leads to ${following}`}\n`;
  });
}

export function renderCause(terminal: Terminal, cause: FindingCause): string {
  const lines = cause.consequences.map((finding) => `      leads to ${titleOf(terminal, finding)}\n`);
  const urgent = urgentRemedy(cause);
  if (urgent !== undefined && urgent !== "") lines.splice(1, 0, `        → ${urgent}\n`);
  return renderFinding(terminal, cause.finding) + lines.join("");
}

function titleOf(terminal: Terminal, finding: Finding): string {
  const { dim, bold } = colours(terminal);
  const { severity, code, title, members, isConfirmed } = finding;
  const who = members.length === 0 ? "" : ` (${members.join(", ")})`;
  const early = isConfirmed ? "" : dim(`, ${sightingsOf(finding)}`);
  return `${severityInColour(terminal, severity)} ${bold(code)}: ${title}${who}${early}`;
}

export function renderFinding(terminal: Terminal, finding: Finding): string {
  const { dim } = colours(terminal);
  const { evidence, remedy } = finding;
  const lines = [`  ${titleOf(terminal, finding)}\n`];
  for (const each of evidence.slice(0, EVIDENCE_MAX))
    lines.push(dim(`      ${evidenceLabel(each)}: ${visibleLine(each.text)}\n`));
  if (evidence.length > EVIDENCE_MAX) lines.push(dim(`      and ${evidence.length - EVIDENCE_MAX} more\n`));
  if (remedy.kind !== "none" && remedy.text !== "") lines.push(`      → ${remedy.text}\n`);
  return lines.join("");
}

type Evidence = Finding["evidence"][number];

const SOURCE_WORDS: Readonly<Record<Evidence["source"], string>> = {
  status: "cluster/status",
  server: "_Server database",
  storage: "storage status",
  memory: "memory/show",
  log: "log",
  file: "file",
  observer: "observed",
  expected: "expected",
  history: "history",
};

/** Returns where a piece of evidence comes from, such as `m1, cluster/status`. */
export function evidenceLabel({ member, source }: Evidence): string {
  return member === undefined ? SOURCE_WORDS[source] : `${member}, ${SOURCE_WORDS[source]}`;
}

/** Why a finding is not confirmed yet. */
export function sightingsOf({ sightings, sightingsNeeded }: Finding): string {
  return sightings < sightingsNeeded
    ? `unconfirmed: seen in ${sightings} of ${sightingsNeeded} samples`
    : "unconfirmed: seen only briefly";
}

export const HEALTH_WORDS: Readonly<Record<Health, string>> = {
  ok: "ok",
  warning: "warning",
  critical: "CRITICAL",
  unknown: "unknown",
  "not-applicable": "not clustered",
};

function healthInColour(terminal: Terminal, health: Health): string {
  const { green, yellow, red, magenta, dim, bold } = colours(terminal);
  const paint = { ok: green, warning: yellow, critical: red, unknown: magenta, "not-applicable": dim }[health];
  return bold(paint(HEALTH_WORDS[health]));
}

function severityInColour(terminal: Terminal, severity: Severity): string {
  const { yellow, red, cyan, bold } = colours(terminal);
  return bold({ info: cyan, warning: yellow, critical: red }[severity](severity));
}
