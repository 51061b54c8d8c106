/** Trials in which all masters are wiped, and the chart's keeper restores from the continuous backup. */
import { installAsInGuide } from "./guide.ts";
import assert from "node:assert/strict";
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { DATABASES, KEYS } from "../lab/server.ts";
import { cutPowerDuringWrites, mustHaveWrites, type PowerCut, timedWrite } from "../lab/timed-writes.ts";
import { AGENTS, agentsOn } from "./agents.ts";
import { NAMESPACE } from "./api.ts";
import { mustLackNothing } from "./audit.ts";
import { NODE, TIDY_MS } from "./chart.ts";
import { KeeperPod } from "./keeper-pod.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import type { PodServer } from "./server.ts";
import type { Trial } from "./trial.ts";

const STREAMS = "/var/backups/ovnha/ovn-backups/continuous";
/** Only the writes of this last period before the power cut may be lost. */
const LOSS_MS = 1_000;

export const KEEPER_RESTORES: Trial = {
  about: "clients write, all three masters are wiped, and the chart's keeper restores from the continuous backup",
  holdsRefill: true,
  install: installAsInGuide,
  async act(lab, oracle) {
    const keeper = new KeeperPod(lab, NODE);
    await lab.withoutApi(() => mustFollow(lab));
    await loseAllMasters(lab, oracle, keeper).finally(() => lab.note(keeper.log));
    const lastWrite = await mustFollow(lab);
    lab.note(await lab.kubectl("logs", "deployment/ovnha", "--container=continuous-backup"));
    const metrics = await lab.kubectl("exec", "deployment/ovnha", "--container=exporter", "--", "ovnha", "metrics");
    assert.equal(metrics.match(/^ovn_backup_continuous_lag_seconds\S+ \d/gm)?.length, KEYS.length, "no lag metric");
    await mustDownload(lab, lastWrite);
  },
};

export const KEEPER_REBOOTS_FIRST: Trial = {
  about: "the keeper's master is wiped first, and the others commit more; the keeper restores and reports the loss",
  holdsRefill: true,
  install: installAsInGuide,
  async act(lab, oracle) {
    const keeper = new KeeperPod(lab, NODE);
    const ports = lab.acknowledged();
    await mustFollow(lab);
    // In a real outage, a race decides whether the keeper sees commits that its backup lacks. Here it always does.
    await keeper.freezeBackup();
    await lab.moreWrites();
    await keeper.nextRound();
    await keeper.nextRound();
    await lab.wipe(NODE);
    await lab.moreWrites();
    await Promise.all(lab.nodes.map((each) => each.powerOff()));
    const cut = { writes: [], atMs: Date.now(), lossMs: 0 };
    await mustRestore(lab, oracle, keeper, cut, ports).finally(() => lab.note(keeper.log));
    assert.match(
      (await keeper.says(/^done: \(restore\)/)).text,
      /\d+ committed Raft/,
      "the keeper does not report the loss",
    );
  },
};

/** Wipes all masters during writes, and throws unless the keeper heals the site. */
export async function loseAllMasters(lab: KubernetesLab, oracle: Oracle, keeper: KeeperPod): Promise<void> {
  const ports = lab.acknowledged();
  await mustRestore(lab, oracle, keeper, await cutPowerDuringWrites(northbound(lab), lab.nodes, LOSS_MS), ports);
}

function northbound(lab: KubernetesLab): PodServer {
  return lab.servers("nb")[0] ?? assert.fail("all nodes are off");
}

/** Wipes and boots the masters after a power cut. The keeper must bring back `ports` and the writes before the cut. */
async function mustRestore(
  lab: KubernetesLab,
  oracle: Oracle,
  keeper: KeeperPod,
  cut: PowerCut,
  ports: readonly string[],
): Promise<void> {
  for (const { name } of lab.nodes) await lab.wipe(name);
  await Promise.all(lab.nodes.map((node) => node.powerOn()));
  lab.note("the power was cut, all masters are wiped, and all have booted");
  await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
  oracle.before();

  const result = await keeper.says(/^(done: \(restore\)|failed|stopped|needs-person)/, cut.atMs);
  assert.equal(result.name, "done", `the keeper has not restored: ${result.text}`);
  lab.note(await mustHaveWrites(northbound(lab), cut, ports));

  const complaints = await oracle.judge(TIDY_MS);
  assert.deepEqual(complaints, [], complaints.join("; "));
  await keeper.says(/^idle/, result.atMs);
  await keeper.says(/^backed-up/, result.atMs);
  mustLackNothing(lab);
}

/** Waits until a new write is in the continuous backup of both databases, and returns its name. */
async function mustFollow(lab: KubernetesLab): Promise<string> {
  const { name } = await timedWrite(northbound(lab));
  await lab.until("a write to reach the continuous backup", () => hasWrite(lab.node(NODE).path(STREAMS), name));
  lab.note("the continuous backup follows both databases");
  return name;
}

async function mustDownload(lab: KubernetesLab, name: string): Promise<void> {
  const { operator } = lab;
  const { output } = await operator.ovnha([
    "restore",
    "--namespace",
    NAMESPACE,
    "--accept",
    "still-alive",
    "--dry-run",
  ]);
  assert(hasWrite(operator.machine.path("home"), name), "restore has not downloaded the continuous backup");
  assert.match(output, /ovnha restore \S+\/continuous\//, "restore does not offer the continuous backup");
}

function hasWrite(directory: string, name: string): boolean {
  return KEYS.every((key) => recordsBelow(directory, DATABASES[key].name).includes(name));
}
