/** Which addresses Kube-OVN's clients really have, as a mock kubectl reports them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { readWorkloadsAndAgents } from "../../src/reach/kubernetes/edge/read-workloads.ts";

const podWith = (value: string) => ({ spec: { containers: [{ name: "main", env: [{ name: "OVN_DB_IPS", value }] }] } });
const workload = (kind: string, name: string, addresses: string, type = "RollingUpdate") => ({
  kind,
  metadata: { name, namespace: "kube-system" },
  spec: { selector: { matchLabels: { app: name } }, template: podWith(addresses), updateStrategy: { type } },
  status: { currentNumberScheduled: 2, updatedNumberScheduled: 1 },
});
const list = (...items: object[]) => `echo '${JSON.stringify({ kind: "List", items })}'`;

async function clientsWith(strategy: string, mayReadAll: boolean) {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const usual = [workload("Deployment", "ovn-central", ""), workload("DaemonSet", "ovs-ovn", "b,c", strategy)];
  const all = list(...usual, workload("Deployment", "ovn-ic-controller", "a"));
  const script = `#!/bin/sh
case $* in
  *"pods --selector=app=ovs-ovn"*) ${list(podWith("b,c"), podWith("a,b"))} ;;
  *ovn-ic-controller*) ${mayReadAll ? all : "echo 'Error from server (Forbidden)' >&2; exit 1"} ;;
  *) ${list(...usual)} ;;
esac`;
  const kubectl = join(folder, "kubectl");
  writeFileSync(kubectl, script, { mode: 0o700 });
  return (await readWorkloadsAndAgents({ kubectl }))?.clients?.map(({ name, addresses }) => `${name}: ${addresses}`);
}

test("the interconnection's controller is a client too", async () => {
  expect(await clientsWith("RollingUpdate", true)).toEqual(["ovs-ovn: b,c", "ovn-ic-controller: a"]);
});

test("pods that no rollout replaces count with their own addresses, also with an older role", async () => {
  expect(await clientsWith("OnDelete", false)).toEqual(["ovs-ovn: b,c", "a running ovs-ovn pod: b"]);
});
