/** The estimate of the scratch server's memory against the real server. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createCluster, createStandalone, type FileRow, replay } from "@ovnha/dbfile";
import type { JsonObject } from "@ovnha/client/core";
import { realOvs, SCHEMAS, temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { ScratchServer } from "../../src/rehearse/edge/scratch-server.ts";
import { serverBytes } from "../../src/rehearse/server-memory.ts";
import { persistentColumns } from "../../src/take/rows.ts";
import { runPaced } from "../../src/verify/edge/pace.ts";

const uuid = (number: number): string => `${number.toString(16).padStart(8, "0")}-0000-4000-8000-000000000000`;
const rowsOf = (table: string, count: number, columns: (number: number) => JsonObject): FileRow[] =>
  Array.from({ length: count }, (_, number) => ({ table, uuid: uuid(number), columns: columns(number) }));

function ports(): FileRow[] {
  const port = (number: number): JsonObject => ({
    name: `port-${number}`,
    addresses: `0a:00:00:00:00:01 10.0.${number % 250}.2`,
    options: ["map", [["requested-chassis", `chassis-${number % 100}.example.org`]]],
    external_ids: ["map", [["neutron:device_id", uuid(number)]]],
  });
  const references = (first: number) => Array.from({ length: 100 }, (_, at) => ["uuid", uuid(first + at)]);
  const switches = rowsOf("Logical_Switch", 200, (number) => ({ ports: ["set", references(100 * number)] }));
  return [...rowsOf("Logical_Switch_Port", 20_000, port), ...switches];
}

const addressSets = (): FileRow[] =>
  rowsOf("Address_Set", 400, (number) => ({
    name: `set-${number}`,
    addresses: ["set", Array.from({ length: 1_000 }, (_, at) => `10.${number}.${at}.1/32`)],
  }));

const longStrings = (): FileRow[] =>
  rowsOf("Port_Group", 4_000, (number) => ({
    name: `group-${number}`,
    external_ids: ["map", [["policy", "".padEnd(8_000, `${uuid(number)} `)]]],
  }));

test.skipIf(realOvs() === "skip" || process.platform !== "linux").each([
  ["ports", ports],
  ["address sets", addressSets],
  ["long strings", longStrings],
])("the estimate for %s is above the real peak, and at most twice as high", async (_, rows) => {
  const folder = temporaryFolder();
  const [source, file] = [join(folder, "backup.db"), join(folder, "member.db")];
  const schema = JSON.parse(readFileSync(SCHEMAS.northbound, "utf8"));
  await createStandalone({ path: source, schema, rows: rows(), check: "none" });
  await createCluster({ path: file, source, localAddress: `unix:${join(folder, "raft.sock")}` });
  const { content } = await replay(source);
  const scratch = { folder, file, database: content.schema.name, startMs: 80_000 };
  await using server = await ScratchServer.start(scratch);
  await using session = await server.serving(scratch);
  await session.snapshotTexts(scratch.database, persistentColumns(content.schema), () => {});
  const status = readFileSync(`/proc/${Number(readFileSync(join(folder, "pid"), "utf8"))}/status`, "utf8");
  const ratio = (await runPaced(serverBytes(content))) / (1024 * Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]));
  expect(ratio).toBeGreaterThan(1);
  expect(ratio).toBeLessThan(2);
});
