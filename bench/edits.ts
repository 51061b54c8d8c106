/** 100 edits of one row on the leader of three members: started all at once, and one after another. */
import { openNorthbound } from "@ovnha/ovn";
import { SCHEMAS, startCluster } from "@ovnha/testkit";
import { atMost, ROUNDS, roundsRow } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const EDITS = 100;

export async function run(): Promise<Row[]> {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound });
  await using db = await openNorthbound({ remote: cluster.remote });
  const nb = await db.replicate({ Address_Set: true });

  /** Returns how long it takes to fill a new address set, in ms. */
  const measure = async (name: string, isConcurrent: boolean): Promise<number> => {
    const uuid = await db.transact((tx) => tx.insert("Address_Set", { name }));
    const add = (number: number): Promise<unknown> =>
      db.edit(nb, (tx) => {
        const set = tx.read(nb.Address_Set, uuid);
        if (set !== undefined) tx.update(set, { addresses: [...set.addresses, `10.0.0.${number}`] });
      });
    const numbers = Array.from({ length: EDITS }, (_, number) => number);
    const startMs = performance.now();
    if (isConcurrent) await Promise.all(numbers.map(add));
    else for (const number of numbers) await add(number);
    const tookMs = performance.now() - startMs;
    if (nb.Address_Set.get(uuid)?.addresses.size !== EDITS) throw new Error(`${name} lacks some addresses`);
    return tookMs;
  };

  await measure("warm-up", true);
  const [ours, theirs]: [number[], number[]] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(await measure(`concurrent${round}`, true));
    theirs.push(await measure(`sequential${round}`, false));
  }
  const show = (ms: number): string => `${ms.toFixed(0)} ms`;
  const promise = `${EDITS} concurrent edits of one row`;
  return [roundsRow({ promise, rival: "the same edits in sequence", ours, theirs, show, goal: atMost(1.5) })];
}
