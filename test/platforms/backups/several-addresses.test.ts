/** Backups of a site file that was written by hand: each member has two addresses, and the relays are not marked. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type OvsdbServer, realOvs } from "../../../packages/testkit/src/index.ts";
import { expect, test } from "vitest";
import { run } from "../../../packages/cli/test/support/terminal.ts";
import { applyOutage, expectNightlyBackup, HOSTS, startContinuousBackup, startHosts } from "./three-hosts.ts";

const addressesOf = ({ remote, unix }: OvsdbServer): string => `${remote},${unix}`;

test.skipIf(realOvs() === "skip")(
  "neither a second address nor a relay that has answered counts as a voter",
  async () => {
    await using hosts = await startHosts();
    const { nb, sb, relays } = hosts;
    const site = join(nb.dir, "site.yaml");
    const members = HOSTS.flatMap((index) => [
      { name: `m${index}`, nb: addressesOf(nb.member(index)), sb: addressesOf(sb.member(index)) },
      { name: `relay${index}`, nb: false, sb: relays[index]?.remote },
    ]);
    writeFileSync(site, JSON.stringify({ members }), { mode: 0o600 });
    await applyOutage(hosts, { members: [2], relays: [] });
    await expectNightlyBackup(hosts, site);
    const flags = ["--sb", `${sb.remote},${sb.member(0).unix}`, "--into", sb.dir];
    expect(await run("backup", "take", ...flags)).toMatchObject({ code: 0 });

    const continuous = startContinuousBackup(hosts, site);
    await continuous.expectCurrent();
    for (const relay of relays) await relay.kill();
    await continuous.expectCurrent();
    await continuous.stop();
  },
);
