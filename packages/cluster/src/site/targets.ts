/** How the servers of each member are reached. */
import type { Runner } from "@ovnha/runner";
import { ClusterError } from "../error.ts";

/** The short names that OVN's operators use. */
export const DATABASE_OF: { readonly nb: "OVN_Northbound"; readonly sb: "OVN_Southbound" } = {
  nb: "OVN_Northbound",
  sb: "OVN_Southbound",
};

/** How the server of one database is reached. It needs `remote`, `control` or both. */
export type DatabaseAccess = {
  /**
   * Its address for clients, such as `ssl:10.0.0.1:6641`. Several are tried in order. With a runner, a `unix:` address is a
   * socket where the runner runs, and `ovsdb-client` asks it.
   */
  readonly remote?: string | readonly string[] | undefined;
  /**
   * Its address where the runner runs, which `ovsdb-client` asks there. `remote` is then tried from this machine only if that
   * shows nothing about the server.
   */
  readonly inside?: string | undefined;
  /**
   * Its `unix:` address where the runner runs. It is asked if the certificate at `remote` has another name, which OVN's clients
   * ignore, or if `remote` does not permit counting rows.
   */
  readonly socket?: string | undefined;
  /** The Raft address that it should have, such as `tcp:10.0.0.1:6643`. Another one is reported. */
  readonly address?: string | undefined;
  /** The server is a relay, so it does not count as a member even while it does not answer. */
  readonly isRelay?: boolean | undefined;
  /** Its control socket, such as `/run/ovn/ovnnb_db.ctl`, where the runner runs. */
  readonly control?: string | undefined;
  /** Its log file, where the runner runs. It is read if `extras` has "log". */
  readonly logFile?: string | undefined;
  /** Its database file, on the `host`. It is read if `extras` has "disk". */
  readonly file?: string | undefined;
  /** The identity file of its disk guard, on the `host`. Default: `/var/lib/ovnha/identity.json`. */
  readonly identityFile?: string | undefined;
  /** Put before `ovs-appctl` and `ovsdb-client` where the runner runs, such as `["docker", "exec", "ovn_nb_db"]`. */
  readonly toolPrefix?: readonly string[] | undefined;
};

/** How the machine with the database files is reached. */
export type HostAccess = {
  readonly runner: Runner;
  /** The commands run in a pod, which may not see all processes. */
  readonly isPod?: boolean | undefined;
  /** The commands run in a pod that sees all processes of its node, also if that node is a container itself. */
  readonly seesNode?: boolean | undefined;
};

/** How one member is reached. */
export type MemberAccess = {
  /** A unique name, such as the name of the node. */
  readonly name: string;
  /** Its server of OVN_Northbound. */
  readonly nb?: DatabaseAccess | undefined;
  /** Its server of OVN_Southbound. */
  readonly sb?: DatabaseAccess | undefined;
  /** Its servers of other databases, by the names of their schemas. */
  readonly databases?: Readonly<Record<string, DatabaseAccess>> | undefined;
  /** Runs commands where its sockets and logs are. Default: on this machine. */
  readonly runner?: Runner | undefined;
  /** Default: its database files are not read. */
  readonly host?: HostAccess | undefined;
  /** Returns the last output of its container. It is called if that is down and `extras` has "other logs". */
  readonly lastOutput?: (() => Promise<string | undefined>) | undefined;
  /** The program that the runner uses for control sockets. Default: `["ovs-appctl"]`. */
  readonly appctl?: readonly string[] | undefined;
};

/** One server to ask: one database of one member. */
export type Target = {
  readonly member: string;
  readonly database: string;
  readonly remotes: readonly string[];
  readonly inside?: string | undefined;
  readonly socket?: string | undefined;
  readonly address?: string | undefined;
  readonly isRelay?: boolean | undefined;
  readonly control: string | undefined;
  readonly logFile: string | undefined;
  readonly file: string | undefined;
  readonly identityFile?: string | undefined;
  readonly runner: Runner | undefined;
  readonly host: HostAccess | undefined;
  readonly appctl: readonly string[] | undefined;
  readonly lastOutput?: MemberAccess["lastOutput"];
  readonly toolPrefix?: readonly string[] | undefined;
};

