import type { Clock } from "@ovnha/client/transport";
import type { RunningCluster } from "../../src/index.ts";
import type { Random } from "./random.ts";

/** What a check runs on: three members with an empty Northbound database, their clock, and the source of all choices. */
export type Stage = { readonly cluster: RunningCluster; readonly clock: Clock; readonly random: Random };

/** Sets the pace of writes and faults. No verdict depends on it. */
export function pause(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => clock.after(ms, resolve));
}
