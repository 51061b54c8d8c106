/**
 * No plan and no undo lets ovn-northd erase Southbound where doing nothing would not. Each simulated run also checks what happens if
 * ovnha dies after a step, and the odd runs undo the plan after each step in turn. docs/safety.md lists the exceptions.
 */
import type { Site } from "@ovnha/cluster/internal/core";
import { sampleSize } from "@ovnha/testkit/sample-size";
import { expect, it } from "vitest";
import type { Plan } from "../../src/plan/plan.ts";
import type { Step } from "../../src/plan/step.ts";
import { hasEffects } from "../../src/rehearse/variation.ts";
import { rehearseInSurvey } from "../../src/index.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { plansFor, randomSite } from "./sites.ts";

const SEEDS = Array.from({ length: sampleSize(200, 60) }, (_, at) => at + 1);

async function erasureBy(plan: Plan, site: Site, survey: Survey): Promise<string | undefined> {
  const variationsMax = 2 * plan.steps.filter(hasEffects).length;
  const { blockers } = await rehearseInSurvey(plan, site, survey, { budgetMs: Infinity, variationsMax });
  return blockers.find(({ text }) => text.includes("could erase"))?.text;
}

it("no plan erases Southbound, and only plans for pods rely on the fence", { timeout: 600_000 }, async () => {
  const tried = new Set<string>();
  for (const seed of SEEDS) {
    const { platform, site, survey, about } = randomSite(seed);
    for (const [name, plan] of plansFor(site, survey)) {
      tried.add(name);
      expect(await erasureBy(plan, site, survey), `${name}: ${about}`).toBeUndefined();
      if (plan.warnings.some(({ code }) => code === "NEEDS_FENCE"))
        expect(platform, `${name}: ${about}`).toBe("kube-ovn");
    }
  }
  const keeper = ["contain", "resume", "start", "rejoin", "rebuild", "restore"].map((action) => `keeper ${action}`);
  expect([...tried]).toEqual(
    expect.arrayContaining(["recover", "restore", "restore --northbound-first", "replace", ...keeper]),
  );
});

it("only the simulation refuses to rejoin Southbound in a pod that would also start an empty Northbound", async () => {
  const { site, survey } = randomSite(605);
  expect(await erasureBy(new Map(plansFor(site, survey)).get("recover")!, site, survey)).toBeDefined();
});

const startsAgain = ({ effects = [] }: Step): Step["undo"] => ({
  kind: "actions",
  title: "",
  before: [],
  actions: [],
  effects: effects.map((effect) => ({ ...effect, type: "start" })),
});

it.each<[string, (step: Step) => Step | []]>([
  ["stops both databases at once", (step) => (step.id === "stop-northbound" ? [] : step)],
  ["has no fence", (step) => (step.fence?.length === 3 ? { ...step, fence: [] } : step)],
  ["does not pause a misled instance", (step) => (step.id === "pause" ? [] : step)],
  [
    "restarts the discarded Northbound in an undo",
    (step) => (step.id === "stop" && step.undo.kind === "impossible" ? { ...step, undo: startsAgain(step) } : step),
  ],
])("the same check finds a planner that %s", async (_what, mutate) => {
  for (const seed of SEEDS) {
    const { site, survey } = randomSite(seed);
    const affected = plansFor(site, survey).filter(([, { steps }]) => steps.some((step) => mutate(step) !== step));
    for (const [, plan] of affected)
      if (await erasureBy({ ...plan, steps: plan.steps.flatMap(mutate) }, site, survey)) return;
  }
  expect.fail("no erasure was found");
});
