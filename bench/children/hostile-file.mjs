// Verifies a backup, and prints the longest turn of the event loop and the peak of memory.
import { readFileSync } from "node:fs";
import { verifyBackup } from "@ovnha/ovsdb/backup";

const [path] = process.argv.slice(2);
// CPU time of the main thread, so that other programs on the machine do not count.
const cpuMs = () => Number(readFileSync(`/proc/self/task/${process.pid}/schedstat`, "utf8").split(" ")[0]) / 1e6;
let stallMs = 0;
let beforeMs = cpuMs();
const turn = () => {
  const nowMs = cpuMs();
  stallMs = Math.max(stallMs, nowMs - beforeMs);
  beforeMs = nowMs;
  setImmediate(turn);
};
turn();
await verifyBackup(path);
console.log(JSON.stringify({ stallMs, rssMiB: process.resourceUsage().maxRSS / 1024 }));
process.exit(0);
