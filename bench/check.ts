/** The files of three members checked together, against `ovsdb-tool check-cluster`: wall time and memory. */
import { rmSync, statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { removeFolder, SCHEMAS, temporaryFolder } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";

import { memberFiles, SHORT_ENTRIES } from "./support/files.ts";
import { runChild, timed, type Usage } from "./support/programs.ts";
import type { Row } from "./support/table.ts";
import { memoryRow, timeRow } from "./support/usage-rows.ts";

const ROUNDS = 5;
const MEGABYTES_MAX = 250;
const RIVAL = "ovsdb-tool check-cluster";

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    const large = await memberFiles(folder, await makeSouthbound(), 1_000);
    const rows = measure(large, "210,000 rows", 0.25);
    for (const path of large) rmSync(path);
    const many = await memberFiles(folder, SCHEMAS.southbound, SHORT_ENTRIES);
    return [...rows, ...measure(many, `${SHORT_ENTRIES.toLocaleString("en")} short entries`, 0.4)];
  } finally {
    removeFolder(folder);
  }
}

/** `most`: our time, as a part of the rival's. */
function measure(paths: readonly string[], of: string, most: number): Row[] {
  const child = fileURLToPath(new URL("children/check-cluster.mjs", import.meta.url));
  const { findings } = runChild<{ readonly findings: number }>("check-cluster.mjs", paths);
  if (findings > 0) throw new Error(`healthy files have ${findings} findings`);
  const ours: Usage[] = [];
  const theirs: Usage[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(...timed(process.execPath, [child, ...paths]));
    theirs.push(...timed("ovsdb-tool", ["check-cluster", ...paths]));
  }
  const size = `3 × ${(statSync(paths[0] ?? "").size / 1e6).toFixed(0)} MB, ${of}`;
  const contest = { promise: `check of three members' files (${size})`, rival: RIVAL, ours, theirs };
  return [timeRow(contest, `≤ ${most}`, (ms, rivalMs) => ms <= most * rivalMs), memoryRow(contest, MEGABYTES_MAX)];
}
