/** How do I take backups that I can trust? */
import { rehearse, rotate, takeBackup, verifyBackup } from "@ovnha/ovsdb/backup";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Takes a backup, verifies it, and restores it on a temporary server.";

void inLab({ about, onSite: "only takes a temporary backup" }, async (lab) => {
  const { site, folder } = lab;
  if (lab.isOwn) await lab.addSwitches(1000);
  const { backups, warnings } = await takeBackup({ site, into: folder, gzip: true });
  for (const warning of warnings) console.log(`warning: ${warning}`);
  for (const { path, manifest } of backups) {
    const rows = Object.values(manifest.rows).reduce((sum, count) => sum + count, 0);
    console.log(`${manifest.database}: ${rows} ${rows === 1 ? "row" : "rows"} backed up`);
    const report = await verifyBackup(path, { live: site, record: true });
    console.log(`  verification: ${report.ok ? "passed" : report.problems.map(({ message }) => message).join("; ")}`);
    const { ok, server, restoreMs } = await rehearse(path);
    if (server === undefined) console.log("  restore test: skipped, because ovsdb-server is not installed");
    else console.log(`  restore test: ${ok ? "passed" : "failed"} after ${restoreMs} ms`);
    if (!report.ok || !ok) process.exitCode = 1;
  }
  const { keep, remove } = await rotate({ folder, policy: { last: 3, daily: 7, weekly: 4 } });
  console.log(`backup rotation (dry run): would keep ${keep.length} and remove ${remove.length}`);
});
