/** Real clusters that clients change all the time, while the commands back them up and restore them. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createStandalone, type FileRow, replay } from "@ovnha/dbfile";
import { differences } from "@ovnha/dbfile/core";
import { rawCall, type RawJson, SCHEMAS, serverRow, waitFor } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { listBackups } from "@ovnha/backup";
import { ovnhaProgram } from "@ovnha/testkit/ovnha-program";
import { type ServiceCluster, SERVICE, startServiceCluster } from "@ovnha/testkit/service-cluster";

const MEGA = 1e6;
/** Rows that clients delete, and the root tables that have many of them. */
const VICTIMS_MAX = 5_000;
const VICTIM_TABLES = { nb: "Address_Set", sb: "Logical_Flow" } as const;
const NAME = "live-";

export interface Ended {
  readonly code: number | null;
  readonly signal: string | null;
  readonly output: string;
}

export class Live implements AsyncDisposable {
  readonly labs: ReadonlyMap<DatabaseKey, ServiceCluster>;
  readonly #folder: string;
  readonly #program: string;
  readonly #clients: readonly Client[];

  private constructor(
    folder: string,
    program: string,
    labs: ReadonlyMap<DatabaseKey, ServiceCluster>,
    clients: readonly Client[],
  ) {
    this.#folder = folder;
    this.#program = program;
    this.labs = labs;
    this.#clients = clients;
  }

  /** Starts three members for each database, of so many megabytes, and two clients that insert and delete rows. */
  static async start(folder: string, keys: readonly DatabaseKey[], megabytes: number): Promise<Live> {
    const program = await ovnhaProgram();
    const labs = new Map<DatabaseKey, ServiceCluster>();
    const clients: Client[] = [];
    for (const key of keys) {
      const source = key === "nb" ? await makeNorthbound(folder, megabytes) : await makeSouthbound(flowsOf(megabytes));
      const lab = await startServiceCluster(source, { key, electionTimerMs: ELECTION_MS });
      labs.set(key, lab);
      const victims = [...((await replay(source)).content.tables.get(VICTIM_TABLES[key])?.uuids() ?? [])];
      for (const half of [0, 1])
        clients.push(
          new Client(key, lab, half, victims.filter((_, index) => index % 2 === half).slice(0, VICTIMS_MAX)),
        );
    }
    return new Live(folder, program, labs, clients);
  }

  /** Waits until all members are part of their clusters. */
  async connected(): Promise<void> {
    for (const [key, { remotes }] of this.labs)
      for (const remote of remotes)
        await waitFor(async () => (await serverRow(remote, DATABASE_NAMES[key]))?.connected === true, {
          what: `${remote} to be connected`,
          deadlineMs: 600_000,
        });
  }

