/** The question of which data is the site's: its sides, and for each one the answer that keeps it. */
import { baseName, HERE } from "@ovnha/cluster/internal/core";
import { advised, joinSentences, ovnha } from "@ovnha/cluster/internal";
import { plural } from "@ovnha/client/util/plural";
import {
  type DataAnswer,
  type DataChoice,
  type Decision,
  hasQuestion,
  isInDoubt,
  isSavedFile,
  type Question,
} from "../../steps/decision.ts";
import { clustersOf, hasLeader } from "../../survey/clusters.ts";
import { savedFiles } from "../../survey/file-evidence.ts";
import { rollbackOf } from "../../survey/lost-entries.ts";
import { SMALL_PART } from "../../survey/permission.ts";
import { namesOf } from "../../survey/server.ts";
import { membersAhead, otherBranchOf, type Side, sidesOf } from "../../survey/sides.ts";
import type { Situation } from "../../survey/situation.ts";
import type { ClusterFacts } from "../../survey/survey.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { chooseSource } from "./source.ts";
import { timeText } from "./time-text.ts";
import { contendingFiles } from "./unused-files.ts";

/** Backups of the two databases belong together if their times differ by less than this, in ms. */
const PAIR_MS = 3_600_000;

/**
 * Adds the sides and the answers to the decisions that have a question about the site's data. `situations` are those of the
 * decisions, Northbound first. The operator is asked once, so each answer about Northbound also names the Southbound that goes with it.
 */
export function withAnswers(situations: readonly Diagnosis[], decisions: readonly Decision[]): Decision[] {
  const sides = situations.map((situation, at) => sidesInQuestion(situation, decisions[at]?.outcome.questions ?? []));
  // Southbound is not asked about while it is open what becomes of Northbound.
  const firstOpen = decisions.findIndex((decision, at) => isUnsettled(decision) || isChoice(sides[at]));
  const askedAt = isChoice(sides[firstOpen]) ? firstOpen : -1;
  const [asked, south] = askedAt < 0 ? [] : situations.slice(askedAt);
  if (asked === undefined) return decisions.map((decision, at) => ({ ...decision, sides: sides[at] }));

  const southSides = sides[askedAt + 1] ?? [];
  const partners = south === undefined ? [] : allSides(south, southSides);
  // A stopped Southbound can have gone back in time with Northbound, and shows that only when it runs again.
  const isSettled = southSides.length === 0 && south?.leader !== undefined && south.lostRows.length === 0;
  const needsPartner = south !== undefined && !(isSettled && partners.every(({ id }) => id === south.clusterId));
  const answers = (sides[askedAt] ?? [])
    .map((side, _at, all) => answerFor(asked, side, all, needsPartner ? partnerOf(side, south, partners) : undefined))
    .sort((a, b) => a.lostRows - b.lostRows || (b.lastWriteMs ?? 0) - (a.lastWriteMs ?? 0));
  const isOneCluster = new Set(sides[askedAt]?.map(({ kept }) => kept.clusterId)).size === 1;
  const choice: DataChoice = {
    database: asked.database,
    cause: isOneCluster ? "data-lost" : "several-clusters",
    ...(isOneCluster && mayHaveDeletedRows(asked, answers) && { mayUndelete: true }),
    answers,
  };
  return decisions.map((decision, at) => {
    if (at < askedAt) return decision;
    const questions = decision.outcome.questions.map((one) => (one.rivals ? withRemedy(one, choice) : one));
    const outcome = { ...decision.outcome, questions };
    return at === askedAt
      ? { ...decision, outcome, sides: sides[at], report: { ...decision.report, choice } }
      : { ...decision, outcome, sides: partners };
  });
}

/** Returns whether a working Northbound lacks rows of another side, although it was neither rolled back nor replaced. */
function mayHaveDeletedRows(situation: Situation, answers: readonly DataAnswer[]): boolean {
  const { key, leader, clusterId, options } = situation;
  if (key !== "nb" || leader === undefined || rollbackOf(situation) !== undefined) return false;
  const continuity = options.continuity?.[key];
  if (continuity?.answer === "no" && continuity.kind !== "emptied") return false;
  const running = answers.find(({ keep: [name] }) => name === clusterId?.slice(0, 8));
  return running?.losses.some(({ count }) => count !== 0) === true;
}

