/** The single executable against the npm package's command, with the same Node.js: the start, and a recovery. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { ovnhaBinary } from "@ovnha/testkit/ovnha-program";
import { runOvnha, startLargeSite } from "./support/large-site.ts";
import { makeNorthbound } from "./support/northbound.ts";
import { checkNoRowLost, loseTwoDisks, untilBack } from "./support/outage.ts";
import { timerMsOf } from "./support/recoveries.ts";
import { atMost, ROUNDS, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const NPM_COMMAND = [process.execPath, join(import.meta.dirname, "../packages/cli/bin.mjs")];
const STARTS = 21;
const MEGABYTES = 9;

type Measure = (command: readonly string[]) => number | Promise<number>;

export async function run(): Promise<Row[]> {
  const binary = [await ovnhaBinary()];
  const compare = async (promise: string, rounds: number, limit: number, measure: Measure): Promise<Row> => {
    const ours: number[] = [];
    const theirs: number[] = [];
    for (let round = 0; round < rounds; round++) {
      ours.push(await measure(binary));
      theirs.push(await measure(NPM_COMMAND));
    }
    return roundsRow({ promise, rival: "the npm command", ours, theirs, show: seconds, goal: atMost(limit) });
  };
  const start = await compare("single executable: ovnha recover --help", STARTS, 0.6, startMs);

  const folder = temporaryFolder();
  try {
    const nb = join(folder, "northbound.db");
    await makeNorthbound(nb, MEGABYTES);
    await using lab = await startLargeSite({ nb }, timerMsOf(MEGABYTES));
    const recoveryMs: Measure = async (command) => {
      const outage = await loseTwoDisks(lab);
      const { allMs } = await untilBack(lab, outage, () => runOvnha(lab, ["recover"], command));
      await checkNoRowLost(lab, outage);
      return allMs;
    };
    return [start, await compare(`single executable: recover, ${MEGABYTES} MB`, ROUNDS, 1, recoveryMs)];
  } finally {
    removeFolder(folder);
  }
}

/** `--version` would be faster, but loads none of a command's modules. */
function startMs([program = "", ...args]: readonly string[]): number {
  const beginMs = performance.now();
  execFileSync(program, [...args, "recover", "--help"]);
  return performance.now() - beginMs;
}
