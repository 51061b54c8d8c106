import { expect, it } from "vitest";
import { performAll } from "../../src/execute/edge/actions.ts";
import type { Context } from "../../src/execute/edge/context.ts";
import { switchNorthd } from "../../src/execute/edge/northd.ts";

it("wakes ovn-northd after resuming it, and does not warn if it is already too busy to answer", async () => {
  const answers = {
    "nb-connection-status": "answer 0 connected",
    resume: "answer 0 ",
    status: "answer 142 Alarm clock",
  };
  const commands: string[] = [];
  const run = async (_program: string, args: string[]) => {
    const command = args.at(-1) as keyof typeof answers;
    commands.push(command);
    return { stdout: answers[command] };
  };
  const context = { tools: () => ({ runner: { name: "m1", run } }) } as unknown as Context;
  const action = { kind: "northd", verb: "resume", at: "m1", folder: "/run/ovn", settleMs: 0 } as const;
  expect(await switchNorthd(action, context)).toEqual([]);
  expect(commands).toEqual(["nb-connection-status", "resume", "status"]);
});

it.each([
  ["answer 0 ", ["m2", "m1"], 0],
  ["answer 142 Alarm clock", ["m2"], 2],
])("resumes a standby only after the former lock holder (%s)", async (holderAnswer, expected, warningCount) => {
  const resumed: string[] = [];
  const tools = (name: string) => {
    const run = async (_program: string, args: string[]) => {
      if (args.at(-1) !== "resume") return { stdout: "answer 0 connected" };
      resumed.push(name);
      return { stdout: name === "m2" ? holderAnswer : "answer 0 " };
    };
    return { runner: { name, run } };
  };
  const actions = ["m2", "m1"].map(
    (at) => ({ kind: "northd", verb: "resume", at, folder: "/run", settleMs: 0 }) as const,
  );
  const { warnings } = await performAll(actions, { tools } as unknown as Context);
  expect(resumed).toEqual(expected);
  expect(warnings).toHaveLength(warningCount);
});
