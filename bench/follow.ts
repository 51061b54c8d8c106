/** A continuous backup of a 100 MB Southbound: its memory, and the write rate that it leaves, against one bare monitor. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { listStreams } from "@ovnha/backup/internal";
import { openSession } from "@ovnha/ovsdb";
import { type OvsdbCluster, SCHEMAS, serverRow, startCluster, startProcess, waitFor } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";
import { OVNHA } from "./support/programs.ts";
import { median, type Row, verdict } from "./support/table.ts";

const DATABASE = "OVN_Southbound";
const BARE_MONITOR = fileURLToPath(new URL("children/monitor-bare.mjs", import.meta.url));
const FLOWS = Number(process.env["FLOWS"] ?? 200_000);
const ROUNDS = Number(process.env["ROUNDS"] ?? 5);
const WRITE_MS = 8_000;
const SNAPSHOT_MS = 180_000;

type Program = AsyncDisposable & { readonly peakMegabytes: () => number };
type Followed = { readonly rate: number; readonly peakMegabytes: number; readonly snapshotBytes: number };

export async function run(): Promise<Row[]> {
  await using cluster = await startCluster({
    schema: SCHEMAS.southbound,
    fromStandalone: await makeSouthbound({ flows: FLOWS }),
    electionTimerMs: 16_000,
  });
  const leader = cluster.member(await cluster.waitForLeader()).unix;
  const all = cluster.members.map(({ unix }) => unix).join(",");
  // With only the leader's address, the snapshot is read in batches. This run also warms up the servers.
  const batched = await withBackup(cluster, leader, leader, "file");
  const ours: Followed[] = [];
  const bare: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    if (round % 2 === 0) bare.push(await withBareMonitor(cluster, leader));
    ours.push(await withBackup(cluster, leader, all, "resumed"));
    if (round % 2 === 1) bare.push(await withBareMonitor(cluster, leader));
  }
  const ratios = ours.map(({ rate }, round) => rate / (bare[round] ?? Number.NaN));
  const what = `continuous backup of ${(batched.snapshotBytes / 1e6).toFixed(0)} MB`;
  return [
    {
      promise: `${what}: write rate`,
      rival: "one bare monitor",
      ours: `${median(ours.map(({ rate }) => rate)).toFixed(0)}/s`,
      theirs: `${median(bare).toFixed(0)}/s`,
      ratio: `${median(ratios).toFixed(2)} (${ratios.map((ratio) => ratio.toFixed(2)).join(", ")})`,
      bar: "≥ 0.95",
      verdict: verdict(median(ratios) >= 0.95),
    },
    memoryRow(`${what}: peak memory`, ours),
    memoryRow(`${what}: peak memory with a batched snapshot`, [batched]),
  ];
}

function memoryRow(promise: string, runs: readonly Followed[]): Row {
  const peak = Math.max(...runs.map(({ peakMegabytes }) => peakMegabytes));
  const ours = `${peak.toFixed(0)} MB`;
  return { promise, rival: "", ours, theirs: "", ratio: "", bar: "≤ 150 MB", verdict: verdict(peak <= 150) };
}

async function withBareMonitor(cluster: OvsdbCluster, leader: string): Promise<number> {
  await using _monitor = await start(
    cluster,
    [BARE_MONITOR, leader.slice("unix:".length), SCHEMAS.southbound],
    "ready",
  );
  return await writeRate(leader);
}

/** Runs the command, and measures once it has printed an event. The backup must then reach the last write. */
async function withBackup(cluster: OvsdbCluster, leader: string, remotes: string, event: string): Promise<Followed> {
  const into = mkdtempSync(join(cluster.dir, "backups-"));
  const command = [OVNHA, "backup", "take", "--follow", "--json", "--sb", remotes, "--into", into];
  await using backup = await start(cluster, command, `"type":"${event}"`);
  const rate = await writeRate(leader);
  const index = (await serverRow(leader, DATABASE))?.index ?? Number.NaN;
  const { state } = await waitFor(async () => (await listStreams(into)).find((file) => file.state.index >= index), {
    what: "the backup to reach the last write",
  });
  return { rate, peakMegabytes: backup.peakMegabytes(), snapshotBytes: state.snapshotBytes };
}

async function start(cluster: OvsdbCluster, args: readonly string[], ready: string): Promise<Program> {
  const output = join(cluster.dir, "output");
  rmSync(output, { force: true });
  const child = startProcess(process.execPath, args, output);
  const exited = once(child, "exit");
  await waitFor(() => readFileSync(output, "utf8").includes(ready), { what: ready, deadlineMs: SNAPSHOT_MS }).catch(
    (cause: unknown) => {
      throw new Error(`${args[0]} printed:\n${readFileSync(output, "utf8")}`, { cause });
    },
  );
  return {
    peakMegabytes: () =>
      (Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, "utf8"))?.[1]) * 1024) / 1e6,
    async [Symbol.asyncDispose]() {
      child.kill();
      await exited;
    },
  };
}

/** Inserts one logical flow after another, as fast as the cluster commits them. Returns the transactions per second. */
async function writeRate(leader: string): Promise<number> {
  await using session = openSession(leader);
  const startMs = performance.now();
  let count = 0;
  for (; performance.now() - startMs < WRITE_MS; count++) {
    const row = { pipeline: "ingress", priority: 50, match: `inport == "port-${count}"`, actions: "next;" };
    const reply = JSON.stringify(
      await session.call("transact", [DATABASE, { op: "insert", table: "Logical_Flow", row }]),
    );
    if (reply.includes('"error"')) throw new Error(`a write failed: ${reply}`);
  }
  return count / ((performance.now() - startMs) / 1_000);
}
