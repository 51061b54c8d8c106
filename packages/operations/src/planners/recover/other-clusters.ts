/** Members that have another cluster than the site's own: when it is discarded, and what the operator must decide otherwise. */
import { joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import { clustersOf, hasLeader, judgeOther } from "../../survey/clusters.ts";
import { type Server, STANDALONE } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { rowsText } from "./comparison.ts";
import { ask, isAccepted, isBlockedBy, type ManualRepair, type MemberRepair, withRival } from "./repair.ts";
import { adviceWithoutOriginal, isRecordedBootstrap } from "./replaced-cluster.ts";

/** How many of the rows that are discarded are named in the summary. */
const NAMED_MAX = 8;

export function repairOfOutsider(situation: Situation, server: Server, clusterId: string): MemberRepair {
  const { servers, options, key, accidental, lineage } = situation;
  const kind = judgeOther(server, situation);
  const isStandalone = clusterId.startsWith(STANDALONE);
  const what = isStandalone ? "a standalone database" : `cluster ${clusterId}`;
  if (kind === "foreign") {
    const ifNeverJoined =
      ". If it should have joined this site, and no client needs its data, " +
      `stop its server and move ${server.member.databases[key].file} out of the data directory`;
    // Without a recorded cluster ID, the site's cluster is only the one that most entries point to.
    const ifMisjudged = situation.isKnown
      ? ""
      : ". If this is the right cluster, correct the other members' entries instead";
    const alternative = server.listed.length === 1 ? ifNeverJoined : ifMisjudged;
    const remedy: Sentences = {
      text: `remove this member from the site file, or correct its entry${alternative}`,
      needs: "site-file",
    };
    return ask(
      server,
      "in an unrelated cluster",
      "NOT_THE_MEMBER",
      remedy,
      `the database file holds ${what}, not this site's cluster`,
    );
  }
  const discard = (problem: string, loss?: string): MemberRepair => ({
    server,
    kind: "rejoin",
    problem,
    loss,
    discards: "other",
  });
  // Clients store nothing in Southbound that counts, so an old one has no such rows either.
  const isNew = key === "nb" || accidental.includes(clusterId) || options.clusters?.sb?.[clusterId]?.totalRows === 0;
  const present = clustersOf(servers);
  const hasOwn = present.has(situation.clusterId ?? "");
  // Discarding an empty cluster loses nothing, but if it may be a new installation, a backup must not take its place unasked.
  const mayBeIntended = !hasOwn && situation.alternatives.includes(clusterId);
  if (kind === "empty" && !mayBeIntended)
    return discard(
      isNew ? "newly bootstrapped empty database" : "in a different cluster, whose data ovn-northd can regenerate",
    );
  if (accidental.includes(clusterId))
    return discard("bootstrapped a new cluster after a disk wipe", strayRows(situation, clusterId));
  // A cluster that could still work needs each of its members for that, so they are discarded only together.
  // Without the term of the source, an entry that they have committed cannot be told from one that the source had.
  const isProved = (one: Server): boolean =>
    one.flaw === undefined && lineage.carriedBy(clusterId)?.term !== undefined && isCarriedOver(situation, one);
  const isSuperseded =
    kind === "ended" ? isCarriedOver(situation, server) : hasOwn && present.get(clusterId)?.every(isProved) === true;
  if (isSuperseded) return { ...discard("database file predates a cluster rebuild"), discards: "superseded" };
  // Even a single file of a cluster that has ended can have the newest rows: what this machine remembers may be out of date.
  const content = rowsText(situation, clusterId) ?? "the rows";
  // The permission checks this too, together with the times.
  // The same names do not mean the same values, so a cluster in service that may be the site's is not given up for them.
  const isServingRival = situation.alternatives.includes(clusterId) && hasLeader(present.get(clusterId) ?? []);
  if (options.uniqueRows?.[clusterId]?.[situation.clusterId ?? ""]?.count === 0 && hasOwn && !isServingRival)
    return discard("in another cluster, whose named rows the site's cluster has too", `${content} of ${what}`);
  if (isAccepted(situation, "SECOND_CLUSTER", clusterId))
    return discard(outsiderProblem(situation), `${content} of ${what}`);
  if (situation.consented.includes(clusterId))
    return discard("in a cluster that an operator has given up", `${content} of ${what}`);
  return withRival(askAboutCluster(situation, server, clusterId, `${content} of ${what}`), clusterId);
}

/** The answers replace the remedy if both sides have a usable file. */
function askAboutCluster(situation: Situation, server: Server, id: string, content: string): ManualRepair {
  const { servers, clusterId: own = "" } = situation;
  const question = (problem: string, detail: string, remedy: Sentences, flags?: string[]): ManualRepair =>
    ask(server, problem, "SECOND_CLUSTER", remedy, `the database holds ${content}, ${detail}`, flags);
  if (!id.startsWith(STANDALONE) && !clustersOf(servers).has(own))
    return question(
      isRecordedBootstrap(situation, id) ? "bootstrapped a new cluster after a disk wipe" : "unexpected cluster ID",
      `and no member uses a file of the original cluster ${own} any more`,
      adviceWithoutOriginal(situation, id),
    );
  const remedy = joinSentences(
    {
      text: "to keep these rows, copy this member's database file to this machine and run {command}",
      command: ovnha("restore", "FILE"),
    },
    "To discard them instead, add --accept second-cluster",
  );
  const flags = ["--accept", "second-cluster"];
  if (isFormer(situation, id)) {
    const detail = "which predates a rebuild, and may have writes that the current cluster lacks";
    return question("in the pre-rebuild cluster, which may have extra writes", detail, remedy, flags);
  }
  const detail = `but the expected cluster is ${own}${whyExpected(situation)}. Their data cannot be merged`;
  return question(outsiderProblem(situation), detail, remedy, flags);
}

/** A split brain needs two sides. After a wipe of all members, the site's cluster is only in the backups. */
function outsiderProblem({ servers, clusterId = "" }: Situation): string {
  return clustersOf(servers).has(clusterId)
    ? "in a second cluster (split brain)"
    : "has other data in place of the site's cluster";
}

const REASONS = {
  "site-file": ", as the site file says",
  decision: ", which an operator or an earlier operation has chosen",
  newest: ", which has taken its place",
  "before-wipe": ", which was in use before the other one was bootstrapped",
  question: "",
};

function whyExpected({ rule = "question" }: Situation): string {
  return REASONS[rule];
}

function isFormer({ servers, lineage }: Situation, clusterId: string): boolean {
  return lineage.follow(clusterId, new Set(clustersOf(servers).keys())) !== clusterId;
}

/** Whether a rebuild has taken all that the file of this server has into the site's own cluster. */
export function isCarriedOver({ lineage, clusterId: own = "" }: Situation, server: Server): boolean {
  const { clusterId = "", log, file, flaw } = server;
  const source = lineage.carriedBy(clusterId);
  if (source === undefined || !lineage.generations(own).includes(clusterId)) return false;
  // Each election adds an entry without rows.
  if (flaw === undefined && source.lastWriteMs !== undefined && file?.lastWriteMs === source.lastWriteMs) return true;
  // A later leader may have put other entries at the indexes that the source has.
  return log.index <= (source.index ?? -1) && (log.term ?? 0) <= (source.term ?? Number.POSITIVE_INFINITY);
}

/** Chassis register again with the real Southbound, so its rows need no list. */
function strayRows({ key, options }: Situation, clusterId: string): string {
  const rows = options.rows?.[key]?.[clusterId] ?? 0;
  const written = options.clusters?.[key]?.[clusterId]?.written ?? [];
  const what = `the newly bootstrapped cluster ${clusterId.slice(0, 8)}`;
  if (key === "sb") return `${what} (ovn-northd and the chassis regenerate its data)`;
  const more = rows > NAMED_MAX ? `, and ${rows - NAMED_MAX} more` : "";
  const names = `${written.slice(0, NAMED_MAX).join(", ")}${more}`;
  return (
    `${what}, including the ${rows === 1 ? "row" : `${rows} rows`} that clients wrote to it (${names}) and any ` +
    "later writes (its database file is kept)"
  );
}

/** Returns whether a cluster that is not discarded could serve clients beside the site's own, or in its place. */
export function mayCompete(situation: Situation, repair: MemberRepair): boolean {
  if (!isBlockedBy(repair, "SECOND_CLUSTER")) return false;
  return situation.leader === undefined || judgeOther(repair.server, situation) !== "ended";
}
