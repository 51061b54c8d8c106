/** The remedies of a live site name a command only if its planner accepts the state. */
import { assess, type FoundNotice, type Verdict } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { advised, commandOfWords, ovnha, recommends, withRemedyOf } from "@ovnha/cluster/internal";
import { mayNeedRecovery, plannedStep } from "../../src/examine/next-step.ts";
import { checkRemedies } from "../../src/examine/remedies.ts";
import { outlineRecovery, planRecovery } from "../../src/planners/recover/plan.ts";
import { runbook } from "../../src/planners/recover/runbook.ts";
import { last } from "../keeper/rounds.ts";
import { OTHER, type State } from "../rehearse/states.ts";
import { rivals, site, surveyOf } from "./surveys.ts";

const wiped = (...members: number[]) => surveyOf((state) => state.with("wiped", ...members));
const names = ({ databases }: Verdict, name: string): boolean =>
  databases.some(({ findings }) => findings.some((finding) => recommends(finding, name)));
const NOTICE: FoundNotice = {
  code: "northd-down",
  severity: "critical",
  text: "",
  ...advised(["Read the log.", { text: "Then run {command}.", command: ovnha("recover") }]),
  command: ["ovnha", "recover"],
};

test.each([
  [[], "nothing"],
  [[3], "ready"],
  [[2, 3], "ready"],
  [[1, 2, 3], "refused"],
])("with the members %j wiped, the next step is: %s", (members, state) => {
  const survey = wiped(...members);
  const { observation, history } = survey;
  const verdict = assess(observation);
  expect(mayNeedRecovery(verdict, [], outlineRecovery(site, observation))).toBe(members.length > 0);

  const nextStep = plannedStep(verdict, planRecovery(site, survey));
  expect([nextStep.state, nextStep.tasks.length > 0]).toEqual([state, state === "refused"]);
  const checked = checkRemedies({ verdict, notices: [NOTICE] }, { site, observation, history, nextStep });
  const notice = checked.notices[0]!;
  for (const isNamed of [names(checked.verdict, "recover"), recommends(notice, "recover"), notice.command.length > 0])
    expect(isNamed).toBe(state === "ready");
  expect(notice.advice?.[0]).toEqual(NOTICE.advice?.[0]);
});

test.each([
  ["ovnha timer nb 4s", [], true],
  ["ovnha timer nb 4s", [2, 3], false],
  ["ovnha restart m1", [3], false],
  ["ovnha restart MEMBER", [3], true],
  ["ovnha drill", [], true],
  ["ovnha drill", [3], false],
  ["ovnha kick all m3", [], false],
  ["ovnha kick all m3", [2, 3], false],
])("`%s` with the members %j wiped stays in a remedy: %s", (line, members, isKept) => {
  const command = commandOfWords(line.split(" "))!;
  const judged = assess(wiped(3).observation);
  const north = judged.databases[0]!;
  const finding = north.findings[0]!;
  const findings = [withRemedyOf(finding, { text: "Run {command}.", command })];
  const verdict = { ...judged, databases: [{ ...north, findings }] };
  const { observation, history } = wiped(...members);
  const checked = checkRemedies({ verdict, notices: [] }, { site, observation, history, nextStep: undefined });
  expect(names(checked.verdict, command.name)).toBe(isKept);
  expect(names(checked.verdict, "doctor")).toBe(false);
});

test.each([
  [undefined, false],
  ["earlier-steps", true],
] as const)("a runbook checks a task's command that needs %s, and keeps it: %s", (needs, isKept) => {
  const remedy = advised({ text: "run {command}", command: ovnha("drill"), needs });
  const refusals = [{ code: "NOT_HEALTHY", text: "unsafe", ...remedy }] as const;
  const { sections } = runbook(site, wiped(3), { refusals, commandLine: ({ name }) => `${name} --site a.yaml` });
  expect(sections.at(-1)?.notes.join().includes("drill --site a.yaml")).toBe(isKept);
});

test.each([
  [[3], true],
  [[2, 3], false],
])("with the members %j wiped, a backup is recommended: %s", (members, isKept) => {
  const { observation, history } = wiped(...members);
  const found = { verdict: assess(observation), notices: [{ ...NOTICE, command: ["ovnha", "backup", "take"] }] };
  const { notices } = checkRemedies(found, { site, observation, history, nextStep: undefined });
  expect(notices[0]!.command.length > 0).toBe(isKept);
});

test("a runbook leaves out the steps of a plan that the simulation has refused", () => {
  const refusals = [{ code: "NOT_HEALTHY", text: "unsafe" }] as const;
  const sectionOf = (title: string, options = {}) =>
    runbook(site, wiped(3), options).sections.find((section) => section.title === title);
  expect(sectionOf("Recover")?.steps.length).toBeGreaterThan(0);
  expect(sectionOf("Recover", { refusals })?.steps).toEqual([]);
  expect(sectionOf("Needs manual action", { refusals })?.notes).toEqual(["unsafe"]);
});

test("the keeper names the planner's tasks only if a recovery would be refused", () => {
  const tasksOf = (...members: number[]) => last((state: State) => state.with("wiped", ...members), { may: [] }).tasks;
  expect(tasksOf(1, 2)).toBeUndefined();
  expect(tasksOf(1, 2, 3)?.[0]?.code).toBe("NO_FILE");
  expect(last((state: State) => state.with("wiped", 1, 2, 3)).isTaskInText).toBe(true);
});

test("a leader that the site file omits is named, and not waited for", () => {
  const { observation, hosts } = wiped();
  const leader = assess(observation).databases[0]!.leader!.member;
  const partial = { ...site, members: site.members.filter(({ name }) => name !== leader) };
  const databases = observation.databases.map((seen) => ({
    ...seen,
    members: seen.members.filter(({ member }) => member !== leader),
  }));
  const { steps, blockers } = planRecovery(partial, { observation: { ...observation, databases }, hosts });
  expect(steps).toEqual([]);
  expect(blockers[0]?.text).toContain(`the cluster's leader is at tcp:10.0.0.${leader!.slice(1)}:6643`);
});

test("a host that blocks both databases is named for both at once", () => {
  const { blockers } = planRecovery(
    site,
    surveyOf((state) => state.with("unreachable", 3).cluster(OTHER, [1]), rivals()),
  );
  expect(blockers.map(({ text }) => text)).toContainEqual(expect.stringContaining("the repair must wait"));
  expect(blockers.find(({ flags }) => flags?.[0] === "--stopped")?.text).toMatch(/^\[nb, sb\]/);
});

test("no election is awaited behind a broken link, if the stopped member must not start first", () => {
  const survey = surveyOf((state) =>
    state.with("old", 1).with("old", 3).set(3, { process: "running" }).with("isolated", 3),
  );
  const { steps, blockers } = planRecovery(site, survey);
  expect([steps, blockers.map(({ code }) => code)]).toEqual([[], ["CUT_OFF"]]);
});
