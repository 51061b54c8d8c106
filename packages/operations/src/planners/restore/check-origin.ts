/** Whether a source belongs to this site, and whether the two databases fit together afterwards. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import type { SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import { sharesAddress } from "../../survey/server.ts";
import type { Findings } from "../findings.ts";
import { timeText } from "../recover/time-text.ts";
import { otherClusters, type Restore } from "./decide.ts";
import { ovnha } from "@ovnha/cluster/internal";

/** Reports the clusters that have taken the place of the site's own, by the same rule as a recovery. */
export function checkOtherClusters(restore: Restore, findings: Findings, source: SourceFacts): void {
  const database = DATABASE_NAMES[source.database];
  const known = restore.knownIds[database];
  const others = `${database} cluster ${restore.current[source.database].clusterIds.join(", ")}`;
  const kind = otherClusters(restore, source);
  if (kind === "bootstrapped")
    findings.warn(
      "SECOND_CLUSTER",
      `wiped members have bootstrapped ${others}. ` +
        "The restore discards that cluster and everything that clients write to it",
      "if clients have written to that cluster, resynchronize Neutron or the network controller after the restore. The discarded cluster's database files stay on the members",
    );
  if (kind === "unexpected")
    findings.refuse(
      "SECOND_CLUSTER",
      `the members are in ${others} instead of the expected cluster ${known}. The restore discards their current data`,
      {
        text: "if the current cluster holds your data, for example after a manual rebuild, keep it by running {command}",
        command: ovnha("accept"),
      },
    );
}

/** The flags with which an operator accepts the loss of the members' data. */
const CONSENTS = ["STILL_ALIVE", "SOURCE_CLUSTER", "SECOND_CLUSTER"] as const;

/**
 * Refuses to discard another cluster's writes if no other check has asked for the operator's consent. For example, one member is
 * left of a manually restored cluster. The older backup has the site's data too, but lacks that member's writes.
 */
export function checkContested({ facts, options, sources }: Restore, findings: Findings): void {
  const isAsked = (code: string): boolean => CONSENTS.some((consent) => consent === code);
  if (options.accept?.some(isAsked) === true || findings.blockers.some(({ code }) => isAsked(code))) return;
  for (const { database, clusterId, members, lastWriteMs } of facts.contested ?? []) {
    if (!sources.some((source) => source.database === database)) continue;
    const when = lastWriteMs === undefined ? "" : `, last written at ${timeText(lastWriteMs)}`;
    findings.refuse(
      "SECOND_CLUSTER",
      `the restore discards ${DATABASE_NAMES[database]} cluster ${clusterId} on ${members.join(", ")}${when}`,
      { text: "to compare that cluster with the backup, run {command}", command: ovnha("recover", "--dry-run") },
    );
  }
}

/** Refuses a source that the other backups speak against, whichever cluster the members have. */
export function checkDoubt(findings: Findings, { path, cid, doubt }: SourceFacts): void {
  if (doubt === undefined) return;
  const text = `${path} may be empty, or from an earlier installation. It is from cluster ${cid}, which ${doubt}`;
  findings.refuse("SOURCE_CLUSTER", text, {
    text: "to get the site's own data back, run {command}",
    command: ovnha("recover"),
  });
}

/** Refuses a source from another cluster, because a directory can hold backups of several sites. */
export function checkOrigin(
  { site, facts, current, knownIds }: Restore,
  findings: Findings,
  source: SourceFacts,
): void {
  const { database: key, path, cid, addresses, isOwn, doubt } = source;
  const known = knownIds[DATABASE_NAMES[key]];
  if (isOwn === true || doubt !== undefined) return;
  const present = current[key].clusterIds;
  const family = cid === undefined ? [] : new Lineage(facts.records, key).generations(cid);
  if ((present.length > 0 ? present : [known]).some((id) => family.includes(id ?? ""))) return;
  const remedy = [
    { text: "choose a backup of this cluster ({command}).", command: ovnha("backup list") },
    "Backups from an earlier installation of this site also have a different cluster ID",
  ];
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
export function checkNorthbound({ facts, current }: Restore, findings: Findings): void {
  const [source, ...others] = facts.sources;
  if (source?.database !== "sb" || others.length > 0) return;
  const clusters = current.nb.clusterIds;
  if (clusters.length > 1) {
    const text =
      `the members are split across ${clusters.length} ${DATABASE_NAMES.nb} clusters. ` +
      "ovn-northd could connect to the wrong one and erase Southbound";
    findings.refuse("SECOND_CLUSTER", text, {
      text: "repair Northbound first with {command}",
      command: ovnha("recover"),
    });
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
