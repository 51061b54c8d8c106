/** Starts a cluster for a test, or one member of another cluster. */
import { dirname } from "node:path";
import { withoutEphemeral } from "@ovnha/dbfile/internal/core";
import { type Clock, systemClock, type TlsSource } from "@ovnha/client/transport";
import { profileOf } from "@ovnha/raft";
import { ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS } from "@ovnha/raft/internal";
import { type InitialContent, loadDatabase } from "../../file/edge/load.ts";
import { RealEngine } from "../../process/edge/real-engine.ts";
import type { ClusterMember, MemberPaths } from "../types.ts";
import { EmbeddedEngine } from "./embedded-engine.ts";
import { freePort } from "./free-port.ts";
import { EmbeddedMember } from "./member.ts";
import { fileDisk } from "./member-file.ts";
import { RunningCluster } from "./running-cluster.ts";
import { checkNames } from "../../options.ts";
import { socketWire } from "./wire.ts";
import { ArgumentError } from "../../error.ts";

export interface StartClusterOptions extends InitialContent {
  /**
   * `ovsdb-server` starts processes of the installed server, which takes neither `clock` nor `version`, and which other servers
   * cannot join. Default: `embedded`.
   */
  readonly engine?: "embedded" | "ovsdb-server" | undefined;
  /** 1 to 15. Default: 3. */
  readonly members?: number | undefined;
  /**
   * Where clients connect: one address or a list for each member, such as `ptcp:6641:127.0.0.1`. False: through `transport` only.
   * Default: free ports of 127.0.0.1.
   */
  readonly listen?: boolean | readonly (string | readonly string[])[] | undefined;
  /**
   * Each member keeps a database file, a control socket and a log below this folder, see `member.paths`. The members then
   * reach each other through sockets, so other servers can join: ports of 127.0.0.1, or Unix sockets in the folder if clients
   * have no port. The files stay. Default: everything is in memory.
   */
  readonly folder?: string | undefined;
  /** 100 to 600,000 ms. Default: 1,000, as in ovsdb-server. */
  readonly electionTimerMs?: number | undefined;
  /** The release of Open vSwitch whose Raft is used, such as `3.1.0`. Default: the newest that is known. */
  readonly version?: string | undefined;
  /** The time of all members, such as a `ManualClock`; not together with `folder`. Default: real time. */
  readonly clock?: Clock | undefined;
}

const MEMBERS_MAX = 15;
const OPTIONS = [
  "schema",
  "from",
  "rows",
  "engine",
  "members",
  "listen",
  "folder",
  "electionTimerMs",
  "version",
  "clock",
];

/**
 * Starts a cluster, and waits until one member leads and all others follow.
 *
 * @throws SchemaError, OperationError if the rows do not fit the schema, RangeError if an option is out of range, LaunchError if
 * an ovsdb-server does not start.
 */
export async function startCluster(options: StartClusterOptions): Promise<RunningCluster> {
  checkNames(options, OPTIONS);
  const { members = 3, listen = true, folder, electionTimerMs, version, clock = systemClock } = options;
  const Engine = engineOf(options);
  checkRange("members", members, 1, MEMBERS_MAX);
  if (electionTimerMs !== undefined)
    checkRange("electionTimerMs", electionTimerMs, ELECTION_TIMER_MIN_MS, ELECTION_TIMER_MAX_MS);
  if (clock !== systemClock && folder !== undefined)
    throw new ArgumentError(
      "the options clock and folder cannot be combined, because real sockets and files need real time; pass only one",
    );
  if (typeof listen !== "boolean" && listen.length !== members)
    throw new RangeError(`listen needs one address for each member: expected ${members}, got ${listen.length}`);
  // As ovsdb-tool does: the log of a cluster is all that its members have in common.
  const database = await loadDatabase(options, withoutEphemeral);
  const remotes: string[][] = [];
  for (let at = 0; at < members; at++)
    remotes.push(listen === true ? [await freeRemote()] : listen === false ? [] : listen.slice(at, at + 1).flat());
  const profile = profileOf(version);
  const engine = new Engine({ database, listen: remotes, folder, electionTimerMs, profile, clock });
  const cluster = new RunningCluster(engine);
  try {
    await engine.start();
    await cluster.until(() => engine.isLinked, "the members to connect");
    // The election timer would take a second.
    if (cluster.leader === undefined) await cluster.member(0).elect();
    await cluster.until(() => cluster.members.every(({ index }) => index > 1), "the first election");
    await cluster.untilSettled();
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
  return cluster;
}

function engineOf(options: StartClusterOptions): typeof EmbeddedEngine | typeof RealEngine {
  const { engine = "embedded", clock, version } = options;
  if (engine === "embedded") return EmbeddedEngine;
  if (engine !== "ovsdb-server")
    throw new ArgumentError(`there is no engine "${engine}"; use "embedded" or "ovsdb-server"`);
  if (clock === undefined && version === undefined) return RealEngine;
  throw new ArgumentError(
    "the ovsdb-server engine does not support the options clock and version; leave both out, or use the embedded engine",
  );
}

function checkRange(name: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max)
    throw new RangeError(`${name} is ${value}; use a whole number from ${min} to ${max}`);
}

async function freeRemote(): Promise<string> {
  return `ptcp:${await freePort()}:127.0.0.1`;
}

/** `file` is what `ovsdb-tool create-cluster` or `join-cluster` has made. Relative `unix:` Raft addresses begin in its folder. */
export interface StartMemberOptions extends MemberPaths {
  /** Where clients connect. Default: a free port of 127.0.0.1. */
  readonly listen?: string | readonly string[] | undefined;
  /** For `ssl:` Raft addresses and for `pssl:`. */
  readonly tls?: TlsSource | undefined;
  /** The release whose Raft it speaks; use that of the other members. Default: the newest that is known. */
  readonly version?: string | undefined;
}

/**
 * Starts one member of a cluster whose other members are elsewhere, such as ovsdb-server processes. For tests only.
 *
 * @throws Error if the file is locked or ovsdb-server would refuse it, or if an address is taken.
 */
export async function startMember(options: StartMemberOptions): Promise<ClusterMember> {
  const { file, control, log, tls, version } = options;
  const member = new EmbeddedMember({
    ...{ name: file, paths: { file, control, log }, disk: fileDisk(file), wire: socketWire(dirname(file), tls), tls },
    ...{ listen: [options.listen ?? (await freeRemote())].flat(), profile: profileOf(version), clock: systemClock },
    changed: () => {},
  });
  await member.start();
  return member;
}
