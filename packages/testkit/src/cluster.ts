/** A cluster on loopback: ovsdb-server processes, or embedded members if Open vSwitch is not installed. */
import { mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ovsHas } from "./environment.ts";
import { createFirstFile, createJoiningFile, fileFact, toStandalone } from "./ovsdb-tool.ts";
import { freePort, removeFolder, temporaryFolder } from "./processes.ts";
import { type ServerDatabaseRow, serverRow } from "./raw-client.ts";
import { OvsdbServer, retryTaken, schemaPath, type TlsFiles } from "./server.ts";
import { serverPath } from "./server-path.ts";
import { Hopeless, waitFor } from "./wait-for.ts";

const DEFAULT_TIMER_MS = 1_000;
/** The first release whose `ovsdb-tool create-cluster` has `--election-timer`. */
const TIMER_OPTION = ["2.16.0"] as const;

export type ClusterOptions = {
  readonly members?: number;
  readonly schema: string | object;
  /** Default 1,000, which is ovsdb-server's own. */
  readonly electionTimerMs?: number;
  /** Clients use TLS; the members among themselves use TCP. */
  readonly tls?: TlsFiles;
  /** Start from the content of this standalone database file. */
  readonly fromStandalone?: string;
  /** For every member, such as `-vjsonrpc:file:dbg`. */
  readonly extraArgs?: readonly string[];
  /** Embedded members run as processes too, so that a test that computes for long causes no election. */
  readonly asProcesses?: boolean;
};

export class OvsdbCluster implements AsyncDisposable {
  readonly dir: string;
  readonly database: string;
  readonly members: readonly OvsdbServer[];
  readonly #raftAddresses: readonly string[];
  readonly #electionTimerMs: number;

  constructor(
    dir: string,
    database: string,
    members: readonly OvsdbServer[],
    raftAddresses: readonly string[],
    electionTimerMs: number,
  ) {
    this.dir = dir;
    this.database = database;
    this.members = members;
    this.#raftAddresses = raftAddresses;
    this.#electionTimerMs = electionTimerMs;
  }

  /** The addresses of all members, for a client. */
  get remote(): string {
    return this.members.map(({ remote }) => remote).join(",");
  }

  /** Returns a member by its index, which starts at 0. */
  member(index: number): OvsdbServer {
    const member = this.members[index];
    if (member === undefined) throw new Error(`no member ${index}`);
    return member;
  }

  /** Returns the path of a member's database file. */
  file(index: number): string {
    return join(this.member(index).dir, "db.db");
  }

  /** Creates the first member from a schema or a standalone file, lets the others join it, and starts all. */
  async bootstrap(source: string): Promise<void> {
    for (const [index, address] of this.#raftAddresses.entries()) {
      if (index === 0) {
        const asOption = this.#electionTimerMs !== DEFAULT_TIMER_MS && ovsHas(...TIMER_OPTION);
        await createFirstFile(this.file(0), source, address, asOption ? this.#electionTimerMs : undefined);
      } else await this.#join(index, 0);
    }
    await this.startAll();
    if (!ovsHas(...TIMER_OPTION)) await this.#climbToTimer();
  }

  /** Releases without the option accept a new timer only while the cluster runs, and at most twice the old value. */
  async #climbToTimer(): Promise<void> {
    for (let ms = DEFAULT_TIMER_MS; ms !== this.#electionTimerMs;) {
      ms = Math.min(2 * ms, this.#electionTimerMs);
      const leader = await this.waitForLeader();
      await this.member(leader).appctl("cluster/change-election-timer", this.database, String(ms));
      const isChanged = async (): Promise<boolean> => (await this.status(leader)).includes(`Election timer: ${ms}\n`);
      await waitFor(isChanged, { what: `an election timer of ${ms} ms` });
    }
  }

  /** Starts the members that do not run, and waits until all are connected. */
  async startAll(): Promise<void> {
    for (const member of this.members) await member.start();
    await this.waitConnected();
  }

  /** Returns what each member reports about itself. Undefined: it is stopped, paused, or does not answer within 3 s. */
  rows(): Promise<(ServerDatabaseRow | undefined)[]> {
    return Promise.all(
      this.members.map(async ({ unix, isRunning, paused }) =>
        !isRunning || paused ? undefined : serverRow(unix, this.database).catch(() => undefined),
      ),
    );
  }

  /**
   * Returns the index of the leader. A leader that was cut off reports for up to 2 s that it leads. If two members do so, the one
   * with more applied entries is the new leader, because a new leader starts with an entry of its own.
   */
  async leader({ not }: { readonly not?: number | undefined } = {}): Promise<number | undefined> {
    let best: { member: number; applied: number } | undefined;
    for (const [member, row] of (await this.rows()).entries()) {
      if (row?.leader !== true || !row.connected || member === not) continue;
      if (best === undefined || (row.index ?? 0) > best.applied) best = { member, applied: row.index ?? 0 };
    }
    return best?.member;
  }

  /** Returns the members that run and do not lead. */
  async followers(): Promise<number[]> {
    const leader = await this.waitForLeader();
    return [...this.members.keys()].filter((index) => index !== leader && this.member(index).isRunning);
  }

  /** Waits for a leader, and returns its index. `not`: a member that does not count. */
  waitForLeader(options: { readonly not?: number; readonly deadlineMs?: number } = {}): Promise<number> {
    return waitFor(
      async () => {
        this.#needRunning();
        const leader = await this.leader({ not: options.not });
        return leader === undefined ? undefined : { leader };
      },
      {
        what: `a leader of ${this.database}${options.not === undefined ? "" : ` other than ${options.not}`}`,
        ...(options.deadlineMs === undefined ? {} : { deadlineMs: options.deadlineMs }),
      },
    ).then(({ leader }) => leader);
  }

  /** A wait goes on without members that have exited; without any member it would be in vain. */
  #needRunning(): void {
    if (this.members.every(({ isRunning }) => !isRunning))
      throw new Hopeless(
        `no member of ${this.database} runs: ${this.members.map((member) => member.log().slice(-500)).join("\n")}`,
      );
  }