/** Returns the addresses of a server that clients on this machine can use. A Unix socket counts only if it is here. */
export function remotesHere({ remotes, runner }: Target): string[] {
  return remotes.filter((remote) => runner === undefined || !remote.startsWith("unix:"));
}

/** The most members of a site. Raft clusters have 3 to 7. */
export const MEMBERS_MAX = 100;

/**
 * Returns the servers to ask, by database.
 * @throws ClusterError `INVALID_CONFIG` if a member has no name, no database or no address, or if names repeat.
 */
export function targetsOf(members: readonly MemberAccess[], databases?: readonly string[]): Map<string, Target[]> {
  if (members.length === 0)
    throw invalid("no members are configured; add at least one, with a remote or a control socket");
  if (members.length > MEMBERS_MAX)
    throw invalid(`${members.length} members are configured, but the limit is ${MEMBERS_MAX}`);
  const wanted = databases?.map(databaseName);
  const found = new Map<string, Target[]>((wanted ?? []).map((database) => [database, []]));
  const names = new Set<string>();
  for (const member of members) {
    if (member.name === "") throw invalid("a member has no name; give it the name of its node");
    if (names.has(member.name)) throw invalid(`two members have the name ${member.name}; give each its own name`);
    names.add(member.name);
    const accesses = accessesOf(member);
    if (accesses.size === 0) throw invalid(`member ${member.name} has no database; give it nb, sb or databases`);
    for (const [database, access] of accesses) {
      if (wanted !== undefined && !wanted.includes(database)) continue;
      const target = targetOf(member, database, access);
      const targets = found.get(database);
      if (targets === undefined) found.set(database, [target]);
      else targets.push(target);
    }
  }
  for (const [database, targets] of found)
    if (targets.length === 0) throw invalid(`no member has the database ${database}; check its name`);
  return found;
}

function accessesOf(member: MemberAccess): Map<string, DatabaseAccess> {
  const found = new Map<string, DatabaseAccess>();
  if (member.nb !== undefined) found.set(DATABASE_OF.nb, member.nb);
  if (member.sb !== undefined) found.set(DATABASE_OF.sb, member.sb);
  for (const [key, access] of Object.entries(member.databases ?? {})) {
    const database = databaseName(key);
    if (found.has(database)) throw invalid(`member ${member.name} has the database ${database} twice; keep one`);
    found.set(database, access);
  }
  return found;
}

function targetOf(member: MemberAccess, database: string, access: DatabaseAccess): Target {
  const { remote, inside, socket, address, isRelay, control, logFile, file, identityFile, toolPrefix } = access;
  const remotes = remote === undefined ? [] : typeof remote === "string" ? [remote] : [...remote];
  if (remotes.length === 0 && control === undefined) {
    throw invalid(
      `member ${member.name} has no address for ${database}; add a remote such as tcp:10.0.0.1:6641, or a control socket such as /run/ovn/ovnnb_db.ctl`,
    );
  }
  const { name, runner, host, appctl, lastOutput } = member;
  return {
    member: name,
    database,
    remotes,
    inside,
    socket,
    address,
    isRelay,
    control,
    logFile,
    file,
    identityFile,
    runner,
    host,
    appctl,
    toolPrefix,
    lastOutput,
  };
}

/** Returns the schema name of a database. `nb`, `sb`, `ic-nb` and `ic-sb` stand for those of OVN. */
export function databaseName(name: string): string {
  if (name === "ic-nb" || name === "ic-sb") return name === "ic-nb" ? "OVN_IC_Northbound" : "OVN_IC_Southbound";
  return name === "nb" || name === "sb" ? DATABASE_OF[name] : name;
}

function invalid(message: string): ClusterError {
  return new ClusterError("INVALID_CONFIG", message);
}
