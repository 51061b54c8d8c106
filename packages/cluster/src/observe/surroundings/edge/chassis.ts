/** Rows of Southbound that belong to hosts which are gone (ovn-sb(5), Chassis and Chassis_Private). */
import { z } from "zod";
import type { ChassisSample } from "../types.ts";
import type { Observation } from "../../types.ts";
import { DATABASE_OF } from "../../../site/targets.ts";
import { askRows, type Reach, type Tables } from "./questions.ts";

/** A chassis that has reported within this time is alive, even if `nb_cfg` rises faster than it follows. */
const QUIET_MS = 300_000;
/** A chassis that misses only a few changes may be computing them. It is late once the last one is this old, in ms. */
const FOLLOW_MS = 60_000;
const FEW_CHANGES = 100;
/** Most chassis confirm a change within this time, in ms. */
const USUAL_MS = 10_000;

const globalRow = z.object({ nb_cfg: z.number() });
// A select returns equal rows only once (RFC 7047 §5.2.2), so both have the name, which is unique.
const chassisRow = z.object({ name: z.string(), hostname: z.string() });
const privateRow = z.object({
  name: z.string(),
  chassis: z.tuple([z.string(), z.union([z.string(), z.array(z.unknown())])]),
  nb_cfg: z.number(),
  nb_cfg_timestamp: z.number(),
});
const tablesSchema = z.tuple([z.array(globalRow), z.array(chassisRow), z.array(privateRow)]);

/** `translatedMs`: when the last change reached Southbound, if that is known. */
export type AskedChassis = (observation: Observation, translatedMs?: number) => Promise<ChassisSample | undefined>;

/** Begins the questions. `before`: as in {@link askRows}. */
export function askChassis(reach: Reach, before?: Observation): AskedChassis {
  const shapes = { SB_Global: globalRow, Chassis: chassisRow, Chassis_Private: privateRow };
  const selects = Object.entries(shapes).map(([table, { shape }]) => ({ table, columns: Object.keys(shape) }));
  const rows = askRows(reach, DATABASE_OF.sb, selects, before);
  return async (observation, translatedMs) => sampleOf(await rows(observation), observation.endedMs, translatedMs);
}

function sampleOf(tables: Tables | undefined, nowMs: number, translatedMs = nowMs): ChassisSample | undefined {
  if (tables === undefined || tables.includes(undefined)) return undefined;
  const [[global], chassis, privates] = tablesSchema.parse(tables);
  const hostnames = chassis.map(({ hostname }) => hostname).filter((hostname) => hostname !== "");
  const linked = privates.filter((row) => row.chassis[1].length > 0);
  const behind = linked.filter((row) => row.nb_cfg < (global?.nb_cfg ?? 0) && nowMs - row.nb_cfg_timestamp > QUIET_MS);
  // A chassis that has never reported may have registered a moment ago, and is loading the database.
  const late = behind.filter(
    (row) =>
      row.nb_cfg_timestamp > 0 &&
      (nowMs - translatedMs > FOLLOW_MS || (global?.nb_cfg ?? 0) - row.nb_cfg > FEW_CHANGES),
  );
  const lateRows = new Set(late);
  const awaited = linked.filter(
    (row) => row.nb_cfg < (global?.nb_cfg ?? 0) && row.nb_cfg_timestamp > 0 && !lateRows.has(row),
  );
  return {
    rows: chassis.length,
    late: late.map(({ name }) => name).sort(),
    awaited: nowMs - translatedMs > USUAL_MS ? awaited.map(({ name }) => name).sort() : [],
    allFollowedMs:
      linked.length === 0 ? undefined : linked.reduce((least, row) => Math.min(least, row.nb_cfg_timestamp), nowMs),
    stale: {
      behind: behind.length,
      duplicate: hostnames.length - new Set(hostnames).size,
      orphan: privates.length - linked.length,
    },
  };
}
