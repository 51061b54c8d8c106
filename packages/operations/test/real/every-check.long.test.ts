/** Every step whose title promises a check passes on a healthy site, and fails with a reason when what it checks is broken. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { localRunner, type Runner } from "@ovnha/runner";
import { rawCall, realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { describe, test } from "vitest";
import { type ExecuteOptions, planDrill, planKick, planRecovery, type Step, surveySite } from "../../src/index.ts";
import { proofSteps } from "../../src/steps/proof.ts";
import { runSteps } from "../support/proof.ts";
import { planRollback } from "./restore/spoiled-lab.ts";

const NB = "OVN_Northbound";
const PROMISES = /\b(verify|compare|wait|check)\b/i;

/** The steps that need a fault during a whole operation, or a platform, and the tests that break them. */
const BROKEN_ELSEWHERE = {
  start: "restore/failed-start.long.test.ts",
  "count.nb": "restore/failed-load.long.test.ts",
  backup: "restore/failed-load.long.test.ts",
  "prove.pods.app=ovn-central": "../proof/network.test.ts",
  "prove.ping": "../proof/network.test.ts",
};

type Case = {
  /** Returns steps that contain the one with this ID. */
  readonly plan: (lab: Loopback) => Promise<readonly Step[]> | readonly Step[];
  /** The steps that must run first, because the step needs their files or facts. */
  readonly needs?: readonly string[];
  /** Breaks what the step checks. */
  readonly breaks?: (lab: Loopback) => Promise<unknown>;
  /** Runners that pretend such a fault. */
  readonly runners?: ExecuteOptions["runners"];
  readonly reason: RegExp;
};

const restoreSteps = async (lab: Loopback) => (await planRollback(lab, ["nb"])).steps;
const recoverySteps = async (lab: Loopback) =>
  planRecovery(lab.site, await surveySite(lab.site, { workFolder: join(lab.folder, "work") })).steps;
const proofs = (lab: Loopback) => proofSteps(lab.site, { members: { nb: lab.members, sb: lab.members } });
const kill = (lab: Loopback, ...names: string[]) => Promise.all(names.map((name) => lab.server(name).kill()));

async function hasOneIndex(lab: Loopback): Promise<boolean> {
  const rows = await Promise.all(lab.servers("nb").map((server) => server.row()));
  return new Set(rows.map((row) => row?.index)).size === 1;
}

/** Makes the members report a file system without free space. */
function fullDisk(): ExecuteOptions["runners"] {
  const local = localRunner();
  const full: Runner = {
    name: "full",
    run: (program, args, options) => {
      const withoutSpace = args.map((word) => word.replace(/^(stat -f -c \S+)/, (stat) => stat.replace(/%[af]/g, "0")));
      return local.run(program, withoutSpace, options);
    },
  };
  return { m1: full, m2: full, m3: full, here: full };
}

const CASES: Readonly<Record<string, Case>> = {
  preflight: { plan: restoreSteps, runners: fullDisk(), reason: /not enough disk space/ },
  "prove.room": { plan: restoreSteps, runners: fullDisk(), reason: /not enough disk space/ },
  "create.nb": {
    plan: restoreSteps,
    needs: ["convert.nb"],
    async breaks(lab) {
      const path = join(lab.folder, "work", "nb.standalone.db");
      const text = readFileSync(path, "utf8");
      rmSync(path);
      writeFileSync(path, text.replace("switch1", "switchX"));
    },
    reason: /nb\.standalone\.db/,
  },
  "verify.nb": {
    // The restore has not run, so the cluster still has its old ID.
    plan: async (lab) =>
      (await restoreSteps(lab)).map((step) => ({
        ...step,
        after: step.after.map((check) => (check.kind === "together" ? { ...check, cid: undefined } : check)),
      })),
    breaks: (lab) => fault(lab, "second-bootstrap", "m3", ["nb"]),
    reason: /2 different clusters/,
  },
  "prove.nb": {
    plan: proofs,
    async breaks(lab) {
      // A follower that has not yet heard of the last commit would make the step fail before its test write.
      await waitFor(() => hasOneIndex(lab), { what: "the followers to catch up" });
      // For up to two election timers, every server still calls itself connected, and the leader still leads.
      for (const { run } of lab.servers("nb"))
        await rawCall(`unix:${run}.ctl`, "cluster/failure-test", ["stop-raft-rpc"]);
    },
    reason: /did not commit the test write|not connected/,
  },
  "prove.rows.nb": {
    plan: restoreSteps,
    needs: ["convert.nb"],
    breaks: async (lab) => (await lab.leader()).transact([{ op: "delete", table: "Logical_Switch", where: [] }]),
    reason: /too few switches and routers: 0, but the source file had 3/,
  },
  "prove.northd": {
    plan: proofs,
    async breaks(lab) {
      const row = { options: ["map", [["northd_internal_version", "1"]]] };
      await (await lab.leader()).transact([{ op: "update", table: "NB_Global", where: [], row }]);
    },
    reason: /ovn-northd is not processing changes/,
  },
  "elect.nb": {
    async plan(lab) {
      await fault(lab, "power-cut", "m1", ["nb"]);
      const steps = await recoverySteps(lab);
      await Promise.all(lab.servers("nb").map((server) => server.join()));
      return steps;
    },
    breaks: (lab) => kill(lab, "m1", "m2", "m3"),
    reason: /leader/,
  },
  "start.m3": {
    // The step then only waits, and its server is the old one.
    async plan(lab) {
      const { file } = lab.server("m3");
      await kill(lab, "m3");
      const content = readFileSync(file);
      rmSync(file);
      const steps = await recoverySteps(lab);
      writeFileSync(file, content);
      await lab.server("m3").join();
      return steps.map((step) => ({ ...step, do: [] }));
    },
    breaks: (lab) => fault(lab, "second-bootstrap", "m3", ["nb"]),
    reason: /on m3 has cluster ID .*, expected/,
  },
  gate: {
    plan: async (lab) => planDrill(lab.site, await observe(lab.site)).steps,
    breaks: (lab) => kill(lab, "m3"),
    reason: /not safe to continue: OVN_Northbound/,
  },
};

