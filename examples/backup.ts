/** How do I take backups that I can trust? */
import { rehearse, rotate, takeBackup, verifyBackup } from "@ovnha/ovsdb/backup";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Takes a backup, verifies it, and restores it on a scratch server.";

void inLab({ about, onSite: "only reads, into a temporary folder" }, async (lab) => {
  const { site, folder } = lab;
  if (lab.isOwn) await lab.addSwitches(1000);
  const { backups, warnings } = await takeBackup({ site, into: folder, gzip: true });
  for (const warning of warnings) console.log(`warning: ${warning}`);
  for (const { path, manifest } of backups) {
    const rows = Object.values(manifest.rows).reduce((sum, count) => sum + count, 0);
    console.log(`${manifest.database}: ${rows} rows`);
    const report = await verifyBackup(path, { live: site, record: true });
    console.log(`  verified: ${report.ok ? "complete" : report.problems.map(({ message }) => message).join("; ")}`);
    const { ok, server, restoreMs } = await rehearse(path);
    if (server === undefined) console.log("  not rehearsed: that needs an installed ovsdb-server");
    else console.log(`  rehearsed: ${ok ? "every row is back" : "rows differ"} after ${restoreMs} ms`);
    if (!report.ok || !ok) process.exitCode = 1;
  }
  const { keep, remove } = await rotate({ folder, policy: { last: 3, daily: 7, weekly: 4 } });
  console.log(`to keep: ${keep.length}, to remove: ${remove.length} (a plan: nothing is removed)`);
});
