/** Plans for sites whose servers no command stops or starts. */
import { describe, expect, it } from "vitest";
import { execute, type Plan, type Result } from "../../../src/index.ts";
import { recoveryOf, withDisks, withFile } from "../../recovery/sample.ts";
import { BY_HAND } from "../../support/planned.ts";
import { World } from "../../support/world.ts";

/** Without the journal and the proof, which need a disk and servers. */
function carryOut(world: World, { workFolder: _folder, steps, ...plan }: Plan): Promise<Result> {
  return execute(
    { ...plan, steps: steps.filter(({ phase }) => phase !== "prove") },
    { ...world.options, observe: async () => withDisks(await world.observe()) },
  );
}

describe("a plan whose stop and start are for the operator", () => {
  it("stops at the start with nothing done, and goes on once it is done", async () => {
    const world = new World();
    world.down.add(3);
    const plan = recoveryOf(await world.observe(), { site: BY_HAND });
    expect(await carryOut(world, plan)).toMatchObject({
      outcome: "stopped",
      step: "start.sb.node3",
      reason: expect.stringMatching(/manual action: on node3, \w+ the server with database file/),
    });
    world.down.delete(3);
    expect(await carryOut(world, plan)).toMatchObject({ outcome: "done" });
    expect(world.commands).toEqual([]);
  });

  it("exchanges no file, because its server could start at any time", async () => {
    const world = new World();
    world.down.add(3);
    world.edit = (built) => withFile(built, 3, { damage: "record 7: SHA-1" });
    const plan = recoveryOf(await world.observe(), { site: BY_HAND });
    expect(plan.blockers).toMatchObject([{ code: "NO_COMMANDS" }]);
    await expect(carryOut(world, plan)).rejects.toMatchObject({ code: "REFUSED" });
    expect(world.commands).toEqual([]);
  });
});
