/** Finds out why a continuous backup could not continue its last file, while the servers still have the evidence. */
import { checkContinuity } from "../../catalogue/continuity.ts";
import { type ContinuousEntry, lastTransactionOf } from "../../catalogue/entry.ts";
import type { ContinuityLabel } from "../../store/label.ts";
import { readServedData } from "../../take/edge/served-data.ts";
import type { FollowJob } from "./job.ts";

/** Returns the `loss` for the next file, if the cluster has lost writes that the `previous` one has. */
export async function findRollbackSince(previous: ContinuousEntry, job: FollowJob): Promise<ContinuityLabel["loss"]> {
  const { database, signal } = job;
  const { site, members } = job.source();
  const transactions = [lastTransactionOf(previous) ?? []].flat();
  const request = { database, clusterId: previous.clusterId, transactions, countsRows: false, site, signal };
  // The backup must go on if the servers cannot be asked.
  const served = await readServedData(members, request).catch(() => undefined);
  const continuity = served && checkContinuity({ served, backups: [previous] });
  if (continuity?.answer !== "no") return undefined;
  return { kind: continuity.kind, reason: continuity.reason, sinceMs: previous.endMs };
}
