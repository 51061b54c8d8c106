/** A Northbound database of any size: a tenth of it address sets, the rest switches with a hundred ports each. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import type { FileRow } from "@ovnha/dbfile";
import type { Magic } from "@ovnha/dbfile/core";
import { formatRecordHeader } from "@ovnha/dbfile/internal/core";
import { SCHEMAS } from "@ovnha/testkit";

const PORT_BYTES = 330;
const SET_BYTES = 1_000;
const PORTS = 100;
const LONG_BYTES = 8_000;
const PIECE_CHARS = 1 << 18;

/** `longMegabytes`: additional rows with one long string each, for which a server needs far less memory. */
export async function makeNorthbound(path: string, megabytes: number, longMegabytes = 0): Promise<void> {
  const schema = JSON.parse(readFileSync(SCHEMAS.northbound, "utf8"));
  // `createStandalone` would take most of the time to check the values. The program that is measured checks them.
  const rows = transactionOf(northboundRows(megabytes * 1e6, longMegabytes * 1e6));
  await writeFile(path, [...recordOf("JSON", [JSON.stringify(schema)]), ...recordOf("JSON", rows)]);
}

/** Returns the header line and the body of a record. */
export function recordOf(magic: Magic, json: Iterable<string>): Buffer[] {
  const body = [...Array.from(json, (piece) => Buffer.from(piece)), Buffer.from("\n")];
  const sha1 = body.reduce((hash, piece) => hash.update(piece), createHash("sha1")).digest("hex");
  const bodyBytes = body.reduce((sum, { length }) => sum + length, 0);
  return [Buffer.from(formatRecordHeader({ magic, bodyBytes, sha1 })), ...body];
}

function* transactionOf(rows: Iterable<FileRow>): Generator<string> {
  let text = `{"_date":${Date.now()}`;
  let last: string | undefined;
  for (const { table, uuid: id, columns } of rows) {
    text += table === last ? "," : `${last === undefined ? "" : "}"},"${table}":{`;
    text += `"${id}":${JSON.stringify(columns)}`;
    last = table;
    if (text.length < PIECE_CHARS) continue;
    yield text;
    text = "";
  }
  yield `${text}${last === undefined ? "" : "}"}}`;
}

/** Row uuids are computed, because those of a large database would need much memory. */
export function uuid(table: number, index: number): string {
  return `${index.toString(16).padStart(8, "0")}-0000-4000-800${table}-000000000000`;
}

/** Rows of one table follow each other, as the file needs it. */
function* northboundRows(bytes: number, longBytes: number): Generator<FileRow> {
  for (let index = 0; index < longBytes / LONG_BYTES; index++) {
    const external_ids = ["map", [["policy", "".padEnd(LONG_BYTES, `${uuid(5, index)} `)]]];
    yield { table: "Port_Group", uuid: uuid(5, index), columns: { name: `group${index}`, external_ids } };
  }
  const addresses = ["set", Array.from({ length: 60 }, (_, index) => `10.20.30.${index}/32`)];
  for (let index = 0; index < bytes / 10 / SET_BYTES; index++)
    yield { table: "Address_Set", uuid: uuid(1, index), columns: { name: `set${index}`, addresses } };
  const switches = Math.ceil((bytes * 0.9) / PORT_BYTES / PORTS);
  for (let index = 0; index < switches * PORTS; index++)
    yield {
      table: "Logical_Switch_Port",
      uuid: uuid(2, index),
      columns: {
        name: `port-${index}`,
        addresses: `0a:00:00:00:${index % 90}:${index % PORTS} 10.${index % 250}.${index % PORTS}.2`,
        options: ["map", [["requested-chassis", `chassis-${index % PORTS}.example.org`]]],
        external_ids: ["map", [["neutron:device_id", uuid(4, index)]]],
      },
    };
  for (let index = 0; index < switches; index++) {
    const ports = Array.from({ length: PORTS }, (_, number) => ["uuid", uuid(2, index * PORTS + number)]);
    yield {
      table: "Logical_Switch",
      uuid: uuid(3, index),
      columns: { name: `switch-${index}`, ports: ["set", ports] },
    };
  }
}
