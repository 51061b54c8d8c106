/** Rows of Southbound that belong to hosts which are gone (ovn-sb(5), Chassis and Chassis_Private). */
import type { Observation } from "@ovnha/cluster";
import { DATABASE_OF } from "@ovnha/cluster/core";
import type { ChassisSample } from "@ovnha/cluster/metrics";
import { z } from "zod";
import { type Reach, selectAll } from "./reach.ts";

/** A chassis that has reported within this time is alive, even if `nb_cfg` rises faster than it follows. */
const QUIET_MS = 300_000;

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

export async function readChassis(reach: Reach, observation: Observation): Promise<ChassisSample | undefined> {
  const tables = await selectAll(reach, observation, DATABASE_OF.sb, {
    SB_Global: Object.keys(globalRow.shape),
    Chassis: Object.keys(chassisRow.shape),
    Chassis_Private: Object.keys(privateRow.shape),
  });
  if (tables === undefined) return undefined;
  const [[global], chassis, privates] = tablesSchema.parse(tables);
  const hostnames = chassis.map(({ hostname }) => hostname).filter((hostname) => hostname !== "");
  const linked = privates.filter((row) => row.chassis[1].length > 0);
  const behind = linked.filter(
    (row) => row.nb_cfg < (global?.nb_cfg ?? 0) && observation.endedMs - row.nb_cfg_timestamp > QUIET_MS,
  );
  return {
    rows: chassis.length,
    stale: {
      behind: behind.length,
      duplicate: hostnames.length - new Set(hostnames).size,
      orphan: privates.length - linked.length,
    },
  };
}
