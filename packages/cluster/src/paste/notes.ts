/** Explains the lines that people often ask about, and that alone prove no fault. */
import { hostOf } from "../address.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { knowsLeader } from "../status/leader.ts";
import type { LogLine } from "./log-line.ts";
import type { PastedLog, PastedStatus } from "./types.ts";

type Note = NonNullable<PastedLog["notes"]>[number];

/** `codes`: the findings that say more about the same lines. */
type Meaning = { readonly pattern: RegExp; readonly codes?: readonly string[]; readonly meaning: string };

const MEANINGS: readonly Meaning[] = [
  {
    pattern: /clustered database server is not cluster leader/,
    meaning:
      "The client wants the leader, reached a follower, and tries its next address. This is normal at its start and after each change of the leader. If it never connects, it lacks the address of the leader. If it comes in frequent bursts, the logs of the servers show why the leader changes.",
  },
  {
    pattern: /unable to connect to any endpoints.{0,2000}is not leader/,
    meaning:
      "The client finds no leader: each server that answers says that it does not lead. This is normal for a few seconds during an election. If it lasts, the cluster has no majority, or the client lacks the address of the leader.",
  },
  {
    pattern: /clustered database server is disconnected from cluster/,
    codes: ["clients-disconnected"],
    meaning:
      "That server had no contact with a leader. This is normal for a few seconds during an election. If it lasts, the server is cut off, or the cluster has no majority.",
  },
  {
    pattern: /timeout expired, starting election/,
    codes: ["no-leader", "frequent-elections"],
    meaning:
      "The server heard no leader for one election timer. This is normal when the leader stops or the cluster starts. If it repeats, the leader is too busy for the timer, or the network loses its messages.",
  },
  {
    pattern: /ignoring vote request received (?:after only|as leader)/,
    meaning:
      "Another member started an election while this one still had a leader. That member does not hear the leader, or gets too little processor time; its log and its status show which.",
  },
  {
    pattern: /Unreasonably long \d+ms poll interval/,
    meaning:
      "The process did not answer for that long. A pause of the leader that is longer than the election timer causes an election. A pause that is longer than an inactivity probe drops connections.",
  },
  {
    pattern: /no response to inactivity probe/,
    codes: ["client-reconnects", "joiner-disconnects"],
    meaning:
      "The other side did not answer in time, so the connection was closed. It was busy, down or cut off. If it was busy, a longer inactivity probe helps.",
  },
  {
    pattern: /Transferring leadership to write a snapshot/,
    codes: ["compaction-elections"],
    meaning: "The leader hands over before it compacts its file. This is normal, and makes its clients reconnect.",
  },
  {
    pattern: /rejecting append_request because previous entry .{0,80}mismatch past end of log/,
    meaning: "The server lacks entries, and the leader sends them next. This is normal after a start or a join.",
  },
];

/** Returns whether a note, or a finding in its place, explains a line. */
export function hasNote(text: string): boolean {
  return MEANINGS.some(({ pattern }) => pattern.test(text));
}

/** Returns one note for each kind of line that no finding of the log explains. */
export function notesOf(log: PastedLog, lines: readonly LogLine[], statuses: readonly PastedStatus[]): Note[] {
  return MEANINGS.flatMap(({ pattern, codes = [], meaning }) => {
    const own = lines.filter(({ text }) => pattern.test(text));
    const last = own.at(-1)?.text;
    if (last === undefined || log.findings.some(({ code }) => codes.includes(code))) return [];
    const text = last.slice(last.lastIndexOf("|") + 1).slice(0, 300);
    return [{ text, count: own.length, meaning: meaning + aboutRefused(last, statuses) }];
  });
}

const CLIENT_PORTS: Readonly<Record<string, string>> = { 6641: DATABASE_OF.nb, 6642: DATABASE_OF.sb };

/** Returns a blank and a sentence about the pasted status of the server that a client refused, or nothing. */
export function aboutRefused(line: string, statuses: readonly PastedStatus[]): string {
  const [, remote, port = ""] = /((?:tcp|ssl):\S{1,300}:(\d{1,5})): clustered database server /.exec(line) ?? [];
  if (remote === undefined) return "";
  const host = hostOf(remote);
  const [pasted, another] = statuses.filter(
    ({ database, skipped, status: { address } }) =>
      skipped === undefined && database === CLIENT_PORTS[port] && address !== undefined && hostOf(address) === host,
  );
  if (pasted?.status.role === undefined || another !== undefined) return "";
  const { status, line: number } = pasted;
  const state = status.role === "leader" ? "is the leader" : knowsLeader(status) ? "follows a leader" : "has no leader";
  return ` In its status at line ${number}, which may be from another time, ${pasted.member} ${state}.`;
}
