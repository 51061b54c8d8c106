/** Trials in which most or all masters are wiped under the guide's installation. The disk guard must leave the controller nothing to refill. */
import assert from "node:assert/strict";
import { KEYS } from "../lab/server.ts";
import { cutPowerDuringWrites, mustHaveWrites, type PowerCut } from "../lab/timed-writes.ts";
import { textOf } from "../processes.ts";
import { mustLackNothing } from "./audit.ts";
import { NODE, TIDY_MS } from "./chart.ts";
import { boot } from "./damage.ts";
import { installAsInGuide } from "./guide.ts";
import { KeeperPod } from "./keeper-pod.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Machine } from "./machine.ts";
import type { Oracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";

/** Only the writes of this last period before the power cut may be lost. */
const LOSS_MS = 1_000;
export const OUTAGE_PODS = 10;
const VERDICT = /^(done: \((restore|rebuild)\)|refused|failed|stopped|needs-person)/;

/** Wipes masters during writes. It may leave some of them off. */
type Wipe = (lab: KubernetesLab) => Promise<PowerCut>;

export const REFILL: Readonly<Record<string, Trial>> = {
  "refill-two": trialOf("two masters are wiped", (lab, oracle) => mustHeal(lab, oracle, wipeTwo)),
  "refill-in-turn": trialOf("all masters are wiped one after another", (lab, oracle) =>
    mustHeal(lab, oracle, wipeInTurn),
  ),
  "refill-at-once": trialOf("all masters are wiped at once", (lab, oracle) => mustHeal(lab, oracle, wipeAtOnce)),
  "refill-split": {
    ...trialOf("all masters with split containers are wiped at once", (lab, oracle) =>
      mustHeal(lab, oracle, wipeAtOnce),
    ),
    variants: ["split"],
  },
  "refill-single": {
    ...trialOf("the only master is wiped", (lab, oracle) => mustHeal(lab, oracle, wipeAtOnce)),
    variants: ["single"],
  },
  "refill-twice": trialOf("all masters are wiped twice in a day", async (lab, oracle) => {
    await mustHeal(lab, oracle, wipeAtOnce);
    await mustHeal(lab, oracle, wipeAtOnce);
  }),
  "refill-late-mount": trialOf("all masters boot before their bind mounts exist", mustAwaitMounts),
};

function trialOf(fault: string, outages: (lab: KubernetesLab, oracle: Oracle) => Promise<void>): Trial {
  return {
    about: `${fault}; the guide's installation heals the site, and no empty cluster ever serves`,
    install: installAsInGuide,
    async act(lab, oracle) {
      const failure = await outages(lab, oracle).then(
        () => [],
        (error: Error) => [error.message.split("\n", 1)[0]],
      );
      lab.note(new KeeperPod(lab, NODE).log);
      const complaints = [...failure, ...oracle.emptyClusters()];
      assert.deepEqual(complaints, [], complaints.join("; "));
      mustLackNothing(lab);
    },
  };
}

async function wipeAtOnce(lab: KubernetesLab): Promise<PowerCut> {
  const cut = await cutPowerDuringWrites(lab.server(NODE, "nb"), lab.nodes, LOSS_MS);
  for (const { name } of lab.nodes) await lab.wipe(name);
  return cut;
}

async function wipeTwo(lab: KubernetesLab): Promise<PowerCut> {
  const cut = await cutPowerDuringWrites(lab.server(NODE, "nb"), lab.nodes, LOSS_MS);
  for (const name of ["master1", "master2"]) await lab.wipe(name);
  return cut;
}

/** A rolling reboot that does not wait for the databases. No master boots while a leader could give it the data back. */
async function wipeInTurn(lab: KubernetesLab): Promise<PowerCut> {
  const survivor = lab.server("master3", "nb");
  const cut = await cutPowerDuringWrites(survivor, [lab.node("master1")], LOSS_MS);
  await lab.wipe("master1");
  await lab.moreWrites();
  await lab.wipe("master2");
  await lab.until("the quorum to be lost", async () => (await survivor.row())?.connected === false);
  await boot(lab, [lab.node("master1")]);
  await lab.wipe("master3");
  await boot(lab, [lab.node("master2")]);
  return cut;
}

/** Throws unless the keeper brings back the site's rows, and the pods that were created during the outage get their ports. */
async function mustHeal(lab: KubernetesLab, oracle: Oracle, wipe: Wipe): Promise<void> {
  const keeper = new KeeperPod(lab, NODE);
  await keeper.knowsGuard();
  const ports = lab.acknowledged();
  const cut = await wipe(lab);
  const wipedMs = Date.now();
  await lab.pods.create(`outage-${wipedMs}`, OUTAGE_PODS);
  await boot(lab);
  lab.note(`the masters have booted, and ${OUTAGE_PODS} new pods need ports`);
  oracle.before();

  const verdict = await keeper.says(VERDICT, wipedMs);
  assert.equal(verdict.name, "done", `the keeper has not healed the site, but says "${verdict.name}: ${verdict.text}"`);
  lab.note(await mustHaveWrites(lab.server(NODE, "nb"), cut, ports));

  const complaints = await oracle.judge(TIDY_MS);
  assert.deepEqual(complaints, [], complaints.join("; "));
  await keeper.says(/^idle/, verdict.atMs);
  // A standalone database gets no new cluster ID, so its earlier backups still protect it.
  if (lab.settings.isSingle) await lab.operator.must("protect", "--check", "--namespace=kube-system");
  else await keeper.says(/^backed-up/, verdict.atMs);
}

/** The guards block every master, but that proves no wipe. The original clusters must come back with the mounts. */
async function mustAwaitMounts(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  const keeper = new KeeperPod(lab, NODE);
  const bootAfter = async (change: (node: Machine) => Promise<void>): Promise<void> => {
    await Promise.all(lab.nodes.map((node) => node.powerOff()));
    await Promise.all(lab.nodes.map(change));
    await boot(lab);
  };
  const coveredMs = Date.now();
  await bootAfter((node) => node.cover(lab.hostFolder));
  const isBlocked = (node: Machine): boolean =>
    KEYS.every((key) => textOf(node.path(`${lab.hostFolder}/.ovnha-guard-${key}`)).includes("verdict wiped"));
  await lab.until("the guards to block every master", () => lab.nodes.every(isBlocked));
  await keeper.says(/^(acting|(waiting|needs-person): \(same-file-systems\))/, coveredMs);

  await bootAfter((node) => node.uncover(lab.hostFolder));
  const mountedMs = Date.now();
  oracle.before();
  assert.deepEqual(await oracle.judge(TIDY_MS), []);
  await keeper.says(/^idle/, mountedMs);
  assert.doesNotMatch(keeper.log, /acting: /, "the keeper has not waited for the mounts");
}
