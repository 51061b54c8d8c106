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
import { OVNHA, timed } from "./support/programs.ts";
import type { Row } from "./support/table.ts";
import { memoryRow, NO_RIVAL, timeRow } from "./support/usage-rows.ts";

const MEGABYTES = Number(process.env["MEGABYTES"] ?? 1_000);
const ROUNDS = 5;
/** One run needs more than a minute and about 8 GB, and the bars do not depend on it. So it reads only the first backup. */
const RIVAL = "ovsdb-tool query, one round";
const WALL_MS_MAX = 20_000;
const MEGABYTES_MAX = 300;

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    // Many rows without references to them, then rows that all have an index and a reference to them.
    const flows = await makeSouthbound({ flows: 2_000 * MEGABYTES, ports: 100 * MEGABYTES });
    const rows = await measure("OVN_Southbound", flows, join(folder, "southbound"), RIVAL);
    const ports = join(folder, "northbound.db");
    await makeNorthbound(ports, MEGABYTES);
    return [...rows, ...(await measure("OVN_Northbound", ports, join(folder, "northbound"), NO_RIVAL))];
  } finally {
    removeFolder(folder);
  }
}

/** Takes a backup of `file`, and removes the file. */
async function measure(database: string, file: string, into: string, rival: string): Promise<Row[]> {
  mkdirSync(into);
  const [backup] = (await takeBackup({ databases: [{ database, file }], into })).backups;
  rmSync(file);
  if (backup === undefined) throw new Error(`${into} has no backup`);
  const verify = [OVNHA, "backup", "verify", backup.path];
  const ours = Array.from({ length: ROUNDS }, () => timed(process.execPath, verify)).flat();
  const theirs = rival === NO_RIVAL ? [] : timed("ovsdb-tool", ["query", backup.path, JSON.stringify([database])]);
  rmSync(into, { recursive: true });
  const size = `${(backup.manifest.file.bytes / 1e6).toFixed(0)} MB, ${totalRows(backup.manifest)} rows`;
  const contest = { promise: `ovnha backup verify (${database}, ${size})`, rival, ours, theirs };
  return [timeRow(contest, `≤ ${WALL_MS_MAX / 1000} s`, (ms) => ms <= WALL_MS_MAX), memoryRow(contest, MEGABYTES_MAX)];
}
