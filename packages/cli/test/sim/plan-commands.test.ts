/** The `ovnha` commands in the steps of a plan exist, and none is named for a step that takes the quorum. */
import { planWait } from "@ovnha/simulator/core";
import { expect, test } from "vitest";
import { createProgram } from "../../src/program.ts";
import { leavesOf, treeOf } from "../../src/reference/tree.ts";
import type { Question } from "../../src/sim/plan-options.ts";
import { fakeTerminal, parsed, run } from "../support/terminal.ts";

const leaves = leavesOf(treeOf(await createProgram({ terminal: fakeTerminal() })));
const QUICK = { seeds: 1, downMs: 1000, how: "exit", findsWait: false, order: ["m2"] } as const;

test.each<[Question, string[]]>([
  [{}, ["restart m2"]],
  [{ members: 4, wipe: true }, ["replace m2 --accept still-alive"]],
  [{ wipe: true, database: "OVN_Southbound" }, ["replace m2 --db sb --accept still-alive"]],
  [{ ghosts: 1, ghostIds: ["9f9f"] }, ["kick nb 9f9f", "restart m2"]],
  [{ members: 5, ghosts: 1, wait: 5000 }, ["kick nb ID", "restart m2"]],
  [{ ids: { m2: "2b3c" } }, ["restart NAME-OF-2b3c"]],
  [{ siteNames: { m2: "a; reboot" } }, ["restart MEMBER"]],
])("the steps of %j", async (question, expected) => {
  const { steps } = await planWait({ ...QUICK, ...question });
  expect(steps).not.toEqual([]);
  const commands = steps.flatMap(({ ovnha = [] }) => ovnha);
  expect(commands).toEqual(expected.map((line) => `ovnha ${line}`));
  for (const command of commands) {
    const [operands = "", ...flags] = command.split(/ (?=--)/);
    const [, name, ...values] = operands.split(" ");
    const leaf = leaves.find(({ path }) => path.join(" ") === name);
    expect(leaf?.arguments).toHaveLength(values.length);
    for (const flag of flags) expect(leaf?.options.map(({ long }) => long)).toContain(flag.split(" ")[0]);
  }
});

test.each(["1", "2"])("a cluster of %s gets no steps, however short the restart is", async (members) => {
  const { code, out } = await run(
    "sim",
    "plan",
    "--members",
    members,
    "--down",
    "1s",
    "--seeds",
    "1",
    "--target",
    "1m",
  );
  expect(code).toBe(1);
  expect(out).toMatch(/^Do not restart any member now\. .* Add members first.*each restart stops all writes/s);
  expect(out).not.toContain("ovnha restart m1");
});

test("the commands are for the Kubernetes cluster that was named", async () => {
  const { out } = await run("sim", "plan", "m2", "--down", "1s", "--seeds", "1", "--context", "lab 2", "--json");
  expect(parsed(out)).toMatchObject({ steps: [{ ovnha: ["ovnha restart m2 --context 'lab 2'"] }] });
});

test("after a fixed wait, the manual procedure requires the previous member, and does not give up early", async () => {
  const { out } = await run("sim", "plan", "m2", "m3", "--wait", "10m", "--down", "1s", "--seeds", "1");
  expect(out).toMatch(/at least 10m ago\n.*previous member is connected again\n.*within 10 min/);
});