  /** Waits until every member that runs is connected, one leads, and all have applied the same entries. */
  async waitConnected(deadlineMs = 60_000): Promise<void> {
    await waitFor(
      async () => {
        this.#needRunning();
        const rows = (await this.rows()).filter((_row, index) => this.members[index]?.isRunning);
        const indexes = new Set(rows.map((row) => row?.index));
        return (
          rows.every((row) => row?.connected === true) && rows.some((row) => row?.leader === true) && indexes.size === 1
        );
      },
      { what: `all members of ${this.database} to be connected`, deadlineMs },
    );
  }

  /** Returns the text of `cluster/status`. */
  status(index: number): Promise<string> {
    return this.member(index).appctl("cluster/status", this.database);
  }

  /** Returns the server id in a member's file. {@link wipe} changes it. */
  sid(index: number): Promise<string> {
    return fileFact("db-sid", this.file(index));
  }

  /** Returns the cluster id. {@link rebuildFromBackup} changes it. */
  cid(index = 0): Promise<string> {
    return fileFact("db-cid", this.file(index));
  }

  /** Restarts a member with SIGTERM, which transfers no leadership, and waits until all are connected. */
  async restartMember(index: number): Promise<void> {
    await this.member(index).restart();
    await this.waitConnected();
  }

  /** Kills a member, deletes its file, removes it from the cluster, and lets it join again at the same address. */
  async wipe(index: number): Promise<void> {
    const member = this.member(index);
    const sid = await this.sid(index);
    await member.kill("SIGKILL");
    rmSync(this.file(index));
    const leader = await this.waitForLeader({ not: index });
    await this.member(leader).appctl("cluster/kick", this.database, sid);
    // Until the removal is committed, the leader would confuse the new member with the removed one.
    const removed = async (): Promise<boolean> =>
      !(await this.status(leader)).includes(` at ${this.#raftAddresses[index]}`);
    await waitFor(removed, { what: `the removal of member ${index}` });
    await this.#join(index, leader);
    await member.start();
    await this.waitConnected();
  }

  async #join(index: number, through: number): Promise<void> {
    const [own = "", other = ""] = [this.#raftAddresses[index], this.#raftAddresses[through]];
    await createJoiningFile(this.file(index), this.database, own, [other]);
  }

  /** Stops all members, and starts a new cluster from the content of one of them, at the same addresses. */
  async rebuildFromBackup(from = 0): Promise<void> {
    for (const member of this.members) await member.kill("SIGTERM");
    const backup = join(this.dir, `backup-${Date.now()}.db`);
    await toStandalone(backup, this.file(from));
    for (const [index] of this.members.entries()) renameSync(this.file(index), `${this.file(index)}.old-${Date.now()}`);
    await this.bootstrap(backup);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill("SIGKILL")));
    removeFolder(this.dir);
  }
}

/** Starts the members of a new cluster, and waits until all are connected. */
export function startCluster(options: ClusterOptions): Promise<OvsdbCluster> {
  return retryTaken(() => startOnce(options));
}

async function startOnce(options: ClusterOptions): Promise<OvsdbCluster> {
  const dir = temporaryFolder();
  const schema = schemaPath(dir, options.schema);
  const place = options.asProcesses === true ? { prefix: ["env", `PATH=${await serverPath()}`] } : {};
  const members: OvsdbServer[] = [];
  const raftAddresses: string[] = [];
  for (let index = 0; index < (options.members ?? 3); index++) {
    const memberDir = join(dir, `member${index}`);
    mkdirSync(memberDir);
    raftAddresses.push(`tcp:127.0.0.1:${await freePort()}`);
    const kind = options.tls === undefined ? "ptcp" : "pssl";
    members.push(
      new OvsdbServer({
        dir: memberDir,
        databases: [join(memberDir, "db.db")],
        listen: [`${kind}:${await freePort()}:127.0.0.1`],
        extraArgs: options.extraArgs ?? [],
        tls: options.tls,
        ...place,
      }),
    );
  }
  const timer = options.electionTimerMs ?? 1_000;
  const cluster = new OvsdbCluster(dir, schemaName(schema), members, raftAddresses, timer);
  try {
    await cluster.bootstrap(options.fromStandalone ?? schema);
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
  return cluster;
}

/** Returns the name of the database that a schema file describes. */
export function schemaName(path: string): string {
  return String((JSON.parse(readFileSync(path, "utf8")) as { name: unknown }).name);
}
