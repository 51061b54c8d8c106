/** A large Northbound, and the Southbound that ovn-northd makes of it. */
import { existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createFile, runCommand, SCHEMAS, startStandalone } from "@ovnha/testkit";
import { killAll } from "@ovnha/testkit/site";
import { type Contents, LIMIT_MS, NORTHD } from "./large-site.ts";
import { makeNorthbound } from "./northbound.ts";

/** Both databases together have this many times the megabytes that `makeNorthbound` is asked for. */
const GROWTH = 4.5;

/** Returns standalone files of this size together. The first translation takes long, so its result is kept for later runs. */
export async function makeBothDatabases(megabytes: number): Promise<Required<Contents>> {
  const folder = join(tmpdir(), `ovnha-translated-${Math.floor(statSync(SCHEMAS.southbound).mtimeMs)}-${megabytes}`);
  if (!existsSync(folder)) {
    const draft = `${folder}.${process.pid}`;
    await translate(draft, megabytes);
    for (const file of Object.values(filesIn(draft))) await runCommand("ovsdb-tool", ["compact", file], LIMIT_MS);
    renameSync(draft, folder);
  }
  return filesIn(folder);
}

function filesIn(folder: string): Required<Contents> {
  return { nb: join(folder, "nb.db"), sb: join(folder, "sb.db") };
}

async function translate(folder: string, megabytes: number): Promise<void> {
  const { nb, sb } = filesIn(folder);
  mkdirSync(folder);
  await makeNorthbound(nb, megabytes / GROWTH);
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
