// Follows Logical_Flow for a number of changes, and prints the CPU time that they cost. With "read", it reads all rows first.
import { openDatabase } from "@ovnha/ovsdb";

const [remote, count, state] = process.argv.slice(2);
const db = await openDatabase("OVN_Southbound", { remote, server: "any" });
const sb = await db.replicate({ Logical_Flow: true });
if (state === "read") sb.Logical_Flow.rows();
const before = process.cpuUsage();
console.log("ready");
let left = Number(count);
await new Promise((resolve) => sb.Logical_Flow.on("change", () => --left === 0 && resolve()));
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ cpuMs: (user + system) / 1000 }));
await db.close();
