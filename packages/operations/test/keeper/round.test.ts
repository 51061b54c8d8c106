/** Rounds of the keeper, with mocks of its examination, policy and actions. */
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { KeeperExaminer } from "../../src/keeper/edge/examine.ts";
import { executeAction } from "../../src/keeper/edge/execute.ts";
import { FullBackup } from "../../src/keeper/edge/full-backup.ts";
import { Keeper } from "../../src/keeper/edge/keeper.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import { site, surveyOf } from "../recovery/surveys.ts";
import { did, healthy, seen } from "./rounds.ts";

vi.mock("../../src/keeper/edge/examine.ts");
vi.mock("../../src/keeper/edge/execute.ts");
vi.mock("../../src/keeper/edge/full-backup.ts");
vi.mock("../../src/keeper/policy.ts");
vi.mock("../../src/execute/edge/rehearse-survey.ts", () => ({ rehearseInSurvey: async () => ({ blockers: [] }) }));

test.each([
  ["contain", "done"],
  ["rebuild", undefined],
])("after the short survey of a containment, the outcome of a decision to %s is %s", async (second, outcome) => {
  const workFolder = temporaryFolder();
  onTestFinished(() => removeFolder(workFolder));
  const facts = { ...healthy, actions: [] };
  const examiner = vi.mocked(KeeperExaminer.prototype);
  examiner.examine.mockResolvedValue(facts as never);
  examiner.addFiles.mockResolvedValue(facts as never);
  examiner.survey.mockResolvedValue(facts as never).mockClear();
  vi.mocked(executeAction).mockResolvedValue({ outcome: "done", text: "" } as never);
  vi.mocked(decideKeeper).mockImplementation(() => {
    const action = examiner.survey.mock.calls.length === 0 ? "contain" : second;
    const plan = { id: "0000aaaa", steps: [], loses: [] };
    return { decision: { state: "acting", action, key: action, text: action, plan } } as never;
  });

  expect((await new Keeper({ workFolder }).round(site))?.outcome).toBe(outcome);
});

test.each([
  ["standby", false],
  ["silent", true],
  ["unknown", true],
])("after a containment, an ovn-northd that is %s needs another survey: %s", async (state, isSurveyed) => {
  const workFolder = temporaryFolder();
  onTestFinished(() => removeFolder(workFolder));
  const facts = { ...healthy, hosts: { ...healthy.hosts, northd: { m1: state } }, actions: [did("contain m1")] };
  const examiner = vi.mocked(KeeperExaminer.prototype);
  examiner.examine.mockResolvedValue(facts as never);
  examiner.addFiles.mockResolvedValue(facts as never);
  vi.mocked(decideKeeper).mockReturnValue({ decision: { state: "idle", text: "" } } as never);

  await new Keeper({ workFolder }).round(site);
  expect(examiner.addFiles).toHaveBeenLastCalledWith(expect.anything(), facts, isSurveyed);
});

/** Runs two rounds with the same facts and decision. Returns the members of each reported wipe. */
async function twoRounds(facts: object, state: string): Promise<(readonly string[])[]> {
  const workFolder = temporaryFolder();
  onTestFinished(() => removeFolder(workFolder));
  vi.mocked(KeeperExaminer.prototype).examine.mockResolvedValue({ ...facts, actions: [] } as never);
  vi.mocked(KeeperExaminer.prototype).addFiles.mockResolvedValue({ ...facts, actions: [] } as never);
  vi.mocked(decideKeeper).mockReturnValue({ decision: { state, text: "" } } as never);
  const wipes: (readonly string[])[] = [];
  const keeper = new Keeper({ workFolder, onWipe: (_database, members) => wipes.push(members) });
  await keeper.round(site);
  await keeper.round(site);
  return wipes;
}

test.each([
  ["idle", undefined, 2],
  ["idle", "a restore", 0],
  ["needs-person", undefined, 0],
])(
  "in the state %s, during %s, %i rounds start a full backup without waiting",
  async (state, otherOperation, rounds) => {
    const takeIfDue = vi.mocked(FullBackup.prototype).takeIfDue.mockClear();
    takeIfDue.mockReturnValue(new Promise(() => {}));
    await twoRounds({ ...healthy, otherOperation }, state);
    expect(takeIfDue).toHaveBeenCalledTimes(rounds);
  },
);

test("a wipe that costs the quorum is reported once for each database", async () => {
  const facts = surveyOf((state) => state.with("wiped", 1, 2), { history: seen() });
  expect(await twoRounds(facts, "waiting")).toEqual(Array(2).fill(["m1", "m2"]));
});
