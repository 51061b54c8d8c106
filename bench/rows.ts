/** `file show` of one row, against converting the file and querying it; the memory of `file show` and `file diff` at 1 GB. */
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";

import { clusteredFile, largeFile } from "./support/files.ts";
import { OVNHA, timed, type Usage, wallAndCpu } from "./support/programs.ts";
import type { Row } from "./support/table.ts";
import { memoryRow, NO_RIVAL, timeRow } from "./support/usage-rows.ts";

const ROUNDS = 3;
const MEGABYTES_MAX = 300;

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    return [oneRow(clusteredFile(folder, await makeSouthbound()), folder), ...memory(folder)];
  } finally {
    removeFolder(folder);
  }
}

/** The row is in the largest table, and only ovnha has to find it by a short uuid. */
function oneRow(source: string, folder: string): Row {
  const first = `"$0" "$1" file show "$2" Logical_Flow | head -n 1`;
  const uuid = execFileSync("sh", ["-c", first, process.execPath, OVNHA, source], { encoding: "utf8" })
    .trim()
    .slice(-36);
  const [copy, output] = [join(folder, "standalone.db"), join(folder, "output")];
  const query = ["OVN_Southbound", { op: "select", table: "Logical_Flow", where: [["_uuid", "==", ["uuid", uuid]]] }];
  const measure = (script: string, ...args: string[]): Usage[] => {
    const usage = timed("sh", ["-c", `${script} > "$0"`, output, ...args]);
    if (!readFileSync(output, "utf8").includes(uuid)) throw new Error(`${script} did not print ${uuid}`);
    return usage;
  };
  const ours: Usage[] = [];
  const theirs: Usage[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(...measure('"$@"', process.execPath, OVNHA, "file", "show", source, "Logical_Flow", uuid.slice(0, 8)));
    const script = 'ovsdb-tool cluster-to-standalone "$1" "$2" && ovsdb-tool query "$1" "$3"';
    theirs.push(...measure(script, copy, source, JSON.stringify(query)));
    rmSync(copy);
  }
  const promise = `one row of a file (${(statSync(source).size / 1e6).toFixed(0)} MB)`;
  const contest = { promise, rival: "ovsdb-tool cluster-to-standalone, query", ours, theirs };
  return timeRow(contest, "≤ 0.25", (ms, rivalMs) => ms <= 0.25 * rivalMs);
}

function memory(folder: string): Row[] {
  const [large, changed] = [largeFile(folder), largeFile(folder, 1000)];
  const measure = (what: string, reader: string, ...args: string[]): Row => {
    const ours = timed("sh", ["-c", `"$@" | ${reader}`, "sh", process.execPath, OVNHA, "file", ...args]);
    const promise = `${what} (${(statSync(large).size / 1e9).toFixed(2)} GB, ${wallAndCpu(ours)})`;
    return memoryRow({ promise, rival: NO_RIVAL, ours, theirs: [] }, MEGABYTES_MAX);
  };
  return [
    measure("file show, one row", "grep -q 'pod-2599999'", "show", large, "Logical_Flow", "0027ac3f"),
    measure("file diff, 2,600 changes", "grep -c '^[-+~]' | grep -qx 2600", "diff", large, changed),
    measure("file show, all rows", "grep -c ^_uuid | grep -qx 2600000", "show", large, "Logical_Flow"),
  ];
}
