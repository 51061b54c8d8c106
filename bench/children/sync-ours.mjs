// A first sync with @ovnha/ovsdb, after which every row is read. Prints one line of JSON about itself.
import { openDatabase } from "@ovnha/ovsdb";

const [remote] = process.argv.slice(2);
const peakMiB = () => process.resourceUsage().maxRSS / 1024;
const startMs = performance.now();
const db = await openDatabase("OVN_Southbound", { remote, server: "any" });
const sb = await db.replicate({
  Logical_Flow: { indexes: [{ column: "logical_datapath" }] },
  Port_Binding: true,
});
const wallMs = performance.now() - startMs;
const { user, system } = process.cpuUsage();
const rssMiB = peakMiB();
let rows = 0;
for (const table of [sb.Logical_Flow, sb.Port_Binding]) {
  const end = rows + table.size;
  for await (const _change of table.changes()) if (++rows === end) break;
}
console.log(JSON.stringify({ wallMs, cpuMs: (user + system) / 1000, rssMiB, readRssMiB: peakMiB(), rows }));
await db.close();
