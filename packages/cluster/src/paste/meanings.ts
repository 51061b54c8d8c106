/** The log lines that people often ask about, and that alone prove no fault. */
import { CPU_USAGE } from "../findings/busy-time.ts";
import { USE_CLIENT_PORT } from "../findings/client-address.ts";
import { resetAdvice } from "../findings/client-reset.ts";

export type Meaning = {
  readonly pattern: RegExp;
  /** The findings that say more about the same lines. */
  readonly codes?: readonly string[];
  readonly meaning: string;
  /** What to look up in the logs: the peers that cause the lines, or what preceded each election. */
  readonly lookUp?: "peers" | "elections";
  /** For a line that healthy clusters log too. A note never calls it normal without the condition, or if the line is frequent. */
  readonly normal?: { readonly only: string; readonly otherwise: string };
};

/** ovnha's own client lists each remote with an `EndpointReasonKind`, as in `tcp:HOST:PORT: stale (…)`. */
export const MEANINGS: readonly Meaning[] = [
  {
    pattern: /clustered database server is not cluster leader|: refused-follower \(/,
    meaning: "The client needs the leader but reached a follower, so it tries its next address.",
    normal: {
      only: "at startup and after a leader change",
      otherwise:
        "check that the client has the leader's address, and look in the server logs for the cause of the leader changes.",
    },
  },
  {
    pattern: /unable to connect to any endpoints.{0,2000}is not leader|: endpoint is not leader/,
    meaning: "None of the servers that the client reached is the leader.",
    normal: {
      only: "for a few seconds during an election",
      otherwise: "check that the cluster has a quorum and that the client has the leader's address.",
    },
  },
  {
    pattern: /clustered database server is disconnected from cluster|: partitioned \(/,
    codes: ["clients-disconnected"],
    meaning: "The server had no contact with a leader.",
    normal: {
      only: "for a few seconds during an election",
      otherwise: "check for a network partition or a lost quorum.",
    },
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
    meaning: "The server received no heartbeat from a leader before its election timer expired.",
    lookUp: "elections",
    normal: {
      only: "if the leader was stopped or the cluster was starting",
      otherwise: "check for packet loss, or a leader that is too busy for the election timer.",
    },
  },
  {
    pattern: /\|WARN\|terminating with signal (?:2|15) /,
    meaning:
      "The process was told to stop. If that was not planned, check the events of its service manager or pod, such as a failed liveness probe.",
  },
  {
    pattern: /received add_server_reply even though we're already part of the cluster/,
    meaning:
      "The server asked several members to add it, and received a second answer after it had joined. This is harmless.",
  },
  {
    pattern: /ignoring vote request received (?:after only|as leader)/,
    meaning:
      "Another member started an election while this server still had a leader. The other member may have just started, be missing the leader's heartbeats, or be short of CPU. Check its log and cluster/status output.",
  },
  {
    pattern: /Unreasonably long \d+ms poll interval/,
    meaning:
      "The process was unresponsive for the time shown. If the leader stalls for longer than the election timer, an election starts. A stall longer than the inactivity probe interval drops connections. If this repeats, check the CPU and disk load on the host.",
  },
  {
    pattern: CPU_USAGE,
    codes: ["server-busy"],
    meaning:
      "The process was using more than half of a CPU core. It logs what wakes it up, at most every 6 s after the first ten lines.",
    normal: {
      only: "for a few seconds, such as after a start or a large change",
      otherwise: "find the source of the load, starting with the connections that these lines name.",
    },
  },
  {
    pattern: /no response to inactivity probe/,
    codes: ["client-reconnects", "joiner-disconnects"],
    lookUp: "peers",
    meaning:
      "The connection was closed because the peer did not respond in time. The peer was busy, down or unreachable. If it was busy, increase the inactivity probe interval.",
  },
  {
    pattern: /Transferring leadership to write a snapshot/,
    codes: ["compaction-elections"],
    meaning: "The leader transfers leadership before it compacts its database file, so its clients reconnect.",
    normal: {
      only: "once a day for each member, after the file has doubled in size, or during a planned restart",
      otherwise:
        "look for a client that keeps rewriting rows. Open vSwitch before 2.17.3 and 3.0.1 can also compact every 10 to 20 minutes without any load.",
    },
  },
  {
    pattern: /rejecting append_request because previous entry .{0,80}mismatch past end of log/,
    meaning: "The server is missing Raft log entries, which the leader sends next.",
    normal: {
      only: "after a start, a join or a leader change",
      otherwise: "check whether the server keeps restarting or losing its connection to the leader.",
    },
  },
  {
    pattern:
      /\|(?:jsonrpc|reconnect|stream\w{0,4}|unixctl)\|WARN\|.{0,400}(?:Connection reset by peer|Broken pipe|unexpected eof|(?:receive|send) error: (?:Protocol|Input\/output) error|connection dropped \((?:Protocol error|Input\/output error|End of file))/,
    codes: ["tls-error", "tls-link-failed", "tls-key-unusable"],
    meaning: "A connection ended without an orderly close.",
    lookUp: "peers",
    normal: {
      only: "if the peer was stopped, or is a short-lived client such as ovn-nbctl or a health check",
      otherwise: "check the log of any peer that is meant to stay connected.",
    },
  },
];

/** A client's last words after it has tried every address. They get a note only if no other line shows the cause. */
export const GAVE_UP: Meaning = {
  pattern: /Could not retrieve schema from (?:tcp|ssl|unix):|no server can serve \w/,
  meaning:
    "The client found no usable server. Check that the servers are running, and that the client has the right addresses and protocol (ssl: or tcp:).",
};
