/** Trials in which database files of 0 bytes keep the servers of their pods from starting. */
import assert from "node:assert/strict";
import { truncateSync } from "node:fs";
import { RECOVER } from "../lab/interruptions.ts";
import { KEYS, type Key } from "../lab/server.ts";
import { boot } from "./damage.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

async function emptyFiles(lab: KubernetesLab, keysOfNodes: Readonly<Record<string, readonly Key[]>>): Promise<void> {
  await Promise.all(lab.nodes.map((node) => node.powerOff()));
  for (const [name, keys] of Object.entries(keysOfNodes))
    for (const key of keys) truncateSync(lab.node(name).path(`${lab.hostFolder}/ovn${key}_db.db`));
  await boot(lab);
}

/** Each database has two intact files, but only master1's pod can start. */
export const EMPTY_FILES: Trial = {
  about: "after a power cut, Northbound's file on master2 and Southbound's on master3 have 0 bytes",
  damage: (lab) => emptyFiles(lab, { master2: ["nb"], master3: ["sb"] }),
};

export const NOTHING_LEFT: Trial = {
  about: "all files have 0 bytes, and there is no backup; the printed commands create empty databases",
  // No other trial may use a lab that has lost the site's rows.
  install: async () => {},
  damage: (lab) => emptyFiles(lab, { master1: KEYS, master2: KEYS, master3: KEYS }),
  async act(lab, oracle) {
    const { output } = await lab.operator.ovnha(["doctor"]);
    assert.match(output.replace(/\s+/g, " "), / Cause .*a database file is empty.* ovnha recover/i);
    const refusal = await lab.operator.ovnha(RECOVER);
    assert.notEqual(refusal.code, 0, "ovnha recover has not asked for consent");
    const flags = /^ +ovnha recover (--accept .*)/m.exec(refusal.output)?.[1];
    assert(flags !== undefined, "ovnha recover prints no command");
    await lab.operator.must(...RECOVER, ...flags.split(" "));
    for (const key of KEYS) await lab.pods.untilOn(lab.server("master3", key));
    await oracle.acceptNewCluster();
  },
};
