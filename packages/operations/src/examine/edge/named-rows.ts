/** Looks up the rows that a failing transaction of ovn-northd or ovn-controller names. */
import type { Observation, ServiceReading } from "@ovnha/cluster/core";
import { errorsToLookUp, lookUpRows, type Reach } from "@ovnha/cluster/internal";
import { within } from "./source.ts";

/** The notices wait at most this long for a look-up, in ms. */
const PATIENCE_MS = 10_000;
/** A look-up makes a server scan tables, so a site that is followed reuses its result for this long, in ms. */
const REUSE_MS = 30_000;

/** The recent look-ups, by the message of their error. */
export type RowLookUps = Map<string, { readonly startedMs: number; readonly result: ReturnType<typeof lookUpRows> }>;

/** Returns the readings, with the look-ups in the last one. A healthy site gets no query. */
export async function withNamedRows(
  reach: Reach,
  observation: Observation,
  readings: readonly ServiceReading[],
  lookUps: RowLookUps,
): Promise<readonly ServiceReading[]> {
  const nowMs = performance.now();
  for (const [error, { startedMs }] of lookUps) if (nowMs - startedMs > REUSE_MS) lookUps.delete(error);
  const last = readings.at(-1);
  const errors = errorsToLookUp(last?.members ?? []);
  if (last === undefined || errors.length === 0) return readings;
  const found = errors.map((error) => {
    // The notices must not be lost over a failed look-up.
    const lookUp = lookUps.get(error) ?? {
      startedMs: nowMs,
      result: lookUpRows(reach, observation, error).catch(() => undefined),
    };
    lookUps.set(error, lookUp);
    return within(PATIENCE_MS, lookUp.result);
  });
  return readings.with(-1, { ...last, namedRows: (await Promise.all(found)).filter((each) => each !== undefined) });
}
