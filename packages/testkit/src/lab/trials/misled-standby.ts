/**
 * A standby ovn-northd has read an empty Northbound, and waits for the lock of the real Southbound. It does no harm until the other
 * instances release that lock.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { type Lab, NETWORK, pauseMs } from "../lab.ts";
import { askNorthd } from "../oracle/evidence.ts";
import { wipeFirst } from "./keeper-northd.ts";
import type { Trial } from "./trial.ts";

async function misleadStandby(lab: Lab): Promise<void> {
  const m1 = lab.member("m1");
  await wipeFirst(lab);
  // Otherwise chance would decide which clusters the new ovn-northd finds first.
  for (const host of lab.members)
    await host.filter(`ip saddr ${NETWORK}.1 tcp dport ${host === m1 ? 6642 : 6641} reject with tcp reset`);
  await m1.boot();
  for (const command of ["nb-connection-status", "sb-connection-status"] as const)
    await waitFor(async () => (await askNorthd(m1, command)).startsWith("connected"), { what: command, pauseMs });
  await lab.moreWrites(2, "other");
  assert.match(await askNorthd(m1, "status"), /standby/, "ovn-northd on m1 does not wait for the real Southbound");
  for (const host of lab.members) await host.clearFilters();
  // A command that is sent to all members at once then reaches m1 last.
  writeFileSync(m1.path("root/.bashrc"), "sleep 0.3\n");
}

export const MISLED_STANDBY: Trial = {
  about: "m1 is wiped and slow, and its standby ovn-northd has the empty Northbound and the real Southbound",
  losesNoPacket: true,
  damage: misleadStandby,
};
