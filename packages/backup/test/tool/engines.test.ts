/** Compares every method of the native engine with the real ovsdb-tool. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { inspect, replay } from "@ovnha/dbfile";
import { ovsHas, realOvs, runCommand, temporaryFolder } from "@ovnha/testkit";
import { beforeAll, describe, expect, test } from "vitest";
import { BackupError, type OvsdbTool, ovsdbTool } from "../../src/index.ts";
import { writeSampleFiles } from "./sample-files.ts";

type Method = Exclude<keyof OvsdbTool, "engine">;
type Difference = "only native succeeds" | "only the binary succeeds" | "different results";
type Comparison = {
  readonly inputs: readonly string[];
  readonly call: (tool: OvsdbTool, input: string) => Promise<unknown>;
};

const DAMAGED = ["nb-torn", "nb-stub", "nb-corrupt", "sb-torn", "sb-stub", "sb-corrupt"];
const FILES = ["nb", "sb", "values", "joining", "left", "uncommitted", ...DAMAGED, "empty", "missing", "nb.schema"];
const SCHEMAS = ["nb", "values", "reordered", "cksum", "newer", "incompatible", "invalid", "missing"].map(
  (name) => `${name}.schema`,
);
const CONVERSIONS = [...FILES.map((file) => `${file} nb.schema`), ...SCHEMAS.map((schema) => `values ${schema}`)];
const ADDRESSES = { localAddress: "tcp:127.0.0.1:6643", remoteAddresses: ["tcp:127.0.0.1:6644"] };
const CLUSTER_ID = "11111111-2222-4333-8444-555555555555";
const OPERATORS = ["<", "<=", "==", ">=", ">", "!="] as const;
const FAILED = Symbol("failed");

const native = ovsdbTool({ engine: "native" });
const binary = ovsdbTool({ engine: "ovsdb-tool" });
let at: (name: string) => string;

/** An input names one or more sample files, whose paths are passed to `call`. */
function on(inputs: readonly string[], call: (tool: OvsdbTool, ...paths: string[]) => Promise<unknown>): Comparison {
  return { inputs, call: (tool, input) => call(tool, ...input.split(" ").map(at)) };
}

/** Returns the contents of a new file without its random IDs and dates, after checking that the binary can read it. */
async function created(write: (target: string) => Promise<unknown>): Promise<object> {
  const target = join(temporaryFolder(), "new.db");
  await write(target);
  await runCommand("ovsdb-tool", ["show-log", target]);
  const about = await inspect(target);
  if (about.format === "joining") return [about.name, about.clusterId, about.localAddress, about.remoteAddresses];
  const { schema, tables } = (await replay(target)).content;
  const rows = [...tables.values()].flatMap((table) => [...table].map((row) => [row["_uuid"], { ...row }]));
  const raft = about.format === "clustered" && [
    about.localAddress,
    Object.values(about.members),
    about.electionTimerMs,
  ];
  return { schema, rows: Object.fromEntries(rows), raft };
}

/** Sorts what the binary prints in hash order: a row's columns, a record's rows, and remote addresses. */
function sortedLog(text: string): string {
  const sorted = (separator: RegExp) => (block: string) => block.split(separator).sort().join("");
  return text
    .replace(/(^ {4}.*\n)+/gm, sorted(/^/m))
    .replace(/(^ {2}.*\n)+/gm, sorted(/^(?= {2}table )/m))
    .replace(/(?<=^ remote_addresses:).*/m, sorted(/(?= )/));
}

const COMPARISONS: Record<Method, Comparison> = {
  version: on(["commands"], async (tool) => {
    const inOneEngine = ["help", "list-commands", "query", "transact", "db-raft-header", "rejoin-cluster"];
    return [...(await tool.version()).commands].filter((name) => !inOneEngine.includes(name)).sort();
  }),
  create: on(SCHEMAS, (tool, schema) => created((target) => tool.create({ target, schema }))),
  createCluster: on(FILES, (tool, contents) =>
    created((target) =>
      tool.createCluster({ target, contents, localAddress: ADDRESSES.localAddress, electionTimerMs: 2_000 }),
    ),
  ),
  joinCluster: {
    inputs: ["clusterId", "serverId", "localAddress", "database"],
    // A UUID is valid for the first two options only.
    call: (tool, option) =>
      created((target) => tool.joinCluster({ target, database: "Values", ...ADDRESSES, [option]: CLUSTER_ID })),
  },
  compact: on(FILES, (tool, source) => created((target) => tool.compact({ target, source }))),
  convert: on(CONVERSIONS, (tool, source, schema) => created((target) => tool.convert({ target, source, schema }))),
  clusterToStandalone: on(FILES, (tool, source) => created((target) => tool.clusterToStandalone({ target, source }))),
  needsConversion: on(CONVERSIONS, (tool, file, schema) => tool.needsConversion({ file, schema })),
  databaseName: on(FILES, (tool, file) => tool.databaseName(file)),
  databaseVersion: on(FILES, (tool, file) => tool.databaseVersion(file)),
  databaseCksum: on(FILES, (tool, file) => tool.databaseCksum(file)),
  clusterId: on(FILES, (tool, file) => tool.clusterId(file)),
  serverId: on(FILES, (tool, file) => tool.serverId(file)),
  localAddress: on(FILES, (tool, file) => tool.localAddress(file)),
  isClustered: on(FILES, (tool, file) => tool.isClustered(file)),
  isStandalone: on(FILES, (tool, file) => tool.isStandalone(file)),
  schemaName: on(SCHEMAS, (tool, schema) => tool.schemaName(schema)),
  schemaVersion: on(SCHEMAS, (tool, schema) => tool.schemaVersion(schema)),
  schemaCksum: on(SCHEMAS, (tool, schema) => tool.schemaCksum(schema)),
  checkCluster: on([...FILES, "left uncommitted", "sb uncommitted", "sb sb"], async (tool, ...files) => {
    const { ok, removed } = await tool.checkCluster(files);
    return { ok, removed };
  }),
  showLog: on([...FILES, "large-diff"], (tool, file) =>
    Promise.all(([0, 1, 2] as const).map(async (more) => sortedLog(await tool.showLog({ file, more })))),
  ),
  compareVersions: {
    inputs: ["1.2.3", "1.10.0", "2.0.0", "01.10.0", "1.10", "1.x"],
    call: (tool, left) =>
      Promise.all(OPERATORS.map((operator) => tool.compareVersions({ left, operator, right: "1.10.0" }))),
  },
  query: on(["values"], (tool, file) => tool.query({ file, database: "Values", operations: [] })),
  transact: on(["values"], (tool, file) => tool.transact({ file, database: "Values", operations: [] })),
  fixCluster: on(["sb"], (tool, file) => tool.fixCluster([file])),
  raftHeader: on(["sb"], (tool, file) => tool.raftHeader(file)),
  rejoinCluster: on(["header"], (tool, header) =>
    created((target) => tool.rejoinCluster({ target, header, ...ADDRESSES })),
  ),
};

