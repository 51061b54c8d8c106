/** Northbound databases for the tests of the reconciler, and their content in a form that can be compared. */
import { join } from "node:path";
import type { Database } from "@ovnha/client";
import { type AnyRow, formatSchema } from "@ovnha/client/core";
import { rawCall, runCommand, SCHEMAS, startStandalone } from "@ovnha/testkit";
import { Northbound, type NorthboundDatabase, openNorthbound } from "../../src/index.ts";
import { startNorthd } from "./northd.ts";

let traces = 0;

export const NEWEST = formatSchema(Northbound.parsed) as object;

/** A TCP packet between two ports that {@link vm} has made. */
export type Probe = { readonly datapath: string; readonly from: number; readonly to: number; readonly port: number };

export type Ovn = AsyncDisposable & {
  readonly nb: NorthboundDatabase;
  readonly remote: string;
  nbctl(...args: string[]): Promise<string>;
  /** Sends a command to the control socket of ovn-northd. */
  northdCtl(command: string): Promise<string>;
  /** Returns for each packet whether ovn-trace delivers it. */
  trace(probes: readonly Probe[]): Promise<boolean[]>;
  /** The same for one packet to port 22. */
  delivers(datapath: string, from: number, to: number): Promise<boolean>;
};

/** A server of the newest schema: ovsdb-server if it is installed. */
export function startNorthbound(): Promise<Ovn> {
  return start([NEWEST], undefined);
}

/** Both databases with ovn-northd. `release` is a folder with the `usr` of another release. */
export function startOvn(release: string | undefined = process.env["OVNHA_LAB_OVS"]): Promise<Ovn> {
  if (release === undefined) return start([SCHEMAS.northbound, SCHEMAS.southbound], "");
  const schemas = ["nb", "sb"].map((name) => `${release}/usr/share/ovn/ovn-${name}.ovsschema`);
  return start(schemas, `${release}/usr/bin/`);
}

async function start(schemas: readonly (string | object)[], programs: string | undefined): Promise<Ovn> {
  const server = await startStandalone({ schemas });
  const { remote, dir } = server;
  const args = [`--ovnnb-db=${remote}`, `--ovnsb-db=${remote}`, `--unixctl=${dir}/northd.ctl`];
  const northd = programs === undefined ? undefined : startNorthd(`${programs}ovn-northd`, args, join(dir, "northd"));
  const nb = await openNorthbound({ remote });
  return {
    nb,
    remote,
    nbctl: (...words) => runCommand(`${programs ?? ""}ovn-nbctl`, [`--db=${remote}`, ...words], 50_000),
    northdCtl: async (command) => String(await rawCall(`unix:${dir}/northd.ctl`, command, [])),
    trace: (probes) => trace(remote, join(dir, "trace.ctl"), probes),
    delivers: async (datapath, from, to) =>
      (await trace(remote, join(dir, "trace.ctl"), [{ datapath, from, to, port: 22 }]))[0] === true,
    async [Symbol.asyncDispose]() {
      await nb.close();
      await northd?.[Symbol.asyncDispose]();
      await server[Symbol.asyncDispose]();
    },
  };
}

/** As a daemon, ovn-trace reads the database once and then answers many questions. */
async function trace(remote: string, socket: string, probes: readonly Probe[]): Promise<boolean[]> {
  const control = `${socket}.${traces++}`;
  await runCommand("ovn-trace", [`--db=${remote}`, "--detach", "--no-chdir", `--unixctl=${control}`]);
  const ask = async ({ datapath, from, to, port }: Probe): Promise<boolean> => {
    const [source, target] = [from, to].map((n) => vm(n).addresses[0].split(" ")) as [string[], string[]];
    const frame = `inport=="vm${from}" && eth.src==${source[0]} && eth.dst==${target[0]}`;
    const flow = `${frame} && ip4.src==${source[1]} && ip4.dst==${target[1]} && ip.ttl==64 && tcp.dst==${port}`;
    const text = String(await rawCall(`unix:${control}`, "trace", ["--minimal", datapath, flow]));
    if (!text.startsWith("# tcp")) throw new Error(`ovn-trace has not traced the packet: ${text}`);
    return text.includes(`output("vm${to}")`);
  };
  try {
    const verdicts: boolean[] = [];
    for (const probe of probes) verdicts.push(await ask(probe));
    return verdicts;
  } finally {
    await rawCall(`unix:${control}`, "exit", []);
  }
}

/** Returns the port with this number, which is below 100. */
export function vm(n: number): { readonly name: string; readonly addresses: readonly [string] } {
  return { name: `vm${n}`, addresses: [`02:00:00:00:00:${String(n).padStart(2, "0")} 192.0.2.${n}`] };
}

/** Returns the words for ovn-nbctl that add these ports to a switch. */
export function addVms(name: string, ...numbers: number[]): string[] {
  return numbers
    .map(vm)
    .flatMap((port) => ["--", "lsp-add", name, port.name, "--", "lsp-set-addresses", port.name, ...port.addresses]);
}

/** Tells the rows of the tests apart. */
export function labelOf(row: Readonly<Record<string, unknown>>): string {
  const columns = ["name", "match", "logical_ip", "ip_prefix", "cidr", "rate", "vip", "chassis_name"];
  return String(columns.map((column) => row[column]).find(Boolean) ?? "");
}

/**
 * Returns one line for each row, and for each value, element or key in it that is not a default or a mark of ownership.
 * It reads from the server, and shares no code with the reconciler.
 */
export async function factsOf(nb: NorthboundDatabase): Promise<string[]> {
  const { tables } = nb.server.schema;
  const names = [...tables.keys()];
  const lists = await (nb as unknown as Database).transact((tx) =>
    names.map((table) => tx.select(table, { columns: ["_uuid", ...(tables.get(table)?.columns.keys() ?? [])] })),
  );
  const rows = new Map<unknown, AnyRow>(lists.flat().map((row) => [row._uuid, row]));
  const facts: string[] = [];
  const visit = (table: string, row: AnyRow, path: string): void => {
    if (table !== "NB_Global") facts.push(path);
    for (const { name, type } of tables.get(table)?.columns.values() ?? []) {
      const value = row[name];
      const { refTable, refType } = type.key;
      if (value instanceof Map) {
        for (const [key, inner] of value) if (!key.startsWith("ovnha:")) facts.push(`${path} ${name} ${key}=${inner}`);
        continue;
      }
      const isDefault = value === undefined || (type.min === 1 && !value);
      for (const element of value instanceof Set ? value : isDefault ? [] : [value]) {
        const target = rows.get(element);
        if (target === undefined) facts.push(`${path} ${name} ${element}`);
        else if (refType === "weak" || tables.get(refTable ?? "")?.isRoot)
          facts.push(`${path} ${name} ${labelOf(target)}`);
        else visit(refTable ?? "", target, `${path}/${name}:${labelOf(target)}`);
      }
    }
  };
  for (const [position, table] of names.entries())
    if (tables.get(table)?.isRoot)
      for (const row of lists[position] ?? []) visit(table, row, `${table}:${labelOf(row)}`);
  return facts.sort();
}

/** Returns the names in a table, each as often as it is there. */
export async function namesOf(nb: NorthboundDatabase, table: string): Promise<string[]> {
  const rows = await (nb as unknown as Database).select(table, { columns: ["_uuid", "name"] });
  return rows.map((row) => String(row["name"])).sort();
}
