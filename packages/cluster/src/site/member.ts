/** One member of a site file, with what its profile fills in. */
import { hostInAddress } from "../address.ts";
import { ClusterError } from "../error.ts";
import { databaseName } from "./targets.ts";
import {
  baseName,
  type Command,
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  type DatabaseLayout,
  databasesOfPod,
  fillCommands,
  type LayoutProfile,
} from "./profile.ts";
import { forClusterOf, type PodSpec, runnerOfPod, runnerOfSsh } from "./runner-spec.ts";
import type { MemberFile, ServerFile, SiteFile } from "./site-file.ts";
import type { OtherDatabase, RunnerSpec, SiteMember } from "./site.ts";

/** Returns the pod of a member; undefined if its servers run on its host. */
export function podOf(member: MemberFile, site: SiteFile, { pods }: LayoutProfile): PodSpec | undefined {
  if (member.pod === undefined && pods === undefined) return undefined;
  return runnerOfPod(member.pod, member.name, pods, site.values?.["namespace"]);
}

/** @throws ClusterError `INVALID_CONFIG` if a command needs a value that neither the file nor the profile has. */
export function resolveMember(member: MemberFile, site: SiteFile, profile: LayoutProfile): SiteMember {
  const { name, address } = member;
  const tools = podOf(member, site, profile);
  const inPod = profile.pods?.statefulSets === undefined ? undefined : databasesOfPod(profile.pods, tools?.pod ?? name);
  if (inPod !== undefined && member.ssh !== undefined)
    throw new ClusterError(
      "INVALID_CONFIG",
      `member ${name}: the profile ${profile.name} keeps the database files on the pod's volume, not on a host; remove "ssh"`,
    );
  const host = hostOfMember(member, site, tools);
  const values = {
    node: tools?.node ?? name,
    pod: tools?.pod ?? name,
    ...profile.values,
    ...(tools?.namespace === undefined ? {} : { namespace: tools.namespace }),
    ...member.values,
  };
  const aimed = (commands: readonly Command[]): Command[] => commands.map((command) => forClusterOf(tools, command));
  const server = (key: DatabaseKey): ServerFile => {
    const given = member[key];
    return typeof given === "string" ? { remote: given } : given === false || given === undefined ? {} : given;
  };
  const layout = (key: DatabaseKey): DatabaseLayout => {
    const { stop, start, restart, ...paths } = profile.databases[key];
    const usual = { ...paths, stop: aimed(stop), start: aimed(start), ...(restart && { restart: aimed(restart) }) };
    const { remote: _remote, address: _address, relay: _relay, ...own } = server(key);
    // Without a way to the host, files are read in the pod, which has them in another folder.
    const base =
      host.kind === "pod" && profile.pods !== undefined
        ? { ...usual, file: `${profile.pods.databaseFolder}/${baseName(usual.file)}` }
        : usual;
    const given = { ...renamed(site[key] ?? {}), ...renamed(own) };
    // The profile's restart would bypass the operator's own stop and start.
    const { restart: _restart, ...withoutRestart } = base;
    const { service, ...changed }: DatabaseLayout = {
      ...(given.stop && given.start ? withoutRestart : base),
      ...given,
    };
    return {
      ...changed,
      ...(service === undefined || given.start !== undefined ? {} : { service }),
      stop: fillCommands(changed.stop, values),
      start: fillCommands(changed.start, values),
      ...(changed.restart === undefined ? {} : { restart: fillCommands(changed.restart, values) }),
    };
  };
  const databases = { nb: layout("nb"), sb: layout("sb") };
  const scheme = site.tls === undefined ? "tcp" : "ssl";
  const bracketed = address === undefined ? undefined : hostInAddress(address);
  const each = (of: (key: DatabaseKey) => string | undefined): Partial<Record<DatabaseKey, string>> =>
    Object.fromEntries(DATABASE_KEYS.flatMap((key) => (of(key) === undefined ? [] : [[key, of(key)]])));
  const serves = DATABASE_KEYS.filter((key) => member[key] !== false && inPod?.includes(key) !== false);
  const relays = serves.filter((key) => server(key).relay === true);
  const addressed = relays.find((key) => server(key).address !== undefined);
  if (addressed !== undefined)
    throw new ClusterError(
      "INVALID_CONFIG",
      `member ${name}: a relay has no Raft address; remove ${addressed}.address or ${addressed}.relay`,
    );
  const others = othersOf(member);
  if (serves.length === 0 && Object.keys(others).length === 0)
    throw new ClusterError("INVALID_CONFIG", `member ${name} serves no database; remove "nb: false" or "sb: false"`);
  // Where the operator starts the servers in another way, the profile's service for ovn-northd is probably not in use either.
  const hasOwnStart = serves.some((key) => (server(key).start ?? site[key]?.start) !== undefined);
  const hasUsualNorthd = site.layout?.northd !== false && tools === undefined && !hasOwnStart;
  const northd = member.northd ?? site.northd ?? (hasUsualNorthd && profile.northdCommands);
  return {
    name,
    host,
    tools: tools ?? host,
    addresses: each(
      (key) =>
        server(key).address ??
        (bracketed === undefined || relays.includes(key)
          ? undefined
          : `${scheme}:${profile.bracketsAddresses === true && !bracketed.startsWith("[") ? `[${bracketed}]` : bracketed}:${databases[key].raftPort}`),
    ),
    ...(scheme === "ssl" && address !== undefined && serves.every((key) => server(key).address === undefined)
      ? { isSslAssumed: true }
      : {}),
    remotes: each(
      (key) =>
        server(key).remote ??
        (bracketed === undefined ? undefined : `${scheme}:${bracketed}:${databases[key].clientPort}`),
    ),
    serves,
    ...(relays.length === 0 ? {} : { relays }),
    databases,
    others,
    ...(northd
      ? { northd: { start: fillCommands(northd.start, values), stop: fillCommands(northd.stop, values) } }
      : {}),
  };
}

