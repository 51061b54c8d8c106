/** A join is taken back only on evidence. All hosts are stand-ins, and nothing opens a socket. */
import { expect, test } from "vitest";
import { JoinWatch, WithdrawnError } from "../../src/execute/edge/failed-join.ts";
import { StartWatch } from "../../src/execute/edge/failed-start.ts";
import { forward } from "../../src/execute/edge/forward.ts";
import type { Run } from "../../src/execute/edge/run.ts";
import { isObserved, type Step, step } from "../../src/plan/step.ts";
import { siteOf } from "../rehearse/states.ts";

const [SID, ADDRESS, NB] = ["abcd0000-0000-4000-8000-000000000000", "tcp:10.0.0.3:6643", "OVN_Northbound"];
const STATUS = `1111
Name: ${NB}
Cluster ID: 2222 (22220000-0000-4000-8000-000000000000)
Server ID: 1111 (11110000-0000-4000-8000-000000000000)
Address: tcp:10.0.0.1:6643
Status: cluster member
Role: leader
Term: 2
Leader: self
Vote: self

Election timer: 1000
Log: [2, 9]
Entries not yet committed: 0
Entries not yet applied: 0
Connections:
Disconnections: 0
Servers:
    1111 (1111 at tcp:10.0.0.1:6643) (self) next_index=2 match_index=8
    abcd (abcd at ${ADDRESS}) next_index=9 match_index=8
`;
const JOIN = step({
  id: "join.m3",
  phase: "prepare",
  title: "Join",
  do: [
    { kind: "join-cluster", database: "nb", member: "m3", to: "", address: ADDRESS, remotes: [], cid: "", sid: SID },
  ],
  effects: [{ type: "join", database: NB, member: "m3", through: ["m1"] }],
});
const START = step({
  id: "start.m3",
  phase: "start",
  title: "Start",
  do: [{ kind: "run", at: "m3", command: ["false"], timeoutMs: 1 }],
  undo: { kind: "impossible", reason: "it may be a member" },
});

type World = { lock: string; log: string; stopCode: number; lockAfterStop: string; isHeard: boolean };

/** The cluster lists the new server of m3, which does not answer. `done` gets each stop and kick. */
function scene(changes: Partial<World> = {}, isShared = false) {
  const world: World = { lock: "free", log: "", stopCode: 0, lockAfterStop: "free", isHeard: false, ...changes };
  const done: string[] = [];
  const fail = (): never => {
    throw new Error("no route");
  };
  const exec = async (command: readonly string[]) => {
    if (command.includes("cluster/status")) return { exitCode: 0, stdout: STATUS, stderr: "" };
    if (command.includes("cluster/kick")) done.push("kick");
    else if (/\bstop/.test(command.join(" "))) {
      done.push("stop");
      world.lock = world.lockAfterStop;
    } else fail();
    return { exitCode: done.at(-1) === "stop" ? world.stopCode : 0, stdout: "", stderr: "" };
  };
  const host = () => ({
    runner: { name: "stand-in", run: (program: string, args: string[]) => exec([program, ...args]) },
    exec,
    lock: async () => (world.lock === "unreachable" ? fail() : world.lock),
    run: async () => (world.lock === "unreachable" ? fail() : { stdout: world.log }),
  });
  const ready = async ([first]: [Step]) => {
    const asks = first.before.filter(isObserved).some((one) => "condition" in one && one.condition.type === "unheard");
    return { step: first, why: asks && world.isHeard ? "abcd was heard" : undefined };
  };
  const run = {
    plan: { steps: [JOIN, START] },
    options: { site: siteOf(3, isShared) },
    context: { host, tools: host },
    watcher: { ready, missing: async () => undefined },
    state: () => ({ steps: new Map([[JOIN.id, "done"]]), attempts: new Map() }),
    northd: { beforeStep: async () => {} },
    record: async () => {},
    isLocked: async () => true,
    checkLinks: async () => {},
    notes: [],
    confirmed: [],
    placed: new Set(),
    failedStarts: [],
    starts: new StartWatch(siteOf(3, isShared), { host, tools: host } as unknown as Run["context"], () => {}),
  } as unknown as Run;
  return { world, done, run };
}

const crash = (agoMs: number): string => {
  const at = new Date(Date.now() - agoMs).toISOString();
  return `${at}|00001|vlog|INFO|opened log file nb.log\n${at}|00002|util|EMER|assertion failed\n`;
};

test.each<[string, Partial<World>, boolean]>([
  ["is still down", {}, true],
  ["crashes again and again", { lock: "held", log: crash(2_000) + crash(1_000) }, true],
  ["loads its file", { lock: "held", log: crash(1_000) }, false],
  ["cannot be reached", { lock: "unreachable" }, false],
])("a new voter that was seen dead, and %s", async (_name, later, isTakenBack) => {
  const { world, run } = scene();
  const watch = new JoinWatch(START, run);
  await watch.look();
  Object.assign(world, later);
  const error = await watch.explain(new Error("not connected"), async () => {});
  expect(error instanceof WithdrawnError).toBe(isTakenBack);
});

test.each<[string, Partial<World>, string[], boolean?]>([
  ["it stays down", {}, ["stop", "kick"]],
  ["the stop fails", { stopCode: 1 }, ["stop"]],
  ["it runs after the stop", { lockAfterStop: "held" }, ["stop"]],
  ["its host is lost after the stop", { lockAfterStop: "unreachable" }, ["stop"]],
  ["a member hears it", { isHeard: true }, []],
  ["it shares a pod with the other database", {}, [], true],
])("what is done to a dead joiner if %s", async (_name, changes, expected, isShared) => {
  const { done, run } = scene(changes, isShared);
  const end = expected.includes("kick") ? "join was undone" : "still counts toward the quorum";
  await expect(forward(run, () => {})).rejects.toThrow(end);
  expect(done).toEqual(expected);
});
