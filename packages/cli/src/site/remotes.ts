/** The addresses of a site's servers that clients on this machine can use, with `dialerOf`. */
import { accessesOf } from "@ovnha/cluster";
import { remotesForClients, type Site, targetsOf } from "@ovnha/cluster/core";

/** By schema name, in the order of the members. */
export function remotesOf(site: Site, databases?: readonly string[]): Map<string, string[]> {
  return new Map(
    [...targetsOf(accessesOf(site), databases)].map(([database, targets]) => [
      database,
      targets.flatMap((target) => remotesForClients(site, target)),
    ]),
  );
}
