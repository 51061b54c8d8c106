/** Finds a file with committed entries that the rest of the cluster lacks. A start would overwrite them, and a new file hide them. */
import { sharedUntil } from "../../survey/file-conditions.ts";
import { ask, type Need } from "./need.ts";
import type { Situation } from "../../survey/situation.ts";

/** `lastIndex`: the end of the log with which the cluster goes on. */
export function guardNewerFile(situation: Situation, need: Need, lastIndex: number): Need {
  const { server } = need;
  if ((need.need !== "start" && need.need !== "renew") || server.clusterId !== situation.clusterId) return need;
  const missing = server.committed - sharedUntil(situation.leader?.view.status, server.log.term, lastIndex);
  if (missing <= 0) return need;
  const loss = `${missing} committed entries that only ${server.name} has`;
  if (situation.options.accept?.includes("NEWER_FILE") === true) return { ...need, need: "renew", loss };
  const keep =
    server.state === "answers"
      ? "do not stop its server; save its rows with ovsdb-client backup, then run: ovnha restore FILE"
      : `do not start its server; copy ${server.file?.path} to this machine, then run: ovnha restore FILE`;
  const remedy = `${keep}. To give the entries up, add --accept newer-file`;
  return ask(server, "newer log", "NEWER_FILE", remedy, `it has ${missing} committed entries that no usable file has`);
}
