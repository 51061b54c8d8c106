import { expect, it } from "vitest";
import type { Context } from "../../src/execute/edge/context.ts";
import { switchNorthd } from "../../src/execute/edge/northd.ts";

it("wakes ovn-northd after resuming it, and does not warn if it is already too busy to answer", async () => {
  const answers = {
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
  expect(commands).toEqual(["resume", "status"]);
});
