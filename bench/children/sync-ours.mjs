// A full sync with @ovnha/ovsdb, as a program of its own: prints one line of JSON about itself.
import { subscribe } from "node:diagnostics_channel";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { openDatabase } from "@ovnha/ovsdb";

const [remote] = process.argv.slice(2);
let socket;
subscribe("net.client.socket", (opened) => {
  socket = opened.socket;
});
const delays = monitorEventLoopDelay({ resolution: 1 });
delays.enable();
const cpuBefore = process.cpuUsage();
const startMs = performance.now();
const db = await openDatabase("OVN_Southbound", { remote, server: "any" });
// The last time at which the reply had not begun; up to 10 ms too early. Other messages are far below 16 KiB.
const bytesBefore = socket.bytesRead;
let quietMs = performance.now();
const watch = setInterval(() => {
  if (socket.bytesRead < bytesBefore + 16_384) quietMs = performance.now();
}, 10);
const sb = await db.replicate({
  Logical_Flow: { indexes: [{ column: "logical_datapath" }] },
  Port_Binding: true,
});
const wallMs = performance.now() - startMs;
const replyMs = performance.now() - quietMs;
clearInterval(watch);
const { user, system } = process.cpuUsage(cpuBefore);
delays.disable();
const whole = process.cpuUsage();
const rssMiB = process.resourceUsage().maxRSS / 1024;
const lookup = sb.Port_Binding.byIndex.logical_port("namespace0.pod-0")?._uuid !== undefined;
// Rows are made when they are first read, so this is the rest of the work for a program that reads all of them.
const readStartMs = performance.now();
for (const table of [sb.Logical_Flow, sb.Port_Binding]) {
  let left = table.size;
  for await (const _change of table.changes()) if (--left === 0) break;
}
const readMs = performance.now() - readStartMs;
console.log(
  JSON.stringify({
    wallMs,
    replyMs,
    cpuMs: (user + system) / 1000,
    processCpuMs: (whole.user + whole.system) / 1000,
    rssMiB,
    readMs,
    readRssMiB: process.resourceUsage().maxRSS / 1024,
    stallMs: delays.max / 1e6,
    rows: sb.Logical_Flow.size + sb.Port_Binding.size,
    lookup,
  }),
);
await db.close();
