/** A trial in which all masters are wiped at once, and the chart's keeper restores from the continuous backup. */
import assert from "node:assert/strict";
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { DATABASES, KEYS } from "../lab/server.ts";
import { cutPowerDuringWrites, mustHaveWrites, timedWrite } from "../lab/timed-writes.ts";
import { AGENTS, agentsOn } from "./agents.ts";
import { NAMESPACE } from "./api.ts";
import { mustLackNothing } from "./audit.ts";
import { firstBackupRemoved, helm, NODE, TIDY_MS } from "./chart.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { fetchPackage, IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";

const STREAMS = "/var/backups/ovnha/ovn-backups/continuous";
/** The values of docs/operate/install.md. */
const VALUES = [
  `image=${IMAGE}`,
  `hostPath.node=${NODE}`,
  "backups.continuous=true",
  "keeper.may={start,remove-ids,rejoin,hand-over,contain,rebuild,restore}",
  "keeper.evidenceSeconds=60",
];
/** Only the writes of this last period before the power cut may be lost. */
const LOSS_MS = 1_000;

export const KEEPER_RESTORES: Trial = {
  about: "clients write, all three masters are wiped, and the chart's keeper restores from the continuous backup",
  async install(lab) {
    await fetchPackage(lab);
    await helm(lab, "install", "ovnha", "deploy/chart", ...VALUES.flatMap((value) => ["--set", value]));
    await new KeeperPod(lab, NODE).says(/^idle/);
    await firstBackupRemoved(lab);
  },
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

async function loseAllMasters(lab: KubernetesLab, oracle: Oracle, keeper: KeeperPod): Promise<void> {
  // The backup's node loses power too. If the keeper saw a commit in the last unsynced moment, it must refuse to restore.
  // The cut therefore falls between two of its rounds.
  await keeper.nextRound();
  const ports = lab.acknowledged();
  const cut = await cutPowerDuringWrites(lab.server("master1", "nb"), lab.nodes, LOSS_MS);
  for (const { name } of lab.nodes) await lab.wipe(name);
  await Promise.all(lab.nodes.map((node) => node.powerOn()));
  lab.note("the power was cut, all masters are wiped, and all have booted");
  await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
  oracle.before();

  const result = await keeper.says(/^(done: .*restore|failed|stopped|needs-person)/, cut.atMs);
  assert.equal(result.name, "done", `the keeper has not restored: ${result.text}`);
  lab.note(await mustHaveWrites(lab.server("master1", "nb"), cut, ports));

  const complaints = await oracle.judge(TIDY_MS);
  assert.deepEqual(complaints, [], complaints.join("; "));
  await keeper.says(/^idle/, result.atMs);
  mustLackNothing(lab);
}

/** Waits until a new write is in the continuous backup of both databases, and returns its name. */
async function mustFollow(lab: KubernetesLab): Promise<string> {
  const { name } = await timedWrite(lab.server("master1", "nb"));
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
