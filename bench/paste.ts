/** Large logs explained by the built `ovnha doctor FILE`: the time grows linearly, and the memory does not grow. */
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { OVNHA, type Usage } from "./support/programs.ts";
import { type Row, verdict } from "./support/table.ts";

const PEAK_MEMORY = new URL("children/peak-memory.mjs", import.meta.url).href;
const MESSAGES = [
  "raft|INFO|received leadership transfer from 8a6a in term 7",
  "jsonrpc|WARN|tcp:192.0.2.7:40312: receive error: Connection reset by peer",
  "reconnect|WARN|tcp:192.0.2.7:40312: connection dropped (Connection reset by peer)",
  "timeval|WARN|Unreasonably long 1200ms poll interval (1100ms user, 20ms system)",
];

/** Writes a folder of logs with `megabytes` each, and returns its path. */
function writeLogs(parent: string, files: number, megabytes: number): string {
  const folder = join(parent, `${files}-of-${megabytes}`);
  mkdirSync(folder);
  for (let file = 0; file < files; file++)
    for (let bytes = 0, number = 10_000; bytes < megabytes * 1e6;) {
      const lines = Array.from({ length: 500 }, () => {
        const time = new Date(1.7e12 + ++number * 100).toISOString();
        return `${time}|${number}|${MESSAGES[number % MESSAGES.length]}\n`;
      }).join("");
      appendFileSync(join(folder, `${file}.log`), lines);
      bytes += lines.length;
    }
  return folder;
}

function doctor(path: string, answer: string): Usage {
  const program = ["--import", PEAK_MEMORY, OVNHA, "doctor", path];
  const { stdout, stderr } = spawnSync(process.execPath, program, { encoding: "utf8" });
  if (!(stdout + stderr).includes(answer)) throw new Error(`doctor ${path} lacks "${answer}":\n${stdout}${stderr}`);
  return JSON.parse(stderr.trim().split("\n").at(-1) ?? "") as Usage;
}

export function run(): Row[] {
  const folder = temporaryFolder();
  try {
    const [whole, large] = [writeLogs(folder, 1, 4), writeLogs(folder, 1, 100)];
    const packed = gzipSync(readFileSync(join(large, "0.log")), { level: 1 });
    const [once, sixTimes] = [join(folder, "once.gz"), join(folder, "six.gz")];
    writeFileSync(once, packed);
    writeFileSync(sixTimes, Buffer.concat(Array(6).fill(packed)));
    const small = doctor(writeLogs(folder, 1, 25), "Connection reset");
    const row = (promise: string, usage: Usage, ratioMax: number): Row => {
      const [ratio, megabytes] = [usage.wallMs / small.wallMs, (usage.rssMiB * 2 ** 20) / 1e6];
      return {
        promise,
        rival: "one log of 25 MB",
        ours: `${(usage.wallMs / 1000).toFixed(1)} s, ${megabytes.toFixed(0)} MB`,
        theirs: `${(small.wallMs / 1000).toFixed(1)} s`,
        ratio: ratio.toFixed(2),
        bar: `≤ ${ratioMax}; ≤ 300 MB`,
        verdict: verdict(ratio <= ratioMax && megabytes <= 300),
      };
    };
    return [
      row("one log of 4 MB, which is judged whole", doctor(whole, "Connection reset"), 4),
      row("one log of 100 MB", doctor(large, "Connection reset"), 4),
      row("the same with gzip", doctor(once, "Connection reset"), 4),
      row("50 logs of 2 MB", doctor(writeLogs(folder, 50, 2), "49.log"), 4),
      row("600 MB with gzip are refused", doctor(sixTimes, "more than 512 MiB"), 4),
    ];
  } finally {
    removeFolder(folder);
  }
}
