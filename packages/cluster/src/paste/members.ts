/** Decides which database and member each pasted status belongs to, and which statuses are judged together. */
import { hostOf } from "../address.ts";
import { groupBy } from "../findings/group.ts";
import { MEMBERS_MAX } from "../site/targets.ts";
import { isSameId } from "../quorum/view.ts";
import { knowsLeader } from "../status/leader.ts";
import type { ClusterStatus } from "../status/types.ts";
import { DATABASE_OF_PORT } from "./ports.ts";
import { type FoundStatus, refuse } from "./read.ts";
import type { PastedStatus } from "./types.ts";

const UNNAMED = "unnamed database";
const DATABASES_MAX = 16;

/** Returns the statuses in the order of the paste. */
export function assignStatuses(found: readonly FoundStatus[]): PastedStatus[] {
  const nameAt = new Map<string | undefined, string>();
  for (const { status } of found)
    for (const address of addressesIn(status)) if (status.name !== undefined) nameAt.set(address, status.name);
  const databaseOf = ({ status }: FoundStatus): string => {
    const [address] = addressesIn(status);
    return status.name ?? nameAt.get(address) ?? DATABASE_OF_PORT[address?.split(":").at(-1) ?? ""] ?? UNNAMED;
  };
  const databases = groupBy(found, databaseOf);
  if (databases.size > DATABASES_MAX) refuse("the text", `more than ${DATABASES_MAX} databases`);
  const assigned = new Map([...databases].flatMap(([database, statuses]) => assign(database, statuses)));
  return found.flatMap((one) => assigned.get(one) ?? []);
}

function addressesIn(status: ClusterStatus): string[] {
  return [status.address ?? [], (status.servers ?? []).map(({ address }) => address)].flat();
}

function shortOf({ serverId, servers }: ClusterStatus): string | undefined {
  return serverId?.short ?? servers?.find(({ isSelf }) => isSelf)?.short;
}

function addressOf({ address, servers }: ClusterStatus): string | undefined {
  return address ?? servers?.find(({ isSelf }) => isSelf)?.address;
}

export function clusterOf({ clusterId }: ClusterStatus): string | undefined {
  return typeof clusterId === "object" ? clusterId.short : undefined;
}

/** Returns the host of an address as people say it: a name without its domain. */
export function hostName(address: string | undefined): string | undefined {
  const host = address === undefined ? undefined : hostOf(address);
  return host !== undefined && /^[a-z][^:]*$/i.test(host) ? host.split(".", 1)[0] : host;
}

function assign(database: string, statuses: readonly FoundStatus[]): [FoundStatus, PastedStatus][] {
  const addressOfId = new Map<string | undefined, string>();
  for (const { status } of statuses) {
    const address = addressOf(status);
    if (address !== undefined) addressOfId.set(shortOf(status), address);
  }
  // Two servers cannot have one address at the same time, so an address identifies a member better than its id.
  const members = groupBy(
    statuses,
    ({ status, line }) =>
      addressOf(status) ?? addressOfId.get(shortOf(status)) ?? shortOf(status) ?? `the server at line ${line}`,
  );
  if (members.size > MEMBERS_MAX) refuse("the text", `more than ${MEMBERS_MAX} members of ${database}`);
  const addresses = new Set(statuses.flatMap(({ status }) => addressesIn(status)));
  const hosts = groupBy([...addresses], (address) => hostName(address) ?? "");
  const newest = [...members.values()].map((own) => own.reduce(newer));
  const names = new Set<string>();
  return [...members].flatMap(([key, own], index) => {
    const chosen = newest[index] as FoundStatus;
    const host = hostName(addressOf(chosen.status)) ?? "";
    const name = host !== "" && hosts.get(host)?.length === 1 ? host : (shortOf(chosen.status) ?? key);
    const member = names.has(name) ? key : name;
    names.add(member);
    return own.map((one): [FoundStatus, PastedStatus] => {
      const skipped = one === chosen ? ofOlderTerm(one, newest) : repeated(one, chosen);
      return [one, { ...withoutStrayList(one, newest), database, member, skipped }];
    });
  });
}

/** Of two statuses of one server, the term and the log show the newer one. Otherwise the later one in the paste counts. */
function newer(earlier: FoundStatus, later: FoundStatus): FoundStatus {
  if (shortOf(earlier.status) !== shortOf(later.status)) return later;
  const order =
    (earlier.status.term ?? 0) - (later.status.term ?? 0) ||
    Number(earlier.cut === undefined) - Number(later.cut === undefined) ||
    (earlier.status.log?.end ?? 0) - (later.status.log?.end ?? 0);
  return order > 0 ? earlier : later;
}

function repeated({ status }: FoundStatus, chosen: FoundStatus): PastedStatus["skipped"] {
  const [id, term] = [shortOf(chosen.status), chosen.status.term];
  const change =
    shortOf(status) !== id
      ? ` (the server ID changed from ${shortOf(status)} to ${id}, so the member's database file was replaced)`
      : status.term !== undefined && term !== undefined && status.term !== term
        ? ` (the term rose from ${status.term} to ${term})`
        : "";
  return { reason: "repeated", text: `superseded by the same member's output at line ${chosen.line}${change}` };
}

/** Beside the members of a newer term, a status from before the last election would look like a second leader. */
function ofOlderTerm({ status }: FoundStatus, all: readonly FoundStatus[]): PastedStatus["skipped"] {
  const [cluster, { term }] = [clusterOf(status), status];
  if (cluster === undefined || term === undefined || !knowsLeader(status)) return undefined;
  const terms = all.map(({ status: other }) =>
    knowsLeader(other) && isSameId(clusterOf(other) ?? "-", cluster) ? (other.term ?? 0) : 0,
  );
  const newest = Math.max(...terms);
  if (newest <= term) return undefined;
  const text = `this output is from term ${term}, but term ${newest} has a leader, so the output is older or the member was partitioned`;
  return { reason: "older-term", text };
}

/** A status without its cluster id may be of another cluster, so its list must not be compared with the others. */
function withoutStrayList(one: FoundStatus, all: readonly FoundStatus[]): FoundStatus {
  if (one.status.clusterId !== undefined || one.cut !== undefined) return one;
  const { servers: _servers, ...status } = one.status;
  return { ...one, status: all.length > 1 ? status : one.status, cut: "the first lines are missing" };
}
