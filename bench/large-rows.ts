/**
 * A Northbound of a few huge rows with a long log, as Kube-OVN has: the replay against `ovsdb-tool compact`, and a recovery and a
 * restore against the script by hand. `PODS=50000 CHANGES=30000` chooses another size.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { type RestoreTimes, restoreContinuous } from "./support/continuous-restore.ts";
import { numbersOf, startLargeSite } from "./support/large-site.ts";
import type { Churn } from "./support/outage.ts";
import { makePodNetwork, podOperations } from "./support/pod-network.ts";
import { NPM_COMMAND, runChild, timed } from "./support/programs.ts";
import { compareRecoveries, secondsMore } from "./support/recoveries.ts";
import { atMost, type Goal, ROUNDS, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const [PODS = 0] = numbersOf("PODS", [5_000]);
const [CHANGES = 0] = numbersOf("CHANGES", [3_000]);
const RESTORE_ROUNDS = 3;
const SIZE = `${PODS.toLocaleString("en")} pods and ${CHANGES.toLocaleString("en")} logged changes`;

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  try {
    const [logged, nb] = [join(folder, "logged.db"), join(folder, "northbound.db")];
    await makePodNetwork(logged, PODS, CHANGES);
    await makePodNetwork(nb, PODS, 0);
    const churn = { writes: CHANGES, change: podOperations };
    return [
      ...replays(logged, join(folder, "compacted.db")),
      ...(await compareRecoveries({ nb }, 1_000, secondsMore(2), churn)),
      ...(await restores(nb, churn)),
    ];
  } finally {
    removeFolder(folder);
  }
}

/** Each of these replays the whole log once. The commands include the start of Node.js. */
function replays(source: string, target: string): Row[] {
  const command = (...args: string[]): number[] =>
    timed(process.execPath, [NPM_COMMAND, ...args]).map(({ wallMs }) => wallMs);
  const compact = (): number[] => [runChild<{ wallMs: number }>("compact-ours.mjs", [source, target]).wallMs];
  const contests: [name: string, measure: () => number[], goal?: Goal][] = [
    ["the wrapper's compact, without the import", compact, atMost(0.5)],
    ["ovnha backup verify", () => command("backup", "verify", source)],
    ["ovnha file show", () => command("file", "show", source)],
    ["ovnha file history of the port group", () => command("file", "history", source, "Port_Group", "all")],
  ];
  const rounds = Array.from({ length: ROUNDS }, () => {
    rmSync(target, { force: true });
    const theirs = timed("ovsdb-tool", ["compact", source, target]).map(({ wallMs }) => wallMs);
    rmSync(target, { force: true });
    return { theirs, ours: contests.map(([, measure]) => measure()) };
  });
  return contests.map(([name, , goal], at) =>
    roundsRow({
      promise: `${name}, ${SIZE}`,
      rival: "ovsdb-tool compact",
      ours: rounds.flatMap(({ ours }) => ours[at] ?? []),
      theirs: rounds.flatMap(({ theirs }) => theirs),
      show: seconds,
      ...(goal && { goal }),
    }),
  );
}

async function restores(nb: string, churn: Churn): Promise<Row[]> {
  await using lab = await startLargeSite({ nb }, 1_000);
  const rounds: RestoreTimes[] = [];
  for (let round = 0; round < RESTORE_ROUNDS; round++) rounds.push(await restoreContinuous(lab, churn));
  const row = (name: string, ours: keyof RestoreTimes, rival: string, theirs: keyof RestoreTimes): Row =>
    roundsRow({
      promise: `${name}, ${SIZE}`,
      rival,
      ours: rounds.map((round) => round[ours]),
      theirs: rounds.map((round) => round[theirs]),
      show: seconds,
    });
  return [
    row("restore of a continuous backup after a total wipe", "oursMs", "script by hand", "byHandMs"),
    row("ovnha undelete --dry-run", "undeleteMs", "ovsdb-tool compact", "compactMs"),
  ];
}
