/** What a site file needs beyond the Raft clusters of Northbound and Southbound: standalone servers and the interconnection. */
import { hostOf } from "../address.ts";
import type { FoundOther, FoundServer, FoundSite } from "./describe.ts";
import { DATABASE_KEYS, DATABASE_NAMES } from "./profile.ts";
import { membersOfRemotes } from "./remotes.ts";
import { runnerOfSsh } from "./runner-spec.ts";
import type { MemberFile, SiteFile } from "./site-file.ts";

/** Returns the site file with the active server of a standby and with the other databases. Adds to `missing`. */
export function withOtherLayouts(file: SiteFile, found: FoundSite, missing: string[]): SiteFile {
  const [first, ...rest] = file.members;
  if (first === undefined) return file;
  const host = first.ssh === undefined ? undefined : runnerOfSsh(first.ssh).host;
  const sources: { nb?: string; sb?: string } = {};
  let own = first;
  for (const key of DATABASE_KEYS) {
    const server = found.servers[key];
    if (typeof server !== "object" || server.isClustered !== false) continue;
    missing.push(noteAbout(DATABASE_NAMES[key], server));
    if (server.source !== undefined) sources[key] = server.source;
    // Without a Raft address, only ssh names the host, and a backup needs an address that this machine can reach.
    const [remote, given] = [remoteAt(host, server), own[key]];
    if (remote !== undefined && typeof given === "object") own = { ...own, [key]: { remote, ...given } };
  }
  const members = [own, ...rest];
  for (const other of found.others ?? []) addOther(members, other, found, host, missing);
  const active = (sources.nb ?? sources.sb) === undefined ? [] : membersOfRemotes(sources.nb, sources.sb);
  return { ...file, members: [...members, ...active.filter(({ name }) => members.every((one) => one.name !== name))] };
}

function noteAbout(database: string, { source }: FoundServer): string {
  return source === undefined
    ? `Add any other servers of ${database}. The database is not clustered, so its standbys and relay sources cannot be discovered`
    : `The server that was queried is a standby. Add "ssh" for the active ${database} server. If ${source} is a virtual IP, also add the active server's own address`;
}

function remoteAt(host: string | undefined, { client }: FoundServer): string | undefined {
  if (host === undefined || client === undefined) return undefined;
  return `${client.scheme}:${host.includes(":") ? `[${host}]` : host}:${client.port}`;
}

/** Gives the database to the first member, and to a member for each other host of its cluster. */
function addOther(
  members: MemberFile[],
  { database, paths, server }: FoundOther,
  { hosts }: FoundSite,
  firstHost: string | undefined,
  missing: string[],
): void {
  const add = (index: number, base: MemberFile, host: string | undefined): void => {
    const other = { ...paths, remote: remoteAt(host, server) ?? paths.remote };
    members[index] = { ...base, databases: { ...base.databases, [database]: other } };
  };
  const ownHost = hostOf(server.own ?? "");
  if (members[0] !== undefined) add(0, members[0], ownHost ?? firstHost);
  if (server.isClustered === false) missing.push(noteAbout(database, server));
  for (const address of server.members.filter((one) => one !== server.own)) {
    const host = hostOf(address);
    if (host === undefined || host === ownHost) {
      missing.push(`Add the ${database} server at ${address}`);
      continue;
    }
    const known = hosts.get(host) ?? { name: host };
    const index = members.findIndex(({ name }) => name === known.name);
    // The address keeps a member without ssh from being taken for this machine.
    add(index < 0 ? members.length : index, members[index] ?? { ...known, address: host, nb: false, sb: false }, host);
  }
}
