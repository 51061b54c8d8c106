/**
 * Two of three disks of Northbound are wiped: how long until all members are connected again, with `ovnha recover` and with a script
 * by hand. `MEGABYTES=9,89 ROUNDS=2` chooses sizes and rounds; 354 MB need 18 GB of memory.
 */
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { numbersOf } from "./support/large-site.ts";
import { makeNorthbound } from "./support/northbound.ts";
import { compareRecoveries, ratioOf, secondsMore, timerMsOf } from "./support/recoveries.ts";
import type { Row } from "./support/table.ts";

const SIZES = numbersOf("MEGABYTES", [9, 89, 354]);
/** `makeNorthbound` writes this share of the megabytes that it is asked for. */
const WRITTEN = 0.95;
/** From this size on, the goal is a ratio. */
const LARGE_MB = 89;

export async function run(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const megabytes of SIZES) rows.push(...(await compareAt(megabytes)));
  return rows;
}

async function compareAt(megabytes: number): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    const nb = join(folder, "northbound.db");
    await makeNorthbound(nb, megabytes / WRITTEN);
    return await compareRecoveries({ nb }, timerMsOf(megabytes), megabytes >= LARGE_MB ? ratioOf(0.8) : secondsMore(1));
  } finally {
    removeFolder(folder);
  }
}
