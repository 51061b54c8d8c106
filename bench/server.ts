/** `@ovnha/server` beside ovsdb-server, each in a process of its own: transactions, first sync, updates to many monitors, start. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { SCHEMAS, startStandalone } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";
import { BareClient } from "./support/bare-client.ts";
import { median, type Row, verdict } from "./support/table.ts";

const ROUNDS = 5;
const SWITCHES = 100;
const MONITORS = 100;
const DURABLE = { op: "commit", durable: true };
const ZERO = "00000000-0000-0000-0000-000000000000";

interface Server extends AsyncDisposable {
  readonly remote: string;
  readonly pid: number | undefined;
}
type Ours = Server & { readonly importMs: number; readonly readyMs: number };
/** One round on one server. */
type Work = () => Promise<void>;
type Times = { readonly wallMs: number; readonly cpuMs: number };
/** `speed`: how many times as fast ours is. */
type Compared = { readonly ours: Times; readonly theirs: Times; readonly speed: number };

export async function run(): Promise<Row[]> {
  using disk = folderIn(tmpdir());
  return [
    await transactions("in memory", 5_000, undefined),
    await transactions("on disk", 5_000, join(disk.path, "plain.db")),
    await transactions("on disk, durable", 500, join(disk.path, "durable.db"), [DURABLE]),
    await transactions("on disk, durable, after 10,000 others", 500, join(disk.path, "warm.db"), [DURABLE], 10_000),
    await firstSync(disk.path),
    await fanOut(),
    await start(),
  ];
}

/**
 * Each adds a port to a switch, as `ovn-nbctl lsp-add` does, and ends with the operations `more`. The next one is sent when the
 * reply has arrived. Before them, both servers get `warmUp` transactions that are not measured.
 */
async function transactions(
  kind: string,
  count: number,
  file: string | undefined,
  more: readonly object[] = [],
  warmUp = 0,
): Promise<Row> {
  // ovsdb-server always needs a file. In memory, it gets one on a file system in memory.
  using folder = folderIn(file === undefined ? "/dev/shm" : tmpdir());
  await using ours = await startOurs({ schema: SCHEMAS.northbound, file });
  await using theirs = await startStandalone({ schemas: [SCHEMAS.northbound], dir: folder.path });
  const compared = await compare(ours, theirs, async (remote) => {
    const addPort = await portAdder(remote);
    for (let done = 0; done < warmUp; done++) await addPort(randomUUID());
    return async () => {
      for (let done = 0; done < count; done++) await addPort(randomUUID(), ...more);
    };
  });
  const text = ({ wallMs, cpuMs }: Times): string =>
    `${((count * 1000) / wallMs).toFixed(0)}/s (CPU ${((cpuMs * 1000) / count).toFixed(0)} µs each)`;
  return rowOf(`server: sequential transactions, ${kind}`, compared, text, "≥ 0.70", compared.speed >= 0.7);
}

async function firstSync(folder: string): Promise<Row> {
  const [from, copy] = [await makeSouthbound(), join(folder, "sb.db")];
  copyFileSync(from, copy);
  await using ours = await startOurs({ from });
  await using theirs = await startStandalone({ databaseFiles: [copy] });
  const { tables } = JSON.parse(readFileSync(SCHEMAS.southbound, "utf8")) as {
    tables: Record<string, { columns: object }>;
  };
  const requests = Object.fromEntries(
    ["Logical_Flow", "Port_Binding"].map((table) => [table, [{ columns: Object.keys(tables[table]?.columns ?? {}) }]]),
  );
  const sizes = new Set<number>();
  const sync = (remote: string) => async (): Promise<void> => {
    using client = new BareClient(remote);
    await client.call("monitor_cond_since", ["OVN_Southbound", "sync", requests, ZERO]);
    sizes.add(client.bytes);
  };
  const compared = await compare(ours, theirs, sync, 3);
  if (sizes.size !== 1) throw new Error(`the replies differ in size: ${[...sizes].join(", ")} bytes`);
  return rowOf("server: first sync of 210,000 rows", compared, seconds, "> 1.00", compared.speed > 1);
}

/** The time until every monitor has the last of 1,000 sequential transactions. */
async function fanOut(): Promise<Row> {
  await using ours = await startOurs({ schema: SCHEMAS.northbound });
  await using theirs = await startStandalone({ schemas: [SCHEMAS.northbound] });
  const compared = await compare(ours, theirs, async (remote) => {
    const addPort = await portAdder(remote);
    const monitors = Array.from({ length: MONITORS }, () => new BareClient(remote));
    const requests = { Logical_Switch: [{}], Logical_Switch_Port: [{}] };
    for (const client of monitors) await client.call("monitor_cond_since", ["OVN_Northbound", "ports", requests, ZERO]);
    return async () => {
      const last = randomUUID();
      const seen = Promise.all(monitors.map((client) => client.sees(last)));
      for (let done = 1; done < 1_000; done++) await addPort(randomUUID());
      await addPort(last);
      await seen;
    };
  });
  return rowOf(`server: 1,000 updates to ${MONITORS} monitors`, compared, seconds, "> 1.00", compared.speed > 1);
}

