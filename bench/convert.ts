/**
 * A clustered file converted to a standalone one, against `ovsdb-tool cluster-to-standalone`: wall time and memory, of many rows,
 * of many short entries, and of 1 GB.
 */
import { closeSync, fsyncSync, openSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeFolder, SCHEMAS, temporaryFolder } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";

import { clusteredFile, largeFile, memberFiles, SHORT_ENTRIES } from "./support/files.ts";
import { timed, type Usage } from "./support/programs.ts";
import type { Row } from "./support/table.ts";
import { memoryRow, timeRow } from "./support/usage-rows.ts";

const ROUNDS = 5;
const RIVAL = "ovsdb-tool cluster-to-standalone";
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
