/** Rounds of the keeper, with mocks of its examination, policy and actions. */
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { KeeperExaminer } from "../../src/keeper/edge/examine.ts";
import { executeAction } from "../../src/keeper/edge/execute.ts";
import { Keeper } from "../../src/keeper/edge/keeper.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import { site } from "../recovery/surveys.ts";
import { did, healthy } from "./rounds.ts";

vi.mock("../../src/keeper/edge/examine.ts");
vi.mock("../../src/keeper/edge/execute.ts");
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
