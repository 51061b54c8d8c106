/** Whether a source belongs to this site, and whether the two databases fit together afterwards. */
import { DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/core";
import { plural } from "../../plan/plural.ts";
import { hostFacts, type RestoreFacts, type SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import { sharesAddress } from "../../survey/server.ts";
import type { Findings } from "../findings.ts";

/** Returns the ids of the clusters that the members have of a database. */
export function clustersOnHosts(facts: RestoreFacts, key: DatabaseKey): string[] {
  const ids = facts.members.flatMap(({ name }) => {
    const found = hostFacts(facts, name, key);
    return [found?.fileCid ?? [], found?.server?.cid ?? []].flat();
  });
  return [...new Set(ids)];
}

/** Refuses a source that the other backups speak against, whichever cluster the members have. */
export function checkDoubt(findings: Findings, { path, cid, doubt }: SourceFacts): void {
  if (doubt === undefined) return;
  const text = `${path} may be empty, or from an earlier installation. It is from cluster ${cid}, which ${doubt}`;
  findings.refuse("SOURCE_CLUSTER", text, "to get the site's own data back, run `ovnha recover`");
}

/** A folder can hold backups of several sites. `known`: the cluster that this site is known to have had. */
export function checkOrigin(
  site: Site,
  facts: RestoreFacts,
  findings: Findings,
  { database: key, path, cid, addresses, isOwn, doubt }: SourceFacts,
  known: string | undefined,
): void {
  if (isOwn === true || doubt !== undefined) return;
  const present = clustersOnHosts(facts, key);
  const family = cid === undefined ? [] : new Lineage(facts.records, key).generations(cid);
  if ((present.length > 0 ? present : [known]).some((id) => family.includes(id ?? ""))) return;
  const remedy =
    "choose a backup of this cluster (`ovnha backup list`). " +
    "Backups from an earlier installation of this site also have a different cluster ID";
  const own = site.members.flatMap((member) => member.addresses[key] ?? []);
  if (addresses !== undefined && !sharesAddress(addresses, own))
    findings.refuse("SOURCE_CLUSTER", `${path} is from another site, with members at ${addresses.join(", ")}`, remedy);
  else if (cid !== undefined && present.length > 0)
    findings.refuse(
      "SOURCE_CLUSTER",
      `${path} is from cluster ${cid}, but the members belong to ${present.join(", ")}`,
      remedy,
    );
  else if (cid !== undefined && known !== undefined)
    findings.refuse(
      "SOURCE_CLUSTER",
      `${path} is from cluster ${cid}, but this site's last known cluster ID is ${known}`,
      remedy,
    );
  else if (addresses === undefined)
    findings.warn(
      "SOURCE_CLUSTER",
      `cannot verify that ${path} is from this site`,
      "make sure that the file is not a backup of another site",
    );
}

/** Of fewer datapaths than this, a loss of most says nothing. */
const DATAPATHS_MIN = 10;

/** ovn-northd makes Southbound fit whichever Northbound it reaches, so Southbound alone is restored only beside the real one. */
export function checkNorthbound(facts: RestoreFacts, findings: Findings): void {
  const [source, ...others] = facts.sources;
  if (source?.database !== "sb" || others.length > 0) return;
  const clusters = clustersOnHosts(facts, "nb");
  if (clusters.length > 1) {
    const text =
      `the members are split across ${clusters.length} ${DATABASE_NAMES.nb} clusters. ` +
      "ovn-northd could connect to the wrong one and erase Southbound";
    findings.refuse("SECOND_CLUSTER", text, "repair Northbound first with `ovnha recover`");
  }
  const north = facts.references?.find(({ database, rows }) => database === "nb" && Object.keys(rows).length > 0);
  if (north === undefined) return;
  const datapaths = source.rows?.["Datapath_Binding"] ?? 0;
  const wanted = (north.rows["Logical_Switch"] ?? 0) + (north.rows["Logical_Router"] ?? 0);
  if (datapaths >= DATAPATHS_MIN && wanted * 2 < datapaths)
    findings.refuse(
      "PAIR_INCOMPLETE",
      `${source.path} has ${datapaths} datapaths, ` +
        `but ${north.what} has only ${plural(wanted, "switch or router", "switches and routers")}. ` +
        "ovn-northd would delete the other datapaths",
      "restore Northbound and Southbound together",
    );
}
