/** Explains the common lines of pasted logs, by how often all the logs of a database have them. */
import { hostOf } from "../address.ts";
import { describePeers, lookUpPeers } from "../observe/look-ups/peers.ts";
import { explainElections } from "../findings/election-causes.ts";
import { groupBy } from "../findings/group.ts";
import { FINDINGS } from "../findings/index.ts";
import { describeRateIn, wasEverFrequent } from "../findings/rates.ts";
import { abridge } from "../input/abridge.ts";
import { knowsLeader } from "../status/leader.ts";
import { explainClientError } from "./client-errors.ts";
import type { LogLine } from "./log-line.ts";
import { GAVE_UP, MEANINGS, type Meaning } from "./meanings.ts";
import { DATABASE_OF_PORT } from "./ports.ts";
import type { PastedLog, PastedStatus } from "./types.ts";

type Note = NonNullable<PastedLog["notes"]>[number];
/** A meaning whose text includes the rate of its lines. */
type Rated = Meaning & Pick<Note, "isFrequent">;

/** Returns whether a note, or a finding in its place, explains a line. */
export function hasNote(text: string): boolean {
  return [...MEANINGS, GAVE_UP].some(({ pattern }) => pattern.test(text)) || explainClientError(text) !== undefined;
}

/** Returns the reports with their notes. */
export function withNotes<Log extends { readonly lines: readonly LogLine[] }>(
  reports: ReadonlyMap<Log, PastedLog>,
  statuses: readonly PastedStatus[],
): Map<Log, PastedLog> {
  const noted = new Map<Log, PastedLog>();
  for (const group of groupBy([...reports], ([, { database, writer }]) => `${database} ${writer}`).values()) {
    const logs = group.map(([{ lines }]) => lines);
    const meanings = MEANINGS.map((meaning) => withRate(meaning, logs));
    for (const [log, report] of group)
      noted.set(log, { ...report, notes: notesOf(report, log.lines, meanings, statuses) });
  }
  return noted;
}

function withRate(kind: Meaning, logs: readonly (readonly LogLine[])[]): Rated {
  const { pattern, meaning, normal, lookUp } = kind;
  const matching = logs
    .map((lines) => lines.filter(({ text }) => pattern.test(text)))
    .filter(({ length }) => length > 0);
  const lines = matching.flat();
  const isFrequent = wasEverFrequent(lines);
  const sentences = [meaning];
  const where = matching.length > 1 ? `In ${matching.length} logs together, the` : "The";
  if (lines.length > 1) sentences.push(`${where} message occurs ${describeRateIn(logs, lines)}.`);
  const peers = lookUp === "peers" && lines.length > 1 ? lookUpPeers(lines, logs.flat()) : [];
  if (peers.length > 0) sentences.push(`It comes from ${describePeers(peers)}.`);
  const elections = lookUp === "elections" && lines.length > 0 ? explainElections(logs) : undefined;
  if (elections !== undefined) sentences.push(`According to the lines around it, ${elections.seen}.`);
  const otherwise = elections?.advice ?? normal?.otherwise;
  if (normal !== undefined && isFrequent) sentences.push(`Because it is frequent, ${otherwise}`);
  else if (normal !== undefined) sentences.push(`This is normal only ${normal.only}. Otherwise ${otherwise}`);
  return { ...kind, meaning: sentences.join(" "), isFrequent };
}

/** Returns one note for each kind of line that no finding or notice of the log explains. */
function notesOf(
  log: PastedLog,
  lines: readonly LogLine[],
  meanings: readonly Rated[],
  statuses: readonly PastedStatus[],
): Note[] {
  const { findings, notices } = log;
  const noteOf = (meaning: string, own: readonly LogLine[], isFrequent = wasEverFrequent(own)): Note[] => {
    const last = own.at(-1)?.text;
    if (last === undefined) return [];
    const text = abridge(last.slice(last.lastIndexOf("|") + 1), 300);
    return [{ text, count: own.length, meaning: meaning + aboutRefused(last, statuses), isFrequent }];
  };
  const find = ({ pattern, codes = [], meaning, isFrequent }: Rated): Note[] => {
    const own = lines.filter(({ text }) => pattern.test(text));
    return [...findings, ...notices].some(({ code }) => codes.includes(code)) ? [] : noteOf(meaning, own, isFrequent);
  };
  const remedies = [...findings.map(({ remedy }) => remedy.text), ...notices.map(({ remedy }) => remedy)].join();
  const others = lines.filter(({ text }) => !findings.some(({ code }) => FINDINGS[code].log?.pattern.test(text)));
  const failures = [...groupBy(others, ({ text }) => explainClientError(text) ?? "")].flatMap(([meaning, own]) =>
    meaning === "" || remedies.includes(meaning) ? [] : noteOf(meaning, own),
  );
  const notes = [...meanings.flatMap(find), ...failures];
  return notes.length > 0 ? notes : find(GAVE_UP);
}

/** Returns a blank and a sentence about the pasted status of the server that a client refused, or nothing. */
function aboutRefused(line: string, statuses: readonly PastedStatus[]): string {
  const [, remote, port = ""] = /((?:tcp|ssl):\S{1,300}:(\d{1,5})): clustered database server /.exec(line) ?? [];
  if (remote === undefined) return "";
  const host = hostOf(remote);
  const [pasted, another] = statuses.filter(
    ({ database, skipped, status: { address } }) =>
      skipped === undefined && database === DATABASE_OF_PORT[port] && address !== undefined && hostOf(address) === host,
  );
  if (pasted?.status.role === undefined || another !== undefined) return "";
  const { status, line: number } = pasted;
  const state =
    status.role === "leader" ? "is the leader" : knowsLeader(status) ? "is following a leader" : "has no leader";
  return ` According to the cluster/status output at line ${number}, which may be from a different time, ${pasted.member} ${state}.`;
}
