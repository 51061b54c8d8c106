// A status report in Markdown: the health of the cluster, and what is in a copy of its database.
// Usage: status-report.mts FILE REMOTE,REMOTE,…
import { assess, observe, siteOfRemotes } from "@ovnha/ovsdb/cluster";
import { inspect, replay } from "@ovnha/ovsdb/dbfile";

const [file = "/var/lib/ovn/ovnnb_db.db", remotes = "tcp:127.0.0.1:6641"] = process.argv.slice(2);

console.log("# Northbound\n");
for (const { health, leader, findings } of assess(await observe(siteOfRemotes(remotes, undefined))).databases) {
  console.log(`${health}, led by ${leader?.member}`);
  for (const { title, remedy } of findings) console.log(`- ${title}: ${remedy.text}`);
}

const { format } = await inspect(file);
const { content } = await replay(file);
console.log(`\n| table (${format} file) | rows |\n|---|---|`);
for (const [table, rows] of content.tables) if (rows.size > 0) console.log(`| ${table} | ${rows.size} |`);
