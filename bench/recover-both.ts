/**
 * As `recover`, with both databases and an ovn-northd on each member, until a change is translated. Southbound is what ovn-northd
 * makes of Northbound. `MEGABYTES=10 ROUNDS=2` chooses the size of both together, and the rounds.
 */
import { existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createFile, runCommand, SCHEMAS, startStandalone } from "@ovnha/testkit";
import { killAll } from "@ovnha/testkit/site";
import { type Contents, LIMIT_MS, NORTHD, numbersOf } from "./support/large-site.ts";
import { makeNorthbound } from "./support/northbound.ts";
import { compareRecoveries, ratioOf, timerMsOf } from "./support/recoveries.ts";
import type { Row } from "./support/table.ts";

const [MEGABYTES = 100] = numbersOf("MEGABYTES", [100]);
/** Both databases together have this many times the megabytes that `makeNorthbound` is asked for. */
const GROWTH = 4.5;

export async function run(): Promise<Row[]> {
  const folder = join(tmpdir(), `ovnha-translated-${Math.floor(statSync(SCHEMAS.southbound).mtimeMs)}-${MEGABYTES}`);
  if (!existsSync(folder)) {
    const draft = `${folder}.${process.pid}`;
    await makeBoth(draft);
    for (const file of Object.values(filesIn(draft))) await runCommand("ovsdb-tool", ["compact", file], LIMIT_MS);
    renameSync(draft, folder);
  }
  return await compareRecoveries(filesIn(folder), timerMsOf(MEGABYTES), { ...ratioOf(0.7), isPaired: true });
}

function filesIn(folder: string): Required<Contents> {
  return { nb: join(folder, "nb.db"), sb: join(folder, "sb.db") };
}

/** The first translation takes long, so its result is kept for later runs. */
async function makeBoth(folder: string): Promise<void> {
  const { nb, sb } = filesIn(folder);
  mkdirSync(folder);
  await makeNorthbound(nb, MEGABYTES / GROWTH);
  await createFile(sb, SCHEMAS.southbound);
  await using north = await startStandalone({ databaseFiles: [nb], listen: "unix" });
  await using south = await startStandalone({ databaseFiles: [sb], listen: "unix" });
  try {
    await runCommand("ovn-nbctl", [`--db=${north.unix}`, "init"], LIMIT_MS);
    await runCommand("sh", [NORTHD, "start", folder, north.unix, south.unix]);
    // The second round contains what ovn-northd has written back to Northbound.
    for (const _round of [1, 2]) await runCommand("ovn-nbctl", [`--db=${north.unix}`, "--wait=sb", "sync"], LIMIT_MS);
  } finally {
    await killAll(folder);
  }
}
