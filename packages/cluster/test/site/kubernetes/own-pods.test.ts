/** The pods of ovnha are found in the listing that the runners need anyway. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { parseSite } from "../../../src/site/parse.ts";
import { ownPodsOf, throughFilePods } from "../../../src/reach/kubernetes/edge/own-pods.ts";
import { CentralHolds, signHolds } from "../../../src/reach/kubernetes/holds.ts";
import { runnerOf } from "../../../src/reach/edge/runners.ts";
import type { Workload } from "../../../src/reach/kubernetes/workloads.ts";

const CENTRAL = { labels: { app: "ovn-central" }, container: "c", podSpec: { containers: [] } } as unknown as Workload;
const BY = 'a "$&" b';

const podOf = (app: string, node: string, phase: string) => ({
  metadata: { name: `${app}-${node}`, labels: { app } },
  spec: { nodeName: node },
  status: { phase },
});

test("a signed hold names its plan, is no member's pod, and costs no kubectl of its own", async () => {
  const folder = temporaryFolder();
  const [kubectl, calls] = [join(folder, "kubectl"), join(folder, "calls")];
  const commands = new CentralHolds({}, CENTRAL).stop("m1").map((each) => signHolds(each, "restore 0000aaaa", BY));
  const [hold] = JSON.parse(commands.flat().find((word) => word.startsWith("{")) ?? "").items;
  const items = [
    { ...hold, status: { phase: "Pending" } },
    podOf("ovnha-freeze", "m1", "Running"),
    podOf("ovnha-hold", "m2", "Failed"),
    podOf("ovnha-files", "m1", "Running"),
    podOf("ovnha-files", "m2", "Pending"),
  ];
  writeFileSync(join(folder, "pods"), JSON.stringify({ items }));
  writeFileSync(kubectl, `#!/bin/sh\necho "$*" >>${calls}\ncat ${folder}/pods\n`, { mode: 0o755 });
  const members = [1, 2].map((n) => ({ name: `m${n}`, address: `192.0.2.${n}`, pod: { kubectl } }));
  const site = parseSite(JSON.stringify({ profile: "kube-ovn", members }), "test");

  const entered = site.members.map(({ tools }) => runnerOf(tools).run("true", []));
  const results = Promise.allSettled(entered);
  const pods = await ownPodsOf(site, false);
  const error = { reason: "NO_POD", message: expect.stringContaining("app=ovn-central") };
  for (const result of await results) expect(result).toMatchObject({ status: "rejected", reason: error });
  expect(readFileSync(calls, "utf8").trim().split("\n")).toEqual([
    expect.stringContaining("--selector=app in (ovn-central,ovnha-hold,ovnha-freeze,ovnha-files)"),
  ]);
  expect(pods).toMatchObject([
    { name: "ovnha-hold-m1", keepsAway: "databases", plan: "restore 0000aaaa", by: BY },
    { name: "ovnha-freeze-m1", keepsAway: "controllers", plan: undefined },
    { name: "ovnha-files-m1", keepsAway: undefined },
  ]);
  const hosts = throughFilePods(site, pods).members.map(({ host }) => host);
  expect(hosts).toEqual([expect.objectContaining({ pod: "ovnha-files-m1" }), site.members[1]?.host]);
});

test("a stored hold with an earlier version's description is signed too", () => {
  const stored = {
    "kubernetes.io/description": "A plan of ovnha keeps pods of OVN Pending.",
    "ovnha/plan": "",
    "ovnha/by": "",
  };
  const [, signed = ""] = signHolds(["sh", JSON.stringify(stored)], "restore 0000aaaa", BY);
  expect(JSON.parse(signed)).toEqual({ ...stored, "ovnha/plan": "restore 0000aaaa", "ovnha/by": BY });
});

test.each([
  ["echo 2027-01-01T00:00:00Z", 0, ["delete", "get", "get"]],
  ["exit 7", 7, ["delete", "get"]],
])("stopping a StatefulSet polls for terminating pods; the first poll does %s", (firstPoll, status, verbs) => {
  const folder = temporaryFolder();
  const [kubectl, calls] = [join(folder, "kubectl"), join(folder, "calls")];
  const script = `#!/bin/sh\necho "$*" >>${calls}\nif [ "$(grep -c ^get ${calls})" = 1 ]; then ${firstPoll}; fi\n`;
  writeFileSync(kubectl, script, { mode: 0o755 });
  const commands = new CentralHolds({ kubectl }, { ...CENTRAL, kind: "StatefulSet" }).stopAll(["m1"]).slice(-2);

  expect(commands.map(([program, ...args]) => spawnSync(program, args).status)).toEqual([0, status]);
  const lines = readFileSync(calls, "utf8").trim().split("\n");
  expect(lines.map((line) => line.split(" ")[0])).toEqual(verbs);
  // kubectl's own wait can hang on a new pod with the same name.
  expect(lines[0]).toContain("--wait=false");
});

test("stopping one member of a StatefulSet polls for the terminating pod on its node", () => {
  const commands = new CentralHolds({}, { ...CENTRAL, kind: "StatefulSet" }).stop("m1").slice(-2);
  expect(commands).toEqual([
    expect.arrayContaining(["delete", "--field-selector=spec.nodeName=m1", "--wait=false"]),
    expect.arrayContaining(["sh", "get", "--field-selector=spec.nodeName=m1"]),
  ]);
});
