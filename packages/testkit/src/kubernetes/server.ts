/** The server of one database on one node. The lab asks it through its Unix sockets, without kubectl. */
import { DATABASES, type Key, type Row } from "../lab/server.ts";
import { type RawJson, rawCall, type ServerDatabaseRow, serverRow } from "../raw-client.ts";
import { pidOf } from "./agents.ts";
import type { Machine } from "./machine.ts";

type Result = { readonly rows?: readonly Row[]; readonly error?: string } | null;

export class PodServer {
  readonly node: Machine;
  readonly key: Key;
  readonly database: string;
  /** For messages, such as "nb on master1". */
  readonly title: string;
  readonly #runFolder: string;

  constructor(node: Machine, key: Key, runFolder = "/run/ovn") {
    this.#runFolder = runFolder;
    this.node = node;
    this.key = key;
    this.database = DATABASES[key].name;
    this.title = `${key} on ${node.name}`;
  }

  /** Undefined: no answer. */
  async row(): Promise<ServerDatabaseRow | undefined> {
    return this.node.isOn ? serverRow(this.#socket("sock"), this.database).catch(() => undefined) : undefined;
  }

  /** Sends SIGKILL to the server. Its monitor process does not restart it after that signal, and the container keeps running. */
  async kill(): Promise<void> {
    const pid = pidOf(this.node, new RegExp(`^ovsdb-server\0.*${this.#runFolder}/ovn${this.key}_db\\.sock`));
    if (pid === undefined) throw new Error(`${this.title} does not run`);
    await this.node.run("sh", "-c", `kill -KILL ${pid}`);
  }

  /** Runs a command of ovs-appctl. */
  async control(command: string, ...args: readonly string[]): Promise<string> {
    return String(await rawCall(this.#socket("ctl"), command, args));
  }

  /** Returns the rows of each operation. Rejects unless all operations succeed. */
  async transact(operations: readonly RawJson[]): Promise<(readonly Row[])[]> {
    const results = (await rawCall(this.#socket("sock"), "transact", [this.database, ...operations])) as Result[];
    const failed = results.find((result) => result?.error !== undefined);
    if (failed !== undefined) throw new Error(`${this.title}: ${JSON.stringify(failed)}`);
    return results.map((result) => result?.rows ?? []);
  }

  /** Returns the rows of a table, or only those with a name. */
  async select(table: string, columns: readonly string[], name?: string): Promise<readonly Row[]> {
    const where = name === undefined ? [] : [["name", "==", name]];
    const [rows = []] = await this.transact([{ op: "select", table, where, columns }]);
    return rows;
  }

  #socket(ending: string): string {
    return `unix:${this.node.livePath(`${this.#runFolder}/ovn${this.key}_db.${ending}`)}`;
  }
}
