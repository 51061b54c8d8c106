/** Judges statuses and logs with {@link assess}, and takes back what only a live observation can claim. */
import { adviceOf, ovnha, type Sentences, withoutSiteFile } from "../advice/advice.ts";
import { advice, withRemedyOf } from "../findings/definition.ts";
import { RESET_ANY_CLIENT, resetAdvice } from "../findings/client-reset.ts";
import { groupBy } from "../findings/group.ts";
import { FINDINGS } from "../findings/index.ts";
import type { Remedy, RemedyKind } from "../findings/types.ts";
import { readStorageStatus } from "../control/answers.ts";
import { lastErrorOf } from "../observe/crashes.ts";
import { decidedElections } from "../observe/log-lines.ts";
import type { Answer, Observation } from "../observe/types.ts";
import type { Voter } from "../quorum/types.ts";
import { assess } from "../verdict/assess.ts";
import { weightOf } from "../verdict/to-findings.ts";
import { type DatabaseVerdict, type Finding, type Health, type Verdict, worstHealth } from "../verdict/types.ts";
import { NO_YEAR } from "./clean.ts";
import { noticesAt, programOf, schemaNoticesIn } from "./clients.ts";
import type { LogLine } from "./log-line.ts";
import { knowsLeader } from "../status/leader.ts";
import type { FoundLog } from "./read.ts";
import type { PastedLog, PastedStatus } from "./types.ts";

function answer<T>(value: T): Answer<T> {
  return { ok: true, value, via: "paste", atMs: 0, tookMs: 0 };
}

/** A member that was not pasted is not part of the observation, so it does not count as one that failed to answer. */
export function observationOf(statuses: readonly PastedStatus[]): Observation {
  const judged = statuses.filter(({ skipped }) => skipped === undefined);
  const databases = [...groupBy(judged, ({ database }) => database)].map(([database, own]) => ({
    database,
    members: own.map(({ member, status, storage }) => ({
      member,
      asked: {},
      status: answer({ type: "status" as const, status }),
      ...(storage === undefined ? {} : { storage: answer(readStorageStatus(storage)) }),
    })),
  }));
  return { startedMs: 0, endedMs: 0, databases };
}

export function judgeStatuses(observation: Observation, statuses: readonly PastedStatus[]): Verdict {
  const databases = assess(observation).databases.map((verdict) =>
    limited(
      verdict,
      statuses.filter(({ database, skipped }) => database === verdict.database && skipped?.reason !== "repeated"),
    ),
  );
  return { atMs: 0, health: worstOf(databases.map(({ health }) => health)), databases };
}

/** Unlike in a live observation, "unknown" is the usual case, so it must not hide a warning. */
export function worstOf(healths: readonly Health[]): Health {
  const known = worstHealth(healths.filter((health) => health !== "unknown"));
  if (known === "warning" || known === "critical") return known;
  return healths.length === 0 || healths.includes("unknown") ? "unknown" : known;
}

/** Returns "unknown" if no finding is a warning or critical. */
export function healthOf(findings: readonly Finding[]): Health {
  return worstOf(findings.map(weightOf).map((weight) => (weight === "info" ? "unknown" : weight)));
}

function limited(verdict: DatabaseVerdict, statuses: readonly PastedStatus[]): DatabaseVerdict {
  const { quorum } = verdict;
  const whole = statuses.filter(({ status, skipped }) => status.servers?.length && skipped === undefined);
  const isPasted = ({ member }: Voter): boolean => whole.some((one) => one.member === member);
  const unseen = quorum.voters.filter((voter) => !voter.isGhost && !isPasted(voter));
  // A member that is cut off reports the same as the last member of a dead cluster.
  const mayWork = quorum.state === "no" && (quorum.configured === 0 || unseen.length >= quorum.needed);
  const who =
    whole.length === statuses.length ? "member in the pasted output" : "member with complete cluster/status output";
  const askOthers =
    quorum.configured > 3
      ? [
          ASK_OTHERS,
          `If you have fewer than ${quorum.configured} servers, stale server IDs are counting toward the quorum, and cannot be removed without a leader.`,
          { text: "If those IDs prevent a quorum, run {command} to plan a rebuild.", command: ovnha("recover") },
        ]
      : ASK_OTHERS;
  const findings = verdict.findings.flatMap((finding): Finding[] => {
    const { code } = finding;
    if (code === "partial-capture") return [];
    // The lines that name the servers which are being added or removed may be missing.
    if (code === "foreign-inbound" && whole.some(({ status }) => status.state === undefined)) return [];
    if (code === "no-leader" && quorum.configured === 0) return [];
    if (code === "no-leader") return [{ ...finding, title: `no ${who} reports a leader` }];
    if (code === "no-quorum" && mayWork)
      return [
        { ...finding, title: "the members in the pasted output cannot reach a quorum", remedy: inspect(askOthers) },
      ];
    if (code === "foreign-inbound") return [{ ...finding, remedy: inspect(ABOUT_STRANGER) }];
    if (code === "join-in-progress") return [withRemedyOf(finding, [adviceOf(finding), IF_JOIN_LASTS])];
    if (code !== "peer-down") return [finding];
    const remedy = inspect(
      introduce("Check whether the disconnected member is running and reachable. If it is down:", finding),
    );
    return [{ ...finding, title: "a member has no Raft connection to another member", remedy }];
  });
  const found = healthOf(findings);
  const isShownWell =
    (quorum.state === "yes" || quorum.state === "presumed") &&
    whole.some(({ status }) => status.role === "leader") &&
    quorum.voters.every(({ liveness }) => liveness !== "silent") &&
    statuses.every(({ status, cut }) => cut === undefined && knowsLeader(status) && status.term === verdict.term);
  return {
    ...verdict,
    health: found === "unknown" && isShownWell ? "ok" : found,
    quorum: mayWork ? { ...quorum, state: "unknown" } : quorum,
    findings: findings.map(forPastedText),
  };
}

