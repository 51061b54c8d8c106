/** Trials in which nobody types a command: a keeper with all rights runs on the operator's machine. */
import assert from "node:assert/strict";
import { settle } from "../damage.ts";
import type { Host } from "../host.ts";
import type { Lab } from "../lab.ts";
import { keeperTrial, RunningKeeper, SHORT_EVIDENCE_S } from "./running-keeper.ts";
import type { Trial } from "./trial.ts";

/** The keeper's machine loses its power too, so the keeper knows only what it has stored. */
async function powerCut(lab: Lab, change: (host: Host) => Promise<void>, names: readonly string[]): Promise<void> {
  lab.note(`the power is cut; without their files: ${names.join(", ")}`);
  await Promise.all([lab.operator.host, ...lab.members].map((host) => host.powerOff()));
  await Promise.all(names.map((name) => change(lab.member(name))));
  await Promise.all(lab.members.map((host) => host.boot()));
}

const wipe = (host: Host): Promise<void> => host.wipe();

/** In the lab, a host that is only powered off refuses connections, which tells the keeper that it is running. */
async function loseHost(host: Host): Promise<void> {
  await host.unplug();
  await host.powerOff();
}

async function bringBack(host: Host): Promise<void> {
  await host.plug();
  await host.boot();
}

function healing(...wiped: readonly string[]): Trial {
  return keeperTrial(
    `a power cut wipes ${wiped.join(" and ")}, clients write, and the keeper alone heals the site`,
    60,
    (lab) => powerCut(lab, wipe, wiped),
    async (lab, keeper) => {
      const startMs = performance.now();
      await keeper.start();
      if (wiped.includes("m1")) await keeper.says(/done: \(contain\)/);
      await keeper.says(/done: \(rebuild\)/);
      await lab.moreWrites();
      lab.note(`writes are back ${Math.round((performance.now() - startMs) / 1_000)} s after the keeper's start`);
      await keeper.says(/^idle/);
    },
  );
}

async function foundingWithStandby(lab: Lab): Promise<void> {
  lab.colleague.siteText = lab.operator.siteText;
  const second = new RunningKeeper(lab, lab.colleague);
  await second.start();
  await second.says(/^idle/);
  await lab.colleague.host.powerOff();
  await powerCut(lab, wipe, ["m1", "m2"]);
}

function neverRebuilt({ events }: RunningKeeper): void {
  if (events.some((event) => /^acting: \(rebuild\)/.test(event))) throw new Error("the keeper has begun a rebuild");
}

