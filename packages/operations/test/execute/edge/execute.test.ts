import { join } from "node:path";
import { ClusterError } from "@ovnha/cluster/core";
import { RunnerError } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { SampleCluster, nameOf } from "@ovnha/testkit/sample-cluster";
import { describe, expect, it } from "vitest";
import {
  execute,
  type ExecuteOptions,
  type Plan,
  planTimer,
  type Progress,
  readOperation,
  type Result,
  type Step,
} from "../../../src/index.ts";
import { makePlan } from "../../../src/plan/plan.ts";
import { runAt } from "../../../src/plan/site.ts";
import { observed, step } from "../../../src/plan/step.ts";
import { SITE } from "../../support/planned.ts";
import { World } from "../../support/world.ts";

const database = "OVN_Southbound";
const [A, B] = [nameOf(1), nameOf(2)];

const act = (number: number, more: Partial<Step> = {}): Step => ({
  ...step({
    id: "stop",
    phase: "change",
    title: `do ${number}`,
    member: A,
    patienceMs: 20,
    do: [runAt(A, ["do", `${number}`])],
  }),
  id: `do.${number}`,
  ...more,
});

const planWith = (...steps: readonly Step[]): Plan =>
  makePlan(new SampleCluster().observation(), { kind: "recovery", title: "a plan", databases: [database], steps });

const run = (world: World, plan: Plan, options: Partial<ExecuteOptions> = {}): Promise<Result> =>
  execute(plan, { ...world.options, ...options });

const never = observed({ type: "stopped", database, member: B });
const holds = observed({ type: "one-leader", database });
const lockLost = (): ClusterError => new ClusterError("LOCKED", "the operation lock was lost");

