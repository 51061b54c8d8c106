/** Looks up the rows that a failing transaction of ovn-northd or ovn-controller names. */
import type { Observation, ServiceReading } from "@ovnha/cluster/core";
import { errorsToLookUp, lookUpRows, type Reach } from "@ovnha/cluster/internal";
import { within } from "./source.ts";

/** The notices wait at most this long for a look-up, in ms. */
const LOOK_UP_MS = 10_000;

/** Returns the readings, with the look-ups in the last one. A healthy site gets no query, and a repeated error only one. */
export async function withNamedRows(
  reach: Reach,
  observation: Observation,
  readings: readonly ServiceReading[],
  lookUps: Map<string, ReturnType<typeof lookUpRows>>,
): Promise<readonly ServiceReading[]> {
  const last = readings.at(-1);
  const errors = errorsToLookUp(readings);
  for (const error of lookUps.keys()) if (!errors.includes(error)) lookUps.delete(error);
  if (last === undefined || errors.length === 0) return readings;
  const found = errors.map((error) => {
    // The notice must not be lost over a failed look-up.
    const lookUp = lookUps.get(error) ?? lookUpRows(reach, observation, error).catch(() => undefined);
    lookUps.set(error, lookUp);
    return within(LOOK_UP_MS, lookUp);
  });
  return readings.with(-1, { ...last, namedRows: (await Promise.all(found)).filter((each) => each !== undefined) });
}