  /** Runs `ovnha`. Kills it a moment after it has written the given text. */
  run(args: readonly string[], kill?: { readonly at: string; readonly afterMs: number }): Promise<Ended> {
    return new Promise((resolve) => {
      const child = spawn(process.execPath, [this.#program, ...args], { cwd: this.#folder });
      let output = "";
      let isDoomed = false;
      for (const stream of [child.stdout, child.stderr])
        stream.on("data", (chunk) => {
          output += String(chunk);
          if (kill === undefined || isDoomed || !output.includes(kill.at)) return;
          isDoomed = true;
          setTimeout(() => child.kill("SIGKILL"), kill.afterMs);
        });
      child.once("close", (code, signal) => resolve({ code, signal, output }));
    });
  }

  /** The site file, as an operator writes it. */
  describe(): string {
    const path = join(this.#folder, "site.json");
    const [any] = this.labs.values();
    const members = (any?.site.members ?? []).map((_, index) => {
      const servers = [...this.labs].map(([key, lab]) => {
        const home = lab.folders[index] ?? "";
        const command = (verb: string): string[][] => [["sh", SERVICE, verb, home]];
        const sockets = { socket: join(home, "db.sock"), control: join(home, "ctl"), pidFile: join(home, "pid") };
        const address = lab.site.members[index]?.addresses[key];
        return [
          key,
          { address, file: join(home, "db.db"), ...sockets, stop: command("stop"), start: command("start") },
        ];
      });
      return { name: `node-${index}`, nb: false, sb: false, ...Object.fromEntries(servers) };
    });
    const expected = { electionTimerMs: ELECTION_MS };
    const site = { profile: "debian", members, expected, identity: join(this.#folder, "id") };
    writeFileSync(path, JSON.stringify(site), { mode: 0o600 });
    return path;
  }

  /** Backs up all databases. @returns the folder. */
  async take(name: string): Promise<string> {
    const into = join(this.#folder, name);
    mkdirSync(into);
    const { code, output } = await this.run(["backup", "take", "--into", into, "--site", this.describe()]);
    if (code !== 0) throw new Error(output);
    return into;
  }

  /** From now on, every acknowledged insert has to be there in the end. */
  restored(): void {
    for (const client of this.#clients) client.isKept = true;
  }

  /** The longest time in which a client had no write acknowledged, in ms, since the last call. */
  pauseMs(): number {
    return Math.max(...this.#clients.map((client) => client.pauseMs()));
  }

  /** Ends the clients, and compares what is there with a backup. @returns every difference that no client explains. */
  async unexplained(backup: string): Promise<string[]> {
    await Promise.all(this.#clients.map((client) => client.end()));
    const now = await this.take(`end-${randomUUID()}`);
    const found: string[] = [];
    for (const key of this.labs.keys()) {
      const [before, after] = await Promise.all([backup, now].map((folder) => contentOf(folder, key)));
      if (before === undefined || after === undefined) throw new Error("a backup is missing");
      const clients = this.#clients.filter((client) => client.key === key);
      const deleted = new Set(clients.flatMap((client) => [...client.deleted]));
      const names = new Map([...(after.tables.get("Address_Set") ?? [])].map((row) => [row["name"], row["_uuid"]]));
      for (const { table, uuid, kind } of differences(before, after)) {
        const isOurs = [before, after].some((content) =>
          String(content.tables.get(table)?.get(uuid)?.["name"]).startsWith(NAME),
        );
        const ids = after.tables.get(table)?.get(uuid)?.["external_ids"];
        const isProbed = ids instanceof Map && ids.has("ovnha-probe");
        if (!isOurs && !isProbed && !(kind === "left" && deleted.has(uuid))) found.push(`${kind} ${table} ${uuid}`);
      }
      for (const name of clients.flatMap((client) => [...client.kept]))
        if (!names.has(name)) found.push(`lost: ${name}`);
    }
    return found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.end()));
    for (const lab of this.labs.values()) await lab[Symbol.asyncDispose]();
  }
}

/** Large databases keep a busy server from its timers. */
const ELECTION_MS = 10_000;
const PACE_MS = 50;
const WRITE_MS = 5_000;

/** Inserts and deletes rows, through whichever member takes them. It has to reach one cluster after the other. */
class Client {
  readonly key: DatabaseKey;
  readonly deleted = new Set<string>();
  /** Names of rows that were acknowledged since the restore, and not deleted. */
  readonly kept = new Set<string>();
  isKept = false;
  readonly #lab: ServiceCluster;
  readonly #number: number;
  readonly #victims: string[];
  readonly #timer: NodeJS.Timeout;
  #busy: Promise<void> | undefined;
  #count = 0;
  #lastMs = performance.now();
  #pauseMs = 0;

  constructor(key: DatabaseKey, lab: ServiceCluster, number: number, victims: readonly string[]) {
    this.key = key;
    this.#lab = lab;
    this.#number = number;
    this.#victims = [...victims];
    this.#timer = setInterval(() => {
      this.#busy ??= this.#change(this.#count++).finally(() => {
        this.#busy = undefined;
      });
    }, PACE_MS);
  }

  pauseMs(): number {
    const pause = Math.max(this.#pauseMs, performance.now() - this.#lastMs);
    this.#pauseMs = 0;
    return pause;
  }

  async end(): Promise<void> {
    clearInterval(this.#timer);
    await this.#busy;
  }

  async #change(count: number): Promise<void> {
    const name = `${NAME}${this.#number}-${count}`;
    const isKept = this.isKept;
    const insert = { op: "insert", table: "Address_Set", row: { name, addresses: "10.0.0.1" } };
    if ((await this.#write([insert])) && isKept) this.kept.add(name);
    if (count % 3 === 1) {
      this.kept.delete(name);
      await this.#write([{ op: "delete", table: "Address_Set", where: [["name", "==", name]] }]);
    }
    const victim = count % 3 === 2 ? this.#victims.pop() : undefined;
    if (victim === undefined) return;
    this.deleted.add(victim);
    const where = [["_uuid", "==", ["uuid", victim]]];
    await this.#write([{ op: "delete", table: VICTIM_TABLES[this.key], where }]);
  }

  /** Whether a member acknowledged it. */
  async #write(operations: readonly RawJson[]): Promise<boolean> {
    for (const remote of this.#lab.remotes) {
      const result = await rawCall(remote, "transact", [DATABASE_NAMES[this.key], ...operations], WRITE_MS).catch(
        () => undefined,
      );
      const isDone = Array.isArray(result) && result.every((each) => each !== null && !("error" in each));
      if (!isDone) continue;
      const nowMs = performance.now();
      this.#pauseMs = Math.max(this.#pauseMs, nowMs - this.#lastMs);
      this.#lastMs = nowMs;
      return true;
    }
    return false;
  }
}

async function contentOf(folder: string, key: DatabaseKey) {
  const { backups } = await listBackups(folder);
  const found = backups.find(({ manifest }) => manifest.database === DATABASE_NAMES[key]);
  return found === undefined ? undefined : (await replay(found.path)).content;
}

/** 200,000 flows and 10,000 ports have 100 MB. */
function flowsOf(megabytes: number): { readonly flows: number; readonly ports: number } {
  return { flows: 2_000 * megabytes, ports: 100 * megabytes };
}

const PORT_BYTES = 330;
const SET_BYTES = 1_000;

/** A tenth of it address sets, which clients delete, and the rest switches with a hundred ports each. */
async function makeNorthbound(folder: string, megabytes: number): Promise<string> {
  const path = join(folder, "northbound.db");
  if (existsSync(path)) return path;
  const schema = JSON.parse(readFileSync(SCHEMAS.northbound, "utf8"));
  await createStandalone({ path, schema, rows: northboundRows(megabytes) });
  return path;
}

function* northboundRows(megabytes: number): Generator<FileRow> {
  const addresses = Array.from({ length: 60 }, (_, index) => `10.20.30.${index}/32`);
  for (let index = 0; index < (megabytes * MEGA) / 10 / SET_BYTES; index++)
    yield { table: "Address_Set", uuid: randomUUID(), columns: { name: `set${index}`, addresses: ["set", addresses] } };
  const switches = Math.ceil((megabytes * MEGA * 0.9) / PORT_BYTES / 100);
  const ports = Array.from({ length: switches }, () => Array.from({ length: 100 }, () => randomUUID()));
  for (const [index, own] of ports.entries())
    for (const [number, uuid] of own.entries())
      yield {
        table: "Logical_Switch_Port",
        uuid,
        columns: {
          name: `port-${index}-${number}`,
          addresses: `0a:00:00:00:${index % 90}:${number % 90} 10.${index % 250}.${number}.2`,
          options: ["map", [["requested-chassis", `chassis-${number}.example.org`]]],
          external_ids: ["map", [["neutron:device_id", uuid]]],
        },
      };
  for (const [index, own] of ports.entries()) {
    const set = ["set", own.map((uuid) => ["uuid", uuid])];
    yield { table: "Logical_Switch", uuid: randomUUID(), columns: { name: `switch-${index}`, ports: set } };
  }
}
