/** Judges a site in Kubernetes. It speaks raw JSON-RPC, reads the API and the nodes' files, and uses no code of the product. */
import { textOf } from "../processes.ts";
import { type Bindings, bindingsOn, erasureOf } from "../lab/oracle/bindings.ts";
import { configurationOf, recordsBelow, rowsOn } from "../lab/oracle/evidence.ts";
import { DATABASES, KEYS, type Key } from "../lab/server.ts";
import { waitFor } from "../wait-for.ts";
import { agentsOn, flowsOn } from "./agents.ts";
import { handmadeRowsOn } from "./handmade.ts";
import type { KubernetesLab } from "./lab.ts";
import type { PodServer } from "./server.ts";
import { shapeOf } from "./shape.ts";
import { without } from "../lab/oracle/verdict.ts";

/** Probes run every 15 s, and ovn-northd and ovn-controller pause for up to 8 s between their attempts to connect. */
const PATIENCE_MS = 90_000;
const SHOWN = 3;

/** Returns one complaint about all of these, or none if there are none. */
function about(what: string, all: readonly string[]): string[] {
  const more = all.length > SHOWN ? `, and ${all.length - SHOWN} more` : "";
  return all.length === 0 ? [] : [`${what}: ${all.slice(0, SHOWN).join("; ")}${more}`];
}

/** The controller adds ports to this switch all the time. The ports themselves are compared. */
const POD_SWITCH = /^Logical_Switch .*"ovn-default"/;
/** A node that is added later binds its port. */
const UNBOUND_NODE_PORT = /^Port_Binding .*"node-master.*\["set",\[\]\]\]$/;

/** The keeper reads the disks through these for as long as its alert lasts. */
const DISK_READER = /^(jobs|pod) ovnha-files-/;

async function stableRowsOn(server: PodServer): Promise<string[]> {
  const rows = (await rowsOn(server)).filter((row) => !POD_SWITCH.test(row) && !UNBOUND_NODE_PORT.test(row));
  return server.key === "nb" ? [...(await handmadeRowsOn(server)), ...rows] : rows;
}

export class Oracle {
  readonly #lab: KubernetesLab;
  #rows: Readonly<Record<Key, readonly string[]>>;
  #bindings: Bindings;
  #shape: readonly string[];
  /** Every node has the same kinds of flows. */
  #flows: readonly string[];
  /** The cluster whose acknowledged writes are required. */
  #writer: "site" | "other" = "site";
  readonly #forgiven = new Set<string>();
  #agents: readonly string[] = [];
  /** What empty clusters had done before this oracle started. */
  readonly #earlier: { readonly bootstraps: readonly string[]; readonly writes: readonly string[] };

  constructor(
    lab: KubernetesLab,
    rows: Readonly<Record<Key, readonly string[]>>,
    bindings: Bindings,
    shape: readonly string[],
    flows: readonly string[],
  ) {
    this.#lab = lab;
    this.#rows = rows;
    this.#bindings = bindings;
    this.#shape = shape;
    this.#flows = flows;
    this.#earlier = { bootstraps: lab.bootstraps(), writes: lab.acknowledged("other") };
  }

  /** Call it after the damage. From now on no agent may restart, and a write that any file still has may not be lost. */
  before(): void {
    const { nodes, hostFolder, operator } = this.#lab;
    const acknowledged = this.#lab.acknowledged();
    const folders = [...nodes.map((node) => node.path(hostFolder)), operator.machine.path("home")];
    const stored = folders.flatMap((each) => recordsBelow(each, DATABASES.nb.name).match(/pod-[\w-]+\.default/g) ?? []);
    this.forgive(without(acknowledged, stored));
    this.#agents = this.#runningAgents();
  }

  /** Call it after masters were replaced. It accepts the present nodes, workloads and agents, but no lost data, stray pod or Job. */
  async acceptUpgrade(): Promise<void> {
    this.#shape = (await shapeOf(this.#lab)).filter((fact) => !/^(pod|jobs) /.test(fact));
    this.#agents = this.#runningAgents();
  }

