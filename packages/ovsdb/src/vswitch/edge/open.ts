import { join } from "node:path";
import { type Database, openDatabase } from "../../database/edge/database.ts";
import type { OpenOptions } from "../../database/edge/options.ts";
import { runFolder } from "../../connection/edge/unix-socket.ts";
import { systemClock } from "../../runtime/edge/clock.ts";
import { VSwitch } from "../schema.ts";
import { type VswitchdOptions, waitForVswitchd } from "./wait.ts";

/** What {@link openVSwitch} returns. Its types are those of the newest known release, and the server may be older or newer. */
export interface VSwitchDatabase extends Database<VSwitch> {
  /**
   * Resolves when ovs-vswitchd has applied everything that was committed before this call. Like `ovs-vsctl`, it raises
   * `next_cfg`, and waits until `cur_cfg` has reached it.
   *
   * @throws InterfaceError if one of `interfaces` does not work; TimeoutError; the signal's reason; what `transact` throws.
   */
  waitForVswitchd(options?: VswitchdOptions): Promise<void>;
}

/**
 * Opens the database of Open vSwitch. Default of `remote`: `db.sock` in `$OVS_RUNDIR`, or else in `/var/run/openvswitch`.
 *
 * @throws what `openDatabase` throws.
 */
export async function openVSwitch(
  options: Omit<OpenOptions, "remote"> & { readonly remote?: OpenOptions["remote"] | undefined } = {},
): Promise<VSwitchDatabase> {
  const { remote = `unix:${join(runFolder(), "db.sock")}`, clock = systemClock } = options;
  const database = await openDatabase(VSwitch, { ...options, remote });
  return Object.assign(database, {
    waitForVswitchd: (wait: VswitchdOptions = {}) => waitForVswitchd(database, clock, wait),
  });
}
