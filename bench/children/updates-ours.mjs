// Makes the first copy of sync-ours.mjs, follows a number of changes, and prints the CPU time of all that and of the changes.
import { openDatabase } from "@ovnha/ovsdb";

const [remote, count] = process.argv.slice(2);
const cpuMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
const db = await openDatabase("OVN_Southbound", { remote, server: "any" });
const sb = await db.replicate({
  Logical_Flow: { indexes: [{ column: "logical_datapath" }] },
  Port_Binding: true,
});
const copyMs = cpuMs();
console.log("ready");
let left = Number(count);
await new Promise((resolve) => sb.Logical_Flow.on("change", () => --left === 0 && resolve()));
console.log(JSON.stringify({ allMs: cpuMs(), changesMs: cpuMs() - copyMs }));
await db.close();
