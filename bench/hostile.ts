/**
 * What a hostile server can do to a client, and a hostile file to its reader: the longest stall of the event loop, for messages
 * and rows that are costly to read.
 */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatRecord } from "@ovnha/dbfile/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { startFaultyServer } from "@ovnha/testkit/faulty-server";
import { runChild, startChild } from "./support/programs.ts";
import { ROUNDS } from "./support/rounds.ts";
import { median, type Row, verdict } from "./support/table.ts";

type Ours = { readonly stallMs: number };

const MIB = 2 ** 20;
const fill = (piece: string, bytes = 4 * MIB): string => piece.repeat(Math.floor(bytes / piece.length));
const list = (piece: string): string => `[${fill(piece)}0]`;

/** Texts that are sent instead of the reply to `monitor_cond_since`. */
const TEXTS: { readonly [what: string]: string } = {
  "empty objects": `{"id":null,"method":"x","params":${list("{},")}}`,
  "nested arrays": `{"id":null,"method":"x","params":${list("[[]],")}}`,
  "short strings": `{"id":null,"method":"x","params":${list('"ab",')}}`,
  "one object with many members": `{"id":null,"method":"x","params":[{${Array.from({ length: 300_000 }, (_none, index) => `"k${index}":1`).join(",")}}]}`,
  "small notifications": fill('{"id":null,"method":"x","params":[]}'),
  "long numbers": `{"id":null,"method":"x","params":${list("1234567890123456789,")}}`,
  "a number of 4 MiB": `{"id":null,"method":"x","params":[0.${fill("1")}]}`,
  "a string of 4 MiB": `{"id":null,"method":"x","params":["${fill("é", 2 * MIB)}"]}`,
  "white space": fill(" "),
};

const ELEMENTS = 1_000_000;
const uuidOf = (at: number): string => `00000000-0000-4000-8000-${String(at).padStart(12, "0")}`;
const many = (element: (at: number) => string): string =>
  Array.from({ length: ELEMENTS }, (_none, at) => element(at)).join();
const SCHEMA = {
  name: "Lab",
  tables: {
    T: {
      isRoot: true,
      columns: { s: { type: { key: { type: "uuid", refTable: "T", refType: "weak" }, min: 0, max: "unlimited" } } },
    },
  },
};

/** The rows of a standalone file. */
const ROWS: { readonly [what: string]: () => string } = {
  "a row of a million elements": () => `"${uuidOf(0)}":{"s":["set",[${many((at) => `["uuid","${uuidOf(at)}"]`)}]]}`,
  "a million rows": () => many((at) => `"${uuidOf(at)}":{}`),
};

/** The median of the rounds with one input. */
type Run = Ours & { readonly what: string };

export async function run(): Promise<Row[]> {
  const servers: Run[] = [];
  for (const [what, text] of Object.entries(TEXTS)) {
    await using server = await startFaultyServer([
      { about: "monitor_cond_since", effect: { kind: "before", text, times: 5 } },
    ]);
    const stalls: number[] = [];
    for (let round = 0; round < ROUNDS; round++)
      stalls.push((await startChild<Ours>("hostile-ours.mjs", [server.remote]).answer).stallMs);
    servers.push({ what, stallMs: median(stalls) });
  }
  return [judge("server", servers), judge("file", readFiles())];
}

function readFiles(): Run[] {
  const folder = temporaryFolder();
  const path = join(folder, "hostile.db");
  const sha1 = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");
  try {
    return Object.entries(ROWS).map(([what, rows]) => {
      const records = [JSON.stringify(SCHEMA), `{"T":{${rows()}},"_date":1700000000000}`];
      writeFileSync(path, Buffer.concat(records.map((json) => formatRecord("JSON", json, sha1))));
      const stalls = Array.from({ length: ROUNDS }, () => runChild<Ours>("hostile-file.mjs", [path]).stallMs);
      return { what, stallMs: median(stalls) };
    });
  } finally {
    removeFolder(folder);
  }
}

function judge(kind: string, runs: readonly Run[]): Row {
  const worst = runs.toSorted((a, b) => b.stallMs - a.stallMs)[0];
  const stallMs = worst?.stallMs ?? Number.NaN;
  return {
    promise: `hostile ${kind}: longest stall of the event loop`,
    rival: "—",
    ours: `${stallMs.toFixed(0)} ms (${worst?.what})`,
    theirs: "",
    ratio: "",
    bar: "≤ 50 ms",
    verdict: verdict(stallMs <= 50),
  };
}
