/** Finds a file with committed entries that the rest of the cluster lacks. A start would overwrite them, and a new file hide them. */
import { ovnha, type Sentences } from "@ovnha/cluster/internal";
import { plural } from "@ovnha/client/util/plural";
import { sharedUntil } from "../../survey/file-conditions.ts";
import { backupWithLostEntries } from "../../survey/lost-entries.ts";
import type { Server } from "../../survey/server.ts";
import { ask, isAccepted, type MemberRepair, withRival } from "./repair.ts";
import { memberSide } from "../../survey/sides.ts";
import type { Situation } from "../../survey/situation.ts";

/** A file's time has whole seconds, and the offset of its host's clock is known only roughly. In ms. */
const FILE_TIME_MARGIN_MS = 3_000;

/** `lastIndex`: the end of the log with which the cluster goes on. `diverged`: the members that are known to have other entries. */
export function guardNewerFile(
  situation: Situation,
  repair: MemberRepair,
  lastIndex: number,
  diverged: readonly Server[] = [],
): MemberRepair {
  const { server } = repair;
  const isAtStake =
    ["start", "rejoin"].includes(repair.kind) || (repair.kind === "healthy" && diverged.includes(server));
  if (!isAtStake || server.clusterId !== situation.clusterId) return repair;
  const term = isOfReusedTerm(situation, server) ? Number.NaN : server.log.term;
  const missing = server.committed - sharedUntil(situation.leader?.view.status, term, lastIndex);
  const hasDiverged =
    diverged.includes(server) || situation.options.logs?.[situation.key]?.diverged.includes(server.name) === true;
  if (missing <= 0 && !hasDiverged) return repair;
  // The comparison of the logs does not count the entries.
  const entries = (one: string, many: string): string => (missing > 0 ? plural(missing, one, many) : many);
  const loss = `${entries("committed log entry", "committed log entries")} that only ${server.name} has`;
  const backup = server.flaw === undefined ? undefined : backupWithLostEntries(situation);
  const rival = backup?.path ?? memberSide(situation, server);
  const finding = missing > 0 ? "Raft log is ahead of the cluster" : "Raft log has diverged from the cluster's";
  const problem = "problem" in repair ? repair.problem : finding;
  if (isAccepted(situation, "NEWER_FILE", rival)) return { ...repair, kind: "rejoin", problem, loss };
  const remedy = [howToKeep(situation, server), "To discard the extra entries instead, add --accept newer-file"];
  const question = ask(
    server,
    finding,
    "NEWER_FILE",
    remedy,
    `the Raft log has ${entries("committed entry", "committed entries")} that a repair would lose`,
    ["--accept", "newer-file"],
  );
  return withRival(question, rival);
}

/**
 * If a compaction keeps the logs from being compared, a rollback can still show in the term numbers, which are used again. A stopped
 * member's file is then older than the election of its own term. That also happens after a clock has jumped, so the suspicion ends if
 * its Northbound has no row that the cluster lacks.
 */
function isOfReusedTerm({ key, leader, options }: Situation, { name, disk }: Server): boolean {
  if (options.logs?.[key]?.continued.includes(name) === true) return false;
  const { seen, status } = leader?.view ?? {};
  const electedMs = (seen?.status?.atMs ?? Number.NaN) - (status?.electionWon?.agoMs ?? Number.NaN);
  const modifiedMs = (disk?.file?.modifiedMs ?? Number.NaN) - (disk?.clockOffsetMs ?? 0);
  const compared = Object.values(options.uniqueRows?.[`nb:${name}`] ?? {});
  const hasOwnRows = compared.length === 0 ? key === "nb" : compared.some(({ count }) => count > 0);
  return modifiedMs + FILE_TIME_MARGIN_MS < electedMs && hasOwnRows;
}

/** Returns how to get the server's extra entries back. A backup is preferred, because it needs no copy and has been verified. */
function howToKeep(situation: Situation, server: Server): Sentences {
  const flags = situation.leader === undefined ? [] : ["--accept", "still-alive"];
  const restoreCopy = { text: "then run {command}.", command: ovnha("restore", "FILE", ...flags) };
  if (server.state === "answers")
    return ["do not stop this server. Save its data with `ovsdb-client backup`,", restoreCopy];
  const { file, flaw, committed } = server;
  const backup = backupWithLostEntries(situation);
  const isComplete = (backup?.index ?? 0) >= committed;
  const isCorrupt = flaw !== undefined && file?.damage !== undefined;
  if (backup !== undefined && (isComplete || isCorrupt))
    return [
      `do not start this server. A backup has ${isComplete ? "these" : "some of these"} entries.`,
      {
        text: "To restore it and discard all later writes, run {command}.",
        command: ovnha("restore", backup.path, ...flags),
      },
    ];
  if (!isCorrupt) return [`do not start this server. Copy ${file?.path} to this machine,`, restoreCopy];
  return [
    `do not start this server. Its file is corrupt, and ovnha found no backup with these entries. Copy ${file?.path} to this machine,`,
    {
      text: "then restore its intact part with {command}.",
      command: ovnha("restore", "FILE", "--accept", "source-damaged", ...flags),
    },
  ];
}
