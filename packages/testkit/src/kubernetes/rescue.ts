/** A trial in which every master loses its files, so the recent writes survive only in the copy that the keeper has saved. */
import assert from "node:assert/strict";
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { without } from "../lab/oracle/verdict.ts";
import { DATABASES } from "../lab/server.ts";
import { AGENTS, agentsOn } from "./agents.ts";
import { mustLackNothing } from "./audit.ts";
import { NODE, TIDY_MS } from "./chart.ts";
import { installChart, KeeperPod } from "./keeper-pod.ts";
import { BACKUPS } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";

/** How many rounds the outage lasts after the alert, to give the keeper a chance to repeat it. */
const ROUNDS_AFTER_ALERT = 3;

export const RESCUE: Trial = {
  about: "the masters are wiped one after another; the chart's keeper saves the last file, and restore uses that copy",
  holdsRefill: true,
  install: async (lab) => void (await installChart(lab)),
  act(lab, oracle) {
    const keeper = new KeeperPod(lab, NODE);
    return loseAllAndRestore(lab, oracle, keeper).finally(() => lab.note(keeper.log));
  },
};

async function loseAllAndRestore(lab: KubernetesLab, oracle: Oracle, keeper: KeeperPod): Promise<void> {
  await lab.moreWrites(2);
  const writes = lab.acknowledged();
  const backups = recordsBelow(lab.node(NODE).path(BACKUPS), DATABASES.nb.name);
  assert(backups !== "" && writes.some((name) => !backups.includes(name)), "no write is newer than a regular backup");

  await wipeTwo(lab);
  const first = await keeper.says(/^(rescued|needs-person|acting: \(rebuild\))/);
  assert.equal(first.name, "rescued", "the keeper did not save the surviving file");
  await keeper.says(/^done: \(contain\)/);
  await lab.wipe("master3");
  const wipedMs = Date.now();
  await lab.node("master3").powerOn();
  lab.note("master3 is wiped too, and has booted");
  await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
  oracle.before();

  const alert = await keeper.says(/^needs-person/, wipedMs);
  for (let round = 0; round < ROUNDS_AFTER_ALERT; round++) await keeper.nextRound();
  const [, advised] = /ovnha (restore.*)$/.exec(alert.text) ?? [];
  assert(advised !== undefined, "the keeper did not advise a restore");
  await lab.operator.must(...advised.split(" "), "--yes");
  const ports = await lab.server("master1", "nb").select("Logical_Switch_Port", ["name"]);
  const lost = without(
    writes,
    ports.map((row) => String(row["name"])),
  );
  assert.deepEqual(lost, [], `${lost.length} writes from before the first wipe are lost`);

  await keeper.says(/^idle/, alert.atMs);
  const alerts = keeper.events.filter(({ atMs, name }) => atMs >= wipedMs && name === "needs-person");
  assert.equal(alerts.length, 1, `the keeper reported one outage ${alerts.length} times`);
  const complaints = await oracle.judge(TIDY_MS);
  assert.deepEqual(complaints, [], complaints.join("; "));
  mustLackNothing(lab);
}

/** Wipes master1 and then master2. They boot when no leader is left, because they would otherwise join and get the data back. */
async function wipeTwo(lab: KubernetesLab): Promise<void> {
  await lab.wipe("master1");
  await lab.moreWrites();
  await lab.wipe("master2");
  await lab.until("the quorum to be lost", async () => (await lab.server("master3", "nb").row())?.connected === false);
  await Promise.all(lab.nodes.map((node) => node.powerOn()));
  lab.note("master1 and master2 are wiped, and have booted");
}