const ASK_OTHERS =
  "First run cluster/status on the other members, which may have a quorum of their own. If they are down, start them with their existing database files. Do not delete any files.";

const ABOUT_STRANGER =
  "Run `ss -tn` on the member to find the unknown peer's address. A peer with ID 0000 has not identified itself, and is often a client or health check that uses the Raft port by mistake. Any other ID belongs to a server that was rebuilt or removed, or is about to join.";
const IF_JOIN_LASTS =
  "If cluster/status shows the same state a few minutes later, the join is stuck. In that case, paste the logs of the leader and the new server.";
const ABOUT_STALE = `The client has seen newer data than this server has, which is normal while a member catches up. If the client rejects all members as stale, the cluster was rebuilt or restored. In that case, ${lowered(resetAdvice(RESET_ANY_CLIENT))}`;
const ABOUT_DISCONNECTED =
  "The server has no contact with a leader. Run cluster/status on all members to see whether the server is partitioned, is still joining, or the cluster has no quorum. Configure the clients with the addresses of all members.";

/** Remedies that cost a vote or a file if the paste is old, or is from two different sites. */
const RISKY: ReadonlySet<RemedyKind> = new Set(["restart", "kick", "rejoin", "stop", "resize", "rebuild"]);

function forPastedText(finding: Finding): Finding {
  const careful = withCarefulRemedy(finding);
  return withRemedyOf(careful, withoutSiteFile(careful));
}

function withCarefulRemedy(finding: Finding): Finding {
  const { remedy, code } = finding;
  const { untilConfirmed, adviceUntilConfirmed } = FINDINGS[code].remedy;
  // This advice leads to `ovnha recover`, which examines the live cluster and asks first, so it needs no further warning.
  if (untilConfirmed !== undefined && (remedy.isDestructive || remedy.text === untilConfirmed))
    return { ...finding, remedy: inspect(adviceUntilConfirmed ?? untilConfirmed) };
  if (!remedy.isDestructive && !RISKY.has(remedy.kind)) return finding;
  const step = introduce('First run "ovnha doctor" on the live cluster. Only if it confirms this finding:', finding);
  return { ...finding, remedy: inspect(step) };
}

export function inspect(sentences: Sentences): Remedy {
  return advice("inspect", sentences);
}

/** Returns a finding's remedy after an introduction that ends with a colon. */
function introduce(introduction: string, finding: Finding): Sentences {
  return withoutSiteFile(finding).map((part, index) =>
    index === 0 ? { ...part, text: `${introduction} ${lowered(part.text)}` } : part,
  );
}

function lowered(text: string): string {
  return text.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
}

/**
 * Judges a log alone: at its own end, and also at the last line of each problem, which may have ended before the log does.
 * `timerMs` is the election timer of its server, if a status shows it.
 */
export function judgeLog({ lines: all, program: shown, ...log }: FoundLog, timerMs: number | undefined): PastedLog {
  // People quote a line again in their prose, which must not make it a repeated error.
  const lines = [...new Map(all.map((line, index) => [line.atMs === undefined ? index : line.text, line])).values()];
  const program = shown ?? programOf(log.name, lines);
  const writer = log.writer ?? (program === "ovsdb-server" ? "server" : "client");
  const [fromMs, toMs] = [lines.find(hasTime)?.atMs, lines.findLast(hasTime)?.atMs];
  const at = (nowMs: number): Finding[] => findingsAt({ member: log.name, writer, timerMs }, lines, nowMs);
  const findings = at(toMs ?? 0);
  for (const { code, log: { pattern } = {} } of Object.values(FINDINGS)) {
    if (pattern === undefined || findings.some((finding) => finding.code === code)) continue;
    const atMs = lines.findLast(({ text }) => pattern.test(text))?.atMs;
    if (atMs === undefined || atMs === toMs) continue;
    const ended = at(atMs).find((finding) => finding.code === code);
    const remedy = inspect(
      `The log does not show this problem after ${timeText(atMs)}. Check whether it has recurred since the log was captured.`,
    );
    if (ended !== undefined) findings.push({ ...ended, severity: "info", remedy });
  }
  const text = textOf(lines);
  const ofClient = writer === "client" ? noticesAt(program, { text, hostMs: toMs ?? 0 }, findings) : [];
  const notices = [...ofClient, ...schemaNoticesIn(program, text)];
  return { ...log, writer, lines: lines.length, from: timeText(fromMs), to: timeText(toMs), findings, notices };
}

