/** Finds a file with committed entries that the rest of the cluster lacks. A start would overwrite them, and a new file hide them. */
import { sharedUntil } from "../../survey/file-conditions.ts";
import { ask, type MemberRepair } from "./repair.ts";
import type { Situation } from "../../survey/situation.ts";

/** `lastIndex`: the end of the log with which the cluster goes on. */
export function guardNewerFile(situation: Situation, repair: MemberRepair, lastIndex: number): MemberRepair {
  const { server } = repair;
  if ((repair.kind !== "start" && repair.kind !== "renew") || server.clusterId !== situation.clusterId) return repair;
  const missing = server.committed - sharedUntil(situation.leader?.view.status, server.log.term, lastIndex);
  if (missing <= 0) return repair;
  const loss = `${missing} committed entries that only ${server.name} has`;
  if (situation.options.accept?.includes("NEWER_FILE") === true) return { ...repair, kind: "renew", loss };
  const keep =
    server.state === "answers"
      ? "do not stop its server; save its rows with ovsdb-client backup, then run: ovnha restore FILE"
      : `do not start its server; copy ${server.file?.path} to this machine, then run: ovnha restore FILE`;
  const remedy = `${keep}. To give the entries up, add --accept newer-file`;
  return ask(server, "newer log", "NEWER_FILE", remedy, `it has ${missing} committed entries that no usable file has`, [
    "--accept",
    "newer-file",
  ]);
}
