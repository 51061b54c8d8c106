/** Creates a new cluster from the newest data, if too few usable files are left for a quorum. See ovsdb(7). */
import { plural } from "@ovnha/client/util/plural";
import { requireStart } from "./member-repair.ts";
import { clientRows, HERE } from "@ovnha/cluster/internal/core";
import { adviceOf, advised, joinSentences, recommends } from "@ovnha/cluster/internal";
import { tooFewServers } from "../../plan/obstacles.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import { unfinishedRecords } from "../../plan/record.ts";
import { asBackup, continuousLoss, damagedContinuousFiles } from "./continuous.ts";
import { isDenied, isToolMissing } from "./contradictions.ts";
import { type Diagnosis, refuse } from "./diagnosis.ts";
import { askAboutEmptyBackup } from "./empty-backup.ts";
import { emptyLosses, emptySource, hasUnusableFile } from "./empty-database.ts";
import { askForData, handMadeNames } from "./no-data.ts";
import { ask, isBlockedBy, type MemberRepair, questionsOf } from "./repair.ts";
import { unusedFiles } from "./unused-files.ts";
import { guardNewerFile } from "./newer-file.ts";
import { chooseSource, type Chosen } from "./source.ts";
import { askAboutUnknownAddress } from "./stale-ids.ts";
import { timeText } from "./time-text.ts";
import { writtenSince } from "../../survey/lost-entries.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import { idsAt, isHeard, type Situation, strangersOf } from "../../survey/situation.ts";
import { isDeclaredStopped, isNamedStopped, mayBeStopped } from "../../survey/stopped.ts";
import type { UnreadFile } from "../../survey/survey.ts";
import { unknownServerIds } from "../../survey/unknown-servers.ts";
import { isSavedFile, type Outcome, type Question, type Source } from "../../steps/decision.ts";

export function rebuildCluster(diagnosis: Diagnosis): Outcome {
  const { leaderChecker, discard, lostRows } = diagnosis;
  const chosen = chooseSource(diagnosis);
  const { source = emptySource(diagnosis), highestIndex } = chosen;
  const groups = groupMembers(diagnosis, chosen);
  const { included, away, foreign } = groups;
  const refuseFor = (reasons: readonly Question[]): Outcome => refuse(diagnosis, [...reasons, ...questionsOf(foreign)]);

  // Without a source, giving up a corrupt file would lead nowhere, so `askForData` covers it together with the other ways forward.
  const isCovered = (repair: MemberRepair): boolean =>
    source === undefined && isBlockedBy(repair, "NEWER_FILE") && hasUnusableFile(repair.server);
  const doubts = askAboutNewerData(
    diagnosis,
    source,
    included.filter((repair) => !isCovered(repair)),
  );
  // If a listed address leads to an unrelated cluster, the server that really has it may be running elsewhere.
  const hasWrongHost = foreign.some(({ server }) => included.length === 0 || idsAt(diagnosis, server).length > 0);
  if (doubts.length > 0 || hasWrongHost) return refuseFor(doubts);
  if (source === undefined || included.length === 0)
    return refuseFor([...unusedFiles(diagnosis), askForData(diagnosis)]);
  const backup = asBackup(source);
  const objections = backup ? askAboutEmptyBackup(diagnosis, backup) : [];
  if (objections.length > 0) return refuseFor(objections);
  if (leaderChecker !== undefined && included.length < leaderChecker.serversMin)
    return refuse(diagnosis, [tooFewServers(leaderChecker, "the rebuild", included.length)]);

  return {
    kind: "rebuild",
    source,
    members: included.map(({ server }) => server),
    away: away.map(({ name }) => name),
    isChosen: diagnosis.options.kept?.[diagnosis.key]?.source !== undefined,
    highestIndex,
    discard,
    losses: rebuildLosses(diagnosis, source, chosen.restore, groups),
    questions: [...(away.length === 0 ? [] : [keepStopped(away)]), ...questionsOf(foreign), ...lostRows],
  };
}

interface MemberGroups {
  /** The members of the new cluster. A question about one of them prevents the rebuild. */
  readonly included: readonly MemberRepair[];
  /** The members that the operator has named with `--stopped`, and that the rebuild can do without. */
  readonly away: readonly Server[];
  /** The members that belong to an unrelated cluster, which is never changed. */
  readonly foreign: readonly MemberRepair[];
}