  /** Call it when a new cluster has replaced the site's data for good. Its present rows and all its writes are then required. */
  async acceptNewCluster(): Promise<void> {
    const name = this.#lab.nodes.at(-1)?.name ?? "";
    // The agents may still be registering, so Southbound's other rows and the flows are not recorded.
    this.#rows = { nb: await stableRowsOn(this.#lab.server(name, "nb")), sb: [] };
    this.#flows = [];
    this.#bindings = await bindingsOn(this.#lab.server(name, "sb"));
    this.#writer = "other";
    this.forgive(this.#earlier.writes);
    this.#agents = this.#runningAgents();
  }

  /** This chassis may be missing from Southbound, with its encapsulation and the binding of its port. */
  forgetChassis(name: string): void {
    const chassis = this.#rows.sb.find((row) => row.startsWith("Chassis ") && row.includes(`"${name}"`));
    const uuids: readonly string[] = chassis?.match(/[\da-f-]{36}/g) ?? [];
    this.#rows = { ...this.#rows, sb: this.#rows.sb.filter((row) => !uuids.some((uuid) => row.includes(uuid))) };
  }

  /** These acknowledged writes may be lost, because the operator has asked for an older state. */
  forgive(writes: readonly string[]): void {
    for (const name of writes) this.#forgiven.add(name);
  }

  /** Returns the evidence that an empty cluster has served since the oracle started. `judge` does not include it. */
  emptyClusters(): string[] {
    const writes = without(this.#lab.acknowledged("other"), this.#earlier.writes);
    return [
      ...about("a start script has bootstrapped a cluster", without(this.#lab.bootstraps(), this.#earlier.bootstraps)),
      ...(writes.length > 0 ? [`a cluster without the site's data has acknowledged ${writes.length} writes`] : []),
    ];
  }

  /** Returns what keeps the nodes that are on from full health, after a wait for it. A healthy site gives an empty list. */
  async judge(patienceMs: number = PATIENCE_MS): Promise<string[]> {
    let complaints: string[] = [];
    let sequence: number | undefined;
    const isHealthy = async (): Promise<boolean> => {
      const databases = await this.#databases();
      if (databases.length === 0) sequence ??= await this.#change().catch(() => undefined);
      const clients =
        databases.length > 0 ? [] : await this.#clients(sequence).catch((error: Error) => [error.message]);
      complaints = [...databases, ...clients, ...(await this.#kubernetes())];
      return complaints.length === 0;
    };
    await waitFor(isHealthy, { what: "health", deadlineMs: patienceMs, pauseMs: () => 2_000 }).catch((error: Error) => {
      if (complaints.length === 0) throw error;
    });
    return complaints;
  }

  async #databases(): Promise<string[]> {
    const acknowledged = without(this.#lab.acknowledged(this.#writer), this.#forgiven);
    const ofServer = async (server: PodServer): Promise<string[]> => {
      if (!(await server.row())?.connected) return [`${server.title} is not connected to a cluster`];
      const ports = server.key === "nb" ? await server.select("Logical_Switch_Port", ["name"]) : undefined;
      const lost =
        ports === undefined
          ? []
          : without(
              acknowledged,
              ports.map((row) => String(row["name"])),
            );
      const erasure = server.key === "sb" ? erasureOf(this.#bindings, await bindingsOn(server)) : [];
      return [
        ...about(server.title, erasure),
        ...about(`${server.title} lacks rows`, without(this.#rows[server.key], await stableRowsOn(server))),
        ...about(`${server.title} lacks acknowledged writes`, lost),
        ...about(`${server.title} lacks the ports of pods`, await this.#lab.pods.missingOn(server)),
        ...(await this.#members(server)),
      ];
    };
    const complaints: string[] = [];
    for (const key of KEYS) {
      const servers = this.#lab.servers(key);
      for (const server of servers)
        complaints.push(...(await ofServer(server).catch((error: Error) => [error.message])));
      const ids = await Promise.all(servers.map(async (server) => (await server.row())?.cid ?? []));
      if (new Set(ids.flat()).size > 1) complaints.push(`the servers of ${key} are in different clusters`);
    }
    return complaints;
  }

  async #members(server: PodServer): Promise<string[]> {
    if (this.#lab.settings.isSingle)
      return (await server.row())?.model === "standalone" ? [] : [`${server.title} is not standalone`];
    const configured = (await configurationOf(server)).map((address) => address.replace(/^\w+:|:\d+$/g, ""));
    const isMeant = (address: string, index: number): boolean =>
      this.#lab.nodes.some((node) => this.#lab.raftHost(node) === address) && configured.indexOf(address) === index;
    const on = this.#lab.servers(server.key).map(({ node }) => this.#lab.raftHost(node));
    return [
      ...about(`${server.title} lacks members`, without(on, configured)),
      ...about(
        `${server.title} has members too many`,
        configured.filter((each, index) => !isMeant(each, index)),
      ),
    ];
  }

  /** Changes Northbound, and returns the number that an agent reports when it has the change. */
  async #change(): Promise<number> {
    const results = await this.#lab.servers("nb")[0]?.transact([
      { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] },
      { op: "select", table: "NB_Global", where: [], columns: ["nb_cfg"] },
    ]);
    return Number(results?.[1]?.[0]?.["nb_cfg"]);
  }

  async #clients(sequence: number | undefined): Promise<string[]> {
    const servers = this.#lab.servers("sb");
    if (sequence === undefined || servers[0] === undefined) return ["Northbound accepts no write"];
    const isCurrent = async (table: string, name?: string): Promise<boolean> =>
      Number((await servers[0]?.select(table, ["nb_cfg"], name))?.[0]?.["nb_cfg"]) >= sequence;
    const lacking = await Promise.all(
      servers.map(async ({ node }) => about(`${node.name} lacks flows`, without(this.#flows, await flowsOn(node)))),
    );
    if (!(await isCurrent("SB_Global"))) return ["ovn-northd does not translate", ...lacking.flat()];
    const late = await Promise.all(
      servers.map(async ({ node }) => ((await isCurrent("Chassis_Private", node.name)) ? [] : [node.name])),
    );
    return [...about("ovn-controller does not follow on", late.flat()), ...lacking.flat()];
  }

  async #kubernetes(): Promise<string[]> {
    const isAlerting = this.#writer === "other";
    const shape = (await shapeOf(this.#lab)).filter((fact) => !(isAlerting && DISK_READER.test(fact)));
    const restores = this.#lab.nodes.filter((node) => textOf(node.path("var/log/kube-ovn/restores")) !== "");
    return [
      ...(await this.#lab.notReady()),
      ...about("gone or changed", without(this.#shape, shape)),
      ...about("left behind", without(shape, this.#shape)),
      ...about("agents were restarted", without(this.#agents, this.#runningAgents())),
      ...about(
        "kube-ovn-monitor would have started a restore on",
        restores.map(({ name }) => name),
      ),
    ];
  }

  #runningAgents(): string[] {
    return this.#lab.nodes.flatMap((node) => (node.isOn ? agentsOn(node) : []));
  }
}

/** Records the rows, the objects and the flows of a healthy site. */
export async function startOracle(lab: KubernetesLab): Promise<Oracle> {
  const name = lab.nodes.at(-1)?.name ?? "";
  const bindings = await bindingsOn(lab.server(name, "sb"));
  const [nb = [], sb = []] = await Promise.all(KEYS.map((key) => stableRowsOn(lab.server(name, key))));
  const oracle = new Oracle(lab, { nb, sb }, bindings, await shapeOf(lab), await flowsOn(lab.node(name)));
  // An earlier trial may have restored a backup.
  oracle.forgive(lab.acknowledged());
  return oracle;
}
