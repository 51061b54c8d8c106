/** What the pods and ConfigMaps say about the chart's disk guard, and where its record says that the backups are. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  backupReaderOf,
  isOnUnknownNode,
  parseChartDeployment,
  parseGuardRecord,
} from "../../../src/reach/kubernetes/chart-volumes.ts";
import { admissionPatch, admittedIn } from "../../../src/reach/kubernetes/disk-guard.ts";
import {
  GUARDED_VERSIONS,
  isGuardedSpec,
  judgeDiskGuard,
  parseGuardedPods,
} from "../../../src/reach/kubernetes/guard-proof.ts";
import type { Workload } from "../../../src/reach/kubernetes/workloads.ts";

const SCRIPT = { metadata: { name: "ovnha-disk-guard" } };
const recordOf = (data: object) => ({ metadata: { name: "ovnha-disk-guard-record", uid: "r1" }, data });
const INSTALLED = [SCRIPT, recordOf({})];
const HOOK = { name: "BASH_ENV", value: "/opt/ovnha-disk-guard/disk-guard.sh" };

const joint = (more: object = {}) => [
  { name: "ovn-central", image: "kube-ovn:v1.17.6", command: ["bash", "/kube-ovn/start-db.sh"], env: [HOOK], ...more },
];
const split = (...patched: string[]) =>
  ["manager", "nb", "sb", "northd"].map((value) => ({
    name: value,
    image: "kube-ovn:v1.18.0",
    command: ["bash", "/kube-ovn/start-ovn-component.sh"],
    env: [{ name: "OVN_CENTRAL_COMPONENT", value }, ...(patched.includes(value) ? [HOOK] : [])],
  }));
const pod = (name: string, containers: object[], hash = "1", containerStatuses: object[] = []) => ({
  metadata: { name, labels: { app: "ovn-central", "pod-template-hash": hash } },
  spec: { containers },
  status: { phase: "Running", containerStatuses },
});
const two = (containers: object[]) => [pod("a", containers), pod("b", containers)];
const BOTH = { a: true, b: true };
const STARTING = [{ name: "sb", state: { waiting: {} } }];

test.each<[string, object[], Record<string, boolean>, string]>([
  ["has run in every pod", two(joint()), BOTH, "proven"],
  ["has run in the split containers", two(split("nb", "sb")), BOTH, "proven"],
  ["has only the old patch in the split layout", two(split("manager")), BOTH, "unguarded"],
  ["is not in Southbound's container", two(split("manager", "nb")), BOTH, "unguarded"],
  ["has lost its patch", two(joint({ env: [] })), BOTH, "unguarded"],
  ["has not run in one pod", two(joint()), { a: true, b: false }, "unguarded"],
  ["has run in a pod like one that does not answer", two(joint()), { a: true }, "proven"],
  [
    "has run in a pod like one that starts",
    [pod("a", split("nb", "sb")), pod("b", split("nb", "sb"), "1", STARTING)],
    { a: true, b: false },
    "proven",
  ],
  ["has run only in a pod with another spec", [pod("a", joint()), pod("b", joint(), "2")], { a: true }, "unverified"],
  ["is in no pod that answers", two(joint()), {}, "unverified"],
  ["has no pods", [], {}, "unverified"],
  ["is in an unknown layout", two(joint({ command: ["/kube-ovn/central"] })), BOTH, "unverified"],
  ["is in a later version", two(joint({ image: "kube-ovn:v1.19.0" })), BOTH, "unverified"],
  ["is in an unknown version", two(joint({ image: "kube-ovn:latest" })), BOTH, "unverified"],
])("a guard that %s", (_about, pods, proofs, kind) => {
  expect(judgeDiskGuard(INSTALLED, parseGuardedPods(pods), new Map(Object.entries(proofs)))?.kind).toBe(kind);
});

test("a guard needs both of its ConfigMaps", () => {
  const judge = (configMaps: object[]) =>
    judgeDiskGuard(configMaps, parseGuardedPods(two(joint())), new Map(Object.entries(BOTH)));
  expect(judge([SCRIPT])?.kind).toBe("unguarded");
  expect(judge([recordOf({})])).toBeUndefined();
});

test("an upgrade to the split layout leaves the next pods unguarded", () => {
  const specs = [joint(), split("manager"), split("nb", "sb")].map((containers) => ({ containers }));
  expect(specs.map(isGuardedSpec)).toEqual([true, false, true]);
});

test("the manual states the tested versions", () => {
  const page = readFileSync(new URL("../../../../../docs/operate/kubernetes.md", import.meta.url), "utf8");
  expect(page).toContain(`v${GUARDED_VERSIONS[0]} to v${GUARDED_VERSIONS.at(-1)}`);
});

test("an admission is pending for an hour", () => {
  const givenMs = Date.UTC(2027, 0, 1);
  const record = recordOf(JSON.parse(admissionPatch(["sb"], givenMs)).data);
  const after = (minutes: number) => admittedIn([SCRIPT, record], givenMs + minutes * 60_000);
  expect([after(-61), after(0), after(59), after(61)]).toEqual([[], ["sb"], ["sb"], []]);
  expect(admittedIn([recordOf({ "admit-nb": "2027" })], givenMs)).toEqual([]);
});

const CENTRAL = { container: "ovn-central", podSpec: { containers: joint() } } as unknown as Workload;

test.each([
  [
    { "backup-node": "w1", "backup-path": "/b" },
    { node: "w1", volumes: [{ name: "backups", hostPath: { path: "/b" } }] },
  ],
  [{ "backup-claim": "c" }, { volumes: [{ name: "backups", persistentVolumeClaim: { claimName: "c" } }] }],
  [{ "backup-bucket": "s3://b/p" }, { volumes: [], offsite: "s3://b/p" }],
])("the record %j says where the backups are", (data, expected) => {
  expect(parseGuardRecord(recordOf(data))).toMatchObject(expected);
});

test("the backup reader does not inherit a node selector that no node matches", () => {
  const spec = { nodeSelector: { no: "node" }, volumes: [{ name: "backups", hostPath: { path: "/b" } }] };
  const chart = parseChartDeployment({ metadata: { uid: "u" }, spec: { template: { spec } } })!;
  expect(backupReaderOf(chart, CENTRAL, "w1")).not.toHaveProperty("nodeSelector");
  expect(isOnUnknownNode(chart)).toBe(true);
});