/** Returns the word that `--keep` takes for a side. */
export function nameOf({ id, kept }: Side): string {
  return kept.source === undefined ? kept.clusterId.slice(0, 8) : baseName(id);
}

/** The members' own files alone are no choice: the operator must then look for a backup elsewhere, or accept them. */
function isChoice(sides: readonly Side[] = []): boolean {
  const [first, second] = sides;
  return second !== undefined || first?.isOutrunning === true;
}

function isUnsettled(decision: Decision): boolean {
  return isInDoubt(decision) || decision.outcome.kind === "needs-operator" || hasQuestion(decision, "NOT_THE_MEMBER");
}

function sidesInQuestion(situation: Situation, questions: readonly Question[]): Side[] {
  const rivals = questions.flatMap(({ rivals = [] }) => rivals);
  if (rivals.length === 0) return [];
  const asked = [ownSide(situation), rivals, situation.alternatives].flat();
  const ids = [...asked, ...sidesOf(situation, asked).flatMap((side) => membersAhead(situation, side))];
  const sides = sidesOf(situation, [...ids, ...alsoAtStake(situation, sidesOf(situation, ids))]);
  return sides.filter((side) => !sides.some((other) => isOutdatedBy(situation, side, other)));
}

/**
 * Returns the IDs of other Northbound data that an answer would leave behind. For example, a wipe bootstrap is small beside the
 * presumed data, and so raises no question. But it may be larger than the side that the operator chooses.
 */
function alsoAtStake(situation: Situation, sides: readonly Side[]): string[] {
  const { key, bootstraps } = situation;
  if (key !== "nb" || !isChoice(sides)) return [];
  const fewestRows = Math.min(...sides.flatMap(({ rows }) => rows ?? []));
  const large = sidesOf(situation, bootstraps).filter(({ rows = 0 }) => rows > fewestRows * SMALL_PART);
  return [...large.map(({ id }) => id), ...sides.flatMap((side) => otherBranchOf(situation, side))];
}

/**
 * Returns the ID of the data with which a plan would continue. If the site's cluster has left no file, that is the cluster from which
 * it was made, or else the latest saved file.
 */
function ownSide(situation: Situation): string[] {
  const { key, clusterId, servers, lineage, options } = situation;
  const { source, restore } = chooseSource(situation);
  if (restore !== undefined && source !== undefined && isSavedFile(source)) return [source.cid ?? ""];
  if (clusterId === undefined) return [];
  if (sidesOf(situation, [clusterId]).length > 0) return [clusterId];
  const ancestor = lineage.ancestorsOf(clusterId).findLast((id) => clustersOf(servers).has(id));
  if (ancestor !== undefined) return [ancestor];
  const saved = [
    ...(options.clusterBackups?.[key] ?? []).map((summary) => summary.clusterId),
    ...savedFiles(key, options).flatMap(({ cid }) => cid ?? []),
  ];
  const sides = sidesOf(situation, saved).filter(({ servers, rows }) => servers.length === 0 && rows !== 0);
  return sides
    .toSorted((a, b) => (b.lastWriteMs ?? 0) - (a.lastWriteMs ?? 0))
    .slice(0, 1)
    .map(({ id }) => id);
}

/** A backup is not worth an answer if a stopped member's file of the same cluster has all its rows. */
function isOutdatedBy({ options }: Situation, backup: Side, file: Side): boolean {
  const isSameCluster = backup.kept.clusterId === file.kept.clusterId;
  const isPair = backup.servers.length === 0 && file.servers.length > 0 && file.kept.source !== undefined;
  return isSameCluster && isPair && options.uniqueRows?.[backup.id]?.[file.id]?.count === 0;
}

function allSides(situation: Situation, inQuestion: readonly Side[]): Side[] {
  const { key, clusterId, servers, options } = situation;
  const backedUp = (options.clusterBackups?.[key] ?? []).map((summary) => summary.clusterId);
  const unused = contendingFiles(situation).flatMap(({ cid }) => cid ?? []);
  const ids = [clusterId ?? [], inQuestion.map(({ id }) => id), [...clustersOf(servers).keys()], backedUp, unused];
  return sidesOf(situation, ids.flat());
}

