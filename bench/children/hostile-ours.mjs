// Uses a server that sends what it likes, and prints the longest turn of the event loop.
import { readFileSync } from "node:fs";
import { openDatabase } from "@ovnha/ovsdb";

const [remote] = process.argv.slice(2);
const db = await openDatabase("Lab", { remote, backoff: { minMs: 60_000 } });
console.log("ready");
// CPU time of the main thread, so that other programs on the machine do not count.
const cpuMs = () => Number(readFileSync(`/proc/self/task/${process.pid}/schedstat`, "utf8").split(" ")[0]) / 1e6;
const lost = new AbortController();
let stallMs = 0;
let beforeMs = cpuMs();
const turn = () => {
  const nowMs = cpuMs();
  stallMs = Math.max(stallMs, nowMs - beforeMs);
  beforeMs = nowMs;
  // Some texts end the connection, and then no reply will come.
  if (db.status.state !== "ready") lost.abort();
  setImmediate(turn);
};
turn();
await db.replicate({ T: true }, { signal: lost.signal }).catch(() => {});
console.log(JSON.stringify({ stallMs }));
process.exit(0);
