/** Database files of a cluster, for the parts that read files. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { runCommand, SCHEMAS } from "@ovnha/testkit";

const SIDS = ["a", "b", "c"].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);
const address = (member: number): string => `tcp:10.0.0.${member + 1}:6644`;

/** The worst case for a reader of records: the file has nothing but small ones. */
export const SHORT_ENTRIES = 300_000;

/** What `ovsdb-tool create-cluster` makes of a standalone file: one record with all rows. */
export function clusteredFile(folder: string, source: string): string {
  const path = join(folder, "clustered.db");
  execFileSync("ovsdb-tool", ["create-cluster", path, source, address(0)], { stdio: "ignore" });
  return path;
}

/**
 * The files of three members: one snapshot, made of a standalone file or of a schema, and the same entries behind it, of
 * about 250 bytes each.
 */
export async function memberFiles(folder: string, source: string, entries: number): Promise<string[]> {
  const made = join(folder, `made${entries}.db`);
  await runCommand("ovsdb-tool", ["create-cluster", made, source, address(0)], 120_000);
  const file = readFileSync(made);
  const body = file.subarray(file.indexOf("\n") + 1);
  const sid = /"server_id":"([0-9a-f-]+)"/.exec(`${body.subarray(0, 4096)}${body.subarray(-4096)}`)?.[1] ?? "";
  const servers = JSON.stringify(Object.fromEntries(SIDS.map((id, member) => [id, address(member)])));
  const log = [{ term: 1 }, { term: 1, leader: SIDS[0] }, ...Array.from({ length: entries }, (_, at) => entry(at + 2))];
  const tail = Buffer.concat(
    [...log, { commit_index: entries + 1 }].map((each) => record(`${JSON.stringify(each)}\n`)),
  );
  return SIDS.map((id, member) => {
    const header = replace(
      replace(replace(body, `{"${sid}":"${address(0)}"}`, servers), `"server_id":"${sid}"`, `"server_id":"${id}"`),
      `"local_address":"${address(0)}"`,
      `"local_address":"${address(member)}"`,
    );
    const path = join(folder, `member${entries}-${member}.db`);
    writeFileSync(path, Buffer.concat([record(header), tail]));
    return path;
  });
}

function record(body: string | Buffer): Buffer {
  const hash = createHash("sha1").update(body).digest("hex");
  return Buffer.concat([Buffer.from(`OVSDB CLUSTER ${Buffer.byteLength(body)} ${hash}\n`), Buffer.from(body)]);
}

function replace(bytes: Buffer, what: string, by: string): Buffer {
  const at = bytes.indexOf(what);
  if (at < 0) throw new Error(`${what} is not in the header`);
  return Buffer.concat([bytes.subarray(0, at), Buffer.from(by), bytes.subarray(at + what.length)]);
}

function entry(index: number): object {
  const global = { SB_Global: { "99999999-0000-4000-8000-000000000000": { nb_cfg: index } } };
  return {
    term: 1,
    index,
    eid: `eeeeeeee-0000-4000-8000-${String(index).padStart(12, "0")}`,
    data: [null, { ...global, _date: 1_700_000_000_000 + index }],
  };
}

const LARGE_ROWS = 2_600_000;

/**
 * A snapshot of 1 GB in one record, as a server writes it. Made by hand: ovsdb-tool would take 6 GB of memory for it.
 * With `changedEvery`, one row in so many has another priority.
 */
export function largeFile(folder: string, changedEvery = 0): string {
  const path = join(folder, `large${changedEvery}.db`);
  const hash = createHash("sha1");
  let length = 0;
  for (const piece of largeBody(changedEvery)) {
    hash.update(piece);
    length += Buffer.byteLength(piece);
  }
  const file = openSync(path, "w");
  writeSync(file, `OVSDB CLUSTER ${length} ${hash.digest("hex")}\n`);
  for (const piece of largeBody(changedEvery)) writeSync(file, piece);
  closeSync(file);
  return path;
}

function* largeBody(changedEvery: number): Generator<string> {
  const uuid = (group: number, number: number): string =>
    `${number.toString(16).padStart(8, "0")}-0000-4000-8${group}00-000000000000`;
  const server = { [uuid(1, 1)]: "tcp:127.0.0.1:6644" };
  const schema: unknown = JSON.parse(readFileSync(SCHEMAS.southbound, "utf8"));
  const head = { server_id: uuid(1, 1), cluster_id: uuid(1, 2), name: "OVN_Southbound", prev_servers: server };
  yield `${JSON.stringify(head).slice(0, -1)},"prev_data":[${JSON.stringify(schema)},{"Logical_Flow":{`;
  let rows = "";
  for (let row = 0; row < LARGE_ROWS; row++) {
    const columns = {
      logical_datapath: ["uuid", uuid(2, row % 300)],
      pipeline: "ingress",
      table_id: row % 24,
      priority: changedEvery > 0 && row % changedEvery === 0 ? 1 : 100 + (row % 900),
      match: `inport == "namespace${row % 97}.pod-${row}" && eth.src == 0a:58:0a:00:00:01 && ip4.src == 10.0.${row % 256}.1`,
      actions: 'next(pipeline=ingress, table=5); /* "quoted" */',
      external_ids: [
        "map",
        [
          ["source", "northd.c:5112"],
          ["stage-name", "ls_in_port_sec_l2"],
        ],
      ],
    };
    rows += `${row === 0 ? "" : ","}"${uuid(3, row)}":${JSON.stringify(columns)}`;
    if (row % 1000 !== 999) continue;
    yield rows;
    rows = "";
  }
  const tail = { prev_eid: uuid(1, 3), prev_term: 1, prev_index: 1, local_address: "tcp:127.0.0.1:6644" };
  yield `${rows}},"_date":1700000000000}],${JSON.stringify(tail).slice(1)}\n`;
}
