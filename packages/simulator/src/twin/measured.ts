/** What was measured on real ovsdb-servers 3.1.0 and 3.7.1 (M1 to M21): schedules, and times or outcomes. */
import { lanesOf } from "../picture/lanes.ts";
import type { Run, TraceEvent } from "../run/trace.ts";

export type Measure = {
  readonly id: string;
  readonly what: string;
  /** As in a file. */
  readonly schedule: Values;
  /** Seconds, or undefined for a run in which it did not happen. */
  readonly value?: (run: Run) => number | undefined;
  /** What must be so in every run. */
  readonly always?: (run: Run) => boolean;
  readonly measured: Readonly<Record<string, Reading>>;
};

/** A mean of many trials, single readings, or an outcome in words. */
export type Reading = {
  readonly mean?: number;
  readonly seconds?: readonly number[];
  readonly words?: string;
  readonly never?: boolean;
};

const FAULT_S = 10;
type Values = Readonly<Record<string, unknown>>;
const header = (cluster: Values, rate = "2/s"): Values => ({
  ...{ version: 1, name: "measure", cluster, run: { for: "75s" } },
  clients: [{ kind: "writer", rate }],
});
/** Almost no writes: only heartbeats prevent elections, as in the measurements. */
const quiet = (cluster: Values): Values => header(cluster, "1/m");
const QUIET = quiet({ members: 3, timer: "1s" });
const THREE = header({ members: 3, timer: "1s" });
const schedule = (base: Values, steps: readonly Values[]): Values => ({ ...base, schedule: steps });
const events = (run: Run, type: TraceEvent["type"]): TraceEvent[] => run.trace.filter((event) => event.type === type);
const leads = (run: Run, afterS: number): number | undefined => {
  const found = run.trace.find(
    (event) => event.type === "role" && event.role === "leader" && event.atUs > afterS * 1e6,
  );
  return found === undefined ? undefined : found.atUs / 1e6 - afterS;
};
const stepsDown = (run: Run, member: string, afterS: number): number | undefined => {
  const found = run.trace.find(
    (event) =>
      event.type === "role" && event.member === member && event.role === "follower" && event.atUs > afterS * 1e6,
  );
  return found === undefined ? undefined : found.atUs / 1e6 - afterS;
};
const outage = (run: Run, which: number): number | undefined => {
  const found = run.outages[which];
  return found === undefined ? undefined : (found.toUs - found.fromUs) / 1e6;
};
/** Seconds in which no member took itself for the leader. */
const leaderless = (run: Run): number => {
  const led = lanesOf(run)
    .flatMap(({ stretches }) => stretches.filter(({ state }) => state === "leader"))
    .sort((a, b) => a.fromUs - b.fromUs);
  let untilUs = 0;
  let withoutUs = 0;
  for (const { fromUs, toUs } of led) {
    if (fromUs > untilUs) withoutUs += fromUs - untilUs;
    untilUs = Math.max(untilUs, toUs);
  }
  return withoutUs / 1e6;
};
const kill = (down = "60s"): Values[] => [{ at: `${FAULT_S}s`, restart: "m1", how: "kill", down }];
const inARow = (how: string, down: string, gapS: number): Values[] =>
  ["m1", "m2", "m3"].map((name, i) => ({ at: `${FAULT_S + i * gapS}s`, restart: name, how, down }));
const wipes = (down: string, kick = false): Values[] =>
  ["m3", "m2", "m1"].map((name, i) => ({
    ...{ when: i === 0 ? "healthy" : `${["m3", "m2"][i - 1]}.joined`, after: "3s", within: "60s" },
    ...{ restart: name, how: "kill", down, wipe: "all", boot: "join", kick },
  }));

