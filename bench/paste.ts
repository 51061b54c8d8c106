/** Large logs read and explained as by `ovnha doctor FILE`: the time grows linearly, and the memory does not grow. */
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readPastes } from "@ovnha/cluster";
import { explainPaste } from "@ovnha/cluster/core";
import { type Row, verdict } from "./support/table.ts";

const MESSAGES = [
  "raft|INFO|received leadership transfer from 8a6a in term 7",
  "jsonrpc|WARN|tcp:192.0.2.7:40312: receive error: Connection reset by peer",
  "reconnect|WARN|tcp:192.0.2.7:40312: connection dropped (Connection reset by peer)",
  "timeval|WARN|Unreasonably long 1200ms poll interval (1100ms user, 20ms system)",
];

/** Returns the processor time for a folder of logs with `megabytes` each, in seconds. */
async function secondsFor(files: number, megabytes: number): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-paste-"));
  try {
    for (let file = 0; file < files; file++)
      for (let bytes = 0, number = 10_000; bytes < megabytes * 1e6; ) {
        const lines = Array.from({ length: 500 }, () => {
          const time = new Date(1.7e12 + ++number * 100).toISOString();
          return `${time}|${number}|${MESSAGES[number % MESSAGES.length]}\n`;
        }).join("");
        appendFileSync(join(folder, `${file}.log`), lines);
        bytes += lines.length;
      }
    const start = process.cpuUsage();
    const { logs } = explainPaste((await readPastes([folder])).texts);
    if (logs.length !== files) throw new Error(`${logs.length} of ${files} logs were found`);
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e6;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export async function run(): Promise<Row[]> {
  const [small, large, many] = [await secondsFor(1, 25), await secondsFor(1, 100), await secondsFor(50, 2)];
  const peakMb = (process.resourceUsage().maxRSS * 1024) / 1e6;
  return [
    {
      promise: "100 MB of logs explained, in 1 and in 50 files",
      rival: "25 MB",
      ours: `${large.toFixed(1)} s, ${many.toFixed(1)} s; ${peakMb.toFixed(0)} MB`,
      theirs: `${small.toFixed(1)} s`,
      ratio: (large / small).toFixed(2),
      bar: "≤ 6 (quadratic is 16); ≤ 300 MB",
      verdict: verdict(large / small <= 6 && peakMb <= 300),
    },
  ];
}
