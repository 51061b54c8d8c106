import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

it("no planner builds a step for ovn-northd without planNorthd", () => {
  const source = join(import.meta.dirname, "../../src");
  const files = readdirSync(source, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  const buildsStep = /northd\/(steps|resets)\.ts|\bid: "(pause|resume|start-northd|start-standby|reset)"/;
  const builders = files.filter((name) => buildsStep.test(readFileSync(join(source, name), "utf8")));
  expect(builders.sort()).toEqual(["northd/resets.ts", "northd/steps.ts"]);
});