export const MEASURES: readonly Measure[] = [
  {
    id: "M1",
    what: "the leader is killed, T = 1 s",
    schedule: schedule(QUIET, kill()),
    value: (run) => leads(run, FAULT_S),
    measured: {
      "3.1.0": { mean: 1.231, seconds: [0.733, 1.15, 1.635] },
      "3.7.1": { mean: 1.114, seconds: [0.8, 1.078, 1.528] },
    },
  },
  {
    id: "M2",
    what: "the leader is killed, T = 5 s",
    schedule: schedule(quiet({ members: 3, timer: "5s" }), kill()),
    value: (run) => leads(run, FAULT_S),
    measured: { "3.1.0": { mean: 4.771, seconds: [3.492, 4.647] } },
  },
  {
    id: "M3",
    what: "the leader is killed, five members, T = 1 s",
    schedule: schedule(quiet({ members: 5, timer: "1s" }), kill()),
    value: (run) => leads(run, FAULT_S),
    measured: { "3.1.0": { mean: 1.013, seconds: [1.432] } },
  },
  {
    id: "M4",
    what: "the leader exits",
    schedule: schedule(QUIET, [{ at: `${FAULT_S}s`, stop: "m1", how: "exit" }]),
    value: (run) => leads(run, FAULT_S),
    measured: { "3.1.0": { mean: 0.01 }, "3.7.1": { mean: 0.005 } },
  },
  {
    id: "M5",
    what: "one member is wiped, then another fails",
    schedule: schedule(THREE, [
      { at: "10s", restart: "m3", down: "500ms", wipe: "all", boot: "join" },
      { at: "20s", restart: "m2", down: "20s" },
    ]),
    always: (run) => run.quorum.configured === 4 && run.longestOutageUs > 15e6 && run.leader !== undefined,
    measured: { "3.1.0": { words: "4 configured, writes stop until it is back" } },
  },
  {
    id: "M6",
    what: "three wiped in turn, fast restarts",
    schedule: schedule(THREE, wipes("300ms")),
    always: (run) => run.verdict.word === "permanent",
    measured: { "3.1.0": { words: "the third restart is fatal" }, "3.7.1": { words: "the third restart is fatal" } },
  },
  {
    id: "M7",
    what: "three wiped in turn, each down for 6 s",
    schedule: schedule(THREE, wipes("6s")),
    always: (run) => run.leader === undefined && run.quorum.ghosts > 0,
    measured: { "3.1.0": { words: "the second restart is fatal" }, "3.7.1": { words: "the second restart is fatal" } },
  },
  {
    id: "M8",
    what: "three wiped in turn, each old ID removed",
    schedule: schedule(THREE, wipes("300ms", true)),
    always: (run) => run.leader !== undefined && run.quorum.configured === 3,
    measured: { "3.1.0": { words: "healthy with three members" } },
  },
  {
    id: "M9",
    what: "a wiped member reuses its server ID",
    schedule: schedule(THREE, [
      { at: "10s", stop: "m3" },
      { at: "15s", stop: "m1" },
      { at: "15.1s", stop: "m2" },
      { at: "15.2s", wipe: "m2", what: "db-only" },
      { at: "16s", start: "m3", boot: "same-disk" },
      { at: "16s", start: "m2", boot: "join-same-sid" },
      { at: "40s", start: "m1", boot: "same-disk" },
      { at: "50s", restart: "m1", down: "1s" },
    ]),
    always: (run) =>
      run.ackedLost > 0 && run.members.some(({ refusal }) => refusal?.includes("attempts to truncate") === true),
    measured: {
      "3.1.0": { words: "writes lost, the old leader refuses to start" },
      "3.7.1": { words: "writes lost, the old leader refuses to start" },
    },
  },
  {
    id: "M10",
    what: "the first member is wiped while there is no leader",
    schedule: schedule(THREE, [
      { at: "10s", stop: "m2" },
      { at: "10s", stop: "m3" },
      { at: "15s", restart: "m1", down: "1s", wipe: "all", boot: "kube-ovn" },
      { at: "20s", start: "m2", boot: "same-disk" },
      { at: "20s", start: "m3", boot: "same-disk" },
    ]),
    always: (run) => run.clusters === 2,
    measured: { "3.1.0": { words: "permanent split brain" } },
  },
  {
    id: "M11",
    what: "two, then all three addresses change",
    schedule: schedule(THREE, [
      { at: "10s", "move-address": "m2" },
      { at: "10s", restart: "m2", down: "1s" },
      { at: "20s", "move-address": "m3" },
      { at: "20s", restart: "m3", down: "1s" },
      { at: "60s", expect: { leader: true } },
      { at: "70s", "move-address": "m1" },
      { at: "70s", restart: "m1", down: "1s" },
    ]),
    always: (run) => run.checkpoints[0]?.leader !== undefined && run.leader === undefined,
    measured: { "3.1.0": { words: "works with two changed, no leader with three" } },
  },
  {
    id: "M12",
    what: "a follower is muted for 10 s: new leader afterwards",
    schedule: schedule(QUIET, [{ at: "10s", mute: "m3", for: "10s" }]),
    value: (run) => leads(run, 20),
    measured: { "3.1.0": { seconds: [2.2] }, "3.7.1": { never: true } },
  },
  {
    id: "M13",
    what: "leader to follower cut for 10 s: new leader afterwards",
    schedule: schedule(QUIET, [{ at: "10s", cut: ["m1", "m2"], for: "10s" }]),
    value: (run) => leads(run, 20),
    measured: { "3.1.0": { seconds: [4.7] }, "3.7.1": { never: true } },
  },
  {
    id: "M14a",
    what: "the leader receives nothing: the others elect",
    schedule: schedule(QUIET, [
      { at: "10s", cut: ["m2", "m1"], "one-way": true },
      { at: "10s", cut: ["m3", "m1"], "one-way": true },
    ]),
    value: (run) => leads(run, FAULT_S),
    measured: { "3.1.0": { seconds: [1.49] }, "3.7.1": { seconds: [1.77] } },
  },
  {
    id: "M14b",
    what: "the leader receives nothing: it steps down",
    schedule: schedule(QUIET, [
      { at: "10s", cut: ["m2", "m1"], "one-way": true },
      { at: "10s", cut: ["m3", "m1"], "one-way": true },
    ]),
    value: (run) => stepsDown(run, "m1", FAULT_S),
    measured: { "3.1.0": { seconds: [1.75] }, "3.7.1": { seconds: [3.16] } },
  },
  {
    id: "M14c",
    what: "the leader can send nothing: the others elect",
    schedule: schedule(QUIET, [
      { at: "10s", cut: ["m1", "m2"], "one-way": true },
      { at: "10s", cut: ["m1", "m3"], "one-way": true },
    ]),
    value: (run) => leads(run, FAULT_S),
    measured: { "3.1.0": { seconds: [0.82] }, "3.7.1": { seconds: [1.6] } },
  },
  {
    id: "M14d",
    what: "the leader can send nothing: it steps down",
    schedule: schedule(QUIET, [
      { at: "10s", cut: ["m1", "m2"], "one-way": true },
      { at: "10s", cut: ["m1", "m3"], "one-way": true },
    ]),
    value: (run) => stepsDown(run, "m1", FAULT_S),
    measured: { "3.1.0": { seconds: [0.86] }, "3.7.1": { seconds: [1.45] } },
  },
  {
    id: "M15a",
    what: "the leader is frozen for 0.4 T",
    schedule: schedule(QUIET, [{ at: "10s", pause: "m1", for: "400ms" }]),
    value: (run) => leads(run, FAULT_S),
    measured: { "3.1.0": { never: true }, "3.7.1": { never: true } },
  },
  {
    id: "M15b",
    what: "the leader is frozen for 2.5 T",
    schedule: schedule(QUIET, [{ at: "10s", pause: "m1", for: "2500ms" }]),
    always: (run) => leads(run, FAULT_S) !== undefined,
    measured: { "3.1.0": { words: "always a new leader" }, "3.7.1": { words: "always a new leader" } },
  },
  {
    id: "M16",
    what: "two members, one is killed: the leader steps down",
    schedule: schedule(quiet({ members: 2, timer: "1s" }), [{ at: "10s", stop: "m2" }]),
    value: (run) => stepsDown(run, "m1", FAULT_S),
    measured: { "3.1.0": { seconds: [1.53] }, "3.7.1": { seconds: [2.52] } },
  },
  {
    id: "M17a",
    what: "three killed, 6 s each, 2 s apart, T = 1 s: no leader for",
    schedule: schedule(THREE, inARow("kill", "6s", 2)),
    value: leaderless,
    measured: { "3.1.0": { seconds: [9.4] }, "3.7.1": { seconds: [9.2] } },
  },
  {
    id: "M17b",
    what: "as above, with graceful exits",
    schedule: schedule(THREE, inARow("exit", "6s", 2)),
    value: leaderless,
    measured: { "3.1.0": { seconds: [7.9] }, "3.7.1": { seconds: [8.1] } },
  },
  {
    id: "M18a",
    what: "three killed, 20 s each, 8 s apart, T = 5 s: no leader for",
    schedule: schedule(header({ members: 3, timer: "5s" }), inARow("kill", "20s", 8)),
    value: leaderless,
    measured: { "3.1.0": { seconds: [36.3] }, "3.7.1": { seconds: [39.7] } },
  },
  {
    id: "M18b",
    what: "as above, with graceful exits",
    schedule: schedule(header({ members: 3, timer: "5s" }), inARow("exit", "20s", 8)),
    value: leaderless,
    measured: { "3.1.0": { seconds: [33.5] }, "3.7.1": { seconds: [22.9] } },
  },
  {
    id: "M19",
    what: "killed far enough apart: the first pause",
    schedule: schedule(THREE, inARow("kill", "2s", 8)),
    value: (run) => outage(run, 0),
    measured: { "3.1.0": { seconds: [1.7, 0.9] } },
  },
  {
    id: "M20",
    what: "the timer doubled three times",
    schedule: schedule(THREE, [
      { at: "10s", "change-timer": "m1", to: "2001ms" },
      { at: "11s", "change-timer": "m1", to: "2s" },
      { at: "16s", "change-timer": "m1", to: "4s" },
      { at: "30s", "change-timer": "m2", to: "8s" },
    ]),
    always: (run) =>
      run.leaderChanges === 0 &&
      events(run, "timer").every((event) => event.type === "timer" && event.ms !== 2001 && event.ms !== 8000),
    measured: { "3.1.0": { words: "doubling works; refused if larger or on a follower" } },
  },
  {
    id: "M21",
    what: "the member with the newest log rejoins a lone candidate: recovery",
    schedule: schedule(QUIET, [
      { at: "5s", stop: "m3" },
      { at: "7s", transfer: "leader" },
      { at: "9s", stop: "m1" },
      { at: "9s", stop: "m2" },
      { at: "10s", start: "m3", boot: "same-disk" },
      { at: "25s", start: "m2", boot: "same-disk" },
    ]),
    value: (run) => leads(run, 25),
    measured: { "3.1.0": { mean: 2.6 }, "3.7.1": { mean: 4.2 } },
  },
];
