/** An imitation of the chart ovn of openstack-helm. It runs beside Kube-OVN, which the oracle expects to stay as it is. */
import { rmSync } from "node:fs";
import { KEYS, type Key } from "../lab/server.ts";
import { mustBeRefused } from "../lab/json-report.ts";
import { without } from "../lab/oracle/verdict.ts";
import { pace } from "../pace.ts";
import { claimTemplate, inNamespace, localVolume } from "./hosted.ts";
import type { KubernetesLab } from "./lab.ts";
import { IMAGE, type Manifest, manifest } from "./manifests.ts";
import { PodServer } from "./server.ts";
import type { Trial } from "./trial.ts";

const NAMESPACE = "openstack";
const RUN = "/run/openvswitch";
const WRITE_PAUSE_MS = 200;
const setOf = (key: Key): string => `ovn-ovsdb-${key}`;
const folderOf = (key: Key): string => `/var/lib/ovn/${setOf(key)}`;
const serversOf = (lab: KubernetesLab, key: Key): PodServer[] => lab.nodes.map((node) => new PodServer(node, key, RUN));

/** The lab has no DNS. So the pods keep the network of their nodes, and find each other in /etc/hosts. */
function podsOf({ nodes }: KubernetesLab, component: string, container: object, volumes: object[] = []): object {
  const labels = { release_group: "ovn", application: "ovn", component };
  const hostAliases = nodes.map(({ address }, index) => ({
    ip: address,
    hostnames: KEYS.map((key) => `${setOf(key)}-${index}.${setOf(key)}.${NAMESPACE}.svc.cluster.local`),
  }));
  const env = [{ name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }];
  const containers = [{ image: IMAGE, env, ...container }];
  const spec = { hostNetwork: true, hostAliases, containers, volumes };
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
}

function database(lab: KubernetesLab, key: Key): Manifest[] {
  const name = setOf(key);
  const volumeMounts = [
    { name: "run-openvswitch", mountPath: "/var/run/openvswitch" },
    { name: "run-openvswitch", mountPath: "/var/run/ovn" },
    // Southbound has the directory of Atmosphere's chart, which `init` must find.
    { name: "data", mountPath: key === "nb" ? "/var/lib/ovn" : "/etc/ovn" },
  ];
  const container = { name: "ovsdb", command: ["/kube-ovn/start-openstack.sh", key], volumeMounts };
  const spec = {
    ...podsOf(lab, name, container, [{ name: "run-openvswitch", hostPath: { path: RUN } }]),
    replicas: lab.nodes.length,
    serviceName: name,
    podManagementPolicy: "Parallel",
    volumeClaimTemplates: [claimTemplate("data")],
  };
  return [
    ...lab.nodes.map((node, index) => localVolume(NAMESPACE, `data-${name}-${index}`, node.name, folderOf(key))),
    inNamespace(NAMESPACE, manifest("apps/v1", "StatefulSet", name, { spec })),
  ];
}

async function install(lab: KubernetesLab): Promise<void> {
  const spec = podsOf(lab, "ovn-northd", { name: "northd", command: ["/kube-ovn/start-openstack.sh", "northd"] });
  await lab.apply([
    manifest("v1", "Namespace", NAMESPACE),
    ...KEYS.flatMap((key) => database(lab, key)),
    inNamespace(NAMESPACE, manifest("apps/v1", "Deployment", "ovn-northd", { spec })),
  ]);
  await lab.until("the servers of openstack-helm", async () => !(await serverIds(lab)).includes(undefined));
  await lab.until("its ovn-northd", async () => (await serversOf(lab, "sb")[0]?.select("SB_Global", []))?.length);
}

/** A server that is not connected has none. */
async function serverIds(lab: KubernetesLab): Promise<(string | undefined)[]> {
  const rows = await Promise.all(KEYS.flatMap((key) => serversOf(lab, key)).map((server) => server.row()));
  return rows.map((row) => (row?.connected ? row.sid : undefined));
}

async function podIds(lab: KubernetesLab): Promise<string[]> {
  const pods = (await lab.api.list("pods")).filter(({ metadata }) => metadata.name.startsWith("ovn-ovsdb-"));
  return pods.map(({ metadata }) => `${metadata.uid} ${metadata.deletionTimestamp}`);
}

async function restartUnderWrites(lab: KubernetesLab): Promise<void> {
  const [pods, ids, servers] = [await podIds(lab), await serverIds(lab), serversOf(lab, "nb")];
  const acknowledged: string[] = [];
  let isOver = false;
  const writers = servers.map(async (server) => {
    for (let number = 0; !isOver; number++) {
      const name = `${server.node.name}_${number}`;
      const write = server.transact([{ op: "insert", table: "Address_Set", row: { name } }]);
      await Promise.allSettled([write.then(() => acknowledged.push(name)), pace(WRITE_PAUSE_MS)]);
    }
  });
  await lab.operator.must("restart", "--yes").finally(() => {
    isOver = true;
    return Promise.all(writers);
  });
  lab.note(`${acknowledged.length} writes were acknowledged during the restart`);
  if (acknowledged.length === 0) throw new Error("no write was acknowledged during the restart");
  if (without(pods, await podIds(lab)).length < pods.length) throw new Error("a pod was not restarted");
  if ((await serverIds(lab)).join() !== ids.join()) throw new Error("a server has not come back with its id");
  for (const server of servers) {
    // A server answers this write only after it has applied all earlier ones.
    await server.transact([{ op: "insert", table: "Address_Set", row: { name: server.node.name } }]);
    const names = (await server.select("Address_Set", ["name"])).map((row) => String(row["name"]));
    const lost = without(acknowledged, names);
    if (lost.length > 0) throw new Error(`${server.title} lacks ${lost.length} acknowledged writes`);
  }
}

async function mustRefuse(lab: KubernetesLab, ...args: readonly string[]): Promise<void> {
  const state = async (): Promise<string> => [await podIds(lab), await serverIds(lab)].join();
  const before = await state();
  const ran = await lab.operator.ovnha([...args, "--yes", "--json"]);
  mustBeRefused(ran, "NO_COMMANDS", "openstack-helm");
  const hasActed = ran.kubectlCalls.some((call) =>
    /(^| )(delete|scale|apply|create|patch) /.test(call.split(" -- ")[0] ?? ""),
  );
  if (hasActed || (await state()) !== before) throw new Error(`ovnha ${args[0]} has changed a pod or a server`);
}

export const OPENSTACK_HELM: Trial = {
  about: "openstack-helm is found, backed up and restarted under writes; restore, replace and recover are refused",
  install,
  async act(lab) {
    const { operator } = lab;
    await operator.must("init", "--pod", `${NAMESPACE}/ovn-ovsdb-sb-1`);
    await operator.must("status");
    await operator.must("backup", "take", "--into", "backups");
    await operator.must("backup", "verify", "backups");
    await operator.must("doctor");
    await restartUnderWrites(lab);
    await operator.must("status");
    await mustRefuse(lab, "restore", "backups", "--work", "work", "--accept", "still-alive");
    await mustRefuse(lab, "replace", "ovn-ovsdb-nb-1", "--accept", "still-alive");
    rmSync(lab.node("master3").path(`${folderOf("nb")}/ovnnb_db.db`));
    await mustRefuse(lab, "recover");
  },
};
