/** `npm run lab:mixed [ROUNDS] [SEED]`: faults in clusters of real members and ours. Default: 200 rounds. */
import { randomInt } from "node:crypto";
import { realOvs } from "@ovnha/testkit";
import { runRounds } from "./rounds.ts";

const [rounds = 200, seed = randomInt(2 ** 31)] = process.argv.slice(2).map(Number);

async function run(own: number): Promise<boolean> {
  const print = (text: string): void => console.log(`${3 - own} real, ${own} ours: ${text}`);
  try {
    const { acknowledged, lost, isEqual, checked } = await runRounds({ own, rounds, seed, onRound: print });
    const missing = new Set(lost.flat()).size;
    print(`${acknowledged} writes acknowledged, ${missing} lost; the rows are ${isEqual ? "equal" : "NOT equal"}`);
    print(`ovsdb-tool check-cluster accepts the files\n${checked}`.trim());
    return missing === 0 && isEqual;
  } catch (error) {
    print(`FAILED: ${(error as Error).message}; to keep files and logs, run again with OVNHA_KEEP=1`);
    return false;
  }
}

if (!(Number.isInteger(rounds) && rounds > 0 && Number.isInteger(seed))) {
  console.error(
    `"${process.argv.slice(2).join(" ")}" is not a number of rounds and a seed; example: npm run lab:mixed 200 7`,
  );
  process.exitCode = 64;
} else if (realOvs() === "skip") {
  console.log("Skipped: this needs real servers. Install them with:\n  apt-get install openvswitch-switch");
} else process.exitCode = Number((await Promise.all([1, 2].map(run))).includes(false));
