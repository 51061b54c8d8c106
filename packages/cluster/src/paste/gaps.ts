/** What a paste does not show, and the commands that would show it. */
import { DATABASE_OF } from "../site/targets.ts";
import type { DatabaseVerdict } from "../verdict/types.ts";
import { isMasked } from "./masks.ts";
import { knowsLeader } from "../status/leader.ts";
import { clusterOf, hostName } from "./members.ts";
import type { PastedStatus, PasteReport } from "./types.ts";

type Gaps = { readonly unknowns: string[]; readonly next: PasteReport["next"][number][] };

/** The part of the names of its files that OVN gives each database. */
const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  [DATABASE_OF.nb, "nb"],
  [DATABASE_OF.sb, "sb"],
  ["OVN_IC_Northbound", "_ic_nb"],
  ["OVN_IC_Southbound", "_ic_sb"],
]);

const EVERYWHERE = "every member";

/** `wanted`: the databases whose absence is worth a word. */
export function gapsOf(
  { statuses, logs, verdict }: Pick<PasteReport, "statuses" | "logs" | "verdict">,
  wanted: readonly string[],
): Gaps {
  const gaps: Gaps = { unknowns: [], next: [] };
  for (const judged of verdict.databases) {
    const own = statuses.filter((one) => one.database === judged.database && one.skipped?.reason !== "repeated");
    addGaps(gaps, judged, own);
    const short = SHORT_NAMES.get(judged.database)?.replace("_ic_", "ic-");
    const needsLog = judged.health === "warning" || judged.health === "critical";
    if (needsLog && short !== undefined && logs.every(({ writer }) => writer !== "server"))
      gaps.next.push({ where: EVERYWHERE, command: `tail -n 200 /var/log/ovn/ovsdb-server-${short}.log` });
  }
  const absent = wanted.filter((name) => verdict.databases.every(({ database }) => database !== name));
  if (absent.length > 0)
    gaps.unknowns.push(`The state of ${absent.join(" and ")}, for which no cluster/status output was pasted.`);
  for (const database of absent) gaps.next.push({ where: EVERYWHERE, command: statusCommand(database) });
  if (statuses.length > 0)
    gaps.unknowns.push(
      statuses.length + logs.length > 1
        ? "When each cluster/status output was captured. The outputs may be from different times, and the cluster may have changed since."
        : "When the cluster/status output was captured. The cluster may have changed since.",
    );
  if (statuses.some(({ status }) => isMasked(status.address)))
    gaps.unknowns.push(
      "Whether two server IDs share an address. The addresses are masked, so members are named by server ID.",
    );
  if (logs.length > 0) gaps.unknowns.push("What happened after the last line of each log.");
  gaps.unknowns.push("The state of the disks, the database files, ovn-northd and the chassis.");
  return gaps;
}

function addGaps({ unknowns, next }: Gaps, judged: DatabaseVerdict, statuses: readonly PastedStatus[]): void {
  const { database, quorum } = judged;
  const pasted = new Set(statuses.flatMap(({ status }) => status.address ?? []));
  const missing = quorum.voters.filter(({ member, address }) => member === undefined && !pasted.has(address));
  const hosts = quorum.voters.map(({ address }) => hostName(address));
  const names = missing.map(({ address }) => {
    const host = hostName(address);
    return host !== undefined && hosts.indexOf(host) === hosts.lastIndexOf(host) ? host : address;
  });
  const absent = [...new Set(names)];
  if (absent.length > 0)
    unknowns.push(
      `${database}: the state of ${absent.join(", ")}. A member whose output was not pasted may still be running.`,
    );
  const ofCluster = statuses.filter(({ status }) => judged.clusterId?.startsWith(clusterOf(status) ?? "") !== false);
  const terms = new Set(ofCluster.flatMap(({ status }) => status.term ?? []));
  const hasLeader = ofCluster.some(({ status }) => knowsLeader(status));
  const disagree = hasLeader && (terms.size > 1 || ofCluster.some(({ status }) => status.leader === "unknown"));
  if (disagree)
    unknowns.push(
      `${database}: which cluster/status output is the newest. The outputs disagree about the term or the leader.`,
    );
  else if (judged.leader !== undefined && !ofCluster.some(({ status }) => status.role === "leader" && status.servers))
    unknowns.push(
      `${database}: whether any follower is lagging. Only the leader's complete cluster/status output shows this.`,
    );
  const again = statuses.filter(({ cut }) => cut !== undefined).map(({ member }) => member);
  const isAll = disagree || quorum.configured === 0 || statuses.some(({ status }) => status.role === undefined);
  const where = isAll ? EVERYWHERE : [...absent, ...again].join(", ");
  if (where !== "") next.push({ where, command: statusCommand(database) });
}

function statusCommand(database: string): string {
  const short = SHORT_NAMES.get(database);
  const socket = short === undefined ? "SOCKET" : `/var/run/ovn/ovn${short}_db.ctl`;
  return `ovs-appctl -t ${socket} cluster/status ${/^\w+$/.test(database) ? database : "DATABASE"}`;
}
