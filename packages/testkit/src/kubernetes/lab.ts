/** A real Kubernetes of three nodes with an imitation of Kube-OVN, and two operators' machines. */
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { clusterFiles, FIRST_INDEX, recordOf } from "../lab/content.ts";
import { enter, type Hub, succeeded } from "../lab/hub.ts";
import { SITE } from "../lab/lab.ts";
import { runCommand, textOf } from "../processes.ts";
import { DATABASES, KEYS, type Key } from "../lab/server.ts";
import type { S3Server } from "../s3.ts";
import { startBucket } from "../lab/bucket.ts";
import { waitFor } from "../wait-for.ts";
import { Api, isReady, NAMESPACE } from "./api.ts";
import { addHandmadeRows } from "./handmade.ts";
import { hosted, hostedName } from "./hosted.ts";
import { LAB, Machine, startHub } from "./machine.ts";
import { MANAGER, underOperator } from "./managed.ts";
import { CNI_FOLDER, kubeOvn, type Manifest, manifest } from "./manifests.ts";
import { Operator } from "./operator.ts";
import { Pods } from "./pods.ts";
import { whyNoKubernetes } from "./programs.ts";
import { PodServer } from "./server.ts";
import { CONTROL_PLANE, type Settings, settingsOf, type Variant } from "./variants.ts";

export type KubernetesOptions = {
  readonly variants?: readonly Variant[];
  /** Tar files that every node imports, in the format of `docker save`. */
  readonly images?: readonly string[];
  /** Files with more objects. One with the kind and name of an object of the imitation replaces that. */
  readonly manifests?: readonly string[];
  /** Gets each line of the transcript at once. */
  readonly onLine?: ((line: string) => void) | undefined;
};

/** Most rows of a Kube-OVN site belong to the controller, which recreates them in an empty cluster. */
const PODS = 180;
const SWITCHES = 3;
const ELECTION_TIMER_MS = 5_000;
/** On a busy machine, a start takes several times as long as on an idle one. */
const PATIENCE_MS = 420_000;

export class KubernetesLab implements AsyncDisposable {
  readonly settings: Settings;
  /** Sorted by name, like NODE_IPS. A new lab has master1 to master3. */
  nodes: readonly Machine[];
  readonly operator: Operator;
  readonly colleague: Operator;
  readonly api: Api;
  readonly pods: Pods = new Pods(this);
  /** Where the nodes have the database files. */
  hostFolder: string;
  readonly #hub: Hub;
  readonly #options: KubernetesOptions;
  readonly #removed: Machine[] = [];
  readonly #lines: string[] = [];
  readonly #startMs = performance.now();
  #bucket: S3Server | undefined;

  constructor(hub: Hub, options: KubernetesOptions) {
    this.#hub = hub;
    this.#options = options;
    this.settings = settingsOf(options.variants ?? []);
    this.hostFolder = this.settings.hostFolder;
    const numbers = this.settings.isSingle ? [3] : [1, 2, 3];
    this.nodes = numbers.map((number) => new Machine(hub, "node", `master${number}`, number));
    this.operator = new Operator(hub, "operator", 1, (text) => this.note(text));
    this.colleague = new Operator(hub, "colleague", 2, (text) => this.note(text));
    this.api = new Api(`${hub.folder}/api.sock`);
  }

  /** What has happened so far, with all output of ovnha. */
  get transcript(): string {
    return this.#lines.join("\n");
  }

  /** The lab's files, as this process reaches them. */
  get folder(): string {
    return this.#hub.folder;
  }

  note(text: string): void {
    const line = `${((performance.now() - this.#startMs) / 1_000).toFixed(1).padStart(5)} ${text}`;
    this.#lines.push(line);
    this.#options.onLine?.(line);
  }

  node(name: string): Machine {
    const found = this.nodes.find((node) => node.name === name);
    if (found !== undefined) return found;
    throw new Error(`the lab has no node ${name}; it has ${this.nodes.map((node) => node.name).join(", ")}`);
  }

