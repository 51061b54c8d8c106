/** As `recover`, with a Southbound of 200,000 flows and a timer of 10 s. `FLOWS=20000 ROUNDS=2` chooses its size and the rounds. */
import { makeSouthbound } from "@ovnha/testkit/southbound";
import { numbersOf } from "./support/large-site.ts";
import { compareRecoveries, ratioOf } from "./support/recoveries.ts";
import type { Row } from "./support/table.ts";

const [FLOWS = 200_000] = numbersOf("FLOWS", [200_000]);
const TIMER_MS = 10_000;

export async function run(): Promise<Row[]> {
  const goal = { ...ratioOf(0.8), inEveryRound: true };
  return await compareRecoveries({ sb: await makeSouthbound({ flows: FLOWS, ports: 0 }) }, TIMER_MS, goal);
}
