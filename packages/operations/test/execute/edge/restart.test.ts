import { ClusterError } from "@ovnha/cluster/core";
import { RunnerError } from "@ovnha/runner";
import { SampleCluster, nameOf } from "@ovnha/testkit/sample-cluster";
import { describe, expect, it } from "vitest";
import { execute, type ExecuteOptions, planRestart, type Progress, type Result } from "../../../src/index.ts";
import { settleTimeOf } from "../../../src/survey/settle-time.ts";
import type { RestartPlan } from "../../../src/planners/restart.ts";
import { siteWith } from "../../support/planned.ts";
import { World } from "../../support/world.ts";

const [A, B, C] = [nameOf(1), nameOf(2), nameOf(3)];
// The servers of the Northbound database, which is not observed, have commands of their own.
const site = siteWith((member, database) => ({ restart: [["restart", ...(database === "nb" ? ["nb"] : []), member]] }));

async function planOf(world: World): Promise<RestartPlan> {
  return planRestart(site, await world.observe(), { recoverMs: 500 });
}

async function roll(world: World, options: Partial<ExecuteOptions> = {}, plan?: RestartPlan): Promise<Result> {
  return execute(plan ?? (await planOf(world)), { ...world.options, site, settleMs: 1_000, ...options });
}

const restarts = (world: World): string[] => world.commands.map((line) => line.split(": ")[0] ?? "");
const states = ({ state }: Result): string => [A, B, C].map((name) => state.steps.get(`restart.${name}`)).join();

