import { expect, test } from "vitest";
import { parsePods } from "../../src/protect/check/kubernetes.ts";
import { mayBeInstalling, podGuardStatus } from "../../src/protect/check/pod-guard.ts";

const GUARD = { metadata: { name: "ovnha-disk-guard" } };
const RECORD = { metadata: { name: "ovnha-disk-guard-record" } };

function pods(patched: number) {
  return parsePods(
    [0, 1, 2].map((index) => ({
      metadata: { name: `ovn-central-${index}`, labels: { app: "ovn-central" } },
      spec: { volumes: index < patched ? [{ name: "ovnha-disk-guard" }] : [] },
      status: { phase: "Running" },
    })),
  );
}

test.each([
  ["is complete", 3, [GUARD, RECORD], "working"],
  ["was never installed", 0, [], undefined],
  ["was turned off", 3, [RECORD], undefined],
  ["has lost its patch", 0, [GUARD, RECORD], "failing"],
  ["is in only two pods", 2, [GUARD, RECORD], "failing"],
  ["has lost its record", 3, [GUARD], "failing"],
  ["cannot be read", 3, new Error("forbidden"), "unknown"],
  ["cannot be read, and is in no pod", 0, new Error("forbidden"), undefined],
])("the status of a guard that %s", (_about, patched, configMaps, state) => {
  expect(podGuardStatus(pods(patched), configMaps, 3)?.state).toBe(state);
});

test("a guard counts as being installed only in the first minutes of its script", () => {
  const created = (object: typeof GUARD) => [
    { metadata: { ...object.metadata, creationTimestamp: "1970-01-01T00:00:00Z" } },
  ];
  expect(mayBeInstalling(created(GUARD), 60_000)).toBe(true);
  expect(mayBeInstalling(created(GUARD), 3_600_000)).toBe(false);
  expect(mayBeInstalling(created(RECORD), 60_000)).toBe(false);
});
