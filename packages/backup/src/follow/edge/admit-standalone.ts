/** Keeps a continuous backup from following a standalone database that has replaced the site's. */
import type { Subject } from "../../catalogue/clusters.ts";
import { BackupError } from "../../error.ts";
import type { IdentityLabel } from "../../store/label.ts";
import { readContinuity } from "../../take/edge/read-continuity.ts";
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
  const continuity = await readContinuity(
    { database, clusterId: undefined },
    { servers, site, directories: [backups], openBucket, signal },
  );
  if (continuity.answer !== "no" || continuity.backup.globalRow === globalRow) return {};
  throw new BackupError("REFUSED", `refusing to back up a new standalone database, because it ${continuity.reason}`, {
    remedy: "run `ovnha doctor`. If you created this database on purpose, run `ovnha accept`",
  });
}
