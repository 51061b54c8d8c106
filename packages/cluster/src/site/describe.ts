/** The content of a site file for the servers that were found. */
import { hostOf } from "../address.ts";
import { DATABASE_KEYS, type DatabaseKey, type LayoutProfile } from "./profile.ts";
import { PROFILES } from "./profiles.ts";
import { resolveSite } from "./resolve.ts";
import type { MemberFile, OtherFile, ServerFile, ServerPaths, SiteFile } from "./site-file.ts";

/** One server, with what its control socket reveals about the others. */
export interface FoundServer {
  /** Its own Raft address; undefined if the database is not clustered. */
  readonly own: string | undefined;
  /** The Raft addresses of all members. */
  readonly members: readonly string[];
  /** The port for clients; undefined if it has only a Unix socket. */
  readonly client: { readonly scheme: "tcp" | "ssl"; readonly port: number } | undefined;
  /** Paths that differ from the profile. */
  readonly paths: ServerPaths;
  /** False for a standalone server and a relay. */
  readonly isClustered?: boolean | undefined;
  readonly isRelay?: boolean | undefined;
  /** The address from which it copies, if it is a standby. */
  readonly source?: string | undefined;
}

/** A server of another database than Northbound and Southbound, on the host that was asked. */
export type FoundOther = { readonly database: string; readonly paths: OtherFile; readonly server: FoundServer };

export interface FoundSite {
  /** It may have other files and tools than the profile of its name. */
  readonly profile: LayoutProfile;
  /** Nothing proves the platform, so the file names no profile and has no commands. */
  readonly isUnknown?: boolean | undefined;
  readonly values?: Readonly<Record<string, string>> | undefined;
  /** The member whose servers were asked: its name, and how it is reached. */
  readonly first: MemberFile;
  /** `"silent"`: there is a control socket, and no answer. Undefined: the member does not serve the database. */
  readonly servers: Readonly<Record<DatabaseKey, FoundServer | "silent" | undefined>>;
  readonly others?: readonly FoundOther[] | undefined;
  /** Names of the other hosts, and how they are reached, by address. */
  readonly hosts: ReadonlyMap<string, MemberFile>;
}

type Paths = Partial<Record<DatabaseKey, ServerPaths>>;

/** A member in the making: its Raft addresses. */
interface Draft {
  readonly isFirst: boolean;
  readonly host: string | undefined;
  readonly addresses: Partial<Record<DatabaseKey, string | undefined>>;
}

/** Returns the content of a site file, as short as it can be said. */
export function describeSite(found: FoundSite): SiteFile {
  const { profile, values } = found;
  const known = DATABASE_KEYS.flatMap((key) => serverOf(found, key) ?? []);
  const isTls = known.some(({ own, client }) => own?.startsWith("ssl:") === true || client?.scheme === "ssl");
  const drafts = draftsOf(found);
  const isShared = drafts.some(({ isFirst, host }) => !isFirst && host === drafts[0]?.host);
  // Unusual paths are the same on all hosts, as a rule. Servers that share a host cannot share them.
  const file: SiteFile = {
    ...(found.isUnknown === true ? {} : { profile: profile.name }),
    ...(values === undefined ? {} : { values }),
    ...commonOf(found, isShared ? {} : pathsOf(found)),
    ...(isTls ? { tls: {} } : {}),
    members: [],
  };
  const names = new Set<string>();
  const members = drafts.map((draft) => {
    const member = memberOf(draft, drafts, found, isShared && draft.isFirst ? pathsOf(found) : {}, file);
    const name = names.has(member.name) ? nameOf(draft, drafts) : member.name;
    names.add(name);
    return { ...member, name };
  });
  const expected = sizesOf(found);
  return { ...file, ...withSudo(members), ...(expected === undefined ? {} : { expected: { members: expected } }) };
}

/** Says `sudo` once if every host that was reached needs it. The first member was reached, with or without ssh. */
function withSudo(members: readonly MemberFile[]): Pick<SiteFile, "sudo" | "members"> {
  const reached = members.filter(({ ssh }, index) => index === 0 || ssh !== undefined);
  if (!reached.every(({ sudo }) => sudo === true)) return { members };
  return { sudo: true, members: members.map(({ sudo: _sudo, ...member }) => member) };
}

/** How many members the databases have: one number if both have the same. */
function sizesOf(found: FoundSite): number | Record<string, number> | undefined {
  const sizes = DATABASE_KEYS.flatMap((key): [string, number][] => {
    const size = serverOf(found, key)?.members.length ?? 0;
    return size === 0 ? [] : [[key, size]];
  });
  const [first, ...others] = new Set(sizes.map(([, size]) => size));
  return others.length === 0 ? first : Object.fromEntries(sizes);
}