/** The first `startServer` of a new process, and `ovsdb-tool create` with the start of ovsdb-server. */
async function start(): Promise<Row> {
  const ours: Ours[] = [];
  const theirs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await using own = await startOurs({ schema: SCHEMAS.northbound, rows: { Logical_Switch: [{ name: "sw0" }] } });
    ours.push(own);
    const startMs = performance.now();
    await using _real = await startStandalone({ schemas: [SCHEMAS.northbound] });
    theirs.push(performance.now() - startMs);
  }
  const readyMs = median(ours.map((each) => each.readyMs));
  return {
    promise: "server: time until it is ready",
    rival: "ovsdb-server",
    ours: `${readyMs.toFixed(0)} ms (after ${median(ours.map((each) => each.importMs)).toFixed(0)} ms for the import)`,
    theirs: `${median(theirs).toFixed(0)} ms`,
    ratio: (readyMs / median(theirs)).toFixed(2),
    bar: "≤ 50 ms",
    verdict: verdict(readyMs <= 50),
  };
}

/** Creates the switches, and returns a function that adds a port to the next one. */
async function portAdder(remote: string): Promise<(name: string, ...more: object[]) => Promise<void>> {
  const client = new BareClient(remote);
  const switches = Array.from({ length: SWITCHES }, () => randomUUID());
  const inserts = switches.map((uuid) => ({ op: "insert", table: "Logical_Switch", uuid, row: { name: uuid } }));
  await client.call("transact", ["OVN_Northbound", ...inserts]);
  let count = 0;
  return (name, ...more) => {
    const row = { name, addresses: "0a:58:0a:00:00:01 10.0.0.1", external_ids: ["map", [["pod", "true"]]] };
    const where = [["_uuid", "==", ["uuid", switches[count++ % SWITCHES]]]];
    return client.call("transact", [
      "OVN_Northbound",
      { op: "insert", table: "Logical_Switch_Port", row, "uuid-name": "port" },
      { op: "mutate", table: "Logical_Switch", where, mutations: [["ports", "insert", ["named-uuid", "port"]]] },
      ...more,
    ]);
  };
}

/** The speed of the machine drifts, so the servers take turns, and the two runs of a round are compared with each other. */
async function compare(
  ours: Server,
  theirs: Server,
  prepare: (remote: string) => Work | Promise<Work>,
  rounds = ROUNDS,
): Promise<Compared> {
  const [ownWork, theirWork] = [await prepare(ours.remote), await prepare(theirs.remote)];
  const pairs: (readonly [Times, Times])[] = [];
  for (let round = 0; round < rounds; round++)
    pairs.push([await measure(ours, ownWork), await measure(theirs, theirWork)]);
  const middle = (at: 0 | 1): Times => ({
    wallMs: median(pairs.map((pair) => pair[at].wallMs)),
    cpuMs: median(pairs.map((pair) => pair[at].cpuMs)),
  });
  return { ours: middle(0), theirs: middle(1), speed: median(pairs.map(([own, other]) => other.wallMs / own.wallMs)) };
}

async function measure({ pid }: Server, work: Work): Promise<Times> {
  // User and system time, in ticks of 10 ms (proc_pid_stat(5)).
  const cpuMs = (): number => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[11]) + Number(fields[12])) * 10;
  };
  const [startCpuMs, startMs] = [cpuMs(), performance.now()];
  await work();
  return { wallMs: performance.now() - startMs, cpuMs: cpuMs() - startCpuMs };
}

function seconds({ wallMs, cpuMs }: Times): string {
  return `${(wallMs / 1000).toFixed(2)} s (CPU ${(cpuMs / 1000).toFixed(2)} s)`;
}

function rowOf(
  promise: string,
  { ours, theirs, speed }: Compared,
  text: (times: Times) => string,
  bar: string,
  holds: boolean,
): Row {
  const figures = { ours: text(ours), theirs: text(theirs), ratio: `${speed.toFixed(2)} × as fast` };
  return { promise, rival: "ovsdb-server", ...figures, bar, verdict: verdict(holds) };
}

async function startOurs(options: object): Promise<Ours> {
  const program = fileURLToPath(new URL("children/server-ours.mjs", import.meta.url));
  const child = spawn(process.execPath, [program, JSON.stringify(options)], { stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(child, "exit");
  const [line] = await Promise.race([once(child.stdout, "data"), exited]);
  if (!Buffer.isBuffer(line)) throw new Error("server-ours.mjs ended before it was ready");
  return {
    ...(JSON.parse(line.toString()) as Pick<Ours, "remote" | "importMs" | "readyMs">),
    pid: child.pid,
    async [Symbol.asyncDispose]() {
      child.kill();
      await exited;
    },
  };
}

function folderIn(parent: string): Disposable & { readonly path: string } {
  const path = mkdtempSync(join(parent, "ovnha-"));
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) };
}