function textOf(lines: readonly LogLine[]): string {
  return lines.map(({ text }) => text).join("\n");
}

function hasTime({ atMs }: LogLine): boolean {
  return atMs !== undefined;
}

function timeText(atMs: number | undefined): string | undefined {
  return atMs === undefined ? undefined : withoutYear(new Date(atMs).toISOString().replace(/\.\d+Z/, "Z"));
}

/** Syslog prints neither the year nor the time zone, so none is shown. */
function withoutYear(text: string): string {
  return text.replace(new RegExp(`\\b${NO_YEAR}-(\\d\\d-\\d\\d)T([\\d:]{8})[.\\d]*Z`), "$1 $2");
}

const STOPPED: Answer<never> = {
  ...{ ok: false, via: "paste", atMs: 0, tookMs: 0 },
  error: { code: "UNREACHABLE", reason: "NOT_LISTENING", message: "its log ends with a fatal error" },
};

type Author = { readonly member: string; readonly writer: PastedLog["writer"]; readonly timerMs: number | undefined };

function findingsAt({ member, writer, timerMs }: Author, all: readonly LogLine[], nowMs: number): Finding[] {
  const lines = all.filter(({ atMs = nowMs }) => atMs <= nowMs);
  const text = textOf(lines);
  // A log that ends with a fatal error shows what a live observation learns from the socket.
  const end = writer === "server" && lastErrorOf(text)?.isFatal === true ? { status: STOPPED } : {};
  const seen = { member, asked: {}, ...end, ...(writer === "server" ? { logText: text } : { otherLogText: text }) };
  const observation = { startedMs: nowMs, endedMs: nowMs, databases: [{ database: "", members: [seen] }] };
  const verdict = assess(observation, { expected: timerMs === undefined ? {} : { electionTimerMs: timerMs } });
  return verdict.databases
    .flatMap(({ findings }) => findings)
    .filter(({ evidence }) => evidence.some(({ source }) => source === "log"))
    .flatMap((finding) => (finding.code === "frequent-elections" ? aboutElections(finding, lines) : [finding]))
    .map((finding) => aboutClients(aboutDelays(finding, timerMs), writer))
    .map(aboutRaftPort)
    .map((finding) => ({
      ...forPastedText(finding),
      evidence: finding.evidence.map((one) => ({ ...one, text: withoutYear(one.text) })),
    }));
}

/** A delay counts by the election timer. Without a status it is unknown, and a proposed timer could be the shorter one. */
function aboutDelays(finding: Finding, timerMs: number | undefined): Finding {
  if (finding.code !== "slow-poll" && finding.code !== "slow-disk") return finding;
  const { text } = FINDINGS[finding.code].remedy;
  if (timerMs !== undefined) return { ...finding, remedy: inspect(`${text} The election timer is ${timerMs} ms.`) };
  const remedy = inspect(
    `This finding assumes the default election timer of 1 s. Include cluster/status output to use the actual timer. ${text}`,
  );
  return { ...finding, severity: "info", remedy };
}

/** No peer can cause a failed bind of the Raft port. Other listen errors also occur briefly while a host name is resolved. */
function aboutRaftPort(finding: Finding): Finding {
  const failedBind = /\|raft\|WARN\|\S{1,300}: listen failed \((?!Resource temporarily|Address family)/;
  const isClosed = finding.code === "listen-failed" && finding.evidence.some(({ text }) => failedBind.test(text));
  return isClosed ? { ...finding, severity: FINDINGS[finding.code].severity } : finding;
}

function aboutClients(finding: Finding, writer: PastedLog["writer"]): Finding {
  const { code } = finding;
  if (code === "clients-see-stale-data") return { ...finding, remedy: inspect(ABOUT_STALE) };
  if (code !== "clients-disconnected" || writer !== "client") return finding;
  // A live observation waits for a measurement. In a paste, the client's own repeated report is the only measurement.
  return {
    ...finding,
    severity: FINDINGS[code].severity,
    remedy: inspect(ABOUT_DISCONNECTED),
  };
}

/** A live observation knows the quorum. Here only the log shows whether the elections had a winner. */
function aboutElections(finding: Finding, lines: readonly LogLine[]): Finding[] {
  const { pattern, least = 1 } = FINDINGS["frequent-elections"].log ?? {};
  const decided = decidedElections(lines);
  if (decided.length >= least) return [finding];
  const lost = lines.slice(lines.findLastIndex(({ text }) => text === decided.at(-1)?.text) + 1);
  if (lost.filter(({ text }) => pattern?.test(text)).length < least) return [];
  const title = "this server keeps starting elections, and its log shows no winner";
  return [
    { ...finding, code: "no-leader", severity: FINDINGS["no-leader"].severity, title, remedy: inspect(ASK_OTHERS) },
  ];
}
