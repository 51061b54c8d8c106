/**
 * As `recover`, with both databases and an ovn-northd on each member, until a change is translated. Southbound is what ovn-northd
 * makes of Northbound. `MEGABYTES=10 ROUNDS=2` chooses the size of both together, and the rounds.
 */
import { makeBothDatabases } from "./support/both-databases.ts";
import { numbersOf } from "./support/large-site.ts";
import { compareRecoveries, ratioOf, timerMsOf } from "./support/recoveries.ts";
import type { Row } from "./support/table.ts";

const [MEGABYTES = 100] = numbersOf("MEGABYTES", [100]);

export async function run(): Promise<Row[]> {
  const contents = await makeBothDatabases(MEGABYTES);
  return await compareRecoveries(contents, timerMsOf(MEGABYTES), { ...ratioOf(0.7), isPaired: true });
}
