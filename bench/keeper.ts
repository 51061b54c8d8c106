/** The chart's keeper beside the baseline's keeper in one Kubernetes lab: their cost while idle, and how soon they report a fault. */
import { cpSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { installChart, KeeperPod, type KubernetesLab, startKubernetes } from "@ovnha/testkit/kubernetes";
import { type Baseline, findBaseline } from "./support/baseline.ts";
import { atMost, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const IDLE_ROUNDS = 12;
const RATIO_MAX = 1.2;
/** The chart's pause between two rounds. */
const INTERVAL_MS = 10_000;
/** Of each fault. With 0, only the idle cost is measured. */
const REPETITIONS = Number(process.env["ROUNDS"] ?? 1);
const BASELINE = "974982f";
const BASELINE_NODE = "master2";
const rival = `the keeper of ${BASELINE}`;

type Idle = { readonly cpuMsPerMinute: number; readonly execsPerMinute: number; readonly periodMs: number };
/** `killed` is the number of Northbound followers to kill, and `report` matches the event that counts as detection. */
type Fault = { readonly name: string; readonly killed: 1 | 2; readonly report: RegExp };

const FAULTS: readonly Fault[] = [
  { name: "a killed member", killed: 1, report: /^(waiting|needs-person|acting):/ },
  { name: "a lost quorum", killed: 2, report: /^no-quorum:/ },
];

export async function run(): Promise<Row[]> {
  const baseline = findBaseline(BASELINE);
  await using lab = await startKubernetes({ onLine: console.error });
  const ours = await installChart(lab);
  const theirs = await installBaseline(lab, baseline);
  try {
    return await compare(lab, ours, theirs);
  } finally {
    lab.note(`our keeper:\n${ours.log}\n${rival}:\n${theirs.log}`);
  }
}

async function compare(lab: KubernetesLab, ours: KeeperPod, theirs: KeeperPod): Promise<Row[]> {
  const [ourIdle, theirIdle] = await Promise.all([measureIdle(ours), measureIdle(theirs)]);
  lab.note(`idle: ${JSON.stringify({ ours: ourIdle, baseline: theirIdle })}`);
  const rows = idleRows(ourIdle, theirIdle);
  if (REPETITIONS === 0) return rows;
  for (const fault of FAULTS) {
    const samples: number[][] = [];
    for (let count = 0; count < REPETITIONS; count++) {
      await repair(lab, [ours, theirs]);
      samples.push(await measureDetection(lab, [ours, theirs], fault));
    }
    // A fault at a random moment waits for half a period, on average, until the next round starts.
    rows.push(
      roundsRow({
        promise: `keeper: mean time to report ${fault.name}`,
        rival,
        ours: samples.map(([ms = Number.NaN]) => ms + ourIdle.periodMs / 2),
        theirs: samples.map(([, ms = Number.NaN]) => ms + theirIdle.periodMs / 2),
        show: seconds,
        goal: atMost(RATIO_MAX),
      }),
    );
  }
  return rows;
}

/** Starts the pod of the baseline's own chart. It shares the service account and the settings of the installed chart. */
async function installBaseline(lab: KubernetesLab, { program, chart }: Baseline): Promise<KeeperPod> {
  const image = `registry.example/ovnha:${BASELINE}`;
  const { machine, home } = lab.operator;
  await lab.importOvnha(image, program);
  cpSync(chart, machine.path("home/baseline"), { recursive: true });
  const values = `--set image=${image} --set state.claim=false --set 'keeper.may={contain,rebuild}'`;
  const render = `helm template ${home}/baseline --namespace kube-system --show-only templates/watch.yaml ${values}`;
  const extractPod =
    "kubectl create --dry-run=client --validate=false --filename=- --output='jsonpath={.spec.template.spec}'";
  const spec = JSON.parse(await machine.run("sh", "-c", `${render} | ${extractPod}`));
  spec.nodeName = BASELINE_NODE;
  // The volume with the backups is on the other keeper's node.
  spec.volumes = spec.volumes.map((volume: { readonly name: string }) =>
    volume.name === "backups" ? { name: volume.name, emptyDir: {} } : volume,
  );
  await lab.apply([{ apiVersion: "v1", kind: "Pod", metadata: { name: "baseline", namespace: "kube-system" }, spec }]);
  const keeper = new KeeperPod(lab, BASELINE_NODE);
  await keeper.says(/^idle:/);
  return keeper;
}

/** Measures whole cycles of a full examination and five polls, so that it does not matter where the measurement starts. */
async function measureIdle(keeper: KeeperPod): Promise<Idle> {
  const startMs = await keeper.nextRound();
  const { cpuMs, execs, events } = keeper;
  let minutes = 0;
  for (let round = 0; round < IDLE_ROUNDS; round++) minutes = ((await keeper.nextRound()) - startMs) / 60_000;
  if (keeper.events.length > events.length) throw new Error("a keeper did not stay idle on the healthy site");
  if (keeper.execs === 0) throw new Error("the audit log has no exec request of a keeper");
  return {
    cpuMsPerMinute: (keeper.cpuMs - cpuMs) / minutes,
    execsPerMinute: (keeper.execs - execs) / minutes,
    periodMs: (minutes * 60_000) / IDLE_ROUNDS,
  };
}

function idleRows(ours: Idle, theirs: Idle): Row[] {
  return [
    roundsRow({
      promise: "idle keeper: CPU time per minute, with child processes",
      rival,
      ours: [ours.cpuMsPerMinute],
      theirs: [theirs.cpuMsPerMinute],
      show: seconds,
      goal: atMost(RATIO_MAX),
    }),
    roundsRow({
      promise: "idle keeper: execs per minute",
      rival,
      ours: [ours.execsPerMinute],
      theirs: [theirs.execsPerMinute],
      show: (count) => count.toFixed(1),
      goal: atMost(RATIO_MAX),
    }),
  ];
}

/**
 * Returns each keeper's time from the start of its first round after the fault to its report. The keepers are suspended between
 * two rounds until both are due, because the phase of their rounds would otherwise decide the comparison.
 */
async function measureDetection(lab: KubernetesLab, keepers: readonly KeeperPod[], fault: Fault): Promise<number[]> {
  await Promise.all(
    keepers.map(async (keeper) => {
      await keeper.nextRound();
      // The keeper saves its decision just before it starts the timer for the next round.
      await pause(INTERVAL_MS / 10);
      await keeper.signal("STOP");
    }),
  );
  await Promise.all([killFollowers(lab, fault), pause(INTERVAL_MS)]);
  const startMs = Date.now();
  await Promise.all(keepers.map((keeper) => keeper.signal("CONT")));
  const reports = await Promise.all(keepers.map((keeper) => keeper.says(fault.report, startMs)));
  const times = reports.map(({ atMs }) => atMs - startMs);
  lab.note(`${fault.name}, from the start of the round: ${times.map(seconds).join(" against ")}`);
  return times;
}

async function killFollowers(lab: KubernetesLab, { killed }: Fault): Promise<void> {
  const servers = lab.servers("nb");
  const rows = await Promise.all(servers.map((server) => server.row()));
  const followers = servers.filter((_server, index) => rows[index]?.leader === false);
  for (const server of followers.slice(0, killed)) await server.kill();
  await lab.until(
    "the servers to notice the fault",
    async () => (await countConnected(lab)) === (killed === 1 ? 2 : 0),
  );
}

async function countConnected(lab: KubernetesLab): Promise<number> {
  const rows = await Promise.all(lab.servers("nb").map((server) => server.row()));
  return rows.filter((row) => row?.connected).length;
}

/** Restarts the pods whose servers were killed, and waits until the keepers are idle. */
async function repair(lab: KubernetesLab, keepers: readonly KeeperPod[]): Promise<void> {
  const sinceMs = Date.now();
  if ((await countConnected(lab)) === lab.nodes.length) return;
  for (const server of lab.servers("nb"))
    if ((await server.row()) === undefined)
      await lab.kubectl(
        "delete",
        "pod",
        "--selector=app=ovn-central",
        `--field-selector=spec.nodeName=${server.node.name}`,
      );
  await Promise.all(keepers.map((keeper) => keeper.says(/^idle:/, sinceMs)));
}
