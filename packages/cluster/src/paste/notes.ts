/** Explains the lines that people often ask about, and that alone prove no fault. */
import { hostOf } from "../address.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { knowsLeader } from "../status/leader.ts";
import type { LogLine } from "./log-line.ts";
import type { PastedLog, PastedStatus } from "./types.ts";
import { USE_CLIENT_PORT } from "../findings/client-address.ts";
import { resetAdvice } from "../findings/client-reset.ts";
import { groupBy } from "../findings/group.ts";
import { FINDINGS } from "../findings/index.ts";
import { explainClientError } from "./client-errors.ts";

type Note = NonNullable<PastedLog["notes"]>[number];

/** `codes`: the findings that say more about the same lines. */
type Meaning = { readonly pattern: RegExp; readonly codes?: readonly string[]; readonly meaning: string };

/** ovnha's own client lists each remote with an `EndpointReasonKind`, as in `tcp:HOST:PORT: stale (…)`. */
const MEANINGS: readonly Meaning[] = [
  {
    pattern: /clustered database server is not cluster leader|: refused-follower \(/,
    meaning:
      "The client needs the leader but reached a follower, so it tries its next address. This is normal at startup and after a leader change. If the client never connects, add the leader's address to its configuration. If this message comes in frequent bursts, check the server logs to see why the leader keeps changing.",
  },
  {
    pattern: /unable to connect to any endpoints.{0,2000}is not leader|: endpoint is not leader/,
    meaning:
      "None of the servers that the client reached is the leader. This is normal for a few seconds during an election. If it persists, check that the cluster has a quorum and that the client has the leader's address.",
  },
  {
    pattern: /clustered database server is disconnected from cluster|: partitioned \(/,
    codes: ["clients-disconnected"],
    meaning:
      "The server had no contact with a leader. This is normal for a few seconds during an election. If it persists, check for a network partition or a lost quorum.",
  },
  {
    pattern: /has not yet joined cluster|has not completed joining its cluster|: not-joined \(/,
    meaning:
      "The server has not joined its cluster yet. If this persists, check that the cluster has a leader, and that the servers can reach each other's Raft ports.",
  },
  {
    pattern:
      /server does not have \w{1,40} database|specifies unknown database OVN_|target database \w{1,40} not found|: no-database \(/,
    codes: ["northd-cut-off"],
    meaning: `The server does not have the database that the client wants. The addresses may be swapped, or the server may have left its cluster. ${USE_CLIENT_PORT}`,
  },
  {
    pattern: /: stale \(|: wrong-cluster \(/,
    meaning: `The server has older data or another cluster ID than the client expects. It may be catching up, or its cluster was recreated. Compare the cluster IDs of all members. ${resetAdvice("restart the client.")}`,
  },
  {
    pattern: /timeout expired, starting election/,
    codes: ["no-leader", "frequent-elections"],
    meaning:
      "The server received no heartbeat from a leader before its election timer expired. This is normal when the leader stops or the cluster starts. If it repeats, check for packet loss, or a leader that is too busy for the election timer.",
  },
  {
    pattern: /ignoring vote request received (?:after only|as leader)/,
    meaning:
      "Another member started an election while this server still had a leader. The other member is missing the leader's heartbeats, or is short of CPU. Check its log and cluster/status output.",
  },
  {
    pattern: /Unreasonably long \d+ms poll interval/,
    meaning:
      "The process was unresponsive for the time shown. If the leader stalls for longer than the election timer, an election starts. A stall longer than the inactivity probe interval drops connections. If this repeats, check the CPU and disk load on the host.",
  },
  {
    pattern: /no response to inactivity probe/,
    codes: ["client-reconnects", "joiner-disconnects"],
    meaning:
      "The connection was closed because the peer did not respond in time. The peer was busy, down or unreachable. If it was busy, increase the inactivity probe interval.",
  },
  {
    pattern: /Transferring leadership to write a snapshot/,
    codes: ["compaction-elections"],
    meaning:
      "The leader transfers leadership before it compacts its database file, so its clients reconnect. This is normal, and no action is needed.",
  },
  {
    pattern: /rejecting append_request because previous entry .{0,80}mismatch past end of log/,
    meaning:
      "The server is missing Raft log entries, which the leader sends next. This is normal after a start or a join.",
  },
];

/** A client's last words after it has tried every address. They get a note only if no other line shows the cause. */
const GAVE_UP: Meaning = {
  pattern: /Could not retrieve schema from (?:tcp|ssl|unix):|no server can serve \w/,
  meaning:
    "The client found no usable server. Check that the servers are running, and that the client has the right addresses and protocol (ssl: or tcp:).",
};

/** Returns whether a note, or a finding in its place, explains a line. */
export function hasNote(text: string): boolean {
  return [...MEANINGS, GAVE_UP].some(({ pattern }) => pattern.test(text)) || explainClientError(text) !== undefined;
}

/** Returns one note for each kind of line that no finding or notice of the log explains. */
export function notesOf(log: PastedLog, lines: readonly LogLine[], statuses: readonly PastedStatus[]): Note[] {
  const { findings, notices = [] } = log;
  const noteOf = (meaning: string, own: readonly LogLine[]): Note[] => {
    const last = own.at(-1)?.text;
    if (last === undefined) return [];
    const text = last.slice(last.lastIndexOf("|") + 1).slice(0, 300);
    return [{ text, count: own.length, meaning: meaning + aboutRefused(last, statuses) }];
  };
  const find = ({ pattern, codes = [], meaning }: Meaning): Note[] => {
    const own = lines.filter(({ text }) => pattern.test(text));
    return [...findings, ...notices].some(({ code }) => codes.includes(code)) ? [] : noteOf(meaning, own);
  };
  const remedies = [...findings.map(({ remedy }) => remedy.text), ...notices.map(({ remedy }) => remedy)].join();
  const others = lines.filter(({ text }) => !findings.some(({ code }) => FINDINGS[code].log?.pattern.test(text)));
  const failures = [...groupBy(others, ({ text }) => explainClientError(text) ?? "")].flatMap(([meaning, own]) =>
    meaning === "" || remedies.includes(meaning) ? [] : noteOf(meaning, own),
  );
  const notes = [...MEANINGS.flatMap(find), ...failures];
  return notes.length > 0 ? notes : find(GAVE_UP);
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
  const state =
    status.role === "leader" ? "is the leader" : knowsLeader(status) ? "is following a leader" : "has no leader";
  return ` According to the cluster/status output at line ${number}, which may be from a different time, ${pasted.member} ${state}.`;
}
