import { Host } from "@ovnha/backup";
import { RunnerError } from "@ovnha/runner";
import { expect, test } from "vitest";
import { callNorthd } from "../../src/survey/edge/northd.ts";

test.each([
  ["NO_POD", "stopped"],
  ["CONTAINER_DOWN", "stopped"],
  [undefined, "unknown"],
])("if kubectl fails with the reason %s, the ovn-northd of that pod is %s", async (reason, expected) => {
  const run = () => Promise.reject(Object.assign(new RunnerError("UNREACHABLE", "no answer"), { reason }));
  expect(await callNorthd(new Host("m1", { name: "pod", run }), "/var/run/ovn", ["pause"])).toBe(expected);
});
