/** A trial in which every member loses its files, so the recent writes survive only in the copy that the keeper has saved. */
import assert from "node:assert/strict";
import { recordsBelow } from "../oracle/evidence.ts";
import { DATABASES } from "../server.ts";
import { keeperTrial, SHORT_EVIDENCE_S } from "./running-keeper.ts";
import type { Trial } from "./trial.ts";

export const KEEPER_RESCUE: Trial = keeperTrial(
  "the members are wiped one after another; the keeper saves a surviving file, and advises a restore that uses this copy",
  SHORT_EVIDENCE_S,
  async (lab, keeper) => {
    await lab.operator.must("backup", "take");
    await lab.moreWrites(3);
    const writes = lab.acknowledged();
    // OVN stays off on the wiped hosts, because their servers would otherwise join and get the data back.
    for (const host of [lab.member("m3"), lab.member("m2")]) {
      await host.wipe();
      await host.powerOn();
      lab.note(`${host.name} is wiped`);
    }
    const first = await keeper.says(/^(rescued|needs-person|acting)/);
    assert.match(first, /^rescued/, "the keeper did not save a surviving file");
    await lab.member("m1").wipe();
    await Promise.all(lab.members.map((host) => host.boot()));
    lab.note("m1 is wiped, and all members have started OVN");
    // The oracle later demands every write that a backup has.
    const backups = recordsBelow(lab.operator.host.path("backups"), DATABASES.nb.name);
    const missing = writes.filter((name) => !backups.includes(`"${name}"`));
    assert.deepEqual(missing, [], `no backup has ${missing.length} writes from before the first wipe`);
  },
  async (lab, keeper) => {
    const [, advised] = /ovnha (restore.*)$/.exec(await keeper.says(/^needs-person/)) ?? [];
    assert(advised !== undefined, "the keeper did not advise a restore");
    await lab.operator.must(...advised.split(" "), "--yes");
    await keeper.says(/^idle/);
    const alerts = keeper.events.filter((event) => event.startsWith("needs-person"));
    assert.equal(alerts.length, 1, `the keeper reported one outage ${alerts.length} times`);
  },
);
