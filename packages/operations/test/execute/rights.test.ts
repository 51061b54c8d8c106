/** A plan asks Kubernetes for its rights before its first step. A script stands in for kubectl, and denies every deletion. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProfile, HERE } from "@ovnha/cluster/internal/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { afterAll, expect, test } from "vitest";
import { execute } from "../../src/index.ts";
import { makePlan } from "../../src/plan/plan.ts";
import { type Action, step } from "../../src/plan/step.ts";
import { makeSite } from "../support/scene.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

test("a plan that could not release its holds makes none, and prints the missing Role", async () => {
  const kubectl = join(folder, "kubectl");
  const script = `echo "$2" >>'${folder}/calls'; grep -o '"verb":"[a-z]*"' | sed 's/.*delete.*/false/; /verb/s/.*/true/'`;
  writeFileSync(kubectl, `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  const pod = { kind: "pod", pod: "ovn-central-0", namespace: "ovn", kubectl } as const;
  const plain = makeSite(findProfile("kube-ovn"));
  const site = { ...plain, members: plain.members.map((member) => ({ ...member, host: pod, tools: pod })) };
  const run = (...command: [string, ...string[]]): Action => ({ kind: "run", at: HERE, command, timeoutMs: 5_000 });
  const release = run(kubectl, "--namespace=ovn", "delete", "pod", "--selector=app=ovnha-freeze");
  const freeze = step({
    id: "freeze",
    phase: "freeze",
    title: "freeze",
    do: [run("sh", "-c", '"$@"', "ovnha", kubectl, "--namespace=ovn", "apply")],
    undo: { kind: "actions", title: "thaw", before: [], actions: [release] },
  });
  const fields = { kind: "recovery", title: "", databases: [], steps: [freeze] } as const;
  await expect(execute(makePlan(new SampleCluster().observation(), fields), { site })).rejects.toMatchObject({
    code: "PRECONDITION",
    message: expect.stringMatching(
      /kind: Role.*rules:\n {2}- \{ apiGroups: \[""\], resources: \[pods\], verbs: \[delete\] \}$/s,
    ),
  });
  expect(readFileSync(join(folder, "calls"), "utf8")).toBe("create\n");
});