  /** Boots a node with a new address, empty disks and all images. Returns once it has registered, without any role label. */
  async addNode(name: string): Promise<Machine> {
    if (!/^master\d$/.test(name) || [...this.nodes, ...this.#removed].some((node) => node.name === name))
      throw new Error(`cannot add the node ${name}; choose an unused name from master0 to master9`);
    const node = new Machine(this.#hub, "node", name, Number(name.at(-1)));
    await node.powerOn();
    this.nodes = [...this.nodes, node].sort((a, b) => a.name.localeCompare(b.name));
    await this.until(`${name} to register`, () => this.api.get(`/api/v1/nodes/${name}`));
    this.note(`${name} has booted, with the address ${node.address}`);
    return node;
  }

  /** Cuts a node's power for good. Its Node object stays until someone deletes it. */
  async removeNode(name: string): Promise<void> {
    const node = this.node(name);
    await node.powerOff();
    this.nodes = this.nodes.filter((each) => each !== node);
    this.#removed.push(node);
    this.note(`${name} is gone`);
  }

  /** Runs kubectl in kube-system, and returns its output. The operators' count does not include it. */
  kubectl(...args: readonly string[]): Promise<string> {
    return this.#kubectl([`--namespace=${NAMESPACE}`, ...args], "");
  }

  async apply(objects: readonly Manifest[]): Promise<void> {
    const manager = `--field-manager=${this.settings.hasOperator ? MANAGER : "helm"}`;
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
    await this.#kubectl(["apply", "--server-side", manager, "--validate=false", "--filename=-"], list);
  }

  /** Resets all connections to the API server, and refuses new ones: those of operators, kubelets and the scheduler. */
  withoutApi(meanwhile: () => Promise<unknown>): Promise<void> {
    return this.#without("the API server", "ip daddr { 10.77.0.1, 10.78.0.1, 10.96.0.1 } tcp dport 443", meanwhile);
  }

  /** Resets all connections to the S3 server, and refuses new ones. */
  async withoutBucket(meanwhile: () => Promise<unknown>): Promise<void> {
    const { hostname, port } = new URL((await this.startBucket()).env.AWS_ENDPOINT_URL);
    await this.#without("the bucket", `ip daddr ${hostname} tcp dport ${port}`, meanwhile);
  }

  async #without(service: string, match: string, meanwhile: () => Promise<unknown>): Promise<void> {
    const nft = (rules: string): Promise<string> => succeeded(enter(this.#hub.pid, ["nft", "-f", "-"]), rules);
    const rule = `${match} reject with tcp reset`;
    await nft(`table ip lab {\nchain arriving {\ntype filter hook input priority 0\n${rule}\n}\n}\n`);
    this.note(`${service} is away`);
    await meanwhile();
    await nft("flush ruleset\n");
    this.note(`${service} is back`);
  }

  /** Cuts a node's power, and empties its folder of the databases. */
  async wipe(name: string): Promise<void> {
    await this.node(name).powerOff();
    empty(this.node(name).path(this.hostFolder));
  }

  /** The node then becomes NotReady, until a pod of kube-ovn-cni starts there or the file is put back. */
  emptyCniFolder(name: string): void {
    empty(this.node(name).path(CNI_FOLDER));
  }

  /** Returns the host of a node's Raft addresses, as its servers write it. */
  raftHost(node: Machine): string {
    return this.settings.isHosted ? hostedName(this.nodes.indexOf(node)) : `[${node.address}]`;
  }

  server(name: string, key: Key): PodServer {
    return new PodServer(this.node(name), key);
  }

  /** Returns the servers of the nodes that are on. */
  servers(key: Key): PodServer[] {
    return this.nodes.filter((node) => node.isOn).map((node) => new PodServer(node, key));
  }

  /** Gives each node the image of deploy/Dockerfile, made from the lab's base and `program`: by default, this working tree's. */
  async importOvnha(name: string, program: string = `${this.folder}/ovnha.mjs`): Promise<void> {
    copyFileSync(program, `${this.folder}/image-program.mjs`);
    copyFileSync(new URL("../../../cli/deploy/refill-cni.sh", import.meta.url), `${this.folder}/refill-cni.sh`);
    await succeeded(enter(this.#hub.pid, ["bash", `${LAB}/scripts/image.sh`, "ovnha", name]));
    const file = `${LAB}/images/ovnha.tar`;
    await Promise.all(this.nodes.map((node) => node.run("ctr", "--namespace=k8s.io", "images", "import", file)));
  }

  /** Returns the names of the controller's ports that were acknowledged: by a cluster with the site's content, or by another. */
  acknowledged(by: "site" | "other" = "site"): string[] {
    return [...this.#removed, ...this.nodes]
      .flatMap((node) => textOf(node.path("var/log/kube-ovn/writes")).split("\n"))
      .flatMap((line) => (line.endsWith(` ${by}`) ? line.split(" ", 1) : []));
  }

  /** Returns a line for each empty cluster that a start script has bootstrapped, such as "master1: nb at 12:00:00". */
  bootstraps(): string[] {
    return [...this.#removed, ...this.nodes].flatMap((node) =>
      (textOf(node.path("var/log/ovn/bootstraps")).match(/.+/g) ?? []).map((line) => `${node.name}: ${line}`),
    );
  }

  /** Waits until the controller has more acknowledgements. */
  async moreWrites(count = 1, by: "site" | "other" = "site"): Promise<void> {
    const wanted = this.acknowledged(by).length + count;
    await this.until(`the controller's acknowledgements (${by})`, () => this.acknowledged(by).length >= wanted);
  }

  until<T>(what: string, condition: () => T | Promise<T>): Promise<NonNullable<T>> {
    return waitFor(condition, { what, deadlineMs: PATIENCE_MS, pauseMs: () => 500 });
  }

  /** Starts an S3 server that every machine reaches, once. It ends with the lab. */
  async startBucket(): Promise<S3Server> {
    this.#bucket ??= await startBucket(this.#hub);
    return this.#bucket;
  }

  /** Copies the transcript, the logs, the databases, the operators' files and the state of all objects. */
  async copyTo(folder: string): Promise<void> {
    const copy = (from: string, to: string): void => {
      if (existsSync(from)) cpSync(from, join(folder, to), { recursive: true, verbatimSymlinks: true });
    };
    for (const node of [...this.#removed, ...this.nodes])
      for (const part of ["var/log", this.hostFolder]) copy(node.path(part), join(node.name, part));
    for (const { machine } of [this.operator, this.colleague]) copy(machine.path("home"), machine.name);
    copy(`${this.folder}/log`, "log");
    writeFileSync(join(folder, "transcript.txt"), `${this.transcript}\n`);
    writeFileSync(join(folder, "objects.yaml"), await this.kubectl("get", "nodes,all,events", "--output=yaml"));
  }

  async start(): Promise<void> {
    for (const [index, image] of (this.#options.images ?? []).entries())
      copyFileSync(image, `${this.folder}/images/more-${index}.tar`);
    for (const operator of [this.operator, this.colleague]) operator.forget();
    await this.until("the API server", async () => (await this.api.list("serviceaccounts")) !== undefined);
    this.note("the API server answers");
    await Promise.all(this.nodes.map((node) => node.powerOn()));
    await this.#writeFiles(await this.#objects());
    await this.until("the nodes", async () => (await this.api.list("nodes")).length === this.nodes.length);
    const [key, value] = this.settings.masterLabel;
    const labels = Object.entries({ [CONTROL_PLANE]: "", [key]: value }).map((pair) => pair.join("="));
    await this.kubectl("label", "nodes", "--all", ...labels);
    await this.pods.reset("app", PODS);
    await this.installKubeOvn();
    await this.until("all nodes and pods to be Ready", async () => (await this.notReady()).length === 0);
    await addHandmadeRows(this.server("master3", "nb"));
    for (const server of this.servers("sb")) await this.pods.untilOn(server);
    await this.moreWrites();
    this.note("Kube-OVN is ready");
  }

  /** Applies Kube-OVN's objects, and does not wait for its pods. */
  async installKubeOvn(): Promise<void> {
    const objects = await this.#objects();
    if (this.settings.isHosted) await this.apply(hosted(objects, this.nodes, this.hostFolder));
    else await this.apply(this.settings.hasOperator ? await underOperator(this, objects) : objects);
    this.note("Kube-OVN's manifests are applied");
  }

  /** Deletes Kube-OVN's workloads, and then empties the database directory of every node. */
  async uninstallKubeOvn(): Promise<void> {
    const workloads = (await this.#objects()).filter(({ apiVersion }) => apiVersion === "apps/v1");
    const names = workloads.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    await this.kubectl("delete", ...names, "--cascade=foreground");
    for (const node of this.nodes) empty(node.path(this.hostFolder));
    this.note("Kube-OVN is removed, and its database directories are empty");
  }

  /** Returns a sentence for each node that is on and not Ready, and for each workload with too few Ready pods on such nodes. */
  async notReady(): Promise<string[]> {
    const [nodes = [], pods = [], ...workloads] = await Promise.all(
      (["nodes", "pods", "deployments", "statefulsets", "daemonsets"] as const).map((kind) => this.api.list(kind)),
    );
    const on = this.nodes.filter((node) => node.isOn).map(({ name }) => name);
    const late = nodes.filter((node) => on.includes(node.metadata.name) && !isReady(node));
    const lacking = workloads.flat().flatMap(({ metadata: { name }, spec }) => {
      const own = pods.filter((pod) => workloadOf(pod.metadata.ownerReferences?.[0]) === name);
      const count = own.filter((pod) => isReady(pod) && on.includes(pod.spec?.nodeName ?? "")).length;
      // The pod of a Deployment stays on a node that is off for five minutes, or for ever.
      const stranded = own.filter((pod) => this.nodes.some((node) => !node.isOn && node.name === pod.spec?.nodeName));
      const wanted = Math.min(on.length, (spec?.replicas ?? this.nodes.length) - stranded.length);
      return count < wanted ? [`${name} has ${count} of ${wanted} pods Ready`] : [];
    });
    return [...late.map(({ metadata }) => `the node ${metadata.name} is not Ready`), ...lacking];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.nodes, this.operator.machine, this.colleague.machine].map((each) => each.powerOff()));
    await this.#bucket?.[Symbol.asyncDispose]();
    await this.#hub.end();
  }

  #kubectl(args: readonly string[], input: string): Promise<string> {
    const own = [`--kubeconfig=${LAB}/pki/inside.conf`, `--cache-dir=${LAB}/cache`];
    return succeeded(enter(this.#hub.pid, ["timeout", "300", "kubectl", ...own, ...args]), input);
  }

  async #objects(): Promise<Manifest[]> {
    const addresses = this.nodes.map(({ address }) => address);
    const objects = kubeOvn(this.settings, { list: addresses.join(","), count: addresses.length });
    if (this.settings.hasTls) {
      const read = (name: string): string => readFileSync(`${this.folder}/pki/${name}`, "base64");
      const data = { cacert: read("ovn-ca.crt"), cert: read("ovn.crt"), key: read("ovn.key") };
      objects.unshift(manifest("v1", "Secret", "kube-ovn-tls", { data }));
    }
    for (const file of this.#options.manifests ?? []) {
      const asJson = ["create", "--dry-run=client", "--validate=false", "--output=json", `--filename=${resolve(file)}`];
      // kubectl prints one object after the other, each with its last brace at the start of a line.
      objects.push(...(await this.kubectl(...asJson)).split(/(?<=^\})\n(?=\{)/m).map((text) => JSON.parse(text)));
    }
    return [...new Map(objects.map((each) => [`${each.kind}/${each.metadata.name}`, each])).values()];
  }

  /** Gives each node the files of a site that has run for a while, with the schemas of the image that ovn-central has. */
  async #writeFiles(objects: readonly Manifest[]): Promise<void> {
    const pod = objects.find(({ metadata, spec }) => metadata.name === "ovn-central" && spec?.template)?.spec?.template;
    const container = pod?.spec.containers[0];
    const volume = container?.volumeMounts?.find(({ mountPath }) => mountPath === "/etc/ovn")?.name;
    const folder = pod?.spec.volumes?.find(({ name }) => name === volume)?.hostPath?.path;
    if (container === undefined || folder === undefined)
      throw new Error("the manifests' ovn-central has no folder of the host at /etc/ovn; the lab needs one");
    this.hostFolder = folder;
    const node = this.node("master3");
    const ctr = ["ctr", "--namespace=k8s.io", "images"];
    await node.run("mkdir", "/run/image");
    await node.run(...ctr, "mount", container.image, "/run/image");
    const scheme = container.env?.some(({ name, value }) => name === "ENABLE_SSL" && value === "true") ? "ssl" : "tcp";
    for (const key of KEYS) {
      const schemaText = readFileSync(node.livePath(`/run/image/usr/share/ovn/ovn-${key}.ovsschema`), "utf8");
      const raftAddresses = this.nodes.map((node) => `${scheme}:${this.raftHost(node)}:${DATABASES[key].raftPort}`);
      const cluster = { key, schemaText, raftAddresses, timerMs: ELECTION_TIMER_MS, site: SITE, switches: SWITCHES };
      // The start script takes a file without a log entry for damaged.
      const texts = clusterFiles(cluster).map((header) => header + recordOf({ term: 1, index: FIRST_INDEX + 1 }));
      for (const [index, node] of this.nodes.entries()) {
        mkdirSync(node.path(folder), { recursive: true });
        const file = node.path(`${folder}/ovn${key}_db.db`);
        writeFileSync(file, texts[index] ?? "", { mode: 0o600 });
        if (this.settings.isSingle) await makeStandalone(file);
      }
    }
    await node.run(...ctr, "unmount", "/run/image");
    if (this.settings.hasOperator)
      for (const node of this.nodes)
        copyFileSync(`${this.folder}/image/01-kube-ovn.conflist`, node.path(`${CNI_FOLDER}/10-primary.conflist`));
  }
}

async function makeStandalone(file: string): Promise<void> {
  await runCommand("ovsdb-tool", ["cluster-to-standalone", `${file}.new`, file]);
  renameSync(`${file}.new`, file);
}

function empty(folder: string): void {
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true });
}

/** Returns the name of the Deployment or DaemonSet that a pod with this owner belongs to. */
export function workloadOf(owner: { readonly kind: string; readonly name: string } | undefined): string | undefined {
  return owner?.kind === "ReplicaSet" ? owner.name.replace(/-[^-]*$/, "") : owner?.name;
}

/** Starts a healthy site. Any number of labs can run side by side. Check `canKubernetes()` first. */
export async function startKubernetes(options: KubernetesOptions = {}): Promise<KubernetesLab> {
  const why = whyNoKubernetes();
  if (why !== undefined) throw new Error(why);
  const lab = new KubernetesLab(await startHub(), options);
  try {
    await lab.start();
    return lab;
  } catch (error) {
    await lab[Symbol.asyncDispose]();
    throw error;
  }
}
