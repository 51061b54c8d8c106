/** What the row of NB_Global or SB_Global says about ovn-northd (ovn-nb(5)). */
import { z } from "zod";
import type { ServiceReading } from "./types.ts";

/** Southbound, and Northbound before 20.09, lack most of these columns. */
const row = z.object({
  nb_cfg: z.number(),
  sb_cfg: z.number().default(0),
  nb_cfg_timestamp: z.number().default(0),
  sb_cfg_timestamp: z.number().default(0),
  options: z.tuple([z.literal("map"), z.array(z.tuple([z.string(), z.string()]))]).optional(),
});

/** Options of NB_Global that ovn-northd writes when it first runs. Databases that it never served do not miss it. */
const NORTHD_OPTIONS = ["northd_internal_version", "max_tunid", "svc_monitor_mac"];

/** Takes the row as a select returns it; undefined if the table is empty. */
export function globalRowOf(selected: unknown): ServiceReading["north"] {
  if (selected === undefined) return undefined;
  const { nb_cfg, sb_cfg, nb_cfg_timestamp, sb_cfg_timestamp, options } = row.parse(selected);
  const hadNorthd = sb_cfg !== 0 || options?.[1].some(([key]) => NORTHD_OPTIONS.includes(key)) === true;
  return { nbCfg: nb_cfg, sbCfg: sb_cfg, nbCfgMs: nb_cfg_timestamp, sbCfgMs: sb_cfg_timestamp, hadNorthd };
}

/** ovn-northd generates these options at random for each new Northbound, and copies them to the Southbound that it writes. */
const RANDOM_OPTIONS = ["svc_monitor_mac", "mac_prefix"];

/** Takes the rows of NB_Global and SB_Global, and returns whether ovn-northd last wrote Southbound from another Northbound. */
export function hasOtherOrigin(north: unknown, south: unknown): boolean {
  const optionsOf = (selected: unknown) => new Map(row.safeParse(selected).data?.options?.[1]);
  const [own, copied] = [optionsOf(north), optionsOf(south)];
  return RANDOM_OPTIONS.some((key) => own.has(key) && copied.has(key) && own.get(key) !== copied.get(key));
}
