/** The check on the embedded cluster. OVNHA_SEED=N runs it with another seed. */
import { expect, test } from "vitest";
import { ManualClock, startCluster } from "../../src/index.ts";
import { check } from "./check.ts";
import { FAULTS } from "./faults.ts";
import { Northbound } from "./model.ts";
import { Random } from "./random.ts";
import { WRITES } from "./writes.ts";

const SEED = Number(process.env["OVNHA_SEED"] || 1);

/** Makes the election timers, the clients' choice of a server and the UUIDs depend on the seed too. */
class SeededClock extends ManualClock {
  readonly random = new Random(SEED);

  override seed(): number {
    return this.random.between(0, 2 ** 32 - 1);
  }

  override randomUuid(): string {
    return this.random.uuid();
  }
}

test(`writes commit exactly once and in order, through every kind of fault (seed ${SEED})`, async () => {
  const clock = new SeededClock();
  await using cluster = await startCluster({ schema: Northbound, listen: false, clock });
  const size = { faults: Object.keys(FAULTS).length, callsPerFault: 30, hasBursts: false };
  const { violations, outcomes } = await clock.until(
    check({ cluster, clock, random: clock.random, delayMs: 10 }, size),
  );
  expect(violations).toEqual({});
  for (const kind of Object.keys(WRITES)) expect(outcomes[kind]?.["ok"], kind).toBeGreaterThan(0);
});
