/**
 * Decides whether a restored database is standalone or a Raft cluster. A restore and a rebuild both keep what the site has.
 *
 * A site with one member is standalone unless something shows a cluster. Its files count first, then the backup, and then what is
 * known of the site. For example, the only master of Kube-OVN has lost its Northbound file. Its Southbound file is standalone, and
 * the start script refuses a pair with different models, so Northbound is restored as standalone too.
 *
 * A site with several members is a cluster, unless it shows that it is an active server with standbys. To turn a standalone site
 * into a cluster, the operator adds members to the site file, stops the server, and restores a copy of its file.
 */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../plan/plan.ts";
import type { SourceFacts } from "../survey/facts.ts";
import { CONVERT_TO_CLUSTER } from "../survey/unclustered.ts";
import { serving } from "./context.ts";

export type StorageModel = "standalone" | "clustered";

/** What is known about one database. */
export interface ModelEvidence {
  /** The models of the members' servers and files. */
  readonly present: readonly StorageModel[];
  /** Saved state, the site file or the members' records name a cluster of this database. */
  readonly hasKnownCluster: boolean;
  readonly source: Pick<SourceFacts, "cid" | "isFromStandalone" | "addresses"> | undefined;
}

/** Returns those of the `replaced` databases that are restored as the standalone database of the site's only member. */
export function standaloneDatabases(
  site: Site,
  replaced: readonly DatabaseKey[],
  evidenceOf: (key: DatabaseKey) => ModelEvidence,
): DatabaseKey[] {
  if (site.platform?.masters?.onEmptyDisk === "cluster") return [];
  const single = replaced.filter((key) => serving(site, key).length === 1);
  const modelOf = (keys: readonly DatabaseKey[]): StorageModel | undefined => {
    const present = keys.flatMap((key) => evidenceOf(key).present);
    return present.includes("standalone") ? "standalone" : present[0];
  };
  const kept = DATABASE_KEYS.filter((key) => !replaced.includes(key));
  const shared = modelOf(kept) ?? modelOf(replaced) ?? modelWithoutFiles(site, replaced, evidenceOf);
  // In a pod, one script starts both servers.
  const mustMatch = site.profile.pods !== undefined;
  return single.filter((key) => (mustMatch ? shared : (modelOf([key]) ?? shared)) === "standalone");
}

function modelWithoutFiles(
  site: Site,
  replaced: readonly DatabaseKey[],
  evidenceOf: (key: DatabaseKey) => ModelEvidence,
): StorageModel {
  const evidence = replaced.map(evidenceOf);
  const lacksAddress = replaced.some((key) => serving(site, key).every(({ addresses }) => !addresses[key]));
  if (lacksAddress || evidence.some(({ source }) => source?.isFromStandalone)) return "standalone";
  if (evidence.some(({ hasKnownCluster }) => hasKnownCluster)) return "clustered";
  if (site.platform?.masters?.onEmptyDisk === "standalone") return "standalone";
  return evidence.some(({ source }) => source?.cid !== undefined) ? "clustered" : "standalone";
}

/**
 * Returns whether a database with several members is an active server with standbys. A new installation also has standalone
 * files, so they count only if they have rows, which `hasStandaloneRows` says.
 */
export function hasStandbys(
  site: Site,
  key: DatabaseKey,
  { present, hasKnownCluster, source }: ModelEvidence,
  hasStandaloneRows: boolean,
): boolean {
  if (serving(site, key).length < 2 || site.profile.pods !== undefined) return false;
  if (present.includes("clustered") || hasKnownCluster) return false;
  const hadSeveralMembers = (source?.addresses?.length ?? 0) > 1;
  return hasStandaloneRows || (source?.isFromStandalone === true && hadSeveralMembers);
}

/** Another program or a person decides which of the servers is active, so no plan stops and starts them. */
export function standbysRefusal(key: DatabaseKey): PlanFinding & { readonly remedy: string } {
  return {
    code: "NOT_CLUSTERED",
    text: `${DATABASE_NAMES[key]} is not a Raft cluster (it is standalone on several members), but restoring it would create one`,
    remedy:
      "to stay standalone, stop the active server, replace its database file with the uncompressed backup, and start it. " +
      `Otherwise, ${CONVERT_TO_CLUSTER}`,
  };
}
