import { RunnerError } from "@ovnha/runner";
import { expect, test } from "vitest";
import { PodError } from "../../src/control/tool-failure.ts";
import { callNorthd } from "../../src/observe/surroundings/edge/northd.ts";

test.each([
  ["NO_POD", "stopped"],
  ["CONTAINER_DOWN", "stopped"],
  [undefined, "unknown"],
] as const)("if kubectl fails with the reason %s, the ovn-northd of that pod is %s", async (reason, expected) => {
  const run = () =>
    Promise.reject(reason ? new PodError(reason, "no answer") : new RunnerError("UNREACHABLE", "no answer"));
  expect(await callNorthd({ runner: { name: "pod", run }, folder: "/var/run/ovn" }, ["pause"])).toBe(expected);
});