/** Returns the Southbound on the same members, or in the same set of backups. Otherwise, Southbound keeps its own choice. */
function partnerOf(north: Side, { clusterId }: Diagnosis, sides: readonly Side[]): Side | undefined {
  const isAlike = ({ kept }: Side): boolean => (kept.source === undefined) === (north.kept.source === undefined);
  const shared = ({ servers }: Side): number =>
    servers.filter(({ name }) => north.servers.some((server) => server.name === name)).length;
  const apartMs = ({ lastWriteMs = Number.NaN }: Side): number =>
    Math.abs(lastWriteMs - (north.lastWriteMs ?? Number.NaN));
  const onMembers = sides.filter((side) => shared(side) > 0);
  const saved = sides.filter((side) => north.servers.length + side.servers.length === 0 && apartMs(side) < PAIR_MS);
  const [best] = [
    ...onMembers.toSorted((a, b) => shared(b) - shared(a) || Number(isAlike(b)) - Number(isAlike(a))),
    ...saved.toSorted((a, b) => apartMs(a) - apartMs(b)),
  ];
  return best ?? sides.find(({ kept }) => kept.clusterId === clusterId) ?? sides[0];
}

function answerFor(situation: Situation, side: Side, all: readonly Side[], partner: Side | undefined): DataAnswer {
  const others = all.filter((other) => other !== side);
  const losses = others.map((other) => ({
    from: nameOf(other),
    rows: other.rows,
    unique: situation.options.uniqueRows?.[other.id]?.[side.id],
  }));
  const { began, bornMs = Number.NaN, lastWriteMs } = factsOf(situation, side);
  const isEarlier = (other: Side): boolean =>
    (factsOf(situation, other).bornMs ?? other.lastWriteMs ?? bornMs) < bornMs;
  return {
    keep: [side, partner ?? []].flat().map(nameOf),
    place: placeOf(side),
    rows: side.rows,
    lastWriteMs: side.lastWriteMs ?? lastWriteMs,
    beganEmptyMs: began === "empty" && others.some(isEarlier) ? bornMs : undefined,
    lostRows: losses.reduce((sum, { rows = 0, unique }) => sum + (unique?.count ?? rows), 0),
    losses: losses.map(({ from, unique }) => ({ from, ...unique })),
  };
}

/** Returns what the survey has read from the files of a cluster on the members. */
function factsOf({ key, options }: Situation, { id, servers }: Side): Partial<ClusterFacts> {
  const facts = servers.length === 0 ? undefined : options.clusters?.[key]?.[id];
  return facts === undefined || facts.isOfBackup === true ? {} : facts;
}

function placeOf({ kept, servers, at, path }: Side): string {
  const cluster = `cluster ${kept.clusterId.slice(0, 8)}`;
  if (servers.length === 0 && at === HERE) return `the backup ${baseName(path)} of ${cluster}`;
  if (servers.length === 0) return `a file of ${cluster} that a repair has left on ${at}`;
  const outage = servers.every(({ state }) => state === "stopped") ? "stopped" : "without a leader";
  if (kept.source !== undefined)
    return `the file of ${cluster} on the ${outage === "stopped" ? "stopped " : ""}member ${at}`;
  return `${cluster}, ${hasLeader(servers) ? "in service" : outage} on ${namesOf(servers)}`;
}

function withRemedy(question: Question, { answers }: DataChoice): Question {
  const advice = answers.map(({ keep, place, rows, lastWriteMs }, at) => {
    const size = rows === undefined ? "its data" : plural(rows, "row");
    const data = `${place} (${size}${lastWriteMs === undefined ? "" : ` as of ${timeText(lastWriteMs)}`})`;
    return {
      text: `${at === 0 ? "to" : "To"} keep ${data}, run {command}`,
      command: ovnha("recover", ...keep.flatMap((name) => ["--keep", name])),
    };
  });
  return { ...question, ...advised(joinSentences(...advice)) };
}
