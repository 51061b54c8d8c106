/** How long Kube-OVN cannot write after a power cut has wiped its masters, with the chart's default settings. */
import { installAsInGuide, KeeperPod, startKubernetes } from "@ovnha/testkit/kubernetes";
import type { Row } from "./support/table.ts";
import { compareOutages } from "./support/wipe-outage.ts";

/** The guide puts the keeper on this master, so it loses its power too. */
const NODE = "master3";

export async function run(): Promise<Row[]> {
  await using lab = await startKubernetes({ onLine: console.error });
  await installAsInGuide(lab);
  const keeper = new KeeperPod(lab, NODE);
  let wipedMs: number | undefined;
  const scale = (replicas: number): Promise<string> =>
    lab.kubectl("scale", "deployment/ovnha", `--replicas=${replicas}`);
  return await compareOutages({
    platform: "Kubernetes",
    northbound: lab.servers("nb"),
    async settle() {
      if (wipedMs !== undefined) await keeper.says(/^backed-up/, wipedMs);
      await lab.moreWrites(3);
    },
    async wipeAndBoot() {
      await Promise.all(lab.nodes.map((node) => node.powerOff()));
      for (const { name } of lab.nodes) await lab.wipe(name);
      wipedMs = Date.now();
      await Promise.all(lab.nodes.map((node) => node.powerOn()));
      lab.note(`the last master has booted at ${new Date().toISOString()}`);
    },
    async keepKeeperOut(isOut) {
      await scale(isOut ? 0 : 1);
    },
    recover: () => lab.operator.must("recover", "--namespace=kube-system", "--yes"),
  }).finally(() => lab.note(keeper.log));
}
