/**
 * A standby ovn-northd has read an empty Northbound, and waits for the lock of the real Southbound. It does no harm until the other
 * instances release that lock.
 */
import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { settle } from "../damage.ts";
import { RECOVER } from "../interruptions.ts";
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
  await settle(lab, [m1]);
  assert.match(await askNorthd(m1, "status"), /standby/, "ovn-northd on m1 does not wait for the real Southbound");
  for (const host of lab.members) await host.clearFilters();
}

/** Delays every ssh command on these members, so that a command that is sent to all at once reaches them last. */
export function slowDown(lab: Lab, ...names: readonly string[]): void {
  for (const name of names) appendFileSync(lab.member(name).path("root/.bashrc"), "sleep 0.3\n");
}

/** Writes to the empty Northbound of `member` just before it is stopped, so that `recover` gives up. Then undoes the recovery. */
export async function recoverAndUndo(lab: Lab, member: string): Promise<void> {
  // The write must arrive before the stop command.
  slowDown(lab, member);
  const insert = { op: "insert", table: "Logical_Router", row: { name: "late" } };
  const { code } = await lab.operator.ovnha(RECOVER, {
    at: ({ title }) => title.startsWith("Stop the conflicting cluster"),
    make: async () => void (await lab.server(member, "nb").transact([insert])),
  });
  assert.equal(code, 3, "the recovery did not notice the write");
  await lab.operator.must(...RECOVER, "--undo");
}

export const MISLED_STANDBY_TRIALS: Readonly<Record<string, Trial>> = {
  "misled-standby": {
    about: "m1 is wiped and slow, and its standby ovn-northd has the empty Northbound and the real Southbound",
    losesNoPacket: true,
    async damage(lab) {
      await misleadStandby(lab);
      slowDown(lab, "m1");
    },
  },
  "misled-standby-rollback": {
    about: "the same; a late write to the empty Northbound stops recover, which is undone and repeated",
    losesNoPacket: true,
    async damage(lab) {
      await lab.chassis.filter(`ip saddr ${NETWORK}.1 tcp sport 6641 drop`);
      await misleadStandby(lab);
    },
    async act(lab) {
      await recoverAndUndo(lab, "m1");
      await lab.chassis.clearFilters();
      await lab.operator.must(...RECOVER);
    },
  },
};
