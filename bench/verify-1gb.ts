/**
 * `ovnha backup verify` of two backups of 1 GB with ordinary rows, against `ovsdb-tool query`, which also reads and checks all
 * rows. No server runs. `MEGABYTES=50` tries it at another size.
 */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { takeBackup } from "@ovnha/backup";
import { totalRows } from "@ovnha/backup/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";
import { makeNorthbound } from "./support/northbound.ts";
import { OVNHA, timed, type Usage, wallAndCpu } from "./support/programs.ts";
import { median, type Row, verdict } from "./support/table.ts";

const MEGABYTES = Number(process.env["MEGABYTES"] ?? 1_000);
const ROUNDS = 5;
const RIVAL = "ovsdb-tool query";
const WALL_MS_MAX = 20_000;
const MEGABYTES_MAX = 300;

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    // Many rows without references to them, then rows that all have an index and a reference to them.
    const flows = await makeSouthbound({ flows: 2_000 * MEGABYTES, ports: 100 * MEGABYTES });
    const rows = await measure("OVN_Southbound", flows, join(folder, "southbound"));
    const ports = join(folder, "northbound.db");
    await makeNorthbound(ports, MEGABYTES);
    return [...rows, ...(await measure("OVN_Northbound", ports, join(folder, "northbound")))];
  } finally {
    removeFolder(folder);
  }
}

/** Takes a backup of `file`, and removes the file. */
async function measure(database: string, file: string, into: string): Promise<Row[]> {
  mkdirSync(into);
  const [backup] = (await takeBackup({ databases: [{ database, file }], into })).backups;
  rmSync(file);
  if (backup === undefined) throw new Error(`${into} has no backup`);
  const ours: Usage[] = [];
  const theirs: Usage[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(...timed(process.execPath, [OVNHA, "backup", "verify", backup.path]));
    theirs.push(...timed("ovsdb-tool", ["query", backup.path, JSON.stringify([database])]));
  }
  if (ours.length < ROUNDS || theirs.length < ROUNDS) throw new Error(`a check of ${backup.path} has failed`);
  const size = `${(backup.manifest.file.bytes / 1e6).toFixed(0)} MB, ${totalRows(backup.manifest)} rows`;
  const promise = `ovnha backup verify (${database}, ${size})`;
  const wall = (runs: readonly Usage[]): number => median(runs.map(({ wallMs }) => wallMs));
  const resident = (runs: readonly Usage[]): number => Math.max(...runs.map(({ rssMiB }) => rssMiB * 1.048576));
  return [
    {
      promise,
      rival: RIVAL,
      ours: wallAndCpu(ours),
      theirs: wallAndCpu(theirs),
      ratio: (wall(ours) / wall(theirs)).toFixed(2),
      bar: `≤ ${WALL_MS_MAX / 1000} s`,
      verdict: verdict(wall(ours) <= WALL_MS_MAX),
    },
    {
      promise: `${promise}: peak resident memory`,
      rival: RIVAL,
      ours: `${resident(ours).toFixed(0)} MB`,
      theirs: `${resident(theirs).toFixed(0)} MB`,
      ratio: (resident(ours) / resident(theirs)).toFixed(2),
      bar: `≤ ${MEGABYTES_MAX} MB`,
      verdict: verdict(resident(ours) <= MEGABYTES_MAX),
    },
  ];
}
