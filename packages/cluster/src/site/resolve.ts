/** Fills in what a site file leaves to its profile. */
import { hostOf } from "../address.ts";
import { ClusterError } from "../error.ts";
import { databaseName } from "./targets.ts";
import { podOf, resolveMember } from "./member.ts";
import {
  baseName,
  type Command,
  type DatabaseLayout,
  fillCommand,
  fillCommands,
  type LayoutProfile,
} from "./profile.ts";
import { findProfile } from "./profiles.ts";
import { forClusterOf, type PodSpec, runnerOfSsh } from "./runner-spec.ts";
import type { SiteFile } from "./site-file.ts";
import type { Expected, Site, SiteMember } from "./site.ts";

/**
 * Turns the content of a site file into a site. `source` is for messages. `base`: a profile that is not in the table.
 * @throws ClusterError `INVALID_CONFIG`
 */
export function resolveSite(
  file: SiteFile,
  source: string,
  base: LayoutProfile = findProfile(file.profile ?? "debian"),
): Site {
  const [first] = file.members;
  const profile = profileOf(file, aimedAt(first && podOf(first, file, base), base));
  const resolved = file.members.map((member) => resolveMember(member, file, profile));
  const members = resolved.map((member) => (sharesServerPaths(member, resolved) ? withoutHost(member) : member));
  const names = new Set<string>();
  for (const { name } of members) {
    if (names.has(name))
      throw new ClusterError("INVALID_CONFIG", `two members have the name ${name}; give each its own name`);
    names.add(name);
  }
  return {
    source,
    profile,
    members,
    here: file.here === undefined ? { kind: "local" } : runnerOfSsh(file.here.ssh),
    ...(file.tls === undefined ? {} : { tls: file.tls }),
    ...(file.expected === undefined ? {} : { expected: expectedOf(file.expected) }),
    ...(file.backups === undefined ? {} : { backups: file.backups }),
    ...(file.offsite === undefined ? {} : { offsite: file.offsite }),
    ...(file.retention === undefined ? {} : { retention: file.retention }),
    ...(file.identity === undefined ? {} : { identity: file.identity }),
    ...(file.keeper === undefined ? {} : { keeper: file.keeper }),
  };
}

/** Returns whether an entry has only relays, on the host and with the control socket of a Raft member. */
function sharesServerPaths({ serves, relays, remotes, databases }: SiteMember, all: readonly SiteMember[]): boolean {
  if (relays?.length !== serves.length) return false;
  return relays.every((key) => {
    const host = hostOf(remotes[key] ?? "");
    const neighbours = all.filter((other) => host !== undefined && hostOf(other.addresses[key] ?? "") === host);
    return neighbours.some(
      (other) => other.serves.includes(key) && other.databases[key].controlSocket === databases[key].controlSocket,
    );
  });
}

/** The paths and commands of such a relay would reach the Raft member, so only its client address is used. */
function withoutHost({ northd: _northd, ...member }: SiteMember): SiteMember {
  return { ...member, host: { kind: "none" }, tools: { kind: "none" } };
}

/** The commands for all members use the cluster and the namespace of the first member's pod. */
function aimedAt(pod: PodSpec | undefined, profile: LayoutProfile): LayoutProfile {
  const aimed = (command: Command): Command => forClusterOf(pod, command);
  const { proof, values } = profile;
  return {
    ...profile,
    stopAll: profile.stopAll.map(aimed),
    startAll: profile.startAll.map(aimed),
    freeze: profile.freeze.map(aimed),
    thaw: profile.thaw.map(aimed),
    clients: profile.clients.map((client) => ({ ...client, command: aimed(client.command) })),
    ...(proof?.ping ? { proof: { ...proof, ping: aimed(proof.ping) } } : {}),
    values: pod?.namespace === undefined ? values : { ...values, namespace: pod.namespace },
  };
}

function profileOf({ values, members, layout = {} }: SiteFile, base: LayoutProfile): LayoutProfile {
  const given = { ...base.values, replicas: String(members.length), ...values };
  const { fileMode, hostFolder, ...changes } = layout;
  const defined = Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined));
  const changed: LayoutProfile = {
    ...base,
    ...defined,
    ...(hostFolder === undefined ? {} : movedTo(hostFolder, base)),
    values: given,
    ...(fileMode === undefined ? {} : { fileMode: Number.parseInt(fileMode, 8) }),
  };
  const proof = { ...base.proof, ...layout.proof };
  return {
    ...changed,
    ...(changed.proof === undefined ? {} : { proof: { ...proof, ping: proof.ping && fillCommand(proof.ping, given) } }),
    stopAll: fillCommands(changed.stopAll, given),
    startAll: fillCommands(changed.startAll, given),
    freeze: fillCommands(changed.freeze, given),
    thaw: fillCommands(changed.thaw, given),
    clients: changed.clients.map((client) => ({
      ...client,
      command: fillCommand(client.command, given),
    })),
  };
}

function movedTo(folder: string, { databases, directories }: LayoutProfile): Partial<LayoutProfile> {
  const move = (path: string): string => `${folder}/${baseName(path)}`;
  const moved = (of: DatabaseLayout): DatabaseLayout => ({
    ...of,
    file: move(of.file),
    companions: of.companions.map(move),
  });
  return {
    databases: { nb: moved(databases.nb), sb: moved(databases.sb) },
    directories: directories.map((rule) => (rule.holds === "databases" ? { ...rule, path: folder } : rule)),
  };
}

function expectedOf(expected: NonNullable<SiteFile["expected"]>): Expected {
  const named = <T>(
    values: Readonly<Record<string, T>> | undefined,
    read = (value: T): T => value,
  ): Record<string, T> | undefined =>
    values === undefined
      ? undefined
      : Object.fromEntries(Object.entries(values).map(([key, value]) => [databaseName(key), read(value)]));
  const each = (value: number | Record<string, number> | undefined): number | Record<string, number> | undefined =>
    typeof value === "object" ? named(value) : value;
  const found = {
    members: each(expected.members),
    addresses: named(expected.addresses),
    // Servers print ids in lower case.
    clusterIds: named(expected.clusterIds, (id) => id.toLowerCase()),
    electionTimerMs: each(expected.electionTimerMs),
    backupAgeHours: expected.backupAgeHours,
  };
  return Object.fromEntries(Object.entries(found).filter(([, value]) => value !== undefined));
}
