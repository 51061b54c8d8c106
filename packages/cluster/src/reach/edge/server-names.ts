/** Finds the servers behind host names, for callers that count members. */
import { openSession, type TlsSource } from "@ovnha/client";
import { formatEndpoint, parseRemotes } from "@ovnha/client/core";
import { hasHostName, mayBeSeveralServers } from "@ovnha/client/internal";
import { lookupEndpoints, type NetworkEndpoint } from "@ovnha/client/transport";
import { networkEndpoint } from "../../address.ts";
import { DATABASE_KEYS } from "../../site/profile.ts";
import { siteOfRemotes, withInterconnect } from "../../site/remotes.ts";
import type { Site } from "../../site/site.ts";
import { tlsOf } from "./access.ts";

const IDENTIFY_MS = 2_000;
const REFRESH_EVERY_MS = 5_000;
/** A refresh that takes longer continues in the background. */
const REFRESH_WAIT_MS = 250;
/** A list of this length can name each member of a cluster. */
const MEMBER_LIST_MIN = 3;

type Name = {
  readonly endpoint: NetworkEndpoint;
  readonly tls: TlsSource | undefined;
  readonly isInMemberList: boolean;
  /** One remote for each server. Undefined while the name counts as one server. */
  servers?: readonly string[];
  /** The addresses from which `servers` were chosen. */
  addresses?: string;
};

/** `id` is undefined if no server has answered at the address. */
type Identified = { readonly endpoint: NetworkEndpoint; readonly id: string | undefined };

/**
 * Addresses at which the same server answers count once. A silent address counts as a member that is down, or a lone survivor
 * would pass for the whole cluster. The exception is a name in a list of members, whose host may listen on only some of its
 * addresses: it counts as one server until two different servers answer.
 */
export class ServerNames {
  readonly #signal: AbortSignal | undefined;
  readonly #names: Map<string, Name> = new Map();
  #refreshDueMs: number = performance.now() + REFRESH_EVERY_MS;
  #hasChanged = false;

  constructor(signal?: AbortSignal) {
    this.#signal = signal;
  }