describe("a rolling restart", () => {
  it("takes a member that does not lead, and chooses the next one again after each restart", async () => {
    const world = new World();
    const plan = await planOf(world);
    expect(plan.order.map(({ member }) => member)).toEqual([B, C, A]);
    // The second member leads before its turn comes.
    world.leader = 2;
    expect(await roll(world, {}, plan)).toMatchObject({ outcome: "done" });
    expect(restarts(world)).toEqual([C, A, B]);
    const moving = new World();
    moving.onRun = (member) => {
      if (member === B) moving.leader = 3;
      if (member === A) moving.leader = 3;
    };
    await roll(moving);
    expect(restarts(moving)).toEqual([B, A, C]);
  });

  it("takes no other member down when one does not come back", async () => {
    const world = new World();
    const events: Progress["type"][] = [];
    world.onRun = () => world.down.add(2);
    const result = await roll(world, { onProgress: ({ type }) => events.push(type) });
    expect(result).toMatchObject({
      outcome: "stopped",
      step: `restart.${B}`,
      reason: expect.stringMatching(/^Restart node2: node2 returned no `cluster\/status`/),
    });
    expect(states(result)).toBe("waiting,begun,waiting");
    expect(restarts(world)).toEqual([B]);
    expect(events.filter((type) => type !== "waiting")).toEqual(["step", "action", "acted"]);
  });

  it("takes no other member down when another one fails meanwhile", async () => {
    const world = new World();
    world.onRun = () => world.down.add(3);
    expect(await roll(world)).toMatchObject({
      outcome: "stopped",
      reason: expect.stringContaining("not responding: node3"),
    });
    expect(restarts(world)).toEqual([B]);
  });

  it("takes no member down while the gate is shut, and says why", async () => {
    const world = new World();
    const plan = await planOf(world);
    world.edit = (built) => built.line(3, () => ({ matchIndex: 1 }));
    expect(await roll(world, { settleMs: 1 }, plan)).toMatchObject({
      outcome: "stopped",
      reason: expect.stringMatching(/OVN_Southbound: .*peer-not-replicating/),
    });
    expect(world.commands).toEqual([]);
  });

  it.each<[string, () => unknown, RegExp]>([
    [
      "fails",
      () => ({ exitCode: 5, stderr: "Job failed" }),
      /^node2: restart node2 failed with exit code 5: Job failed/,
    ],
    [
      "is ended by a signal, as by Ctrl-C",
      () => ({ exitCode: undefined, signal: "SIGINT" }),
      /^node2: .* was killed by SIGINT: .* may have taken effect/,
    ],
    [
      "loses its connection",
      () => {
        throw new RunnerError("UNREACHABLE", "the pod is gone");
      },
      /^node2: .*the pod is gone\. .*may have taken effect/,
    ],
    [
      "does not exist",
      () => {
        throw new RunnerError("NOT_FOUND", "there is no program restart");
      },
      /^node2: .*there is no program restart\. .*not started/,
    ],
  ])("stops when the command %s", async (_what, run, why) => {
    const world = new World();
    world.onRun = run;
    expect(await roll(world)).toMatchObject({ outcome: "stopped", reason: expect.stringMatching(why) });
    expect(restarts(world)).toEqual([B]);
  });

  it("stops before the next member when the lock is lost; the restart that runs is finished", async () => {
    const world = new World();
    const lock = new AbortController();
    world.onRun = (_member, _program, _args, { signal }) => {
      expect(signal).toBeUndefined();
      lock.abort(new ClusterError("LOCKED", "the operation lock was lost"));
    };
    const result = await roll(world, { lock });
    expect(result).toMatchObject({
      outcome: "stopped",
      reason: expect.stringContaining("the operation lock was lost"),
    });
    expect(states(result)).toBe("waiting,done,waiting");
    expect(restarts(world)).toEqual([B]);
  });

  it("stops when it is interrupted while it waits, and at an observation that the interruption ended", async () => {
    for (const throws of [true, false]) {
      const world = new World();
      const abort = new AbortController();
      world.onLook = (look) => {
        if (look < 4) return;
        abort.abort();
        if (throws) throw new ClusterError("ABORTED", "the observation was aborted");
      };
      await expect(roll(world, { signal: abort.signal })).rejects.toMatchObject({ code: "ABORTED" });
      expect(restarts(world).length).toBeLessThanOrEqual(1);
    }
  });

  it("asks for each member, observes again after the answer, and stops when the operator declines", async () => {
    const world = new World();
    const asked: (string | undefined)[] = [];
    const result = await roll(world, {
      confirm: ({ member }) => {
        asked.push(member);
        return member === B;
      },
    });
    expect(asked).toEqual([B, C]);
    expect(result).toMatchObject({ outcome: "declined", step: `restart.${C}` });
    expect(states(result)).toBe("waiting,done,waiting");

    const shut = new World();
    const late = await roll(shut, {
      settleMs: 1,
      confirm: () => {
        shut.down.add(3);
        return true;
      },
    });
    expect(late).toMatchObject({
      outcome: "stopped",
      reason: expect.stringMatching(/^it is not safe to take a member down: /),
    });
    expect(shut.commands).toEqual([]);

    const moved = new World();
    const other = await roll(moved, {
      confirm: () => {
        moved.leader = 2;
        return true;
      },
    });
    expect(other).toMatchObject({ reason: expect.stringMatching(/^node2 .*leader.* node3 must go first/) });
    expect(moved.commands).toEqual([]);
  });

  it("waits for two of the longest election timers by default", async () => {
    const built = new SampleCluster();
    built.at(2).change(() => ({ electionTimer: { ms: 16_000 } }));
    expect(settleTimeOf(built.observation())).toBe(32_000);
    expect(settleTimeOf(new SampleCluster().observation())).toBe(2_000);
    // The observations are a second apart: a settle time of 200 s takes 200 of them, more than are kept.
    const world = new World();
    world.edit = (one) => {
      for (const member of one.members) member.change(() => ({ electionTimer: { ms: 100_000 } }));
    };
    const plan = await planOf(world);
    const first = { ...plan, steps: plan.steps.slice(0, 1) };
    expect(await roll(world, { settleMs: undefined, pollMs: 0 }, first)).toMatchObject({ outcome: "done" });
    expect(world.looks).toBeGreaterThanOrEqual(200);
    expect(restarts(world)).toEqual([B]);
  });
});

it("is refused if the command also stops a database that was not observed", async () => {
  const shared = siteWith((member) => ({ restart: [["restart", member]] }));
  const { blockers } = planRestart(shared, await new World().observe());
  expect(blockers).toEqual([{ code: "ALSO_DOWN", text: expect.stringContaining("OVN_Northbound") }]);
});
