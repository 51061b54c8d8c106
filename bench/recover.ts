/**
 * Two of three disks are wiped: how long until all members are connected again, with `ovnha recover` and with a script by hand.
 * They take turns on the same servers. `MEGABYTES=9,89 ROUNDS=2` chooses sizes and rounds; 354 MB need 18 GB of memory.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import {
  checkNoRowLost,
  type Ended,
  endedText,
  loseTwoDisks,
  memoryRow,
  numbersOf,
  runByHand,
  runOvnha,
  seconds,
  startLargeSite,
  untilConnected,
} from "./support/large-site.ts";
import { makeNorthbound } from "./support/northbound.ts";
import { median, type Row, verdict } from "./support/table.ts";

const RIVAL = "script by hand: stop, cluster-to-standalone, create-cluster, start, join twice";
const SIZES = numbersOf("MEGABYTES", [9, 89, 354]);
const [ROUNDS = 5] = numbersOf("ROUNDS", [5]);
/** `makeNorthbound` writes this share of the megabytes that it is asked for. */
const WRITTEN = 0.95;
/** From this size on, the goal is a ratio. */
const LARGE_MB = 89;

/** A server does nothing else while it reads or writes a snapshot, and the joins of the script must not depose its leader. */
const timerMsOf = (megabytes: number): number => 1_000 * Math.ceil(megabytes / 6);

export async function run(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const megabytes of SIZES) rows.push(...(await compareAt(megabytes)));
  return rows;
}

async function compareAt(megabytes: number): Promise<Row[]> {
  const folder = temporaryFolder();
  const ours: (Ended & { readonly allMs: number })[] = [];
  const theirs: number[] = [];
  try {
    const content = join(folder, "northbound.db");
    await makeNorthbound(content, megabytes / WRITTEN);
    const size = `${(statSync(content).size / 1e6).toFixed(0)} MB`;
    const timerMs = timerMsOf(megabytes);
    await using lab = await startLargeSite(content, timerMs);
    for (let round = 1; round <= ROUNDS; round++) {
      const first = await loseTwoDisks(lab);
      const { allMs, result } = await untilConnected(lab, first, () => runOvnha(lab, ["recover"]));
      await checkNoRowLost(lab, first);
      ours.push({ ...result, allMs });
      const second = await loseTwoDisks(lab);
      const byHand = await untilConnected(lab, second, () => runByHand(lab, second.survivor, timerMs));
      await checkNoRowLost(lab, second);
      theirs.push(byHand.allMs);
      console.error(
        `recover, ${size}, round ${round}: ovnha ${seconds(allMs)} (${endedText(result)}); script ${seconds(byHand.allMs)}`,
      );
    }
    const [mine, rival] = [median(ours.map(({ allMs }) => allMs)), median(theirs)];
    const beside = (what: string, ms: number) => ({
      promise: `recover, two of three disks wiped, ${size}, no row lost: ${what}`,
      rival: RIVAL,
      ours: seconds(ms),
      theirs: seconds(rival),
      ratio: (ms / rival).toFixed(2),
    });
    const goal =
      megabytes >= LARGE_MB
        ? { bar: "≤ 0.80", verdict: verdict(mine <= 0.8 * rival) }
        : { bar: "≤ 3 s more", verdict: verdict(mine <= rival + 3_000) };
    return [
      { ...beside("until all members are connected", mine), ...goal },
      { ...beside("until the command ends", median(ours.map(({ wallMs }) => wallMs))), bar: "", verdict: "measured" },
      memoryRow("recover", size, ours),
    ];
  } finally {
    removeFolder(folder);
  }
}