  /** Returns one remote for each server. A name is looked up on its first use, and then only by `refresh`. */
  async expand(remotes: readonly string[], tls: TlsSource | undefined): Promise<string[]> {
    const isInMemberList = remotes.length >= MEMBER_LIST_MIN;
    const lists = remotes.map(async (remote) => {
      const endpoint = networkEndpoint(remote);
      if (endpoint === undefined || !hasHostName(endpoint)) return [remote];
      const name: Name = this.#names.get(remote) ?? { endpoint, tls, isInMemberList };
      if (!this.#names.has(remote)) await this.#lookUp(name);
      this.#names.set(remote, name);
      return name.servers ?? [remote];
    });
    return withoutRepeats((await Promise.all(lists)).flat());
  }

  /** Returns a site of client addresses with one member for each server. Any other site is returned as it is. */
  async expandSite(site: Site, tls?: TlsSource): Promise<Site> {
    if (site.hasUnresolvedNames !== true) return site;
    const lists = DATABASE_KEYS.map(async (key) => {
      const given = site.members.flatMap(({ remotes }) => remotes[key] ?? []);
      return given.length === 0 ? undefined : (await this.expand(given, tls ?? tlsOf(site))).join(",");
    });
    const [nb, sb] = await Promise.all(lists);
    const resolved = { ...site, hasUnresolvedNames: false };
    if ([...this.#names.values()].every(({ servers }) => servers === undefined)) return resolved;
    const otherDatabases = site.members.flatMap(({ others }) => Object.keys(others));
    return { ...resolved, members: withInterconnect(siteOfRemotes(nb, sb), otherDatabases).members };
  }

  /** Looks up the names again if that is due. Returns whether their servers have changed since the last call. */
  async refresh(): Promise<boolean> {
    if (this.#names.size > 0 && performance.now() >= this.#refreshDueMs) {
      await new Promise((resolve) => {
        const timer = setTimeout(resolve, REFRESH_WAIT_MS);
        void this.#lookUpAll().then(() => resolve(clearTimeout(timer)));
      });
    }
    const hasChanged = this.#hasChanged;
    this.#hasChanged = false;
    return hasChanged;
  }

  async #lookUpAll(): Promise<void> {
    this.#refreshDueMs = Number.POSITIVE_INFINITY;
    const changes = await Promise.all([...this.#names.values()].map((name) => this.#lookUp(name)));
    this.#hasChanged ||= changes.includes(true);
    this.#refreshDueMs = performance.now() + REFRESH_EVERY_MS;
  }

  /** Returns whether the name's servers have changed. If the resolver fails, the last known servers remain. */
  async #lookUp(name: Name): Promise<boolean> {
    const endpoints = await lookupEndpoints(name.endpoint);
    const addresses = endpoints.map(formatEndpoint).join();
    if (endpoints.length === 0 || addresses === name.addresses) return false;
    const before = name.servers;
    if (before === undefined && !mayBeSeveralServers(endpoints)) return false;
    const servers = distinctServers(await Promise.all(endpoints.map((each) => this.#identify(each, name.tls))));
    const count = name.isInMemberList ? countAnswered(servers) : servers.length;
    if (before === undefined && count < 2) return false;
    name.servers = servers.map(({ endpoint }) => formatEndpoint(endpoint));
    // Without any answer, the address family was a guess.
    name.addresses = countAnswered(servers) === 0 ? "" : addresses;
    return name.servers.join() !== before?.join();
  }

  async #identify(endpoint: NetworkEndpoint, tls: TlsSource | undefined): Promise<Identified> {
    try {
      await using session = openSession(formatEndpoint(endpoint), {
        tls,
        timeoutMs: IDENTIFY_MS,
        signal: this.#signal,
      });
      return { endpoint, id: String(await session.call("get_server_id", [])) };
    } catch {
      // The caller reports the error when it connects to the server.
      return { endpoint, id: undefined };
    }
  }
}

/** In a site file a host name is one member, so a name of several servers is replaced with their addresses. */
export async function listServers(
  list: string | undefined,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  if (list === undefined) return undefined;
  const remotes = parseRemotes(list).endpoints.map(formatEndpoint);
  return (await new ServerNames(signal).expand(remotes, undefined)).join(",");
}

/** Keeps the first remote for each address and port, because `ssl:NAME@ADDRESS` and `ssl:ADDRESS` are the same server. */
function withoutRepeats(remotes: readonly string[]): string[] {
  const keys = remotes.map((remote) => {
    const endpoint = networkEndpoint(remote);
    return endpoint === undefined ? remote : `${endpoint.kind} ${endpoint.host} ${endpoint.port}`;
  });
  return remotes.filter((_remote, index) => keys.indexOf(keys[index] ?? "") === index);
}

/** Silent addresses count only in the family in which more servers answer, because they cannot be matched across families. */
function distinctServers(all: readonly Identified[]): Identified[] {
  const [ipv4 = [], ipv6 = []] = [false, true].map((isIpv6) =>
    all
      .filter(({ endpoint }) => endpoint.host.includes(":") === isIpv6)
      .filter(({ id }, index, family) => id === undefined || family.findIndex((other) => other.id === id) === index),
  );
  const prefersIpv6 = (countAnswered(ipv6) - countAnswered(ipv4) || ipv6.length - ipv4.length) > 0;
  const [preferred, others] = prefersIpv6 ? [ipv6, ipv4] : [ipv4, ipv6];
  return [...preferred, ...others.filter(({ id }) => id !== undefined && !preferred.some((each) => each.id === id))];
}

function countAnswered(servers: readonly Identified[]): number {
  return servers.filter(({ id }) => id !== undefined).length;
}
