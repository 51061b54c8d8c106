/** Which cluster is the site's own if the members have files of several, and which others a plan must leave alone. */
import type { LoadedMember } from "@ovnha/simulator/internal/core";
import { newestFirst } from "./files.ts";

export interface Clusters {
  readonly own: string | undefined;
  /** Other clusters of several servers that have not merely taken the places of lost members, as a second bootstrap does. */
  readonly neighbours: readonly string[];
}

export function clustersOf(members: readonly LoadedMember[], expectedId: string | undefined): Clusters {
  const files = newestFirst(members);
  const all = [...new Set(files.map(({ clusterId }) => clusterId))]
    .map((id) => ({
      id,
      listed: Object.values(files.find(({ clusterId }) => clusterId === id)?.log.servers ?? {}),
      held: members
        .filter(({ file }) => file?.clusterId === id && file.log !== undefined)
        .map(({ address }) => address),
    }))
    .sort((a, b) => b.held.length - a.held.length || b.listed.length - a.listed.length);
  type Cluster = (typeof all)[number];
  const isWithin = (one: Cluster, other: Cluster): boolean =>
    one.held.every((address) => other.listed.includes(address));
  // Of two clusters that list each other's machines, the one with more files counts.
  const original = all.filter((one, at) =>
    all.every((other, otherAt) => other === one || !isWithin(one, other) || (isWithin(other, one) && at < otherAt)),
  );
  const own = all.find(({ id }) => expectedId !== undefined && id.startsWith(expectedId)) ?? original[0] ?? all[0];
  return {
    own: own?.id,
    neighbours: original.filter((one) => one !== own && one.listed.length > 1).map(({ id }) => id),
  };
}
