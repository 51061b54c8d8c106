/** A service that `protect` has installed cannot start after a downgrade of Node.js. */
import { expect, test } from "vitest";
import { unitStatus } from "../../src/protect/check/systemd.ts";
import { KEEPER } from "../../src/protect/units.ts";
import { factsOf } from "./facts.ts";

test("the check names Node.js, unless the host has the single executable", () => {
  const [host = expect.unreachable()] = factsOf().hosts;
  const own = Object.fromEntries(KEEPER.files.map((name) => [name, ""]));
  const downgraded = { ...host, own, enabled: KEEPER.units, active: KEEPER.units, node: "v20.19.0" };
  expect(unitStatus(downgraded, KEEPER)).toMatchObject({ state: "failing", text: expect.stringContaining("Node.js") });
  expect(unitStatus({ ...downgraded, hasBinary: true }, KEEPER)?.state).toBe("working");
});