/** Returns the step with its limits removed, so that it fails at its first attempt. */
function impatient(step: Step): Step {
  const actions = step.do.map((action) => (action.kind === "prove" ? { ...action, waitMs: 0 } : action));
  return { ...step, do: actions, waitMs: 0, patienceMs: 0 };
}

describe.skipIf(realOvs() === "skip").concurrent("a step that promises a check", { timeout: 240_000 }, () => {
  test.for(Object.entries(CASES))(
    "%s can fail",
    async ([id, { plan, needs = [], breaks, runners, reason }], { expect }) => {
      await using lab = await startLoopback({ databases: id === "prove.northd" ? ["nb", "sb"] : ["nb"] });
      const steps = await plan(lab);
      const step = steps.find((one) => one.id === id) as Step;
      const first = steps.filter((one) => needs.includes(one.id));
      mkdirSync(join(lab.folder, "work"), { recursive: true });
      const usual = { observe: () => observe(lab.site) };
      const healthy = await runSteps(lab.site, [...first, step], usual);
      expect(healthy.outcome === "stopped" ? healthy.reason : healthy.outcome).toBe("done");

      // A confirmation is asked directly before its step, and so after the steps that it needs.
      const confirm = async (): Promise<boolean> => {
        await breaks?.(lab);
        return true;
      };
      const broken = { ...impatient(step), acts: true };
      const result = await runSteps(lab.site, [...first, broken], { ...usual, confirm, runners });
      expect(result).toMatchObject({ outcome: "stopped", step: id });
      expect(result.outcome === "stopped" && result.reason).toMatch(reason);
    },
  );

  test("is in one of these tables", async ({ expect }) => {
    await using lab = await startLoopback();
    const kubeOvn = parseSite(
      JSON.stringify({ profile: "kube-ovn", values: { joinGateway: "10.9.0.1" }, members: [{ name: "a", ssh: "a" }] }),
      "site.yaml",
    );
    const steps = [
      ...(await restoreSteps(lab)),
      ...proofs(lab),
      ...proofSteps(kubeOvn, { members: { nb: ["a"], sb: ["a"] } }),
      ...planDrill(lab.site, await observe(lab.site), { restart: "m1" }).steps,
    ];
    await fault(lab, "wiped", "m3", ["nb"]);
    steps.push(...planKick(lab.site, await observe(lab.site), "m3", { database: NB }).steps);
    steps.push(...(await recoverySteps(lab)));
    await fault(lab, "power-cut", "m1", ["nb"]);
    steps.push(...(await recoverySteps(lab)));
    await fault(lab, "wiped", "m2", ["nb"]);
    steps.push(...(await recoverySteps(lab)));

    const kindOf = (id: string): string =>
      id
        .replace(/\.\d+$/, "")
        .replace(/\.sb$/, ".nb")
        .replace(/=.*/, "=ovn-central");
    const kinds = new Set(steps.filter(({ title }) => PROMISES.test(title)).map(({ id }) => kindOf(id)));
    expect([...kinds].sort()).toEqual([...Object.keys(CASES), ...Object.keys(BROKEN_ELSEWHERE)].sort());
  });
});
