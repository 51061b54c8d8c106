/**
 * A clustered file converted to a standalone one, against `ovsdb-tool cluster-to-standalone`: wall time and memory, of many rows,
 * of many short entries, and of 1 GB.
 */
import { createHash } from "node:crypto";
import { closeSync, fsyncSync, openSync, readFileSync, rmSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeFolder, SCHEMAS, temporaryFolder } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";

import { clusteredFile, memberFiles, SHORT_ENTRIES } from "./support/files.ts";
import { timed, type Usage } from "./support/programs.ts";
import type { Row } from "./support/table.ts";
import { memoryRow, timeRow } from "./support/usage-rows.ts";

const ROUNDS = 5;
const RIVAL = "ovsdb-tool cluster-to-standalone";
const LARGE_ROWS = 2_600_000;
const MEGABYTES_MAX = 120;

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    const small = clusteredFile(folder, await makeSouthbound());
    const [entries = "", ...others] = await memberFiles(folder, SCHEMAS.southbound, SHORT_ENTRIES);
    for (const other of others) rmSync(other);
    return [
      ...conversion(small, folder, "210,000 rows", 0.35),
      ...conversion(entries, folder, `${SHORT_ENTRIES.toLocaleString("en")} short entries`, 0.4),
      ...growth(small, largeFile(folder), folder),
    ];
  } finally {
    removeFolder(folder);
  }
}

/** A snapshot of 1 GB in one record, as a server writes it. Made by hand: ovsdb-tool would take 6 GB of memory for it. */
function largeFile(folder: string): string {
  const path = join(folder, "large.db");
  const hash = createHash("sha1");
  let length = 0;
  for (const piece of largeBody()) {
    hash.update(piece);
    length += Buffer.byteLength(piece);
  }
  const file = openSync(path, "w");
  writeSync(file, `OVSDB CLUSTER ${length} ${hash.digest("hex")}\n`);
  for (const piece of largeBody()) writeSync(file, piece);
  closeSync(file);
  return path;
}

function* largeBody(): Generator<string> {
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
      priority: 100 + (row % 900),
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

/** Converts into a new file. The file is synced afterwards, so that writing it to the disk does not slow down the next run. */
function convert(source: string, folder: string, by: "ours" | "theirs"): Usage[] {
  const target = join(folder, `${by}.db`);
  rmSync(target, { force: true });
  const child = fileURLToPath(new URL("children/dbfile-to-standalone.mjs", import.meta.url));
  const usage =
    by === "ours"
      ? timed(process.execPath, [child, source, target])
      : timed("ovsdb-tool", ["cluster-to-standalone", target, source]);
  if (usage.length === 0) return usage;
  if (statSync(target).size < statSync(source).size / 2) throw new Error(`${target} is too small`);
  const file = openSync(target, "r");
  fsyncSync(file);
  closeSync(file);
  rmSync(target);
  return usage;
}

/** `most`: our time, as a part of the rival's. */
function conversion(source: string, folder: string, of: string, most: number): Row[] {
  const ours: Usage[] = [];
  const theirs: Usage[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    theirs.push(...convert(source, folder, "theirs"));
    ours.push(...convert(source, folder, "ours"));
  }
  const promise = `cluster to standalone (${(statSync(source).size / 1e6).toFixed(0)} MB, ${of})`;
  const contest = { promise, rival: RIVAL, ours, theirs };
  return [timeRow(contest, `≤ ${most}`, (ms, rivalMs) => ms <= most * rivalMs), memoryRow(contest, MEGABYTES_MAX)];
}

/** Memory must stay the same, and time must not grow faster than the file. */
function growth(small: string, large: string, folder: string): Row[] {
  const [few, many] = [convert(small, folder, "ours"), convert(large, folder, "ours")];
  const times = statSync(large).size / statSync(small).size;
  const promise = `cluster to standalone (${(statSync(large).size / 1e9).toFixed(2)} GB)`;
  const contest = { promise, rival: `itself, ${times.toFixed(1)} times smaller`, ours: many, theirs: few };
  const most = 1.2 * times;
  return [
    timeRow(contest, `≤ ${most.toFixed(1)} (linear, and a fifth)`, (ms, smallMs) => ms <= most * smallMs),
    memoryRow(contest, MEGABYTES_MAX),
  ];
}
