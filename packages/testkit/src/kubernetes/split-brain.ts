/** A split brain beside a working Southbound. One pod has both empty databases, so the keeper must stop it behind the fence. */
import { textOf } from "../processes.ts";
import { keeperLog, NODE } from "./chart.ts";
import { installChart, KeeperPod } from "./keeper-pod.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Machine } from "./machine.ts";
import type { Trial } from "./trial.ts";

function survivors(lab: KubernetesLab): Machine[] {
  return [lab.node("master2"), lab.node("master3")];
}

/** Without this partition, the start script would find the leader and join its cluster. */
async function partitionFirst(lab: KubernetesLab): Promise<void> {
  const { address } = lab.node("master1");
  const chain = (hook: string, side: string): string =>
    `chain ${hook} { type filter hook ${hook} priority 0; ip ${side} ${address} tcp dport 6641-6644 reject with tcp reset; }`;
  for (const node of survivors(lab))
    await node.run("nft", `table ip split { ${chain("input", "saddr")}; ${chain("output", "daddr")}; }`);
}

function countInLogs(lab: KubernetesLab, file: string, pattern: RegExp): number {
  return survivors(lab).flatMap((node) => textOf(node.path(`var/log/ovn/${file}`)).match(pattern) ?? []).length;
}

export const KEEPER_FENCES: Trial = {
  about:
    "master1 is wiped and bootstraps empty clusters behind a partition; the keeper fences Southbound, and repairs it",
  holdsRefill: true,
  install: async (lab) => void (await installChart(lab)),
  async damage(lab) {
    await new KeeperPod(lab, NODE).signal("STOP");
    await lab.wipe("master1");
    await partitionFirst(lab);
    await lab.node("master1").powerOn();
    await lab.until("an empty Southbound", async () => (await lab.server("master1", "sb").row())?.connected);
    await lab.moreWrites(2);
  },
  async act(lab) {
    const keeper = new KeeperPod(lab, NODE);
    const lockLosses = (): number => countInLogs(lab, "ovn-northd.log", /lock lost/g);
    const earlier = lockLosses();
    await keeper.signal("CONT");
    try {
      await keeper.says(/^done: \(contain\)/);
      if (lockLosses() === earlier) throw new Error("the active ovn-northd was not fenced");
      for (const node of survivors(lab)) await node.run("nft", "delete table ip split");
      const { atMs } = await keeper.says(/^done: \(rejoin\).*master1/);
      await keeper.says(/^idle/, atMs);
    } finally {
      lab.note(keeperLog(lab));
      lab.note(`the leader checker stole the lock ${countInLogs(lab, "checker-thefts", /"locked":true/g)} times`);
    }
  },
};
