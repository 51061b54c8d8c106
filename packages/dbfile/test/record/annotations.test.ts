/** The annotations that writers produce, and those that readers refuse because ovsdb-server does. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { RecordSieve } from "../../src/check/record-sieve.ts";
import {
  checkCluster,
  clusterToStandalone,
  countRows,
  createClusterFiles,
  inspect,
  quickCheck,
  rank,
  replay,
} from "../../src/index.ts";
import { transactionAnnotations } from "../../src/record/annotations.ts";
import { CID, eid, row, SCHEMA, SID } from "../support/samples.ts";
import { rawRecord } from "../support/unusual.ts";

const ADDRESS = "tcp:127.0.0.1:6644";

function fileOf(magic: "JSON" | "CLUSTER", ...bodies: readonly string[]): string {
  const path = join(temporaryFolder(), "test.db");
  writeFileSync(path, Buffer.concat(bodies.map((body) => rawRecord(magic, Buffer.from(`${body}\n`)))));
  return path;
}

function transaction(digit: string, annotations: string, name = "ant"): string {
  return `{"Animal":{"${row(digit)}":{"name":"${name}"}},${annotations}}`;
}

function header(snapshot: string): string {
  const ids = { name: "Zoo", cluster_id: CID, server_id: SID, local_address: ADDRESS, prev_eid: eid(1) };
  const members = JSON.stringify({ ...ids, prev_servers: { [SID]: ADDRESS }, prev_term: 1, prev_index: 1 });
  return `${members.slice(0, -1)},"prev_data":[${JSON.stringify(SCHEMA)},${snapshot}]}`;
}

function memberWithEntry(annotations: string): string {
  const entry = `{"term":1,"index":2,"eid":"${eid(2)}","data":[null,${transaction("2", annotations)}]}`;
  return fileOf("CLUSTER", header(transaction("1", '"_date":1')), entry);
}

describe("a writer", () => {
  test("rounds the date down, and replaces the characters that ovsdb-server cannot read", () => {
    expect(transactionAnnotations({ dateMs: 1_700_000_000_000.97, comment: "a\0\ud800😀", isDiff: true })).toEqual({
      _date: 1_700_000_000_000,
      _comment: "a\ufffd\ufffd😀",
      _is_diff: true,
    });
  });

  test.each([Number.NaN, Number.POSITIVE_INFINITY, 1e21, -1e16])("refuses the date %d", (dateMs) => {
    expect(() => transactionAnnotations({ dateMs })).toThrow(expect.objectContaining({ code: "ARGUMENT" }));
  });

  test("has no other way to write a date: only the rule itself and readers name the annotation", () => {
    const packages = join(import.meta.dirname, "../../..");
    const naming = ["backup", "cli", "dbfile", "operations", "server"].flatMap((name) =>
      readdirSync(join(packages, name, "src"), { recursive: true, encoding: "utf8" })
        .map((file) => `${name}/src/${file}`)
        .filter((file) => file.endsWith(".ts") && /\b_date"?:/.test(readFileSync(join(packages, file), "utf8"))),
    );
    expect(naming.sort()).toEqual([
      "dbfile/src/quick-check/quick-check.ts",
      "dbfile/src/record/annotations.ts",
      "dbfile/src/record/entry-pattern.ts",
      "dbfile/src/record/skim.ts",
    ]);
  });
});

describe.each([
  '"_date":1700000000000.25',
  '"_date":"1700000000000"',
  '"_date":null',
  '"_date":{}',
  '"_date":9223372036854775808',
  '"_date":1,"_date":1.5',
  '"_d\\u0061te":1.5',
  '"_date":1,"_is_diff":1',
])("a transaction with %s", (annotations) => {
  const BAD = { code: "BAD_TRANSACTION" };

  test("leaves a standalone file without rows", async () => {
    const path = fileOf("JSON", JSON.stringify(SCHEMA), transaction("1", annotations));
    expect(await inspect(path)).toMatchObject({ refusalCode: "unloadable" });
    expect(await quickCheck(path)).toBeUndefined();
    await expect(replay(path)).rejects.toMatchObject(BAD);
    const { rows, stoppedBy } = await countRows(path, { untilBad: true });
    expect([rows, stoppedBy?.code]).toEqual([{}, BAD.code]);
    const members = [{ path: `${path}.new`, localAddress: ADDRESS, serverId: SID }];
    await expect(createClusterFiles({ source: path, members })).rejects.toMatchObject(BAD);
  });

  test("makes a member's snapshot unloadable", async () => {
    const path = fileOf("CLUSTER", header(transaction("1", annotations)));
    expect(await inspect(path)).toMatchObject({ refusalCode: "unloadable", serverId: SID });
    await expect(countRows(path, { untilBad: true })).rejects.toMatchObject(BAD);
    await expect(clusterToStandalone(path, `${path}.new`)).rejects.toMatchObject(BAD);
    const { best, check } = await rank([path]);
    expect(best).toBeUndefined();
    expect(check.findings).toContainEqual(expect.objectContaining({ code: "BAD_DATA", record: 0 }));
  });

  test("is skipped in a log, and fails a strict replay", async () => {
    const path = memberWithEntry(annotations);
    expect(await countRows(path)).toMatchObject({ rows: { Animal: 1 }, skipped: [{ index: 2 }] });
    await expect(replay(path, { strict: true })).rejects.toMatchObject(BAD);
    expect((await checkCluster([path])).findings).toContainEqual(
      expect.objectContaining({ code: "BAD_DATA", record: 1 }),
    );
  });

  test("is found wherever the record is split into pieces", () => {
    const bytes = Buffer.from(`{"data":[null,${transaction("1", annotations)}]}`);
    const sieve = new RecordSieve();
    for (let at = 1; at < bytes.length; at++) {
      sieve.reset();
      sieve.push(bytes.subarray(0, at));
      sieve.push(bytes.subarray(at));
      expect(sieve.finish()).toEqual({ value: { data: [null, {}] } });
      expect(sieve.dataFault, `split at ${at}`).toBeDefined();
    }
  });
});

test.each([
  '"_date":2.0',
  '"_date":1e3',
  '"_date":-1',
  '"_date":9223372036854775807',
  '"_date":1.5,"_date":1',
  '"_comment":7',
])("a transaction with %s is valid", async (annotations) => {
  const path = memberWithEntry(annotations);
  expect((await replay(path, { strict: true })).content.counts()).toEqual({ Animal: 2 });
  expect((await checkCluster([path])).sound).toBe(true);
});

test("the fractional date of a long snapshot is found, although its rows are only skimmed", async () => {
  const path = fileOf("CLUSTER", header(transaction("1", '"_date":1700000000000.25', "a".repeat(3_000_000))));
  expect(await inspect(path)).toMatchObject({ refusalCode: "unloadable" });
});