/** Returns where the files of a member are. Commands in a pod never use sudo. */
function hostOfMember(member: MemberFile, site: SiteFile, pod: PodSpec | undefined): RunnerSpec {
  const host = member.ssh === undefined ? (pod ?? { kind: "local" as const }) : runnerOfSsh(member.ssh);
  if (host.kind === "local" || host.kind === "ssh") return (member.sudo ?? site.sudo) ? { ...host, sudo: true } : host;
  if (member.sudo !== true) return host;
  throw new ClusterError(
    "INVALID_CONFIG",
    `member ${member.name}: "sudo" applies to commands on a host, but this member has only a pod; add "ssh", or remove "sudo"`,
  );
}

/** The site file's short names of the paths, as the profile calls them. */
function renamed({ control, socket, log, ...same }: Omit<ServerFile, "remote" | "address">): Partial<DatabaseLayout> {
  const found = { ...same, controlSocket: control, clientSocket: socket, logFile: log };
  return Object.fromEntries(Object.entries(found).filter(([, value]) => value !== undefined));
}

function othersOf({ name, databases = {} }: MemberFile): Record<string, OtherDatabase> {
  return Object.fromEntries(
    Object.entries(databases).map(([key, given]) => {
      const database = databaseName(key);
      if (database === DATABASE_NAMES.nb || database === DATABASE_NAMES.sb)
        throw new ClusterError(
          "INVALID_CONFIG",
          `member ${name}: describe ${database} under ${database === DATABASE_NAMES.nb ? "nb" : "sb"}, not under databases`,
        );
      if (typeof given === "string") return [database, { remote: given }];
      const { control, log, ...same } = given;
      return [
        database,
        {
          ...same,
          ...(control === undefined ? {} : { controlSocket: control }),
          ...(log === undefined ? {} : { logFile: log }),
        },
      ];
    }),
  );
}
