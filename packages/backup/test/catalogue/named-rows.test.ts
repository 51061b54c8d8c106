/** The rows by which two sides are compared. */
import { hash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatRecord } from "@ovnha/dbfile/core";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { rowsIn } from "../../src/identify/edge/named-rows.ts";

function record(json: object): string {
  return Buffer.from(formatRecord("JSON", JSON.stringify(json), (bytes) => hash("sha1", bytes))).toString();
}

const name = { type: { key: "string", min: 0, max: 1 } };
const SCHEMA = record({ name: "OVN_Northbound", version: "1.0.0", tables: { ACL: { columns: { name } } } });
const RECORDS = [{ name: "allow" }, { name: "allow" }, {}].map((row, at) =>
  record({ ACL: { [`a0000000-0000-4000-8000-00000000000${at}`]: row } }),
);
const WHOLE = SCHEMA + RECORDS.join("");

async function read(text: string): Promise<string[] | undefined> {
  const path = join(temporaryFolder(), "nb.db");
  writeFileSync(path, text);
  const rows = await rowsIn(path, undefined);
  return rows && [...rows].sort();
}

test("rows that have no name, or share one, are numbered", async () => {
  expect(await read(WHOLE)).toEqual(["ACL #1", "ACL allow", "ACL allow #2"]);
});

test("a damaged file is not one with fewer rows, but a torn last record is ignored", async () => {
  expect(await read(WHOLE.replace("000000000001", "00000000000f"))).toBeUndefined();
  expect(await read(WHOLE.slice(0, SCHEMA.length + 70))).toBeUndefined();
  expect(await read(WHOLE.slice(0, -5))).toEqual(["ACL allow", "ACL allow #2"]);
});
