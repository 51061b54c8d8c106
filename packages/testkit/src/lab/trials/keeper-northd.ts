/** Keeper trials in which ovn-northd is frozen or stopped. */
import assert from "node:assert/strict";
import { waitFor } from "../../wait-for.ts";
import type { Host } from "../host.ts";
import { RECOVER } from "../interruptions.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { askNorthd, recordsIn, runsNorthd } from "../oracle/evidence.ts";
import { those } from "../oracle/measure.ts";
import { keeperTrial, type RunningKeeper, SHORT_EVIDENCE_S } from "./running-keeper.ts";
import type { Trial } from "./trial.ts";

const CONTAINMENT_RESULT = /^(done|failed): \(contain\)/;

async function signalNorthd(host: Host, signal: "STOP" | "CONT"): Promise<void> {
  await host.run("sh", "-c", `kill -${signal} $(cat /run/ovn/ovn-northd.pid)`);
}

/**
 * Wipes m1, and returns the member whose ovn-northd is then on standby. The other instance must hold the lock before m1 boots.
 * Otherwise the instance on m1 could take the lock, and erase Southbound before any keeper sees the fault.
 */
export async function wipeFirst(lab: Lab): Promise<Host> {
  await lab.member("m1").wipe();
  lab.note("m1 is wiped");
  const others = lab.members.slice(1);
  const findStandby = async (): Promise<Host | undefined> => {
    if ((await lab.leader("sb")) === undefined) return undefined;
    const [active] = await those(others, async (host) => (await askNorthd(host, "status")).includes("active"));
    return active && others.find((host) => host !== active);
  };
  return waitFor(findStandby, { what: "an active ovn-northd", pauseMs });
}

/** Compares the keeper's report with the file that it names, and with the writes that the empty cluster acknowledged. */
async function mustReportSetAside(lab: Lab, keeper: RunningKeeper): Promise<void> {
  const [{ rows: count, member, path } = assert.fail("the keeper did not report the writes that it set aside")] =
    keeper.records.flatMap(({ action, setAside = [] }) => (action === "rejoin" ? setAside : []));
  assert.equal(member, "m1");
  const stored = new Set(recordsIn(lab.member("m1").path(path)).match(/\bwrite_\d+/g));
  const missing = lab.acknowledged("other").filter((name) => !stored.has(name));
  assert.deepEqual(missing, [], `m1:${path} lacks ${missing.length} acknowledged writes`);
  assert.equal(count, stored.size, `${count} rows reported for ${stored.size} writes`);
  // Earlier alerts name the path that the file had before it was moved.
  const isCurrent = (alert: string): boolean =>
    alert.startsWith("OvnKeeperWritesSetAside:") && alert.split(" ").includes(`${count}`) && alert.includes(path);
  await waitFor(() => keeper.alerts.some(isCurrent), { what: `OvnKeeperWritesSetAside to name ${path}`, pauseMs });
}

async function mustContain(lab: Lab, keeper: RunningKeeper): Promise<void> {
  await keeper.says(CONTAINMENT_RESULT);
  assert.equal(lab.server("m1", "nb").pid(), undefined, "the empty Northbound cluster on m1 still accepts writes");
}

export const KEEPER_NORTHD_TRIALS: Readonly<Record<string, Trial>> = {
  "keeper-frozen-northd": keeperTrial(
    "m1 returns wiped and takes writes while an ovn-northd is frozen; the keeper stops m1, reports the writes, and contains a second wipe",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await lab.operator.host.powerOff();
      const standby = await wipeFirst(lab);
      await signalNorthd(standby, "STOP");
      lab.note(`ovn-northd on ${standby.name} is frozen`);
      await lab.member("m1").boot();
      await lab.moreWrites(2, "other");
    },
    async (lab, keeper) => {
      await keeper.start();
      await mustContain(lab, keeper);
      assert.equal(
        lab.server("m1", "sb").pid(),
        undefined,
        "the frozen instance has kept the empty Southbound running",
      );
      for (const host of lab.members.slice(1)) await signalNorthd(host, "CONT");
      await keeper.says(/^done: \(rejoin\)/);
      await keeper.says(/^idle/);
      await mustReportSetAside(lab, keeper);
      assert.deepEqual(await those(lab.members, runsNorthd), lab.members, "an ovn-northd was left paused");
      const { code, output } = await lab.operator.ovnha(["doctor"]);
      assert(code === 0 || code === 1, `doctor exited with ${code} on the repaired site`);
      assert.doesNotMatch(output, /plan-unfinished/, "doctor reports an unfinished plan");

      await wipeFirst(lab);
      await lab.member("m1").boot();
      await mustContain(lab, keeper);
      // The keeper replaces a member only once a day, so the operator finishes this repair.
      await lab.operator.host.powerOff();
      await lab.operator.must(...RECOVER);
    },
  ),
  "keeper-all-stopped": keeperTrial(
    "ovn-central is stopped on all members; the keeper reports the lost quorum, and starts the databases and ovn-northd",
    SHORT_EVIDENCE_S,
    async (lab) => {
      // A round in the middle of the shutdown would find a running server without a quorum, which is the easier case.
      await lab.operator.host.powerOff();
      await Promise.all(lab.members.map((host) => host.service("stop", "ovn-central")));
    },
    async (lab, keeper) => {
      await keeper.start();
      const first = await keeper.says(/^(no-quorum|acting|idle)/);
      assert.match(first, /^no-quorum/, "the keeper did not report the lost quorum");
      await keeper.says(/^idle/);
      const running = (await those(lab.members, runsNorthd)).map(({ name }) => name);
      assert.equal(running.length, lab.members.length, `the keeper is idle while ovn-northd runs only on [${running}]`);
    },
  ),
};
