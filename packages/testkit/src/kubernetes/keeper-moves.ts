/** Trials in which all masters are wiped, and ovnha's new pod has neither saved state nor local backups. */
import assert from "node:assert/strict";
import { assignments, OFFSITE_LOSS_MS } from "../lab/bucket.ts";
import { KEYS } from "../lab/server.ts";
import { cutPowerDuringWrites, mustHaveWrites } from "../lab/timed-writes.ts";
import { AGENTS, agentsOn } from "./agents.ts";
import { NAMESPACE } from "./api.ts";
import { mustLackNothing } from "./audit.ts";
import { TIDY_MS } from "./chart.ts";
import { temporaryPodsRemoved } from "./guide.ts";
import { KeeperPod } from "./keeper-pod.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import { OUTAGE_PODS } from "./refill.ts";
import { CHECK, installOnAnyNode, nodeOf } from "./replace-masters.ts";
import type { Trial } from "./trial.ts";

type Event = { readonly type: string; readonly reason: string; readonly message: string };
type Listed = { readonly manifest: { readonly cluster: { readonly cid: string } }; readonly verified?: object };

/** Runs from the power cut until the keeper can begin its restore. It must call `boot`. */
type Outage = (lab: KubernetesLab, keeper: KeeperPod, boot: () => Promise<void>) => Promise<void>;

export const KEEPER_MOVES: Readonly<Record<string, Trial>> = {
  "keeper-moves": {
    about: "all masters are wiped, and ovnha's pod moves to an unused node; the keeper restores from the bucket",
    holdsRefill: true,
    install,
    act: (lab, oracle) => mustHeal(lab, oracle, (_lab, _keeper, boot) => boot()),
  },
  "keeper-moves-offline": {
    about: "as keeper-moves, but the bucket is unreachable; the keeper alerts, and restores when the bucket returns",
    holdsRefill: true,
    install,
    act: (lab, oracle) => mustHeal(lab, oracle, mustAlertWithoutBucket),
  },
  "refill-moves": {
    about: "as keeper-moves, but with the disk guard and a controller that refills; no empty cluster ever serves",
    async install(lab) {
      await install(lab, "diskGuard.enabled=true");
      await temporaryPodsRemoved(lab);
    },
    async act(lab, oracle) {
      await mustHeal(lab, oracle, async (_lab, _keeper, boot) => {
        await lab.pods.create("outage", OUTAGE_PODS);
        await boot();
      });
      assert.deepEqual(oracle.emptyClusters(), []);
    },
  },
};

async function install(lab: KubernetesLab, ...values: readonly string[]): Promise<void> {
  await installOnAnyNode(lab, ...values);
  await lab.until("the first installation to be protected", async () => (await lab.operator.ovnha(CHECK)).code === 0);
  lab.colleague.variables = assignments((await lab.startBucket()).env);
}

async function mustHeal(lab: KubernetesLab, oracle: Oracle, outage: Outage): Promise<void> {
  const northbound = lab.server("master1", "nb");
  const original = await clusterIds(lab);
  const oldNode = await nodeOf(lab, "ovnha");
  const ports = lab.acknowledged();
  const cut = await cutPowerDuringWrites(northbound, lab.nodes, OFFSITE_LOSS_MS);
  for (const { name } of lab.nodes) await lab.wipe(name);
  const keeper = new KeeperPod(lab, await movePod(lab, oldNode));
  try {
    await outage(lab, keeper, () => boot(lab, oracle));
    const result = await keeper.says(/^(done: \(restore\)|failed|stopped|idle)/);
    assert.equal(result.name, "done", `the keeper has not healed the site, but says "${result.name}: ${result.text}"`);
    lab.note(await mustHaveWrites(northbound, cut, ports));
    await mustHaveFullBackups(lab, original);
    await warningEvent(lab, "DataLost");
  } finally {
    lab.note(keeper.log);
    lab.note(await lab.kubectl("get", "events", "--field-selector=source=ovnha-keeper"));
  }
  const complaints = await oracle.judge(TIDY_MS);
  assert.deepEqual(complaints, [], complaints.join("; "));
  mustLackNothing(lab);
}

function mustAlertWithoutBucket(lab: KubernetesLab, keeper: KeeperPod, boot: () => Promise<void>): Promise<void> {
  return lab.withoutBucket(async () => {
    await boot();
    await lab.moreWrites(1, "other");
    assert.equal((await keeper.says(/^(needs-person|idle)/)).name, "needs-person", "the keeper has not alerted");
    await warningEvent(lab, "NeedsPerson");
    assert.notEqual((await lab.operator.ovnha(CHECK)).code, 0, "protect --check accepts the empty cluster");
  });
}

/** Replaces ovnha's pod while all nodes are off, as a graceful node shutdown does. Returns the node of the new pod. */
async function movePod(lab: KubernetesLab, oldNode: string): Promise<string> {
  await lab.kubectl("cordon", oldNode);
  await lab.kubectl("delete", "pod", "--selector=app=ovnha", "--force");
  const node = await lab.until("ovnha's new pod to be scheduled", async () => {
    const pods = await lab.api.list("pods");
    return pods.find(({ metadata }) => metadata.labels?.["app"] === "ovnha")?.spec?.nodeName;
  });
  await lab.kubectl("uncordon", oldNode);
  assert.notEqual(node, oldNode, "the pod has not moved");
  lab.note(`all masters are wiped, and ovnha's pod has moved from ${oldNode} to ${node}`);
  return node;
}

async function boot(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  await Promise.all(lab.nodes.map((node) => node.powerOn()));
  await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
  oracle.before();
}

/** Waits until the bucket has verified backups of the restored clusters. It must have none of the empty ones. */
async function mustHaveFullBackups(lab: KubernetesLab, original: readonly string[]): Promise<void> {
  const restored = await clusterIds(lab);
  const verified = await lab.until("a full backup of the restored clusters in the bucket", async () => {
    const ids = await verifiedClusterIds(lab);
    return restored.every((id) => ids.includes(id)) ? ids : undefined;
  });
  const others = verified.filter((id) => !original.includes(id) && !restored.includes(id));
  assert.deepEqual(others, [], "a backup of the empty cluster is listed as verified");
}

async function verifiedClusterIds(lab: KubernetesLab): Promise<string[]> {
  const { bucket } = await lab.startBucket();
  const { output } = await lab.colleague.ovnha(["backup", "list", `s3://${bucket}/site`, "--json"]);
  const backups: readonly Listed[] = JSON.parse(output.slice(output.indexOf("{"))).backups;
  return backups.filter(({ verified }) => verified !== undefined).map(({ manifest }) => manifest.cluster.cid);
}

function clusterIds(lab: KubernetesLab): Promise<string[]> {
  return Promise.all(
    KEYS.map((key) => lab.until(`the cluster ID of ${key}`, async () => (await lab.server("master1", key).row())?.cid)),
  );
}

function warningEvent(lab: KubernetesLab, reason: string): Promise<Event> {
  return lab.until(`a Warning Event with the reason ${reason}`, async () => {
    const { items } = (await lab.api.get(`/api/v1/namespaces/${NAMESPACE}/events`)) as { items: Event[] };
    return items.find((event) => event.type === "Warning" && event.reason === reason);
  });
}
