/** The pods for which the mock controller creates ports. They are the keys of one ConfigMap, which costs far less than Pod objects. */
import { without } from "../lab/oracle/verdict.ts";
import { type Api, NAMESPACE, type Words } from "./api.ts";
import type { PodServer } from "./server.ts";

const CONFIG_MAP = "lab-pods";

type Lab = {
  readonly api: Api;
  kubectl(...args: readonly string[]): Promise<string>;
  until(what: string, condition: () => Promise<boolean>): Promise<unknown>;
};

export class Pods {
  readonly #lab: Lab;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** Replaces all pods with `count` new ones, as in a new installation. */
  async reset(prefix: string, count: number): Promise<void> {
    await this.#lab.kubectl("delete", "configmap", CONFIG_MAP, "--ignore-not-found");
    await this.#lab.kubectl("create", "configmap", CONFIG_MAP);
    await this.create(prefix, count);
  }

  /** Creates pods, also while all nodes are off. Returns the names of their ports. */
  async create(prefix: string, count: number): Promise<string[]> {
    const names = Array.from({ length: count }, (_, index) => `${prefix}-${index + 1}.default`);
    await this.#patch(Object.fromEntries(names.map((name) => [name, "pod"])));
    return names;
  }

  delete(names: readonly string[]): Promise<void> {
    return this.#patch(Object.fromEntries(names.map((name) => [name, null])));
  }

  /** While the refill is held, the controller still writes, but neither creates nor deletes the ports of pods. */
  holdRefill(isHeld: boolean): Promise<void> {
    return this.#patch({ refill: isHeld ? "held" : null });
  }

  async isRefillHeld(): Promise<boolean> {
    return (await this.#read())["refill"] === "held";
  }

  async list(): Promise<string[]> {
    const data = await this.#read();
    return Object.keys(data).filter((name) => data[name] === "pod");
  }

  /** Returns the pods that have no port on a Northbound server, or no port binding on a Southbound server. */
  async missingOn(server: PodServer): Promise<string[]> {
    const [table, column] = server.key === "nb" ? ["Logical_Switch_Port", "name"] : ["Port_Binding", "logical_port"];
    const ports = (await server.select(table, [column])).map((row) => String(row[column]));
    return without(await this.list(), ports);
  }

  /** Waits until every pod has its port on this server. */
  async untilOn(server: PodServer): Promise<void> {
    await this.#lab.until(
      `the pods' ports in ${server.title}`,
      async () => (await this.missingOn(server)).length === 0,
    );
  }

  async #read(): Promise<Words> {
    const path = `/api/v1/namespaces/${NAMESPACE}/configmaps/${CONFIG_MAP}`;
    return ((await this.#lab.api.get(path)) as { data?: Words }).data ?? {};
  }

  async #patch(data: Readonly<Record<string, string | null>>): Promise<void> {
    await this.#lab.kubectl("patch", "configmap", CONFIG_MAP, "--type=merge", `--patch=${JSON.stringify({ data })}`);
  }
}
