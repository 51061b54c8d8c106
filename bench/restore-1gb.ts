/**
 * Databases of 100 MB and 1 GB on three members: how long clients cannot write during `ovnha restore` and during a script by hand,
 * and the memory of `restore` and `recover`. `MEGABYTES=50 ROUNDS=1` chooses sizes and rounds.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { takeBackup } from "@ovnha/backup";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { RIVAL, restoreByHand } from "./restore.ts";
import { Clients } from "./support/clients.ts";
import {
  type Ended,
  endedText,
  type Lab,
  memoryRow,
  numbersOf,
  runOvnha,
  seconds,
  startLargeSite,
  tidy,
} from "./support/large-site.ts";
import { makeNorthbound } from "./support/northbound.ts";
import { checkNoRowLost, loseTwoDisks } from "./support/outage.ts";
import { median, type Row, verdict } from "./support/table.ts";

const SIZES = numbersOf("MEGABYTES", [100, 1_000]);
const [ROUNDS = 3] = numbersOf("ROUNDS", [3]);
/** The share of ordinary rows. The others are long, so that the servers fit into one machine. */
const ORDINARY = 0.02;
/** A server does nothing else while it reads or writes a snapshot. */
const ELECTION_MS = 180_000;
/** From this size on, the time without writes has a goal. */
const LARGE_MB = 1_000;

export async function run(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const megabytes of SIZES) rows.push(...(await compareAt(megabytes)));
  return rows;
}

async function compareAt(megabytes: number): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    const [content, into] = [join(folder, "northbound.db"), join(folder, "backups")];
    mkdirSync(into);
    await makeNorthbound(content, megabytes * ORDINARY, megabytes * (1 - ORDINARY));
    await using lab = await startLargeSite({ nb: content }, ELECTION_MS);
    const [backup] = (await takeBackup({ site: lab.site, into })).backups;
    if (backup === undefined) throw new Error(`${into} has no backup`);
    const size = `${(backup.manifest.file.bytes / 1e6).toFixed(0)} MB`;
    const restores: Round[] = [];
    const recoveries: Ended[] = [];
    for (let round = 1; round <= ROUNDS; round++) {
      const one = await restoreTwice(lab, backup.path, join(folder, "work"));
      restores.push(one);
      console.error(
        `restore, ${size}, round ${round}: without writes, ovnha ${seconds(one.oursMs)} (${endedText(one)}); script ${seconds(one.theirsMs)}`,
      );
      const outage = await loseTwoDisks(lab);
      const recovered = await runOvnha(lab, ["recover"]);
      await checkNoRowLost(lab, outage);
      recoveries.push(recovered);
      console.error(`recover, ${size}, round ${round}: ${endedText(recovered)}`);
    }
    const [mine, rival] = [median(restores.map((one) => one.oursMs)), median(restores.map((one) => one.theirsMs))];
    const pause: Row = {
      promise: `restore, ${size}: time without writes`,
      rival: RIVAL,
      ours: seconds(mine),
      theirs: seconds(rival),
      ratio: (mine / rival).toFixed(2),
      ...(megabytes >= LARGE_MB
        ? { bar: "≤ 0.80", verdict: verdict(mine <= 0.8 * rival) }
        : { bar: "", verdict: "measured" }),
    };
    return [pause, memoryRow("restore", size, restores), memoryRow("recover", size, recoveries)];
  } finally {
    removeFolder(folder);
  }
}

/** The times are those for which clients could not write. */
type Round = Ended & { readonly oursMs: number; readonly theirsMs: number };

async function restoreTwice(lab: Lab, backup: string, work: string): Promise<Round> {
  await using clients = new Clients(lab.site.members.flatMap(({ remotes }) => remotes.nb ?? []));
  tidy(lab);
  await clients.pauseMs();
  // The cluster still serves clients, and has a new id after each round.
  const accepted = ["--accept", "STILL_ALIVE", "--accept", "SOURCE_CLUSTER"];
  const ended = await runOvnha(lab, ["restore", backup, ...accepted, "--work", work]);
  const oursMs = await clients.pauseMs();
  removeFolder(work);
  tidy(lab);
  return { ...ended, oursMs, theirsMs: (await restoreByHand(lab, clients, backup, ELECTION_MS)).writesMs };
}