/** A member whose name is not known goes by its host, or by its address if it shares the host. */
function nameOf({ host, addresses }: Draft, drafts: readonly Draft[]): string {
  const address = addresses.nb ?? addresses.sb ?? "unknown";
  const isAlone = drafts.filter((draft) => draft.host === host).length === 1;
  return host !== undefined && isAlone ? host : address;
}

function serverOf({ servers }: FoundSite, key: DatabaseKey): FoundServer | undefined {
  const server = servers[key];
  return server === "silent" ? undefined : server;
}

/** The keys `nb` and `sb` of the whole site: `paths`, and what differs from the profile that the file names. */
function commonOf({ profile, isUnknown }: FoundSite, paths: Paths): Paths {
  const entries = DATABASE_KEYS.map((key): [DatabaseKey, ServerPaths] => {
    const { file, toolPrefix } = profile.databases[key];
    const usual = (PROFILES.find(({ name }) => name === profile.name) ?? profile).databases[key];
    const own = {
      ...(file === usual.file ? {} : { file }),
      ...(toolPrefix.join() === usual.toolPrefix.join() ? {} : { toolPrefix }),
    };
    return [key, { ...own, ...paths[key], ...(isUnknown === true ? { stop: [], start: [] } : {}) }];
  });
  return Object.fromEntries(entries.filter(([, given]) => Object.keys(given).length > 0));
}

function pathsOf(found: FoundSite): Paths {
  return Object.fromEntries(
    DATABASE_KEYS.flatMap((key) => {
      const { paths = {} } = serverOf(found, key) ?? {};
      return Object.keys(paths).length === 0 ? [] : [[key, paths]];
    }),
  );
}

/** The servers of both databases on one host are one member. */
function draftsOf(found: FoundSite): Draft[] {
  const own = { nb: serverOf(found, "nb")?.own, sb: serverOf(found, "sb")?.own };
  const drafts: Draft[] = [{ isFirst: true, host: hostOf(own.nb ?? own.sb ?? ""), addresses: own }];
  for (const key of DATABASE_KEYS) {
    for (const address of serverOf(found, key)?.members ?? []) {
      if (address === own[key]) continue;
      const host = hostOf(address);
      const same = drafts.find((draft) => !draft.isFirst && draft.host === host && draft.addresses[key] === undefined);
      if (same !== undefined && host !== undefined) same.addresses[key] = address;
      else drafts.push({ isFirst: false, host, addresses: { [key]: address } });
    }
  }
  return drafts;
}

function memberOf(draft: Draft, drafts: readonly Draft[], found: FoundSite, paths: Paths, file: SiteFile): MemberFile {
  const { isFirst, host, addresses } = draft;
  const known = host === undefined ? undefined : found.hosts.get(host);
  const base = isFirst ? found.first : (known ?? { name: nameOf(draft, drafts) });
  const serves = DATABASE_KEYS.filter((key) =>
    isFirst ? found.servers[key] !== undefined : found.servers[key] === "silent" || addresses[key] !== undefined,
  );
  const absent = Object.fromEntries(DATABASE_KEYS.filter((key) => !serves.includes(key)).map((key) => [key, false]));
  const servers = Object.fromEntries(serves.map((key) => [key, endpoints(draft, drafts, found, key)]));
  if (host !== undefined) {
    const short: MemberFile = { ...base, address: host, ...paths, ...absent };
    const [resolved] = resolveSite({ ...file, members: [short] }, "", found.profile).members;
    const isSame = serves.every((key) => {
      const { remote, address: raft, relay } = servers[key] ?? {};
      if (found.servers[key] === "silent") return true;
      return relay !== true && resolved?.remotes[key] === remote && resolved?.addresses[key] === raft;
    });
    if (isSame) return short;
  }
  const explicit = serves.map((key) => [key, { ...servers[key], ...paths[key] }]);
  return { ...base, ...Object.fromEntries(explicit), ...absent };
}

/** The other members probably use the client port that was found, but only one server on each host can. */
function endpoints(draft: Draft, drafts: readonly Draft[], found: FoundSite, key: DatabaseKey): ServerFile {
  const { addresses, isFirst } = draft;
  const address = addresses[key];
  const host = address === undefined ? undefined : hostOf(address);
  const isFirstOnHost = drafts.find((other) => hostOf(other.addresses[key] ?? "") === host) === draft;
  const client = isFirstOnHost ? serverOf(found, key)?.client : undefined;
  const bracketed = host?.includes(":") === true ? `[${host}]` : host;
  return {
    ...(client === undefined || host === undefined ? {} : { remote: `${client.scheme}:${bracketed}:${client.port}` }),
    ...(address === undefined ? {} : { address }),
    ...(isFirst && serverOf(found, key)?.isRelay === true ? { relay: true } : {}),
  };
}