/** The inputs on which the engines differ. docs/library/files.md and packages/dbfile/DIFFERENCES.md explain them. */
const DIFFERENCES: { [method in Method]?: { [kind in Difference]?: readonly string[] } } = {
  createCluster: { "only native succeeds": ["sb", "left", "uncommitted"] },
  joinCluster: { "only native succeeds": ["serverId"] },
  // The logs of "left" and "uncommitted" contain a schema change.
  clusterToStandalone: ovsHas("3.1.2") ? {} : { "only native succeeds": ["left", "uncommitted"] },
  isClustered: { "only the binary succeeds": ["nb-stub", "sb-stub"] },
  isStandalone: { "only the binary succeeds": ["nb-stub", "sb-stub"] },
  checkCluster: { "different results": ["joining", "sb-torn"], "only the binary succeeds": ["missing"] },
  showLog: { "only native succeeds": DAMAGED },
  query: { "only the binary succeeds": ["values"] },
  transact: { "only the binary succeeds": ["values"] },
  raftHeader: { "only native succeeds": ["sb"] },
  rejoinCluster: { "only native succeeds": ["header"] },
};

function failure(error: unknown): typeof FAILED {
  if (error instanceof BackupError) return FAILED;
  throw error;
}

function differenceOf(ours: unknown, theirs: unknown): Difference | undefined {
  if (isDeepStrictEqual(ours, theirs)) return undefined;
  if (theirs === FAILED) return "only native succeeds";
  return ours === FAILED ? "only the binary succeeds" : "different results";
}

test("every method has a comparison", () => {
  for (const tool of [native, binary])
    expect(Object.keys(tool).sort()).toEqual(["engine", ...Object.keys(COMPARISONS)].sort());
});

describe.skipIf(realOvs() === "skip" || !ovsHas("3.1.0"))("the engines differ only as documented", () => {
  beforeAll(async () => {
    at = await writeSampleFiles();
    writeFileSync(at("header"), await native.raftHeader(at("sb")));
  });

  test.each(["clusterToStandalone", "createCluster"])(
    "%s keeps the entries that may be acknowledged",
    async (method) => {
      const [source, target] = [at("uncommitted"), join(temporaryFolder(), "new.db")];
      if (method === "createCluster")
        await native.createCluster({ target, contents: source, localAddress: ADDRESSES.localAddress });
      else await native.clusterToStandalone({ target, source });
      const rowsOf = async (file: string, includeUncommitted: boolean): Promise<string[]> => {
        const { content } = await replay(file, { includeUncommitted });
        return [...content.tables.values()].flatMap((table) => [...table.uuids()]).sort();
      };
      expect(await rowsOf(source, true)).not.toEqual(await rowsOf(source, false));
      expect(await rowsOf(target, false)).toEqual(await rowsOf(source, true));
    },
  );

  test.each(Object.keys(COMPARISONS) as Method[])("%s", async (method) => {
    const { inputs, call } = COMPARISONS[method];
    let hasSucceeded = false;
    for (const input of inputs) {
      const ours = await call(native, input).catch(failure);
      const theirs = await call(binary, input).catch(failure);
      hasSucceeded ||= ours !== FAILED || theirs !== FAILED;
      const [expected] = Object.entries(DIFFERENCES[method] ?? {}).find(([, list]) => list.includes(input)) ?? [];
      if (expected === undefined) expect.soft(ours, input).toEqual(theirs);
      else expect.soft(differenceOf(ours, theirs), input).toBe(expected);
    }
    // Only Kube-OVN's build has fix-cluster.
    expect(hasSucceeded).toBe(method !== "fixCluster");
  });
});