describe("executing a plan", () => {
  it("stops before the next step when the lock is lost in the middle of one, which is finished", async () => {
    const world = new World();
    const lock = new AbortController();
    const done: string[] = [];
    world.onRun = (_member, _program, _args, { signal }) => {
      expect(signal).toBeUndefined();
      lock.abort(lockLost());
    };
    const onProgress = (progress: Progress): void => void (progress.type === "done" && done.push(progress.step.id));
    expect(await run(world, planWith(act(1), act(2)), { lock, onProgress })).toMatchObject({
      outcome: "stopped",
      step: "do.2",
      reason: expect.stringContaining("the operation lock was lost"),
    });
    expect(world.commands).toEqual([`${A}: do 1`]);
    expect(done).toEqual(["do.1"]);
  });

  it("does nothing when the lock is lost while the operator is asked, or while conditions are checked", async () => {
    for (const where of ["confirm", "look"] as const) {
      const world = new World();
      const lock = new AbortController();
      const lose = (): void => lock.abort(lockLost());
      if (where === "look") world.onLook = lose;
      const confirm = (): boolean => {
        if (where === "confirm") lose();
        return true;
      };
      const result = await run(world, planWith(act(1, { before: holds })), { lock, confirm });
      expect(result).toMatchObject({ outcome: "stopped", step: "do.1" });
      expect(world.commands).toEqual([]);
    }
  });

  it("needs no lock any more once the last command has run: a member that leaves gives its grant back", async () => {
    const world = new World();
    const lock = new AbortController();
    world.onRun = () => lock.abort(lockLost());
    const wait = act(2, { do: [], acts: false, after: holds });
    expect(await run(world, planWith(act(1, { after: holds }), wait), { lock })).toMatchObject({ outcome: "done" });
  });

  it("keeps a journal: a later process resumes where it stopped, or takes back what was done", async () => {
    const workFolder = join(temporaryFolder(), "work");
    const undo = { kind: "actions", title: "Undo 1", before: [], actions: [runAt(A, ["undo", "1"])] } as const;
    const plan = planWith(act(1, { undo }), act(2, { before: never }), act(3));
    const first = new World();
    expect(await run(first, plan, { workFolder })).toMatchObject({
      outcome: "stopped",
      step: "do.2",
      canResume: true,
      canUndo: true,
      remedy: expect.stringContaining("resume or undo"),
    });
    const stored = await readOperation(workFolder);
    expect(stored.plan).toEqual(plan);
    expect(stored.site).toEqual(JSON.parse(JSON.stringify(SITE)));
    expect([...stored.state.steps.values()]).toEqual(["done", "waiting", "waiting"]);
    const second = new World();
    second.down.add(2);
    expect(await run(second, stored.plan, { workFolder })).toMatchObject({ outcome: "done" });
    expect(second.commands).toEqual([`${A}: do 2`, `${A}: do 3`]);
    const third = new World();
    expect(await run(third, stored.plan, { workFolder, undo: true })).toMatchObject({ outcome: "undone" });
    expect(third.commands).toEqual([`${A}: undo 1`]);
  });

  it("without a work folder can be neither resumed nor undone, and says so", async () => {
    expect(await run(new World(), planWith(act(1, { before: never })))).toMatchObject({
      outcome: "stopped",
      canResume: false,
      canUndo: false,
      remedy: expect.stringContaining("run the command again"),
    });
  });

  it("ends when it is interrupted while it waits, and does no later step", async () => {
    const world = new World();
    const abort = new AbortController();
    world.onLook = () => abort.abort();
    const waiting = act(1, { after: never });
    await expect(run(world, planWith(waiting, act(2)), { signal: abort.signal })).rejects.toMatchObject({
      code: "ABORTED",
    });
    expect(world.commands).toEqual([`${A}: do 1`]);
  });

  it("sends nothing to a member that has lost the leadership between the plan and the step", async () => {
    const world = new World();
    const plan = planTimer(SITE, await world.observe(), 2_000, { database });
    const [first] = plan.steps;
    if (first === undefined) throw new Error("there is no step");
    expect(first.member).toBe(A);
    world.leader = 2;
    expect(await run(world, { ...plan, steps: [{ ...first, patienceMs: 20 }] })).toMatchObject({
      outcome: "stopped",
      reason: expect.stringMatching(/^node1 .* leader \(node2 is\)/),
    });
    expect(world.commands).toEqual([]);
  });

  it("reports a member that never comes back, and takes nothing further down", async () => {
    const world = new World();
    world.onRun = () => world.down.add(1);
    const back = act(1, { after: observed({ type: "caught-up", database, member: A }), waitMs: 20 });
    expect(await run(world, planWith(back, act(2)))).toMatchObject({
      outcome: "stopped",
      step: "do.1",
      reason: expect.stringMatching(/^do 1: node1 returned no .*timed out after \d/),
    });
    expect(world.commands).toEqual([`${A}: do 1`]);
  });

  it("does not wait for ever for a runner that hangs", async () => {
    const world = new World();
    world.onRun = () => new Promise(() => {});
    const hangs = act(1, { do: [runAt(A, ["do", "1"], { timeoutMs: 25 })] });
    expect(await run(world, planWith(hangs, act(2)))).toMatchObject({
      outcome: "stopped",
      reason: expect.stringMatching(/^node1: do 1: timed out after 50 ms\. .*may have taken effect/),
    });
    expect(world.commands).toHaveLength(1);
  });

  const throws = (error: Error) => () => {
    throw error;
  };
  it.each<[string, () => unknown, RegExp]>([
    ["that fails", () => ({ exitCode: 1, stderr: "no" }), /failed with exit code 1: no$/],
    [
      "that a signal ended",
      () => ({ exitCode: undefined, signal: "SIGTERM" }),
      /killed by SIGTERM.*may have taken effect/,
    ],
    [
      "that was killed because of its time",
      throws(new RunnerError("TIMED_OUT", "do had not ended after 1 ms and was killed")),
      /killed\. .*may have taken effect/,
    ],
    ["that cannot be started", throws(new RunnerError("NOT_FOUND", "there is no program do")), /not started$/],
    ["of a runner with a fault", throws(new TypeError("planted")), /planted\. .*may have taken effect/],
  ])("stops at a command %s; one that may fail is reported", async (_what, onRun, reason) => {
    const world = new World();
    world.onRun = onRun;
    expect(await run(world, planWith(act(1), act(2)))).toMatchObject({
      outcome: "stopped",
      step: "do.1",
      reason: expect.stringMatching(reason),
    });
    expect(world.commands).toHaveLength(1);
    const notes: string[] = [];
    const look = (number: number): Step => act(number, { acts: false, do: [runAt(A, ["do"], { mayFail: true })] });
    const onProgress = (progress: Progress): void => void (progress.type === "done" && notes.push(...progress.notes));
    expect(await run(world, planWith(look(1), look(2)), { onProgress })).toMatchObject({ outcome: "done" });
    expect(notes).toEqual([expect.stringMatching(reason), expect.stringMatching(reason)]);
  });

  it("does not take for done what an operator has to do, and knows every place before it begins", async () => {
    const world = new World();
    const byHand = act(1, { do: [{ kind: "by hand", text: "copy the file" }] });
    expect(await run(world, planWith(byHand, act(2)))).toMatchObject({
      outcome: "stopped",
      reason: expect.stringContaining("manual action: copy the file"),
    });
    for (const at of ["toString", "node77"])
      await expect(run(world, planWith(act(1), act(2, { do: [runAt(at, ["do"])] })))).rejects.toMatchObject({
        code: "INVALID_CONFIG",
      });
    expect(world.commands).toEqual([]);
  });

  it("reports each step before and after it, and does none after the operator declined one", async () => {
    const told: string[] = [];
    const world = new World();
    const result = await run(world, planWith(act(1), act(2), act(3)), {
      confirm: ({ id }) => id === "do.1",
      onProgress: (progress) => void ("step" in progress && told.push(`${progress.type} ${progress.step.id}`)),
    });
    expect(result).toMatchObject({ outcome: "declined", step: "do.2" });
    expect(told).toEqual(["step do.1", "action do.1", "acted do.1", "done do.1"]);
    expect(world.commands).toEqual([`${A}: do 1`]);
  });

  it("does not do again what holds already", async () => {
    const how: string[] = [];
    const world = new World();
    const heal = act(1, { ifDone: "skip", after: observed({ type: "others-live", database, except: [] }) });
    await run(world, planWith(heal, act(2)), {
      onProgress: (progress) => void (progress.type === "done" && how.push(progress.how)),
    });
    expect(how).toEqual(["found", "acted"]);
    expect(world.commands).toEqual([`${A}: do 2`]);
  });

  it("stops a server again, however silent it is, and goes no further while it only hangs", async () => {
    const stop = act(1, { ifDone: "act", after: never, waitMs: 20 });
    const gone = new World();
    gone.down.add(2);
    expect(await run(gone, planWith(stop))).toMatchObject({ outcome: "done" });
    expect(gone.commands).toEqual([`${A}: do 1`]);
    for (const [code, message] of [
      ["TIMEOUT", "/run/node2.ctl: cluster/status: no answer within 5000 ms; the server is busy, frozen or stopped"],
      ["UNREACHABLE", "/run/node2.ctl: cluster/status: connect EACCES /run/node2.ctl"],
    ] as const) {
      const world = new World();
      world.down.add(2);
      world.edit = (built) => {
        const answer = { ok: false, error: { code, message }, via: "test", atMs: 0, tookMs: 1 } as const;
        Object.assign(built.at(2), { status: answer, server: answer });
      };
      expect(await run(world, planWith(stop, act(2)))).toMatchObject({
        outcome: "stopped",
        reason: expect.stringContaining("may still be running"),
      });
      expect(world.commands).toEqual([`${A}: do 1`]);
    }
  });

  it("does not call healthy what was wrong in one observation only", async () => {
    const world = new World();
    world.down.add(3);
    const healthy = act(1, { before: observed({ type: "healthy", database }) });
    expect(await run(world, planWith(healthy))).toMatchObject({ outcome: "stopped" });
    expect(world.commands).toEqual([]);
  });

  it("refuses a plan with blockers", async () => {
    const plan = { ...planWith(act(1)), blockers: [{ code: "NO_LEADER", text: "no member leads" }] } as const;
    await expect(run(new World(), plan)).rejects.toMatchObject({
      code: "REFUSED",
      message: expect.stringContaining("no member leads"),
    });
  });
});
