/** What other programs on a member have logged about its server. */
import { folderOf } from "../../site/profile.ts";
import { complaintsIn } from "../client-complaints.ts";
import type { Target } from "../../site/targets.ts";
import { type MemberObservation, serverRowOf } from "../types.ts";
import { type AskOptions, askLog } from "./ask.ts";

const LOG_BYTES_MAX: number = 32 * 1024;

/** Reads the end of the log of ovn-northd, which is beside that of the server. */
export async function askNorthdLog(target: Target, options: AskOptions): Promise<string | undefined> {
  if (target.logFile === undefined) return undefined;
  return askLog({ ...target, logFile: `${folderOf(target.logFile)}/ovn-northd.log` }, LOG_BYTES_MAX, options);
}

/** Adds what ovn-northd complains about, or the last words of a container that is down. */
export async function withOtherLogs(
  seen: MemberObservation,
  target: Target,
  northdLog: string | undefined,
): Promise<MemberObservation> {
  const isDown = seen.status?.ok === false && seen.status.error.reason === "CONTAINER_DOWN";
  const otherLogText = isDown
    ? await target.lastOutput?.()
    : complaintsIn(northdLog ?? "", target, serverRowOf(seen)?.connected === true, Date.now()).join("\n");
  return otherLogText ? { ...seen, otherLogText } : seen;
}
