/** A trial on Kube-OVN with a single master, whose databases are standalone. */
import assert from "node:assert/strict";
import { existsSync, renameSync, rmSync } from "node:fs";
import { KEYS, type Key } from "../lab/server.ts";
import { runCommand } from "../processes.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const MASTER = "master1";
const OTHERS = ["master2", "master3"];
const ENDINGS = ["db", "hdr"];

export const ONE_MASTER: Trial = {
  about: "a single master stays standalone through a restore of one database, --rebuild-sb, and a wipe",
  // No other trial may use a lab whose workloads have changed.
  install: async () => {},
  async act(lab, oracle) {
    const { operator } = lab;
    await leaveOneMaster(lab);
    await operator.must("backup", "take", "--into", "backups");
    await operator.must("backup", "take", "--db", "nb", "--into", "north");

    for (const words of [["north"], ["backups", "--rebuild-sb"]]) {
      await lab.server(MASTER, "nb").transact([{ op: "insert", table: "Address_Set", row: { name: "later" } }]);
      await operator.must("restore", ...words, "--accept", "still-alive", "--yes");
      await mustBeRestored(lab);
    }

    // Nothing but NODE_IPS and the image says what to make of files without a manifest.
    const copies = KEYS.map((key) => `${key}.db`);
    await stopCentral(lab);
    for (const key of KEYS) await runCommand("cp", [fileOf(lab, key), operator.machine.path(`home/${key}.db`)]);
    for (const key of KEYS) rmSync(fileOf(lab, key));
    await operator.must("restore", ...copies, "--accept", "pair-apart", "--yes");
    await mustBeRestored(lab);

    await bringBackMasters(lab);
    oracle.forgive(lab.acknowledged());
    await oracle.acceptUpgrade();
  },
};

function fileOf(lab: KubernetesLab, key: Key, ending: string = "db"): string {
  return lab.node(MASTER).path(`${lab.hostFolder}/ovn${key}_db.${ending}`);
}

async function mustBeRestored(lab: KubernetesLab): Promise<void> {
  for (const key of KEYS)
    assert.equal((await lab.server(MASTER, key).row())?.model, "standalone", `the model of ${key}`);
  const north = lab.server(MASTER, "nb");
  assert.deepEqual(await north.select("Address_Set", ["name"], "later"), [], "a later row has survived the restore");
  assert.equal((await north.select("Logical_Switch", ["name"], "home-switch1")).length, 1, "the site's switch");
  await lab.moreWrites();
}

async function stopCentral(lab: KubernetesLab): Promise<void> {
  await lab.kubectl("scale", "deployment", "ovn-central", "--replicas=0");
  await lab.kubectl("wait", "pod", "--selector=app=ovn-central", "--for=delete", "--timeout=200s");
}

async function startCentral(lab: KubernetesLab, masters: readonly string[]): Promise<void> {
  const addresses = masters.map((name) => lab.node(name).address).join(",");
  await lab.kubectl("set", "env", "deployment/ovn-central", `NODE_IPS=${addresses}`);
  await lab.kubectl("scale", "deployment", "ovn-central", `--replicas=${masters.length}`);
  await lab.kubectl("rollout", "status", "deployment/ovn-central", "--timeout=280s");
  await lab.moreWrites();
}

/** Gives the first master the site's rows in standalone files, and sets its Raft files aside. */
async function leaveOneMaster(lab: KubernetesLab): Promise<void> {
  await stopCentral(lab);
  for (const key of KEYS) {
    for (const ending of ENDINGS) renameSync(fileOf(lab, key, ending), fileOf(lab, key, `${ending}-raft`));
    await runCommand("ovsdb-tool", ["cluster-to-standalone", fileOf(lab, key), fileOf(lab, key, "db-raft")]);
  }
  await lab.kubectl("label", "nodes", ...OTHERS, "kube-ovn/role-");
  await startCentral(lab, [MASTER]);
}

/** The oracle measures only clusters, so the trial ends with the lab's original ones. */
async function bringBackMasters(lab: KubernetesLab): Promise<void> {
  await stopCentral(lab);
  for (const key of KEYS) {
    assert(!existsSync(fileOf(lab, key, "hdr")), `${key} has been a cluster`);
    for (const ending of ENDINGS) renameSync(fileOf(lab, key, `${ending}-raft`), fileOf(lab, key, ending));
  }
  await lab.kubectl("label", "nodes", ...OTHERS, "kube-ovn/role=master");
  await startCentral(lab, [MASTER, ...OTHERS]);
}
