/** A full sync of 210,000 rows into an indexed replica: wall time, CPU, memory, and the longest stall of the event loop. */
import { runChild, timed, type Usage } from "./support/programs.ts";
import { followerOf, startSouthbound } from "./support/southbound.ts";
import { absent, type Row, median, verdict } from "./support/table.ts";

type Ours = {
  wallMs: number;
  replyMs: number;
  processCpuMs: number;
  rssMiB: number;
  stallMs: number;
  readMs: number;
  readRssMiB: number;
  rows: number;
};
type Bare = { wallMs: number; replyMs: number; bytes: number };

/** The C IDL on the same tables with all their columns: `find` keeps a replica of what it searches. */
export const IDL_FIND: readonly string[] = [
  "--",
  "find",
  "Logical_Flow",
  "priority=9",
  "--",
  "find",
  "Port_Binding",
  "tunnel_key=32767",
];

const ROUNDS = 5;

export async function run(): Promise<Row[]> {
  await using cluster = await startSouthbound();
  const remote = await followerOf(cluster);
  // Over TCP, `ovn-sbctl` gives up if the server is silent for 10 s while it makes the reply. A Unix socket has no probe.
  const unix = cluster.members.find((member) => member.remote === remote)?.unix;
  const ours: Ours[] = [];
  const bare: Bare[] = [];
  const idl: Usage[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    bare.push(runChild<Bare>("sync-bare.mjs", [remote]));
    ours.push(runChild<Ours>("sync-ours.mjs", [remote]));
    idl.push(...timed("ovn-sbctl", ["--no-leader-only", `--db=${unix}`, ...IDL_FIND]));
  }
  const wallMs = median(ours.map((run) => run.wallMs));
  const bareMs = median(bare.map((run) => run.wallMs));
  const replyMs = median(ours.map((run) => run.replyMs));
  const bareReplyMs = median(bare.map((run) => run.replyMs));
  const cpuMs = median(ours.map((run) => run.processCpuMs));
  const rssMiB = median(ours.map((run) => run.rssMiB));
  const stallMs = median(ours.map((run) => run.stallMs));
  const allMs = median(ours.map((run) => run.replyMs + run.readMs));
  const mib = (bare[0]?.bytes ?? 0) / 2 ** 20;
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
  const size = `${ours[0]?.rows} rows, ${mib.toFixed(0)} MiB`;
  const cpu = `full sync (${size}): client CPU`;
  const memory = "full sync: peak resident memory";
  return [
    {
      promise: `full sync (${size}): from the first byte to a ready replica`,
      rival: "bare socket",
      ours: seconds(replyMs),
      theirs: seconds(bareReplyMs),
      ratio: (replyMs / bareReplyMs).toFixed(2),
      bar: "≤ 0.6 s",
      verdict: verdict(replyMs <= 600),
    },
    {
      promise: `full sync (${size}): wall time`,
      rival: "bare socket",
      ours: seconds(wallMs),
      theirs: seconds(bareMs),
      ratio: (wallMs / bareMs).toFixed(2),
      bar: "≤ 1.10",
      verdict: verdict(wallMs <= 1.1 * bareMs),
    },
    idl.length === 0
      ? absent(cpu, "C IDL (ovn-sbctl)", "≤ 0.20", seconds(cpuMs))
      : ((theirs) => ({
          promise: cpu,
          rival: "C IDL (ovn-sbctl)",
          ours: seconds(cpuMs),
          theirs: seconds(theirs),
          ratio: (cpuMs / theirs).toFixed(2),
          bar: "≤ 0.20",
          verdict: verdict(cpuMs <= 0.2 * theirs),
        }))(median(idl.map((run) => run.cpuMs))),
    {
      promise: memory,
      rival: "C IDL (ovn-sbctl)",
      ours: `${rssMiB.toFixed(0)} MiB`,
      theirs: idl.length === 0 ? "not installed" : `${median(idl.map((run) => run.rssMiB)).toFixed(0)} MiB`,
      ratio: idl.length === 0 ? "" : (rssMiB / median(idl.map((run) => run.rssMiB))).toFixed(2),
      bar: "≤ 180 MB",
      verdict: verdict(rssMiB * 1.048576 <= 180),
    },
    {
      promise: "full sync: longest stall of the event loop",
      rival: "—",
      ours: `${stallMs.toFixed(0)} ms`,
      theirs: "",
      ratio: "",
      bar: "≤ 25 ms",
      verdict: verdict(stallMs <= 25),
    },
    {
      promise: "full sync: from the first byte until `changes()` has given every row",
      rival: "—",
      ours: `${seconds(allMs)} (peak ${median(ours.map((run) => run.readRssMiB)).toFixed(0)} MiB)`,
      theirs: "",
      ratio: "",
      bar: "≤ 2.7 s",
      verdict: verdict(allMs <= 2_700),
    },
  ];
}
