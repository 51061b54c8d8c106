import type { DiskGuardState } from "@ovnha/cluster/internal";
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

test.each<[string, number, DiskGuardState | Error | undefined, string | undefined]>([
  ["is proven", 3, { kind: "proven", proven: 3, silent: [] }, "working"],
  ["is not proven in a pod that does not answer", 3, { kind: "proven", proven: 2, silent: ["a"] }, "unknown"],
  ["was turned off", 3, undefined, undefined],
  ["has not run", 3, { kind: "unguarded", reason: "no proof" }, "failing"],
  ["is in an untested version", 3, { kind: "unverified", reason: "untested" }, "unknown"],
  ["cannot be read", 3, new Error("forbidden"), "unknown"],
  ["cannot be read, and is in no pod", 0, new Error("forbidden"), undefined],
])("the status of a guard that %s", (_about, patched, guard, state) => {
  expect(podGuardStatus(pods(patched), guard, 3)?.state).toBe(state);
});

test("a guard counts as being installed only in the first minutes of its script", () => {
  const created = (object: typeof GUARD) => [
    { metadata: { ...object.metadata, creationTimestamp: "1970-01-01T00:00:00Z" } },
  ];
  expect(mayBeInstalling(created(GUARD), 60_000)).toBe(true);
  expect(mayBeInstalling(created(GUARD), 3_600_000)).toBe(false);
  expect(mayBeInstalling(created(RECORD), 60_000)).toBe(false);
});
