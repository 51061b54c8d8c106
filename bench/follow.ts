/** A continuous backup of a 100 MB Southbound: its memory, and the write rate that it leaves, against one bare monitor. */
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { listBucket, openBucket } from "@ovnha/backup";
import { listStreams, type StreamState } from "@ovnha/backup/internal";
import { openSession } from "@ovnha/client";
import { type OvsdbCluster, SCHEMAS, serverRow, startCluster, startProcess, waitFor } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";
import { OVNHA } from "./support/programs.ts";
import { limitRow, type Row, verdict } from "./support/table.ts";

const DATABASE = "OVN_Southbound";
const BARE_MONITOR = fileURLToPath(new URL("children/monitor-bare.mjs", import.meta.url));
const FLOWS = Number(process.env["FLOWS"] ?? 200_000);
const WARM_UP_MS = 8_000;
const SNAPSHOT_MS = 180_000;

type Program = AsyncDisposable & {
  readonly peakMegabytes: () => number;
  readonly signal: (name: "SIGSTOP" | "SIGCONT") => void;
};
type Destination = { readonly backups: string; readonly offsite: string | undefined };
type Round = { readonly ours: number; readonly bare: number };

export type FollowBenchmark = {
  readonly rounds: number;
  readonly turnMs: number;
  /** A resumed process first reads the updates that it has missed. */
  readonly catchUpMs: number;
  readonly megabytesMax: number;
  /** The bucket to upload to, with the AWS_* variables of this process. */
  readonly offsite?: string;
};

export function run(): Promise<Row[]> {
  // A turn is long enough for two syncs of the backup.
  return measureFollow({ rounds: 60, turnMs: 1_000, catchUpMs: 200, megabytesMax: 150 });
}

export async function measureFollow(benchmark: FollowBenchmark): Promise<Row[]> {
  const { offsite, megabytesMax } = benchmark;
  await using cluster = await startCluster({
    schema: SCHEMAS.southbound,
    fromStandalone: await makeSouthbound({ flows: FLOWS }),
    electionTimerMs: 16_000,
  });
  const leader = cluster.member(await cluster.waitForLeader()).unix;
  const batchedMegabytes = await peakWithBatches(cluster, leader, offsite);

  const into = { backups: join(cluster.dir, "backups"), offsite };
  const remotes = cluster.members.map(({ unix }) => unix);
  await using backup = await startBackup(cluster, remotes, into, "resumed");
  await caughtUp(leader, into);
  await using monitor = await start(cluster, [BARE_MONITOR, leader.slice("unix:".length), SCHEMAS.southbound], "ready");
  const rounds = await alternate(leader, backup, monitor, benchmark);
  const { snapshotBytes } = await caughtUp(leader, into);
  const what = `continuous backup of ${(snapshotBytes / 1e6).toFixed(0)} MB${offsite === undefined ? "" : " with upload"}`;
  return [
    rateRow(`${what}: write rate`, rounds),
    limitRow(`${what}: peak memory`, backup.peakMegabytes(), megabytesMax, "MB"),
    limitRow(`${what}: peak memory with a batched snapshot`, batchedMegabytes, megabytesMax, "MB"),
  ];
}

/** With only the leader's address, the snapshot is read in batches. This run also warms up the servers. */
async function peakWithBatches(cluster: OvsdbCluster, leader: string, offsite: string | undefined): Promise<number> {
  const into = { backups: join(cluster.dir, "batched"), offsite: offsite && `${offsite}-batched` };
  await using backup = await startBackup(cluster, [leader], into, "file");
  await writeRate(leader, WARM_UP_MS);
  await caughtUp(leader, into);
  return backup.peakMegabytes();
}

/**
 * Measures the write rate with one process running and the other suspended, in short turns. Restarting the backup for each turn
 * would take a snapshot, and a machine's speed drifts by far more than 5 % in that time.
 */
async function alternate(
  leader: string,
  backup: Program,
  monitor: Program,
  benchmark: FollowBenchmark,
): Promise<Round[]> {
  const count = Number(process.env["ROUNDS"] ?? benchmark.rounds);
  const turn = async (running: Program, suspended: Program): Promise<number> => {
    suspended.signal("SIGSTOP");
    running.signal("SIGCONT");
    await writeRate(leader, benchmark.catchUpMs);
    return await writeRate(leader, benchmark.turnMs);
  };
  const rounds: Round[] = [];
  while (rounds.length < count) rounds.push({ bare: await turn(monitor, backup), ours: await turn(backup, monitor) });
  return rounds;
}

function rateRow(promise: string, rounds: readonly Round[]): Row {
  const mean = (of: (round: Round) => number): number =>
    rounds.reduce((sum, round) => sum + of(round), 0) / rounds.length;
  const [ourRate, bareRate] = [mean(({ ours }) => ours), mean(({ bare }) => bare)];
  const ratio = ourRate / bareRate;
  const standardError = Math.sqrt(mean(({ ours, bare }) => (ours - ratio * bare) ** 2) / rounds.length) / bareRate;
  return {
    promise,
    rival: "one bare monitor",
    ours: `${ourRate.toFixed(0)}/s`,
    theirs: `${bareRate.toFixed(0)}/s`,
    ratio: `${ratio.toFixed(3)} ± ${standardError.toFixed(3)}`,
    bar: "≥ 0.95",
    verdict: verdict(ratio >= 0.95),
  };
}

/** Waits until the backup has the last write. A second file would mean that it has not followed all the time. */
async function caughtUp(leader: string, { backups, offsite }: Destination): Promise<StreamState> {
  const index = (await serverRow(leader, DATABASE))?.index ?? Number.NaN;
  const { state } = await waitFor(async () => (await listStreams(backups)).find((file) => file.state.index >= index), {
    what: "the backup to reach the last write",
  });
  if ((await listStreams(backups)).length > 1) throw new Error("the backup started a new file during the measurement");
  if (offsite !== undefined)
    await waitFor(async () => ((await listBucket(openBucket(offsite))).entries[0]?.index ?? 0) >= index, {
      what: "the bucket to reach the last write",
      deadlineMs: SNAPSHOT_MS,
    });
  return state;
}

/** Starts the command, and waits until it has printed an event of this type. */
function startBackup(
  cluster: OvsdbCluster,
  remotes: readonly string[],
  { backups, offsite }: Destination,
  event: string,
): Promise<Program> {
  const site = join(cluster.dir, "site.yaml");
  const members = remotes.map((remote, at) => ({ name: `m${at}`, nb: false, sb: { remote } }));
  writeFileSync(site, JSON.stringify({ members, backups, offsite }), { mode: 0o600 });
  const source = offsite === undefined ? ["--sb", remotes.join(",")] : ["--site", site];
  const command = [OVNHA, "backup", "take", "--follow", "--json", ...source, "--into", backups];
  return start(cluster, command, `"type":"${event}"`);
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
    signal: (name) => child.kill(name),
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

/** Inserts one logical flow after another, as fast as the cluster commits them. Returns the transactions per second. */
async function writeRate(leader: string, durationMs: number): Promise<number> {
  await using session = openSession(leader);
  const startMs = performance.now();
  let count = 0;
  for (; performance.now() - startMs < durationMs; count++) {
    const row = { pipeline: "ingress", priority: 50, match: `inport == "port-${count}"`, actions: "next;" };
    const reply = JSON.stringify(
      await session.call("transact", [DATABASE, { op: "insert", table: "Logical_Flow", row }]),
    );
    if (reply.includes('"error"')) throw new Error(`a write failed: ${reply}`);
  }
  return count / ((performance.now() - startMs) / 1_000);
}
