/** An observation and its verdict as text: a headline, a table and the findings of each database. */
import {
  type ClusterStatus,
  type DatabaseObservation,
  type DatabaseVerdict,
  type Finding,
  type Health,
  type MemberObservation,
  type Observation,
  type ServerLine,
  serverRowOf,
  type Severity,
  statusOf,
  type Verdict,
  type Voter,
} from "@ovnha/cluster/core";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";
import { stateOf } from "./state.ts";

export function printStatus(terminal: Terminal, observation: Observation, verdict: Verdict): void {
  print(terminal, renderStatus(terminal, observation, verdict));
}

export function renderStatus(terminal: Terminal, observation: Observation, verdict: Verdict): string {
  const parts = observation.databases.map((seen) => {
    const judged = verdict.databases.find(({ database }) => database === seen.database);
    return renderDatabase(terminal, seen, judged);
  });
  return parts.join("\n");
}

function renderDatabase(terminal: Terminal, seen: DatabaseObservation, judged: DatabaseVerdict | undefined): string {
  const { bold, dim } = colours(terminal);
  const name = bold(seen.database);
  const members = renderMembers(terminal, seen, judged);
  if (judged === undefined) return `${name}\n${members}`;
  const facts = factsOf(judged);
  const head = `${name}  ${healthInColour(terminal, judged.health)}  ${headline(judged)}\n`;
  const findings = judged.findings.map((finding) => renderFinding(terminal, finding));
  return `${head}${facts === "" ? "" : dim(`  ${facts}\n`)}${members}${findings.join("")}`;
}

function headline({ quorum, leader, answered, asked }: DatabaseVerdict): string {
  if (quorum.state === "not-applicable") return `${answered} of ${asked} answer`;
  const none = quorum.state === "unknown" ? "leader not known" : "no leader";
  const who = leader === undefined ? none : `${leader.member ?? leader.short ?? "an unknown member"} leads`;
  if (quorum.configured === 0) return who;
  const spare = quorum.toleranceLeft > 0 ? `${quorum.toleranceLeft} more may fail` : "no more may fail";
  return `${who}, ${quorum.live} of ${count(quorum.configured, "member")} live, ${spare}`;
}

function factsOf({ term, electionTimerMs, clusterId }: DatabaseVerdict): string {
  return [
    ...(term === undefined ? [] : [`term ${term}`]),
    ...(electionTimerMs === undefined ? [] : [`election timer ${electionTimerMs} ms`]),
    ...(clusterId === undefined ? [] : [`cluster ${clusterId.slice(0, 8)}`]),
  ].join(", ");
}

const HEAD = ["member", "role", "state", "id", "behind", "heard", "links", "last entry", "address", "answers"];
/** What a narrow terminal can do without; the first one is left out first. */
const DISPENSABLE = ["answers", "address", "last entry", "links", "heard", "id", "behind"];

function renderMembers(terminal: Terminal, seen: DatabaseObservation, judged: DatabaseVerdict | undefined): string {
  const leader = seen.members.map(statusOf).find((status) => isLeader(status, judged));
  const voters = judged?.quorum.voters ?? [];
  const rows = seen.members.map((member) => {
    const voter = voters.find((each) => each.member === member.member);
    return memberRow(terminal, member, voter, leader);
  });
  const unnamed = voters.filter(({ member }) => member === undefined);
  for (const voter of unnamed) rows.push(unnamedRow(terminal, voter, leader));
  return table(terminal, HEAD, rows, { indent: "  ", dispensable: DISPENSABLE });
}

/** If two members report that they lead, the one with the higher term does. */
function isLeader(status: ClusterStatus | undefined, judged: DatabaseVerdict | undefined): boolean {
  return status?.role === "leader" && (judged?.term === undefined || status.term === judged.term);
}

