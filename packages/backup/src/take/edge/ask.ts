/** Asks all members of a cluster about one database, through `@ovnha/cluster`. */
import { existsSync } from "node:fs";
import { ClusterError, type MemberAccess, observe, type Site } from "@ovnha/cluster";
import { accessesOf, dialerOf, type ServerNames, tlsOf } from "@ovnha/cluster/internal";
import type { MemberObservation } from "@ovnha/cluster/core";
import { remotesForClients, roleOf, serverRowOf, statusOf, targetsOf } from "@ovnha/cluster/internal/core";
import { formatEndpoint, parseRemotes } from "@ovnha/client/core";
import { openSession, type TlsSource } from "@ovnha/client";
import type { Dialer } from "@ovnha/client/transport";
import { BackupError } from "../../error.ts";
import { listedServers } from "../listed-servers.ts";
import type { MemberAnswer } from "../voters.ts";

/** The servers of a database: a site, or the remotes of all members, such as `tcp:10.0.0.1:6641,tcp:10.0.0.2:6641`. */
export type Servers = Site | RemoteList;

type RemoteList = {
  readonly remote: string;
  /** Tells which of the remotes are relays, and which belong to one server. */
  readonly site?: Site | undefined;
  readonly tls?: TlsSource | undefined;
  /** Opens the connections, in place of sockets and `tls`. */
  readonly transport?: Dialer | undefined;
};

/** More time for a connection that may have to go through kubectl or ssh, in ms. */
const WAY_MS = 10_000;

export type AskOptions = {
  /** Limit for each member, in ms. */
  readonly connectMs: number;
  readonly signal?: AbortSignal | undefined;
};

/** The members of one cluster, ready to be asked again and again. */
export type Members = {
  /** For a session with one of them. */
  readonly way: {
    readonly tls: TlsSource | undefined;
    readonly transport: Dialer | undefined;
    readonly connectMs: number;
  };
  /** The id that the cluster must have: `cid:` of the remotes, or what the site expects. */
  readonly cid: string | undefined;
  /** One address for each member, other than a relay, whose rows can be read from here. */
  readonly remotes: readonly string[];
  ask(): Promise<MemberAnswer[]>;
};

/** @throws BackupError `ARGUMENT` for invalid remotes, `NOT_FOUND` if no member of the site has the database */
export function membersOf(servers: Servers, database: string, options: AskOptions): Members {
  const { accesses, unreadable, cid } = "profile" in servers ? ofSite(servers, database) : ofRemotes(servers, database);
  const { tls, transport } = "profile" in servers ? { tls: tlsOf(servers), transport: dialerOf(servers) } : servers;
  const connectMs = options.connectMs + (transport === undefined ? 0 : WAY_MS);
  const way = { tls, transport, connectMs };
  const ask = async (): Promise<MemberAnswer[]> => {
    const { signal } = options;
    try {
      const seen = await observe({
        members: accesses,
        databases: [database],
        timeoutMs: connectMs,
        extras: [],
        tls,
        transport,
        signal,
      });
      return await Promise.all(
        (seen.databases[0]?.members ?? []).map(async (member, index) => ({
          ...(await answerOf(member, database, { ...way, signal })),
          unreadable: unreadable[index],
        })),
      );
    } catch (cause) {
      if (!(cause instanceof ClusterError)) throw cause;
      throw new BackupError(cause.code === "ABORTED" ? "ABORTED" : "ARGUMENT", cause.message, { cause });
    }
  };
  const remotes = accesses.flatMap(({ databases }, index) => {
    const { remote = [], isRelay } = databases?.[database] ?? {};
    return isRelay === true || unreadable[index] !== undefined ? [] : [remote].flat().slice(0, 1);
  });
  return { way, cid, remotes, ask };
}

/**
 * Replaces each host name with the servers that it stands for. A site file lists its members itself, so the names that come with
 * such a `site` are kept.
 * @throws BackupError `ARGUMENT` for invalid remotes
 */
export async function expandNames(servers: Servers, names: ServerNames): Promise<Servers> {
  if ("profile" in servers) return names.expandSite(servers);
  if (servers.site !== undefined && servers.site.hasUnresolvedNames !== true) return servers;
  const { remotes, cid } = parseList(servers.remote);
  const expanded = await names.expand(remotes, servers.tls);
  return { ...servers, remote: [...expanded, ...(cid === undefined ? [] : [`cid:${cid}`])].join(",") };
}

