/** Writes with and without `retryWrites` on the leader of three members: one after another, and many at once. */
import { type NorthboundDatabase, openNorthbound } from "@ovnha/ovn";
import { SCHEMAS, startCluster } from "@ovnha/testkit";
import { atLeast, ROUNDS, roundsRow } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const WARM_UP = 2_000;
/** A round alternates between the two ways this often, so that both meet the same disk and the same compactions. */
const TURNS = 10;

type Write = (db: NorthboundDatabase, number: number, retryWrites: boolean) => Promise<unknown>;
type Kind = { readonly name: string; readonly count: number; readonly write: Write };

/** Returns a write that changes one key of an address set, and none of its addresses. */
function tagging(name: string): Write {
  return (db, number, retryWrites) =>
    db.transact((tx) => tx.where("Address_Set", { name }).mutate((row) => row.external_ids.set("n", `${number}`)), {
      retryWrites,
    });
}

const KINDS: readonly Kind[] = [
  {
    name: "inserts",
    count: 100,
    write: (db, number, retryWrites) =>
      db.transact((tx) => tx.insert("Logical_Switch", { name: `switch${number}` }), { retryWrites }),
  },
  { name: "mutations of a small row", count: 100, write: tagging("small") },
  { name: "mutations of a row with 20,000 addresses", count: 20, write: tagging("large") },
];

export async function run(): Promise<Row[]> {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound });
  await using db = await openNorthbound({ remote: cluster.remote });
  const addresses = Array.from({ length: 20_000 }, (_, index) => `10.0.${index >> 8}.${index & 255}`);
  await db.transact((tx) => {
    tx.insert("Address_Set", { name: "small" });
    tx.insert("Address_Set", { name: "large", addresses });
  });

  let written = 0;
  const timeMs = async ({ count, write }: Kind, isConcurrent: boolean, retryWrites: boolean): Promise<number> => {
    const next = (): Promise<unknown> => write(db, ++written, retryWrites);
    const startMs = performance.now();
    if (isConcurrent) await Promise.all(Array.from({ length: count }, next));
    else for (let done = 0; done < count; done++) await next();
    return performance.now() - startMs;
  };

  const warmUp = { name: "warm-up", count: WARM_UP, write: tagging("small") };
  for (const retryWrites of [false, true]) await timeMs(warmUp, false, retryWrites);
  const rows: Row[] = [];
  for (const kind of KINDS)
    for (const isConcurrent of [false, true]) {
      const [ours, theirs]: [number[], number[]] = [[], []];
      for (let round = 0; round < ROUNDS; round++) {
        let [withMs, withoutMs] = [0, 0];
        for (let turn = 0; turn < TURNS; turn++) {
          withMs += await timeMs(kind, isConcurrent, true);
          withoutMs += await timeMs(kind, isConcurrent, false);
        }
        ours.push((1_000 * TURNS * kind.count) / withMs);
        theirs.push((1_000 * TURNS * kind.count) / withoutMs);
      }
      const promise = `retryWrites: ${isConcurrent ? "concurrent" : "sequential"} ${kind.name}`;
      const show = (rate: number): string => `${rate.toFixed(0)}/s`;
      rows.push(roundsRow({ promise, rival: "without the option", ours, theirs, show, goal: atLeast(0.9) }));
    }
  return rows;
}