function groupMembers(diagnosis: Diagnosis, { source, lastIndex }: Chosen): MemberGroups {
  const { servers, repairs } = diagnosis;
  // An operator who has chosen the source has given up all other entries.
  const isRanked = source !== undefined && isSavedFile(source) && Number.isFinite(lastIndex);
  const diverged = isRanked ? writtenSince(source, servers) : [];
  const isDispensable = (server: Server): boolean =>
    server.state === "stopped" && server !== source && server.committed <= lastIndex && !diverged.includes(server);
  const away = servers.filter(
    (server) => isNamedStopped(diagnosis, server) && (isDispensable(server) || mayBeStopped(diagnosis, server)),
  );
  const foreign = repairs.filter((repair) => isBlockedBy(repair, "NOT_THE_MEMBER"));
  const included = repairs
    .filter((repair) => !away.includes(repair.server) && !foreign.includes(repair))
    .map((repair) => requireAccess(diagnosis, repair))
    .map((repair) => (repair.server === source ? repair : guardNewerFile(diagnosis, repair, lastIndex, diverged)))
    .map((repair) => (isDispensable(repair.server) ? offerToLeaveOut(repair) : repair));
  return { included, away, foreign };
}

/** A host that takes long to repair need not delay the quorum. */
function offerToLeaveOut(repair: MemberRepair): MemberRepair {
  if (repair.kind !== "needs-operator" || repair.question.code !== "CANNOT_START") return repair;
  if (recommends(repair.question, "accept")) return repair;
  const remedy = joinSentences(adviceOf(repair.question), "To rebuild without such a member, add --stopped MEMBER");
  return { ...repair, question: { ...repair.question, ...advised(remedy) } };
}

/** Returns the questions about the files, members and listed servers that could have newer data, or could keep the old cluster running. */
function askAboutNewerData(
  situation: Situation,
  source: Source | undefined,
  included: readonly MemberRepair[],
): Question[] {
  const { accept = [], stopped } = situation.options;
  const unread = missedFiles(situation, source).filter(({ isDispensable }) => isDispensable !== true);
  return [
    ...(unread.length === 0 || accept.includes("NEWER_FILE") ? [] : [askAboutUnread(unread)]),
    ...questionsOf(included),
    ...strangersOf(situation)
      .filter((line) => !isDeclaredStopped(stopped, line.address) || isHeard(situation, line))
      .map((line) => askAboutUnknownAddress(situation, line)),
  ];
}

/** `restore`: the interrupted restore that has prepared the source. */
function rebuildLosses(
  situation: Situation,
  source: Source,
  restore: string | undefined,
  { included, away }: MemberGroups,
): string[] {
  const unread = [
    ...away.filter(({ disk }) => disk === undefined),
    ...strangersOf(situation).map(({ address }) => ({ name: address })),
  ];
  const passedOver = isSavedFile(source) ? (source.passedOver ?? []) : [];
  return [
    ...(restore === undefined ? lossesOf(situation, source, unread) : [restoreLoss(restore)]),
    ...missedFiles(situation, source).map((file) => `any newer writes in ${placeOf(file)}`),
    ...passedOver.map((newer) => `the writes in a newer backup that is unusable (${newer})`),
    ...damagedContinuousFiles(situation.key, situation.options),
    ...newerHandMade(situation, source),
    ...behindDamage(included.map(({ server }) => server)),
    ...onUnknownServers(situation),
    ...new Set(included.flatMap(({ loss }) => loss ?? [])),
  ];
}

/** Such a server has probably joined after the last entry of the surviving files. */
function onUnknownServers({ servers, clusterId }: Situation): string[] {
  const observed = servers.map(({ view }) => view.seen);
  return unknownServerIds(observed, clusterId).map(
    (id) =>
      `any newer writes on server ${id}, which is connected to this cluster but is not in the site file (to keep them, first add its host to the site file)`,
  );
}

function restoreLoss(plan: string): string {
  return `the data from before the interrupted restore ${plan} (to get it back instead, run \`ovnha recover --undo\`)`;
}

/** Returns the set-aside files and the backups that could not be read, and that may be newer than the source. */
function missedFiles({ key, options }: Situation, source: Source | undefined): UnreadFile[] {
  const unfinished = unfinishedRecords(options.hosts?.records ?? []).map(({ plan }) => plan);
  const isInUse = source !== undefined && !isSavedFile(source);
  return (options.unread ?? []).filter(
    ({ database, plan, isDispensable }) => database === key && (!isInUse || isDispensable || unfinished.includes(plan)),
  );
}

function placeOf({ at, path }: UnreadFile): string {
  return at === HERE ? path : `${at}:${path}`;
}

const CHECK_FILE =
  "check the file, its permissions and its host. Also check that $TMPDIR on this machine has room for twice the file's size";

