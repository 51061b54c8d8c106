import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { execute } from "../../src/execute/edge/execute.ts";
import { executeAction } from "../../src/keeper/edge/execute.ts";
import { writeLedger } from "../../src/keeper/edge/ledger.ts";
import { site } from "../recovery/surveys.ts";

vi.mock("../../src/execute/edge/execute.ts");
vi.mock("../../src/keeper/edge/ledger.ts");

test("the result of a failed action has its reason and its notes", async () => {
  const workFolder = temporaryFolder();
  onTestFinished(() => removeFolder(workFolder));
  const notes = ["ovn-northd stays stopped on m1"];
  const state = { steps: new Map() };
  vi.mocked(execute).mockResolvedValue({
    outcome: "stopped",
    isTakenBack: true,
    reason: "m3 failed",
    notes,
    state,
  } as never);
  vi.mocked(writeLedger).mockResolvedValue();
  const decision = { action: "contain", key: "contain m3", text: "contain m3", plan: { id: "0000aaaa", steps: [] } };

  const result = await executeAction({ site, decision, survey: { hosts: { workFolder }, actions: [] } } as never);

  expect(result.text).toBe("contain m3: m3 failed; ovn-northd stays stopped on m1");
});

test.each([
  ["waiting", "refused"],
  ["undone", "failed"],
])("an undone action whose new files are %s counts as %s", async (place, outcome) => {
  const workFolder = temporaryFolder();
  onTestFinished(() => removeFolder(workFolder));
  const state = { steps: new Map(Object.entries({ stop: "undone", place })) };
  const stopped = { outcome: "stopped", isTakenBack: true, reason: "no rows", notes: [], state };
  vi.mocked(execute).mockResolvedValue(stopped as never);
  vi.mocked(writeLedger).mockResolvedValue();
  const steps = [{ id: "stop", do: [], effects: [{ type: "stop" }] }];
  const decision = { action: "contain", key: "contain m3", text: "contain m3", plan: { id: "0000aaaa", steps } };

  const result = await executeAction({ site, decision, survey: { hosts: { workFolder }, actions: [] } } as never);

  expect(result.outcome).toBe(outcome);
});
