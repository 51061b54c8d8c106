/** Trials in which the keeper must keep the Southbound lock from an ovn-northd that has read an empty Northbound. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { reinstall } from "../damage.ts";
import { RECOVER } from "../interruptions.ts";
import { type Lab, writeStartOptions } from "../lab.ts";
import { LockThief } from "../lock-thief.ts";
import { askNorthd, runsNorthd } from "../oracle/evidence.ts";
import { happens } from "../oracle/measure.ts";
import { slowDown } from "./misled-standby.ts";
import { keeperTrial, MINIMUM_EVIDENCE_S, type RunningKeeper } from "./running-keeper.ts";
import {
  clearFilters,
  hasEmptyNorthbound,
  MISLED,
  pauseNorthd,
  refuseStops,
  restartNorthd,
  setRouteToFirst,
  splitBrain,
} from "./split-brain.ts";
import type { Trial } from "./trial.ts";

/** Far less than an operation would wait for a lost host to return. */
const GIVE_UP_MS = 60_000;
/** The operation lock of a killed keeper can delay the next one for a minute. */
const REPORT_MS = 150_000;
const ALERT_MS = 30_000;
const REPAIR_MS = 180_000;
/** A keeper that wants to resume an instance begins within this time of its first report. */
const RESUME_MS = 3_000 * MINIMUM_EVIDENCE_S;

/** Starts the keeper, and cuts it off from m1 at its first step other than a pause. Returns whether it then ends the action in time. */
async function silenceDuringContainment(lab: Lab, keeper: RunningKeeper): Promise<boolean> {
  // A stop command that is faster than the packet filter must have no effect either.
  const allowStops = await refuseStops(lab);
  await keeper.start();
  await waitFor(() => keeper.events.some((event) => /^step: (?!\(pause\))/.test(event)), {
    what: "the keeper's first step",
    pauseMs: () => 10,
  });
  // Open connections are reset, because ssh would need a minute to give them up.
  const from = `ip saddr ${lab.operator.host.address}`;
  await lab
    .member("m1")
    .filter(`${from} tcp flags syn reject with icmp type host-unreachable\n${from} reject with tcp reset`);
  await keeper.says(/^step:/);
  lab.note("the keeper cannot reach m1");
  const result = await keeper.says(/^(failed|refused):/, GIVE_UP_MS).catch(() => undefined);
  await keeper.kill();
  await setRouteToFirst(lab, "cut");
  await clearFilters(lab);
  await allowStops();
  assert(hasEmptyNorthbound(lab), "the empty Northbound stopped before m1 went silent");
  return result !== undefined;
}

/** What version 0.4.0 stores on the members if its keeper is killed during a containment. */
const INTERRUPTED_CONTAINMENT = {
  version: 1,
  plan: "0000aaaa",
  kind: "keeper",
  stage: "stopped",
  successions: [],
  ran: [],
  isPaused: true,
  isFrozen: false,
  supersedes: [],
};

/** Pauses every instance, as the containment of an earlier version does, and restarts the keeper. */
async function mustKeepPause(lab: Lab, keeper: RunningKeeper): Promise<void> {
  await keeper.kill();
  // m3 holds the lock, and comes last.
  for (const host of lab.members) await pauseNorthd(host);
  const record = JSON.stringify({ ...INTERRUPTED_CONTAINMENT, atMs: Date.now() });
  for (const host of lab.members)
    writeFileSync(host.path(`var/lib/ovn/.ovnha-plan.${INTERRUPTED_CONTAINMENT.plan}`), `${record}\n`);
  lab.note("every ovn-northd is paused");
  const earlier = keeper.alerts.length;
  const hasAlerted = (): boolean => keeper.alerts.slice(earlier).some((alert) => /ovn-northd.*paused/.test(alert));
  const isResumed = (): Promise<boolean> => runsNorthd(lab.member("m2"));
  await keeper.start();
  await keeper.says(/^(needs-person|done|failed):/, REPORT_MS);
  await happens(isResumed, RESUME_MS);
  await happens(() => hasAlerted() || isResumed(), ALERT_MS);
  await keeper.kill();
  assert(!(await isResumed()), "the keeper resumed the ovn-northd on m2, which reads the empty Northbound");
  assert(await runsNorthd(lab.member("m3")), "the keeper did not resume the ovn-northd on m3, which has the real rows");
  assert(hasAlerted(), "no alert mentions the paused ovn-northd");
}

export const KEEPER_ERASE_TRIALS: Readonly<Record<string, Trial>> = {
  "erase-resumed": keeperTrial(
    "a standby on m2 reads the empty Northbound, and m1 goes silent during containment; a restarted keeper does not resume it",
    MINIMUM_EVIDENCE_S,
    async (lab, keeper) => {
      await keeper.kill();
      await splitBrain(lab);
      await restartNorthd(lab, lab.member("m2"), MISLED);
    },
    async (lab, keeper) => {
      const hasGivenUp = await silenceDuringContainment(lab, keeper);
      if (!hasGivenUp) lab.note("the keeper was still waiting for m1");
      // If both instances are resumed together, m2 gets the lock.
      slowDown(lab, "m3");
      await keeper.start();
      await keeper.says(/^(needs-person|done|failed):/, REPORT_MS);
      await mustKeepPause(lab, keeper);
      rmSync(lab.member("m3").path("root/.bashrc"));
      await setRouteToFirst(lab, "restored");
      await lab.operator.must(...RECOVER);
      assert(hasGivenUp, `the containment waited more than ${GIVE_UP_MS / 1_000} s for the silent m1`);
    },
  ),
  "erase-outsider": keeperTrial(
    "a standby outside the members reads the empty Northbound, and a leader checker steals the lock; the keeper repairs m1",
    MINIMUM_EVIDENCE_S,
    async (lab, keeper) => {
      await keeper.kill();
      const [outsider] = await Promise.all([lab.addHost("outsider"), splitBrain(lab)]);
      writeStartOptions(outsider, lab.members);
      // This puts the outsider first in the lock's queue.
      await pauseNorthd(lab.member("m2"));
      await restartNorthd(lab, outsider, MISLED);
      await askNorthd(lab.member("m2"), "resume");
    },
    async (lab, keeper) => {
      await using _thief = new LockThief(lab);
      await keeper.start();
      await keeper.says(/^done: \(rejoin\).*\bm1\b/, REPAIR_MS);
      await keeper.says(/^idle/, REPAIR_MS);
    },
  ),
  "keeper-lock-thief": keeperTrial(
    "m1 and m2 form empty clusters, and a leader checker steals the lock; the keeper stops them, and rebuilds",
    MINIMUM_EVIDENCE_S,
    async (lab, keeper) => {
      await keeper.kill();
      await reinstall(lab, "m1", "m2");
    },
    async (lab, keeper) => {
      await using thief = new LockThief(lab);
      await keeper.start();
      for (const event of [/^done: \(contain\)/, /^done: \(rebuild\)/, /^idle/]) await keeper.says(event, REPAIR_MS);
      assert(thief.thefts > 0, "the leader checker never stole the lock");
    },
  ),
};
