/** The records of a small standalone file and of a member's file, both of which ovsdb-server loads. */
import { createHash } from "node:crypto";
import { formatRecord } from "@ovnha/dbfile/core";

/** JSON text that is written unchanged, because `JSON.stringify` would write the value differently or not at all. */
export class Verbatim {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Tree = Verbatim | string | number | boolean | null | Tree[] | { [name: string]: Tree };

export type Format = "standalone" | "clustered";

const UNLIMITED = { min: 0, max: "unlimited" };

export const SCHEMA = {
  name: "Net",
  version: "1.0.0",
  cksum: "1 2",
  tables: {
    Global: { isRoot: true, maxRows: 1, columns: { serial: { type: "integer" } } },
    Switch: {
      isRoot: true,
      indexes: [["name"]],
      columns: {
        name: { type: "string" },
        mode: { type: { key: { type: "string", enum: ["set", ["x", "y"]] }, min: 0, max: 1 } },
        tag: { type: { key: { type: "integer", minInteger: 0, maxInteger: 4095 } } },
        label: { type: { key: { type: "string", maxLength: 3 } } },
        options: { type: { key: "string", value: "string", ...UNLIMITED } },
        ports: { type: { key: { type: "uuid", refTable: "Port" }, ...UNLIMITED } },
        peer: { type: { key: { type: "uuid", refTable: "Switch", refType: "weak" }, min: 0, max: 1 } },
      },
    },
    Port: { columns: { up: { type: "boolean" }, levels: { type: { key: "integer", min: 0, max: 2 } } } },
  },
};

/** Returns a UUID that begins with this digit. */
export function id(digit: number): string {
  return `${String(digit).repeat(8)}-0000-4000-8000-00000000000a`;
}

const [GLOBAL, LEFT, RIGHT, PORT, OTHER_PORT, SERVER, CLUSTER] = [id(1), id(2), id(3), id(4), id(5), id(6), id(7)];
/** A relative path, which is in the directory of the test's server. */
export const ADDRESS = "unix:raft.sock";
const DATE_MS = 1_700_000_000_000;

/** The later transactions overwrite and delete earlier values, so a fault in those values does not show in the final rows. */
function transactions(): Tree[] {
  const left = { name: "a", mode: "x", tag: 7, options: ["map", [["k", "v"]]], ports: ["uuid", PORT] };
  return [
    {
      Global: { [GLOBAL]: { serial: 1 } },
      Switch: { [LEFT]: left, [RIGHT]: { name: "b", label: "é", peer: ["uuid", LEFT] } },
      Port: { [PORT]: { up: true, levels: ["set", [1, 2]] } },
      _comment: "first",
      _date: DATE_MS,
    },
    {
      Switch: { [LEFT]: { tag: 8, options: ["map", [["k2", "w"]]], ports: ["uuid", OTHER_PORT] } },
      Port: { [OTHER_PORT]: { up: false } },
      _is_diff: true,
      _date: DATE_MS + 1,
    },
    { Global: { [GLOBAL]: { serial: 2 } }, Switch: { [LEFT]: { tag: 9 }, [RIGHT]: null }, _date: DATE_MS + 2 },
  ];
}

/** Returns new records of a file with the first `count` of three transactions. */
export function validRecords(format: Format, count: number): Tree[] {
  const schema: Tree = structuredClone(SCHEMA);
  const [first = {}, ...later] = transactions().slice(0, count);
  if (format === "standalone") return [schema, first, ...later];
  const header = {
    name: SCHEMA.name,
    cluster_id: CLUSTER,
    server_id: SERVER,
    local_address: ADDRESS,
    prev_servers: { [SERVER]: ADDRESS },
    prev_term: 1,
    prev_index: 5,
    prev_eid: id(8),
    prev_election_timer: 1_000,
    prev_data: [schema, first],
  };
  const entries = later.map((transaction, at) => ({ term: 2, index: 6 + at, eid: id(at), data: [null, transaction] }));
  const election = [
    { term: 2, vote: SERVER },
    { term: 2, leader: SERVER },
  ];
  return [header, ...election, ...entries, { commit_index: 5 + entries.length }];
}

/** Returns the bytes of a file, with a correct length and hash for each record. */
export function fileBytes(format: Format, records: readonly Tree[]): Buffer {
  const sha1 = (bytes: Uint8Array | string): string => createHash("sha1").update(bytes).digest("hex");
  const magic = format === "standalone" ? "JSON" : "CLUSTER";
  return Buffer.concat(records.map((record) => formatRecord(magic, textOf(record), sha1)));
}

function textOf(tree: Tree): string {
  if (tree instanceof Verbatim) return tree.text;
  if (Array.isArray(tree)) return `[${tree.map(textOf).join(",")}]`;
  if (typeof tree !== "object" || tree === null) return JSON.stringify(tree);
  const members = Object.entries(tree).map(([name, value]) => `${JSON.stringify(name)}:${textOf(value)}`);
  return `{${members.join(",")}}`;
}
