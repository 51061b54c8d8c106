/** Finds a file with committed entries that the rest of the cluster lacks. A start would overwrite them, and a new file hide them. */
import { ovnha } from "@ovnha/cluster/internal";
import { plural } from "../../plan/plural.ts";
import { sharedUntil } from "../../survey/file-conditions.ts";
import type { Server } from "../../survey/server.ts";
import { ask, type MemberRepair } from "./repair.ts";
import type { Situation } from "../../survey/situation.ts";

/** `lastIndex`: the end of the log with which the cluster goes on. */
export function guardNewerFile(situation: Situation, repair: MemberRepair, lastIndex: number): MemberRepair {
  const { server } = repair;
  if ((repair.kind !== "start" && repair.kind !== "rejoin") || server.clusterId !== situation.clusterId) return repair;
  const missing = server.committed - sharedUntil(situation.leader?.view.status, server.log.term, lastIndex);
  if (missing <= 0) return repair;
  const loss = `${plural(missing, "committed log entry", "committed log entries")} that only ${server.name} has`;
  if (situation.options.accept?.includes("NEWER_FILE") === true) return { ...repair, kind: "rejoin", loss };
  const keep =
    server.state === "answers"
      ? "do not stop this server. Save its data with `ovsdb-client backup`,"
      : `do not start this server. Copy ${server.file?.path} to this machine,`;
  const remedy = [
    keep,
    { text: "then run {command}.", command: ovnha("restore", "FILE") },
    "To discard the extra entries instead, add --accept newer-file",
  ];
  return ask(
    server,
    "Raft log is ahead of the cluster",
    "NEWER_FILE",
    remedy,
    `the Raft log has ${plural(missing, "committed entry", "committed entries")} that a repair would lose`,
    ["--accept", "newer-file"],
  );
}

/** Returns the end of a server's log, which can be further in its memory than in its file. */
export function lastIndexOf({ log, view }: Server): number {
  return Math.max(log.index, (view.status?.log?.end ?? 0) - 1);
}
