/** What `status` and `doctor` ask the hosts besides the databases. */
import type { Site } from "@ovnha/cluster";
import { DATABASE_OF, databaseName } from "@ovnha/cluster/core";
import { operationsUnderWay, type UnderWay } from "@ovnha/operations";
import { askNorthds, type NorthdStates } from "../monitor/northd.ts";
import { reachOf } from "../monitor/reach.ts";

/** Includes the login, because this may be the first command for a host. In ms. */
const CLAIMS_MS = 10_000;

export type Surroundings = { readonly operations: UnderWay[]; readonly northds: NorthdStates };

/** Call this together with `observe`, so that each host gets one command for both. `databases`: those that are observed. */
export async function askSurroundings(
  site: Site,
  databases: readonly string[] | undefined,
  signal: AbortSignal,
): Promise<Surroundings> {
  const hasNorthbound = databases?.map(databaseName).includes(DATABASE_OF.nb) !== false;
  const [operations, northds] = await Promise.all([
    operationsUnderWay(site, CLAIMS_MS),
    hasNorthbound ? askNorthds(reachOf(site, signal)) : {},
  ]);
  return { operations, northds };
}
