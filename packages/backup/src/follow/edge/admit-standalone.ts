/** Keeps a continuous backup from following a standalone database that has replaced the site's. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { Subject } from "../../catalogue/clusters.ts";
import { listStreams } from "../../catalogue/edge/streams.ts";
import { isVerified } from "../../catalogue/entry.ts";
import { BackupError } from "../../error.ts";
import type { IdentityLabel } from "../../store/label.ts";
import { hasNamedRowsOf } from "../../take/edge/live-names.ts";
import { type ContinuityOptions, findAcceptance, readContinuity } from "../../take/edge/read-continuity.ts";
import type { FollowJob } from "./job.ts";

/**
 * A standalone database has no cluster ID, so its global row identifies it. For example, the only master boots with an empty disk,
 * and its start script creates a new database. That has another global row, and lacks the rows of the backups. If it were followed,
 * the next recovery would take it for the newest data.
 *
 * @throws BackupError `REFUSED` until the site's data is back, or an operator has accepted its loss
 */
export async function admitStandalone({ globalRow }: Subject, job: FollowJob): Promise<IdentityLabel> {
  const { database, backups, openBucket, signal } = job;
  const { site, servers } = job.source();
  const options = { servers, site, directories: [backups], openBucket, signal };
  const continuity = await readContinuity({ database, clusterId: undefined }, options);
  const isReplaced = continuity.answer === "no" && continuity.backup.globalRow !== globalRow;
  const reason = isReplaced ? continuity.reason : await doubtFromLastFile(globalRow, job, options);
  if (reason === undefined) return {};
  throw new BackupError("REFUSED", `refusing to back up a new standalone database, because it ${reason}`, {
    remedy: "run `ovnha doctor`. If you created this database on purpose, run `ovnha accept`",
  });
}

/**
 * The continuity check compares rows only with the last full backup, and passes what it cannot read. A refill can have all those rows,
 * and still lack today's. Southbound's rows come back from ovn-northd and the chassis.
 */
async function doubtFromLastFile(
  globalRow: string | undefined,
  { database, backups, signal }: FollowJob,
  options: ContinuityOptions,
): Promise<string | undefined> {
  if (database === DATABASE_NAMES.sb) return undefined;
  const last = (await listStreams(backups)).find((file) => file.database === database && isVerified(file));
  if (last?.globalRow === undefined || last.globalRow === globalRow) return undefined;
  const running = { database, clusterId: undefined };
  if (((await findAcceptance(running, options))?.atMs ?? 0) >= last.endMs) return undefined;
  const hasRows = await hasNamedRowsOf(last.path, options.servers, running, signal);
  return hasRows === true ? undefined : `does not continue the data in ${last.path}`;
}
