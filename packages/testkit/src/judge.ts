/**
 * `@ovnha/testkit/judge`: decides whether real servers work and which rows they have. It uses only the tools of Open vSwitch and OVN
 * and the servers' logs, so a mistake that ovnha's reader and writer share cannot hide from it.
 */
import { randomUUID } from "node:crypto";
import type { RawJson } from "./raw-client.ts";

/** A running server, and the way to reach it. */
export type JudgedServer = {
  /** For messages, such as "nb on m1". */
  readonly title: string;
  readonly key: "nb" | "sb";
  /** The paths of its Unix socket and its log, as the commands of `run` see them. */
  readonly socket: string;
  readonly log: string;
  /** Runs a command where the server runs, and returns its output. Rejects if it fails. */
  readonly run: (command: string, ...args: readonly string[]) => Promise<string>;
};

type DumpedTable = { readonly caption: string; readonly headings: string[]; readonly data: RawJson[][] };

const DATABASES = {
  nb: { name: "OVN_Northbound", tool: "ovn-nbctl", root: "NB_Global" },
  sb: { name: "OVN_Southbound", tool: "ovn-sbctl", root: "SB_Global" },
} as const;
const TIMEOUT = "--timeout=60";
/** The number of characters that are kept at each end of a long log line. */
const QUOTED = 120;
const JUDGE_KEY = "judge";
/** The keys that test writes leave in `external_ids`: the judge's own, and ovnha's. */
const TEST_KEYS: readonly RawJson[] = [JUDGE_KEY, "ovnha-probe"];

/** Returns the lines of a server's log that have the level ERR or EMER. A line may quote a whole database, so long ones are shortened. */
export function errorsIn(logText: string): string[] {
  return logText
    .split("\n")
    .filter((line) => /\|(ERR|EMER)\|/.test(line))
    .map((line) => (line.length > 2 * QUOTED ? `${line.slice(0, QUOTED)} … ${line.slice(-QUOTED)}` : line));
}

/** Returns a sorted line for each row that `ovsdb-client dump` prints. `ignored` matches the names TABLE.COLUMN to leave out. */
export async function rowsOf({ run, socket, key }: JudgedServer, ignored?: RegExp): Promise<string[]> {
  const options = [TIMEOUT, "--no-leader-only", "--format=json", "--data=json"];
  const dump = await run("ovsdb-client", ...options, "dump", `unix:${socket}`, DATABASES[key].name);
  const tables = dump.trim().split("\n");
  return tables.flatMap((text) => linesOf(JSON.parse(text), ignored)).sort();
}

function linesOf({ caption, headings, data }: DumpedTable, ignored: RegExp | undefined): string[] {
  const table = caption.replace(/ table$/, "");
  return data.map((values) => {
    const cells = headings
      .map((column, index) => [column, withoutTestKeys(values[index] ?? null)] as const)
      .filter(([column]) => !ignored?.test(`${table}.${column}`));
    return `${table} ${JSON.stringify(Object.fromEntries(cells))}`;
  });
}

function withoutTestKeys(value: RawJson): RawJson {
  if (!Array.isArray(value) || value[0] !== "map") return value;
  const pairs = value[1] as readonly (readonly [RawJson, RawJson])[];
  return ["map", pairs.filter(([key]) => !TEST_KEYS.includes(key))];
}

/**
 * Commits a write through the first server of a cluster, and waits until all servers have it. They then also have every earlier write.
 * Returns the written value, which is unique.
 */
export async function commitWrite(cluster: readonly JudgedServer[]): Promise<string> {
  const [first] = cluster;
  if (first === undefined) throw new Error("cannot write to a cluster without servers");
  const value = randomUUID();
  await onRootRow(first, "set", value);
  for (const server of cluster) await onRootRow(server, "wait-until", value);
  return value;
}

function onRootRow({ run, key, socket }: JudgedServer, verb: "set" | "wait-until", value: string): Promise<string> {
  const { tool, root } = DATABASES[key];
  const options = [TIMEOUT, "--no-leader-only", `--db=unix:${socket}`];
  return run(tool, ...options, verb, root, ".", `external_ids:${JUDGE_KEY}="${value}"`);
}
