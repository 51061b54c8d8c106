/** The server of one database on one host. The lab asks it through its Unix sockets, so a cut link hides nothing. */
import { readdirSync } from "node:fs";
import { type RawJson, rawCall, type ServerDatabaseRow, serverRow } from "../raw-client.ts";
import type { Host, Verb } from "./host.ts";
import { textOf } from "../processes.ts";

export const KEYS = ["nb", "sb"] as const;
export type Key = (typeof KEYS)[number];

export const DATABASES = {
  nb: { name: "OVN_Northbound", clientPort: 6641, raftPort: 6643 },
  sb: { name: "OVN_Southbound", clientPort: 6642, raftPort: 6644 },
} as const;

export type Row = Readonly<Record<string, RawJson>>;
type Result = { readonly rows?: readonly Row[]; readonly error?: string } | null;

const REPLY_MS = 5_000;

export class Server {
  readonly host: Host;
  readonly key: Key;
  readonly database: string;
  readonly unit: string;
  /** The path on the host. */
  readonly file: string;

  constructor(host: Host, key: Key) {
    this.host = host;
    this.key = key;
    this.database = DATABASES[key].name;
    this.unit = `ovn-ovsdb-server-${key}`;
    this.file = host.databaseFiles[key];
  }

  get raftAddress(): string {
    return this.host.remote(DATABASES[this.key].raftPort);
  }

  /** The id on the host. Undefined: the server does not run. */
  pid(): number | undefined {
    const pid = Number(this.host.hasContainers ? this.#findProcess() : textOf(this.#run("pid")));
    return this.host.isOn && textOf(this.host.procPath(`${pid}/comm`)) === "ovsdb-server\n" ? pid : undefined;
  }

  /** Whether the server runs and is not frozen. */
  isAwake(): boolean {
    const pid = this.pid();
    return pid !== undefined && !/\) [TZ] /.test(textOf(this.host.procPath(`${pid}/stat`)));
  }

  /** "crash" kills the server, and it stays down. */
  async service(verb: Verb): Promise<void> {
    await this.host.service(verb, this.unit);
  }

  /** Undefined: no answer. A frozen server is not asked, because that would take long and fill its queue. */
  async row(): Promise<ServerDatabaseRow | undefined> {
    return this.isAwake() ? serverRow(`unix:${this.#run("sock")}`, this.database).catch(() => undefined) : undefined;
  }

  /** Runs a command of ovs-appctl. */
  async control(command: string, ...args: readonly string[]): Promise<string> {
    return String(await rawCall(`unix:${this.#run("ctl")}`, command, args, REPLY_MS));
  }

  /** Returns the rows of each operation. Rejects unless all operations succeed. */
  async transact(operations: readonly RawJson[]): Promise<(readonly Row[])[]> {
    const what = `${this.key} on ${this.host.name}`;
    if (!this.isAwake()) throw new Error(`${what} does not run`);
    const results = (await rawCall(
      `unix:${this.#run("sock")}`,
      "transact",
      [this.database, ...operations],
      REPLY_MS,
    )) as Result[];
    const failed = results.find((result) => result?.error !== undefined);
    if (failed !== undefined) throw new Error(`${what}: ${JSON.stringify(failed)}`);
    return results.map((result) => result?.rows ?? []);
  }

  /** Returns the rows of a table, or only those with a name. There are none if the server does not answer. */
  async select(table: string, columns: readonly string[], name?: string): Promise<readonly Row[]> {
    const where = name === undefined ? [] : [["name", "==", name]];
    const [rows = []] = await this.transact([{ op: "select", table, where, columns }]).catch(() => []);
    return rows;
  }

  #findProcess(): string | undefined {
    const isServer = (pid: string): boolean => {
      const commandLine = textOf(this.host.procPath(`${pid}/cmdline`));
      return commandLine.startsWith("ovsdb-server") && commandLine.includes(`ovn${this.key}_db.ctl`);
    };
    const names = this.host.isOn ? readdirSync(this.host.procPath("")) : [];
    return names.find((name) => /^\d/.test(name) && isServer(name));
  }

  #run(ending: string): string {
    return this.host.path(`run/ovn/ovn${this.key}_db.${ending}`);
  }
}