/** `voter`: the member as the others know it. It gives the id and the address of a member that does not answer. */
function memberRow(
  terminal: Terminal,
  member: MemberObservation,
  voter: Voter | undefined,
  leader: ClusterStatus | undefined,
): string[] {
  const { bold, red, yellow } = colours(terminal);
  const status = statusOf(member);
  const row = serverRowOf(member);
  const own = { short: status?.serverId?.short ?? voter?.short, address: status?.address ?? voter?.address };
  const line = leader?.servers?.find(({ short, address }) => short === own.short && address === own.address);
  const role = status?.role ?? (row === undefined ? "" : roleOfRow(row.model, row.leader));
  const state = stateOf(member, status);
  const index = status?.log === undefined ? row?.index : status.log.end - 1;
  return [
    bold(member.member),
    role === "leader" ? bold(role) : role === "candidate" ? yellow(role) : role,
    state === "member" || state === "connected" ? state : red(state),
    own.short ?? row?.sid?.slice(0, 4) ?? "",
    ...peerCells(line, leader),
    linksOf(terminal, status),
    String(index ?? ""),
    own.address ?? "",
    answersOf(member),
  ];
}

function roleOfRow(model: string, leader: boolean): string {
  if (model !== "clustered") return model;
  return leader ? "leader" : "follower";
}

/** What the leader knows about the member: entries not yet acknowledged, and the time since its last message. */
function peerCells(line: ServerLine | undefined, leader: ClusterStatus | undefined): [behind: string, heard: string] {
  if (line === undefined || line.isSelf) return ["", ""];
  const last = (leader?.log?.end ?? 0) - 1;
  const behind = line.matchIndex === undefined ? "" : String(Math.max(0, last - line.matchIndex));
  return [behind, line.lastMessageMs === undefined ? "" : duration(line.lastMessageMs)];
}

/** A configured server that the site does not name. */
function unnamedRow(terminal: Terminal, voter: Voter, leader: ClusterStatus | undefined): string[] {
  const { dim, red } = colours(terminal);
  const line = leader?.servers?.find(({ short, address }) => short === voter.short && address === voter.address);
  const state = voter.isGhost ? red("ghost") : voter.liveness === "silent" ? red("silent") : voter.liveness;
  return [dim("(unnamed)"), "", state, voter.short, ...peerCells(line, leader), "", "", voter.address, ""];
}

function linksOf(terminal: Terminal, status: ClusterStatus | undefined): string {
  const { red } = colours(terminal);
  if (status?.connections === undefined) return "";
  const up = status.connections.filter(({ isConnected }) => isConnected).length;
  const down = status.connections.length - up;
  return down === 0 ? `${up} up` : `${up} up, ${red(`${down} down`)}`;
}

/** Which of the two ways to a member gave an answer: the `_Server` database and the control socket. */
function answersOf({ server, status }: MemberObservation): string {
  const ways: string[] = [];
  if (server !== undefined) ways.push(server.ok ? "_Server" : `_Server: ${server.error.code}`);
  if (status !== undefined) ways.push(status.ok ? "control" : `control: ${status.error.code}`);
  return ways.join(", ");
}

const EVIDENCE_MAX = 3;

export function renderFinding(terminal: Terminal, finding: Finding): string {
  const { dim, bold } = colours(terminal);
  const { severity, code, title, members, evidence, remedy, sightings, sightingsNeeded, isConfirmed } = finding;
  const who = members.length === 0 ? "" : ` (${members.join(", ")})`;
  const seen =
    sightings < sightingsNeeded ? `in ${sightings} of ${sightingsNeeded} samples` : "for too short a time to be sure";
  const early = isConfirmed ? "" : dim(`, seen ${seen}`);
  const lines = [`  ${severityInColour(terminal, severity)} ${bold(code)}: ${title}${who}${early}\n`];
  for (const { member, source, text } of evidence.slice(0, EVIDENCE_MAX))
    lines.push(dim(`      ${member === undefined ? source : `${member}, ${source}`}: ${visibleLine(text)}\n`));
  if (evidence.length > EVIDENCE_MAX) lines.push(dim(`      and ${evidence.length - EVIDENCE_MAX} more\n`));
  if (remedy.kind !== "none") lines.push(`      → ${remedy.text}\n`);
  return lines.join("");
}

const HEALTH_WORDS: Readonly<Record<Health, string>> = {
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
