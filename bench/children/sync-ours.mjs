// A first sync with @ovnha/ovsdb, after which every row is read. Prints one line of JSON about itself.
import { subscribe } from "node:diagnostics_channel";
import { openDatabase } from "@ovnha/ovsdb";

const [remote] = process.argv.slice(2);
const peakMiB = () => process.resourceUsage().maxRSS / 1024;
let socket;
subscribe("net.client.socket", (opened) => {
  socket = opened.socket;
});
const db = await openDatabase("OVN_Southbound", { remote, server: "any" });
// The last time at which the reply had not begun; up to 10 ms too early. Other messages are far below 16 KiB.
const bytesBefore = socket.bytesRead;
let quietMs = performance.now();
const watch = setInterval(() => {
  if (socket.bytesRead < bytesBefore + 16_384) quietMs = performance.now();
  else clearInterval(watch);
}, 10);
const sb = await db.replicate({
  Logical_Flow: { indexes: [{ column: "logical_datapath" }] },
  Port_Binding: true,
});
const replyMs = performance.now() - quietMs;
const { user, system } = process.cpuUsage();
const rssMiB = peakMiB();
let rows = 0;
for (const table of [sb.Logical_Flow, sb.Port_Binding]) {
  const end = rows + table.size;
  for await (const _change of table.changes()) if (++rows === end) break;
}
console.log(JSON.stringify({ replyMs, cpuMs: (user + system) / 1000, rssMiB, readRssMiB: peakMiB(), rows }));
await db.close();