function askAboutUnread(files: readonly UnreadFile[]): PlanFinding {
  const remedies = new Set(files.map(({ reason = CHECK_FILE }) => reason));
  const what = files.some(({ reason }) => reason !== undefined) ? "that data" : "the file";
  const unreadable = files.filter(({ summary }) => summary === undefined).map(placeOf);
  const texts = files.flatMap(({ summary }) => summary ?? []);
  if (unreadable.length > 0) texts.unshift(`cannot read ${unreadable.join(", ")}, which may have the most recent data`);
  return {
    code: "NO_FILE",
    text: texts.join("; "),
    remedy: `${[...remedies].join(". ")}. To recover without ${what}, add --accept newer-file`,
    flags: ["--accept", "newer-file"],
  };
}

function newerHandMade(situation: Situation, source: Source): string[] {
  const names = isSavedFile(source) ? handMadeNames(situation, source.takenMs) : undefined;
  if (names === undefined) return [];
  return [
    `any newer writes in ${names} (no backup manifest; to restore such a file instead, run \`ovnha restore FILE\`)`,
  ];
}

/** Asks about a member that ovnha cannot read or start, because a rebuild compares every log and replaces every server. */
function requireAccess(situation: Situation, repair: MemberRepair): MemberRepair {
  const { server } = repair;
  if (repair.kind === "needs-operator") {
    if (!mayBeStopped(situation, server) || isDenied(server) || isToolMissing(server)) return repair;
    const { question } = repair;
    const remedy = joinSentences(
      adviceOf(question),
      "The member may still be running and have newer data",
      `Add --stopped ${server.name} only if it is powered off and will stay off`,
    );
    return { ...repair, question: { ...question, ...advised(remedy), flags: ["--stopped", server.name] } };
  }
  const { disk } = server.view.seen;
  if (disk?.ok === true) return requireStart(situation, repair);
  const problem = `cannot read the database file (${disk?.error.message ?? "no access to its host"})`;
  return ask(server, problem, "NO_FILE", "check the member's host, and that this machine can run commands on it");
}

function lossesOf(situation: Situation, source: Source, away: readonly { readonly name: string }[]): string[] {
  const { key, options } = situation;
  if (isSavedFile(source) && source.kind === "schema") return emptyLosses(situation);
  if (isSavedFile(source) && source.isContinuous === true) return [continuousLoss(source, options)];
  if (isSavedFile(source) && source.kind === "backup") {
    const { rows: tables = {} } = source;
    const rows = key === "nb" ? clientRows(key, tables) : Object.values(tables).reduce((sum, count) => sum + count, 0);
    return [`writes since ${timeText(source.takenMs)} (the backup has ${plural(rows, "row")})`];
  }
  if (!isSavedFile(source) && options.kept?.[key]?.source !== undefined)
    return ["all writes to the other members since they were rolled back"];
  // A server without a leader goes on writing votes, so the time of its file can be much later than that of its rows.
  const { modifiedMs = 0, lastWriteMs = modifiedMs } = isSavedFile(source)
    ? { modifiedMs: source.takenMs, lastWriteMs: undefined }
    : (source.file ?? {});
  const holder = away.length === 0 ? "other members" : namesOf(away);
  // A survivor can lag behind the members that were lost, whose last writes the chassis may have seen.
  return [
    `any writes after ${timeText(lastWriteMs)} that reached only ${holder} (ports created by such writes go offline)`,
  ];
}

/** No server can read past damage, so the end of such a log is not known. */
function behindDamage(members: readonly Server[]): string[] {
  const damaged = members.filter(
    ({ file, state }) =>
      state !== "answers" && file?.damage !== undefined && file.isTorn !== true && file.sizeBytes !== 0,
  );
  return damaged.length === 0
    ? []
    : [`any newer log entries after the corrupt part of the database file on ${namesOf(damaged)}`];
}

function keepStopped(away: readonly Server[]): PlanFinding {
  const isKept = away.every(({ member }) => member.databases.nb.keepAway !== undefined);
  const whenBack = isKept
    ? "when the node is back, run the recovery again to add it. Until then, an ovnha-hold pod blocks its database pod"
    : "when the host is back, do not let its servers start with their old database files. " +
      "Run the recovery again to add it";
  return {
    code: "LEFT_OUT",
    text: `${namesOf(away)}: left out of the rebuilt cluster`,
    remedy: `${whenBack}. If it is permanently gone, add a new member in its place (see docs/operate/maintenance.md)`,
  };
}
