/**
 * What the search for recent changes costs `ovnha doctor` on a healthy site: with a short log, and with large rows and a long log.
 * `PODS=20000 CHANGES=15000 ROUNDS=7` chooses the sizes.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { type RawJson, rawCall, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { findBaseline } from "./support/baseline.ts";
import { type Ended, type Lab, leaderOf, numbersOf, runTimed, startLargeSite } from "./support/large-site.ts";
import { makePodNetwork, podOperations } from "./support/pod-network.ts";
import { OVNHA } from "./support/programs.ts";
import { atMost, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

/** The last commit whose doctor did not read the logs. */
const BASELINE = "2051e2fe";
const [PODS = 0] = numbersOf("PODS", [20_000]);
const [CHANGES = 0] = numbersOf("CHANGES", [15_000]);
const [ROUNDS = 0] = numbersOf("ROUNDS", [7]);
const TIMER_MS = 16_000;

export async function run(): Promise<Row[]> {
  const { program } = findBaseline(BASELINE);
  const folder = temporaryFolder();
  try {
    const nb = join(folder, "northbound.db");
    await makePodNetwork(nb, PODS, 0);
    await using lab = await startLargeSite({ nb }, TIMER_MS);
    const size = `sets of ${PODS.toLocaleString("en")}`;
    const short = await compare(lab, program, `${size}, empty log`);
    await fillLog(lab);
    return [...short, ...(await compare(lab, program, `${size}, ${CHANGES.toLocaleString("en")} logged changes`))];
  } finally {
    removeFolder(folder);
  }
}

async function fillLog(lab: Lab): Promise<void> {
  const { remotes } = await leaderOf(lab, "nb");
  const group = randomUUID();
  for (let number = 0; number < CHANGES; number++)
    await rawCall(remotes.nb ?? "", "transact", ["OVN_Northbound", ...podOperations(group, number)] as RawJson[]);
}

async function compare(lab: Lab, baseline: string, size: string): Promise<Row[]> {
  const doctor = (program: string): Promise<Ended> => runTimed(lab, [process.execPath, program, "doctor"]);
  const rounds: { readonly ours: Ended; readonly theirs: Ended }[] = [];
  for (let round = 0; round < ROUNDS; round++)
    rounds.push({ theirs: await doctor(baseline), ours: await doctor(OVNHA) });
  const row = (name: string, figure: "wallMs" | "cpuMs"): Row =>
    roundsRow({
      promise: `doctor, ${size}: ${name}`,
      rival: `doctor of ${BASELINE}`,
      ours: rounds.map(({ ours }) => ours[figure]),
      theirs: rounds.map(({ theirs }) => theirs[figure]),
      show: seconds,
      ...(figure === "wallMs" && { goal: atMost(1.2) }),
    });
  return [row("wall time", "wallMs"), row("CPU time", "cpuMs")];
}
