/** A trial that restores the files that `kubectl cp` has copied out of a member's pod. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import type { JudgedServer } from "../judge.ts";
import { without } from "../lab/oracle/verdict.ts";
import { loggedErrors, mustServe, recordRows, serverAt } from "../lab/restore-judge.ts";
import { KEYS, type Key } from "../lab/server.ts";
import { NAMESPACE } from "./api.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const SOURCE = "master2";

export const RESTORE_COPY: Trial = {
  about: "the files of master2 are copied with kubectl cp, and are restored over the running clusters",
  async act(lab, oracle) {
    await lab.operator.machine.powerOn();
    const saved = lab.acknowledged();
    // The controller's next write gives this member the time to store the earlier ones.
    await lab.moreWrites();
    const rows = await recordRows((key) => judged(lab, SOURCE, key));
    const copies = await Promise.all(KEYS.map((key) => copyFile(lab, key)));
    await lab.server("master1", "nb").transact([{ op: "insert", table: "Address_Set", row: { name: "after_copy" } }]);

    const servers = KEYS.flatMap((key) => lab.nodes.map(({ name }) => judged(lab, name, key)));
    const earlierErrors = await loggedErrors(servers);
    const options = ["--namespace", NAMESPACE, "--accept", "still-alive", "--yes"];
    const { code } = await lab.operator.ovnha(["restore", ...copies, ...options]);
    oracle.forgive(without(lab.acknowledged(), saved));
    await mustServe(servers, rows, earlierErrors);
    assert.equal(code, 0, `ovnha restore ended with exit code ${code}`);
    const later = await lab.server("master1", "nb").select("Address_Set", ["name"], "after_copy");
    assert.deepEqual(later, [], "a row from after the copy has survived the restore");
  },
};

/** The pod is looked up for each command, because a restore replaces it. */
function judged(lab: KubernetesLab, node: string, key: Key): JudgedServer {
  return serverAt(node, key, async (...command) =>
    lab.kubectl("exec", "--quiet", await podOn(lab, node), "--", ...command),
  );
}

async function podOn(lab: KubernetesLab, node: string): Promise<string> {
  const selectors = ["--selector=app=ovn-central", `--field-selector=spec.nodeName=${node},status.phase=Running`];
  return lab.kubectl("get", "pods", ...selectors, "--output=jsonpath={.items[0].metadata.name}");
}

/** Copies a database file to the operator's home directory, and returns its name. */
async function copyFile(lab: KubernetesLab, key: Key): Promise<string> {
  const { machine, home } = lab.operator;
  const name = `ovn${key}_db.db`;
  await machine.run("kubectl", "cp", `${NAMESPACE}/${await podOn(lab, SOURCE)}:/etc/ovn/${name}`, `${home}/${name}`);
  assert(!Number.isInteger(statSync(machine.path(`home/${name}`)).mtimeMs), `${name} has a rounded file time`);
  return name;
}
