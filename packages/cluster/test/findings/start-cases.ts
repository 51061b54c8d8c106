/** Servers that do not start or do not listen, each made by one change to a cluster that is well. */
import { addressOf, type SampleCluster } from "@ovnha/testkit/sample-cluster";
import type { Case } from "./log-cases.ts";

/** Gives a member a log with these messages, each in the form `module|LEVEL|text`. */
export function withLog(built: SampleCluster, index: number, messages: readonly string[]): SampleCluster {
  const lines = messages.map((text, at) => `2023-11-14T22:13:20.000Z|${String(at + 1).padStart(5, "0")}|${text}\n`);
  Object.assign(built.at(index), { logText: lines.join("") });
  return built;
}

export function withReleases(built: SampleCluster, releases: readonly string[]): SampleCluster {
  for (const [index, one] of built.members.entries())
    one.version = { ok: true, value: `ovsdb-server (Open vSwitch) ${releases[index]}`, via: "x", atMs: 0, tookMs: 1 };
  return built;
}

/** Ends the leader while the log of the second member ends at `end`, and that of the third at 101. */
export function withoutLeader(built: SampleCluster, end: number): SampleCluster {
  for (const one of built.kill(1).members.slice(1)) one.change(() => ({ role: "candidate", leader: "unknown" }));
  built.at(2).change(() => ({ log: { start: 2, end } }));
  return built;
}

/** Marks all of a member's Raft connections as down. */
export function withoutLinks(built: SampleCluster, index: number): SampleCluster {
  built.at(index).change(({ connections = [] }) => ({
    connections: connections.map((link) => ({ ...link, isConnected: false })),
  }));
  return built;
}

/** Gives all members `ssl:` addresses for Raft. */
export function withTls(built: SampleCluster): SampleCluster {
  const secure = (address = ""): string => address.replace("tcp:", "ssl:");
  for (const one of built.members)
    one.change(({ address, servers = [] }) => ({
      address: secure(address),
      servers: servers.map((server) => ({ ...server, address: secure(server.address) })),
    }));
  return built;
}

export const NO_KEY = "stream_ssl|ERR|Private key must be configured to use SSL";
const NO_TLS = "reconnect|INFO|ssl:10.0.0.3:6643: connection attempt failed (Protocol not available)";
export const UNTRUSTED = "stream_ssl|WARN|SSL_connect: error:0A000086:SSL routines::certificate verify failed";

const unlinked = (code: Case["code"], message: string): Case => ({
  code,
  make: (built) => void withLog(withoutLinks(built, 2), 2, [message, message]),
});

export const LOCKED = "lockfile|WARN|/db/.sb.db.~lock~: cannot lock file because it is already locked by pid 812";
export const dropOf = (host: string, seconds = 5): string =>
  `reconnect|ERR|tcp:${host}:40000: no response to inactivity probe after ${seconds} seconds, disconnecting`;
const NO_LISTENER = "ovsdb_jsonrpc_server|ERR|ptcp:6642:10.0.0.1: listen failed: Cannot assign requested address";
const FORBIDDEN = "lockfile|WARN|/db/.sb.db.~lock~: failed to open lock file: Permission denied";
const CRASH = "daemon_unix(monitor)|ERR|1 crashes: pid 812 died, killed (Segmentation fault), restarting";
const STARTED = "ovsdb_server(ovsdb-server)|INFO|ovsdb-server (Open vSwitch) 3.1.0";

export const START_CASES: readonly Case[] = [
  { code: "file-locked", make: (built) => void withLog(built.kill(2), 2, [LOCKED]) },
  { code: "file-forbidden", make: (built) => void withLog(built.kill(2), 2, [FORBIDDEN]) },
  {
    code: "stale-pid-file",
    make: (built) => void built.kill(2).disk(2, { process: "stopped", stalePid: { path: "/run/sb.pid", pid: 812 } }),
  },
  { code: "server-crashed", make: (built) => void withLog(built.kill(2), 2, ["util|EMER|out of memory"]) },
  {
    code: "election-deadlock",
    make: (built) => void withoutLeader(withReleases(built, ["3.1.0", "3.1.0", "3.5.0"]), 90),
  },
  { code: "crash-loop", make: (built) => void withLog(built, 2, [CRASH, STARTED, CRASH, STARTED]) },
  { code: "listen-failed", make: (built) => void withLog(built, 2, [NO_LISTENER, NO_LISTENER]) },
  unlinked("name-unresolved", "dns_resolve|WARN|10.0.0.3: failed to resolve"),
  unlinked("connect-failed", `reconnect|INFO|${addressOf(3)}: connection attempt failed (No route to host)`),
  unlinked(
    "certificate-expired",
    "stream_ssl|WARN|SSL_accept: error:0A000415:SSL routines::sslv3 alert certificate expired",
  ),
  {
    code: "tls-key-unusable",
    make: (built) => void withLog(withTls(withoutLinks(built, 2)), 2, [NO_KEY, NO_TLS, NO_KEY]),
  },
  {
    code: "tls-link-failed",
    make: (built) => void withLog(withTls(withoutLinks(built, 2)), 2, [UNTRUSTED, UNTRUSTED]),
  },
  { code: "default-probe", make: (built) => void withLog(built, 2, Array(3).fill(dropOf("10.1.0.7"))) },
];