type Found = {
  readonly accesses: readonly MemberAccess[];
  /** For each of them, why rows cannot be read from it. */
  readonly unreadable: readonly (string | undefined)[];
  readonly cid: string | undefined;
};

function ofSite(site: Site, database: string): Found {
  const targets = targetsOf(accessesOf(site)).get(database);
  if (targets === undefined)
    throw new BackupError("NOT_FOUND", `no member in ${site.source} serves ${database}`, {
      remedy: "check the name of the database, or add the database to the site file",
    });
  const near = targets.map((target) => remotesForClients(site, target));
  const isDistant = targets.map(({ runner }, index) => runner !== undefined && near[index]?.length === 0);
  return {
    cid: site.expected?.clusterIds?.[database],
    // A server that clients can reach needs no detour through ssh or kubectl.
    accesses: targets.map(({ member, remotes, control, runner, toolPrefix, isRelay }, index) => ({
      name: member,
      ...(isDistant[index] === true ? { runner } : {}),
      databases: {
        [database]: {
          remote: isDistant[index] === true ? remotes : near[index],
          control: runner === undefined ? control : undefined,
          toolPrefix,
          isRelay,
        },
      },
    })),
    unreadable: targets.map(({ member, remotes }, index) =>
      isDistant[index] === true
        ? `cannot read the database from here, because ${remotes.join(",")} is a socket on another host. Add "address" to member ${member} in ${site.source}`
        : undefined,
    ),
  };
}

function ofRemotes({ remote: text, site }: RemoteList, database: string): Found {
  const { remotes, cid } = parseList(text);
  const servers = listedServers(remotes, site, database);
  // With only relays there is no majority to find. They stay in use, so that a continuous backup of the other database can start.
  const hasVoters = servers.some(({ isRelay }) => !isRelay);
  const accesses = servers.map(({ remote, isRelay }) => ({
    name: remote,
    databases: { [database]: { remote, control: controlBeside(remote), isRelay: isRelay && hasVoters } },
  }));
  return { cid, accesses, unreadable: [] };
}

function parseList(text: string): { readonly remotes: readonly string[]; readonly cid: string | undefined } {
  try {
    const { endpoints, cid } = parseRemotes(text);
    const remotes = [...new Set(endpoints.map(formatEndpoint))];
    const passive = remotes.find((remote) => remote.startsWith("p"));
    if (passive !== undefined)
      throw new BackupError("ARGUMENT", `cannot connect to ${passive}, which is a listening address`, {
        remedy: "use the address that clients use, which starts with tcp:, ssl: or unix:",
      });
    return { remotes, cid };
  } catch (cause) {
    if (cause instanceof BackupError) throw cause;
    throw new BackupError("ARGUMENT", (cause as Error).message, { cause });
  }
}

/** OVN's servers have `ovnnb_db.ctl` beside `ovnnb_db.sock`. */
function controlBeside(remote: string): string | undefined {
  const path = /^unix:(.+)\.sock$/.exec(remote)?.[1];
  return path !== undefined && existsSync(`${path}.ctl`) ? `${path}.ctl` : undefined;
}

async function answerOf(
  member: MemberObservation,
  database: string,
  options: Members["way"] & { readonly signal: AbortSignal | undefined },
): Promise<MemberAnswer> {
  const remote = member.asked.remote ?? member.member;
  const row = serverRowOf(member);
  if (row !== undefined)
    return {
      remote,
      row,
      term: statusOf(member)?.term,
      electionTimerMs: statusOf(member)?.electionTimer?.ms,
      clusterSize: statusOf(member)?.servers?.length,
      role: roleOf(member),
      processId: member.standalone?.processId,
    };
  const role = member.asked.isRelay ? "relay" : undefined;
  if (member.server?.ok !== true)
    return { remote, role, problem: member.server?.error.message ?? "the member has no client address" };
  // The remotes of the northbound and the southbound database are easily exchanged.
  const others = await otherDatabases(remote, options);
  const instead = others.length === 0 ? "" : ` (it serves ${others.slice(0, 5).join(", ").slice(0, 200)})`;
  return { remote, role, problem: `${remote} does not serve ${database}${instead}`, isAbsent: true };
}

async function otherDatabases(remote: string, options: Parameters<typeof openSession>[1]): Promise<string[]> {
  try {
    await using session = openSession(remote, options);
    const names = await session.call("list_dbs", []);
    return Array.isArray(names) ? names.filter((name) => typeof name === "string" && name !== "_Server") : [];
  } catch {
    // Only the message is shorter without them.
    return [];
  }
}
