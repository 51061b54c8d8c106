/** One `ovsdb-server` on a host of the lab. A host is a loopback address and the folders `state`, `run` and `log`. */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { SCHEMAS } from "../environment.ts";
import { runCommand, textOf } from "../processes.ts";
import { rawCall, type RawJson, type ServerDatabaseRow, serverRow } from "../raw-client.ts";
import type { TlsFiles } from "../server.ts";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { waitFor } from "../wait-for.ts";

const UNIT = fileURLToPath(new URL("unit.sh", import.meta.url));
/** Not the ports of OVN: an installed OVN may listen on those at all addresses. */
const DATABASES = {
  nb: { name: "OVN_Northbound", schema: SCHEMAS.northbound, clientPort: 7641, raftPort: 7643 },
  sb: { name: "OVN_Southbound", schema: SCHEMAS.southbound, clientPort: 7642, raftPort: 7644 },
} as const;

type Verb = "start" | "stop" | "restart";
type Result = { readonly rows?: readonly Record<string, RawJson>[]; readonly error?: string } | null;
export type Host = { readonly name: string; readonly home: string; readonly ip: string };

export class LoopbackServer {
  readonly host: Host;
  readonly key: DatabaseKey;
  readonly database: string;
  readonly schema: string;
  readonly remote: string;
  /** The client address in the site file. With TLS it differs from `remote`, through which the lab itself connects. */
  readonly siteRemote: string;
  /** The Raft address. */
  readonly address: string;
  readonly file: string;
  readonly log: string;
  /** The path of the sockets and the pid file, without `.ctl`, `.sock` or `.pid`. */
  readonly run: string;

  /** Started without a file, the server joins the one on `first`. On that host it creates a cluster, as with ovn-ctl. */
  constructor(host: Host, key: DatabaseKey, first: Host, tls?: TlsFiles) {
    const { name, schema, clientPort, raftPort } = DATABASES[key];
    this.host = host;
    this.key = key;
    this.database = name;
    this.schema = schema;
    this.remote = `tcp:${host.ip}:${clientPort}`;
    const [protocol, tlsPort] = [tls === undefined ? "tcp" : "ssl", clientPort + 10];
    this.siteRemote = tls === undefined ? this.remote : `ssl:${host.ip}:${tlsPort}`;
    this.address = `${protocol}:${host.ip}:${raftPort}`;
    this.file = join(host.home, "state", `ovn${key}_db.db`);
    this.log = join(host.home, "log", `ovsdb-server-${key}.log`);
    this.run = join(host.home, "run", `ovn${key}_db`);
    for (const folder of ["state", "run", "log"]) mkdirSync(join(host.home, folder), { recursive: true });
    const settings = Object.entries({
      name,
      schema,
      listen: `ptcp:${clientPort}:${host.ip}`,
      address: this.address,
      first: `${protocol}:${first.ip}:${raftPort}`,
      ...(tls && { tls: `--remote=pssl:${tlsPort}:${host.ip} -p ${tls.key} -c ${tls.cert} -C ${tls.ca}` }),
    });
    writeFileSync(join(host.home, `${key}.conf`), settings.map(([each, value]) => `${each}='${value}'\n`).join(""));
  }

  /** Returns the server's entry in a site file. */
  entry(): Record<string, RawJson> {
    const { siteRemote: remote, address, file, log, run } = this;
    const command = (verb: Verb): string[][] => [["sh", UNIT, verb, this.host.home, this.key]];
    return {
      ...{ remote, address, file, log, control: `${run}.ctl`, socket: `${run}.sock`, pidFile: `${run}.pid` },
      ...{ start: command("start"), stop: command("stop"), restart: command("restart") },
    };
  }

  async service(verb: Verb): Promise<void> {
    await runCommand("sh", [UNIT, verb, this.host.home, this.key], 120_000);
  }

  /** Starts the server, and waits until it is connected to its cluster. */
  async join(): Promise<void> {
    await this.service("start");
    await waitFor(async () => (await this.row())?.connected, { what: `${this.remote} to be connected` });
  }

  /** Undefined: the server does not run. */
  pid(): number | undefined {
    const pid = Number(textOf(`${this.run}.pid`));
    return textOf(`/proc/${pid}/cmdline`).includes(this.run) ? pid : undefined;
  }

  /** Whether the server runs and is not frozen. */
  isAwake(): boolean {
    const pid = this.pid();
    return pid !== undefined && !textOf(`/proc/${pid}/stat`).includes(") T ");
  }

  async kill(): Promise<void> {
    const pid = this.pid();
    if (pid === undefined) return;
    process.kill(pid, "SIGKILL");
    const hasEnded = (stat: string): boolean =>
      stat === "" || (stat.includes(") Z ") && readdirSync(`/proc/${pid}/task`).length === 1);
    await waitFor(() => hasEnded(textOf(`/proc/${pid}/stat`)), { what: `${this.remote} to end` });
  }

  /** Undefined: no answer. A frozen server is not asked, because that would take long and fill its queue. */
  async row(): Promise<ServerDatabaseRow | undefined> {
    return this.isAwake() ? serverRow(this.remote, this.database).catch(() => undefined) : undefined;
  }

  /** Returns the text of `cluster/status`. */
  async status(): Promise<string> {
    return String(await rawCall(`unix:${this.run}.ctl`, "cluster/status", [this.database]));
  }

  /** Rejects unless all operations succeed. */
  async transact(operations: readonly RawJson[], timeoutMs?: number): Promise<readonly Result[]> {
    const results = (await rawCall(this.remote, "transact", [this.database, ...operations], timeoutMs)) as Result[];
    const failed = results.find((result) => result?.error !== undefined);
    if (failed !== undefined) throw new Error(`${this.remote}: ${JSON.stringify(failed)}`);
    return results;
  }
}