export const KEEPER_TRIALS: Readonly<Record<string, Trial>> = {
  "keeper-with-first": healing("m1", "m2"),
  "keeper-without-first": healing("m2", "m3"),
  "keeper-first-alone": keeperTrial(
    "m1 creates a cluster beside the working one, with a row; the keeper stops it, and lets m1 join",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await lab.operator.host.powerOff();
      await lab.member("m1").wipe();
      await lab.member("m1").boot();
      await settle(lab, [lab.member("m1")]);
      await lab.server("m1", "nb").transact([{ op: "insert", table: "Logical_Router", row: { name: "stray" } }]);
    },
    async (_lab, keeper) => {
      await keeper.start();
      await keeper.says(/done: \(contain\)/);
      await keeper.says(/done: \(rejoin\).*\bm1\b/);
    },
  ),
  "keeper-late-mount": keeperTrial(
    "m1 and m2 boot without their disks; the keeper stops their cluster, calls a person, and goes on when the disks are back",
    SHORT_EVIDENCE_S,
    (lab) => powerCut(lab, (host) => host.unmountDisk(), ["m1", "m2"]),
    async (lab, keeper) => {
      await keeper.start();
      await keeper.says(/needs-person: \((same-file-systems|no-unmounted-disk)\)/);
      for (const host of ["m1", "m2"].map((name) => lab.member(name))) {
        await host.powerOff();
        await host.mountDisk();
        await host.boot();
      }
      await keeper.says(/^idle/);
      neverRebuilt(keeper);
    },
  ),
  "keeper-stale-survivor": keeperTrial(
    "m3 is off while the others commit, and then they are wiped; the keeper calls a person",
    SHORT_EVIDENCE_S,
    async (lab, keeper) => {
      await lab.member("m3").powerOff();
      await lab.moreWrites(3);
      await keeper.says(/needs-person/);
      await powerCut(lab, wipe, ["m1", "m2"]);
    },
    async (lab, keeper) => {
      await keeper.start();
      await keeper.says(/needs-person: \(source-has-last-commit\)/);
      neverRebuilt(keeper);
      await lab.operator.must("recover", "--yes");
    },
  ),
  "keeper-partition": keeperTrial(
    "m1 is wiped, and m2 cannot be reached; the keeper calls a person, and goes on when m2 is back",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await lab.member("m2").unplug();
      await lab.member("m1").wipe();
      await lab.member("m1").powerOn();
    },
    async (lab, keeper) => {
      await keeper.says(/needs-person/);
      await lab.member("m2").plug();
      await keeper.says(/done: \(rejoin\).*\bm1\b/);
      neverRebuilt(keeper);
    },
  ),
  "keeper-dead-host": keeperTrial(
    "m3 is dead, and the servers on m2 are stopped; the keeper starts them, and then reports m3",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await loseHost(lab.member("m3"));
      await lab.member("m2").service("stop", "ovn-nb-ovsdb", "ovn-sb-ovsdb");
    },
    async (lab, keeper) => {
      await keeper.says(/done: \(start\).*\bm2\b/);
      await lab.moreWrites();
      await keeper.says(/needs-person: .*m3/);
      await bringBack(lab.member("m3"));
      await keeper.says(/^idle/);
    },
  ),
  "keeper-dead-host-split": keeperTrial(
    "m3 is dead, and m1 bootstraps an empty cluster; the keeper stops it, and lets m1 join only when m3 is back",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await loseHost(lab.member("m3"));
      await lab.member("m1").wipe();
      await lab.member("m1").boot();
    },
    async (lab, keeper) => {
      await keeper.says(/done: \(contain\)/);
      await keeper.says(/needs-person: .*m3/);
      await bringBack(lab.member("m3"));
      await keeper.says(/done: \(rejoin\).*\bm1\b/);
      await keeper.says(/^idle/);
      neverRebuilt(keeper);
    },
  ),
  "keeper-killed": keeperTrial(
    "the keeper's machine dies when it has moved the old files, and a second keeper finishes its rebuild; no database copies remain",
    SHORT_EVIDENCE_S,
    foundingWithStandby,
    async (lab, keeper) => {
      const second = new RunningKeeper(lab, lab.colleague);
      // The second keeper reads the files before the first moves them, and wants too much evidence to act first.
      const { siteText } = lab.colleague;
      lab.colleague.siteText = siteText.replace(/evidenceSeconds: \d+/, "evidenceSeconds: 900");
      await Promise.all([keeper.start(), second.start()]);
      await keeper.says(/^step: \(place\b/);
      await lab.operator.host.powerOff();
      assert.notDeepEqual(keeper.workDirectories, [], "the killed keeper left no database copies to clean up");
      lab.colleague.siteText = siteText;
      // If the new files were in place before the power went, only their servers are left to start.
      await second.says(/done: \((rebuild|start)\)/);
      await second.says(/^idle/);
      await keeper.start();
      await keeper.says(/^idle/);
      const left = [...keeper.workDirectories, ...second.workDirectories];
      assert.deepEqual(left, [], `database copies remain in ${left.join(", ")}`);
    },
  ),
  "two-keepers": keeperTrial(
    "two keepers see the founding story, and only one rebuilds",
    SHORT_EVIDENCE_S,
    foundingWithStandby,
    async (lab, keeper) => {
      const both = [keeper, new RunningKeeper(lab, lab.colleague)];
      await Promise.all(both.map((one) => one.start()));
      for (const one of both) for (const pattern of [/^no-quorum/, /^idle/]) await one.says(pattern);
      const rebuilds = both.flatMap(({ events }) => events).filter((event) => /^step: \(move\b/.test(event));
      if (rebuilds.length !== 1) throw new Error(`the old files were moved ${rebuilds.length} times`);
    },
  ),
};
