/** What `doctor` reads from the hosts must not raise an alarm on a healthy site. */
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { readBackupDisk } from "../../src/examine/edge/backups.ts";
import { unlistedServers } from "../../src/execute/gate/edge/hosts.ts";
import { placesOf } from "../../src/survey/edge/places.ts";
import { siteOf } from "../rehearse/states.ts";

test("a member's server is not an unlisted server of a relay on the same host", async () => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const control = join(folder, "ovnnb_db.ctl");
  await using server = createServer().listen(control);
  await once(server, "listening");
  const members = [
    {
      name: "relay",
      nb: false,
      sb: { relay: true, remote: "tcp:127.0.0.1:16642", control: join(folder, "relay.ctl") },
    },
    { name: "m1", address: "127.0.0.1", nb: { control } },
  ];
  const site = parseSite(JSON.stringify({ profile: "debian", members }), "test");
  const [relay, places] = [site.members[0]!, placesOf(site, undefined, undefined)];
  expect(await unlistedServers(relay, site.members, places)).toEqual([]);
  // A reboot for the relay alone would still take that server down unchecked.
  expect(await unlistedServers(relay, [relay], places)).toMatchObject([{ code: "NOT_ASKED" }]);
});

test.skipIf(process.platform !== "linux")("a file system that reports no size is not full", async () => {
  const diskOf = (backups: string) => readBackupDisk({ ...siteOf(1), backups }, new AbortController().signal);
  expect(await diskOf("/proc")).toBeUndefined();
  expect((await diskOf(import.meta.dirname))?.freeBytes).toBeGreaterThan(0);
});
