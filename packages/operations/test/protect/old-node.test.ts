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

test("services of an older ovnha that run on an early Node.js 26 are working", () => {
  const [host = expect.unreachable()] = factsOf().hosts;
  const own = Object.fromEntries(KEEPER.files.map((name) => [name, ""]));
  const early = { ...host, own, enabled: KEEPER.units, active: KEEPER.units, node: "v26.3.0" };
  expect(unitStatus(early, KEEPER)?.state).toBe("working");
  expect(unitStatus({ ...early, active: [] }, KEEPER)?.text).toContain("Node.js 26.15");
});
