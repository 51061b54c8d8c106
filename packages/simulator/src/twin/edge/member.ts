/** One real ovsdb-server of a twin: its folder, its process and its status. */
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterStatus } from "@ovnha/cluster/core";
import { readStatusAnswer } from "@ovnha/cluster/internal/core";
import type { StopHow } from "../../scenario/types.ts";
import { command } from "./commands.ts";
import type { Launched, Launching } from "./launcher.ts";
import { askOnce } from "./rpc.ts";

export const DATABASE = "Twin";
const SCHEMA = {
  name: DATABASE,
  version: "1.0.0",
  tables: { Write: { columns: { number: { type: "integer" } }, isRoot: true } },
};
const COMMAND_MS = 3000;

export type MemberStatus = {
  readonly cid: string;
  readonly sid: string;
  readonly role: string;
  readonly term: number;
  readonly leader: string;
  readonly status: string;
  readonly servers: readonly string[];
};

/** Servers are named by the first 4 digits of their ids. */
function summaryOf(status: ClusterStatus, sid: string): MemberStatus {
  const { clusterId, role = "", term = 0, leader = "", state = "", servers = [] } = status;
  const cid = typeof clusterId === "object" ? clusterId.uuid : "";
  return { cid, sid, role, term, leader, status: state, servers: servers.map(({ short }) => short) };
}

export class RealMember {
  readonly name: string;
  readonly address: string;
  readonly dir: string;
  readonly server: Launched;
  isMember = true;
  /** Every server id that it has had. */
  readonly sids: string[] = [];
  /** Why it did not start. */
  refusal: string | undefined;
  #identity: { readonly sid: string; readonly cid: string | undefined } | undefined;
  #wipes = 0;
  readonly #signal: AbortSignal | undefined;

  /** `prefix`: what runs a command in the network of this member; nothing on loopback. */
  constructor(dir: string, name: string, address: string, prefix: readonly string[], { launcher, signal }: Launching) {
    this.dir = join(dir, name);
    this.name = name;
    this.#signal = signal;
    this.address = address;
    this.server = new launcher({ dir: this.dir, databases: [this.file], prefix });
    mkdirSync(this.dir, { recursive: true });
  }

  get file(): string {
    return join(this.dir, "db");
  }

  get hasFile(): boolean {
    return existsSync(this.file);
  }

  get identity(): { readonly sid: string; readonly cid: string | undefined } | undefined {
    return this.#identity;
  }

  async create(electionTimerMs: number): Promise<void> {
    const schema = join(this.dir, "schema.json");
    writeFileSync(schema, JSON.stringify(SCHEMA));
    const timer = electionTimerMs === 1000 ? [] : [`--election-timer=${electionTimerMs}`];
    await command("ovsdb-tool", [...timer, "create-cluster", this.file, schema, this.address]);
  }

  async join(remotes: readonly string[], identity?: RealMember["identity"]): Promise<void> {
    await command("ovsdb-tool", ["join-cluster", this.file, DATABASE, this.address, ...remotes]);
    if (identity !== undefined) this.#assume(identity);
  }

  /** Writes another server id into a file that has yet to join: what patched tools do. */
  #assume({ sid, cid }: { readonly sid: string; readonly cid: string | undefined }): void {
    const [, json = ""] = readFileSync(this.file, "utf8").split("\n");
    const header = {
      ...(JSON.parse(json) as object),
      server_id: sid,
      ...(cid === undefined ? {} : { cluster_id: cid }),
    };
    const body = `${JSON.stringify(header)}\n`;
    const sum = createHash("sha1").update(body).digest("hex");
    writeFileSync(this.file, `OVSDB CLUSTER ${Buffer.byteLength(body)} ${sum}\n${body}`);
  }

  /** Resolves once it listens, or has refused. */
  async start(): Promise<void> {
    this.refusal = undefined;
    try {
      await this.server.start(this.#signal);
    } catch (error) {
      this.#signal?.throwIfAborted();
      if (!(error instanceof Error && "reason" in error)) throw error;
      this.refusal = String(error.reason);
    }
  }

  stop(how: Exclude<StopHow, "powerloss">): Promise<void> {
    return how === "exit" ? this.server.stop() : this.server.kill(how === "terminate" ? "SIGTERM" : "SIGKILL");
  }

  /** Puts the file aside: nothing is deleted before the end. */
  wipe(what: "all" | "db-only"): void {
    if (!this.hasFile) return;
    renameSync(this.file, `${this.file}.wiped-${++this.#wipes}`);
    if (what === "all") this.#identity = undefined;
  }

  mark(name: string): void {
    if (this.hasFile) copyFileSync(this.file, `${this.file}.${name}`);
  }

  restore(name: string): void {
    if (!existsSync(`${this.file}.${name}`)) return;
    renameSync(this.file, `${this.file}.before-${name}`);
    copyFileSync(`${this.file}.${name}`, this.file);
  }

  ctl(...args: readonly string[]): Promise<string> {
    return this.server.command(args, COMMAND_MS);
  }

  /** Undefined if it is down, frozen, or does not answer. */
  async status(): Promise<MemberStatus | undefined> {
    if (!this.server.isRunning || this.server.isPaused) return undefined;
    const answer = await this.ctl("cluster/status", DATABASE).then(readStatusAnswer, () => undefined);
    const found = answer?.type === "status" ? answer.status : undefined;
    if (found?.serverId === undefined) return undefined;
    const status = summaryOf(found, found.serverId.uuid);
    this.#identity = { sid: status.sid, cid: status.cid || undefined };
    if (this.sids.at(-1) !== status.sid) this.sids.push(status.sid);
    return status;
  }

  async isConnected(): Promise<boolean> {
    return (await this.connection()) === true;
  }

  /** `_Server.Database.connected`; undefined if it does not answer. */
  async connection(): Promise<boolean | undefined> {
    if (!this.server.isRunning || this.server.isPaused) return undefined;
    const query = {
      op: "select",
      table: "Database",
      where: [["name", "==", DATABASE]],
      columns: ["connected", "leader"],
    };
    const answer = (await askOnce(this.server.socket, "transact", ["_Server", query], 2000).catch(() => undefined)) as
      | [{ readonly rows?: readonly { readonly connected: boolean }[] }]
      | undefined;
    return answer?.[0].rows?.[0]?.connected;
  }
}
