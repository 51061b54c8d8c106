/** With the site file that `init` writes for Kolla, relays never count as voters. The long test has every platform and host. */
import { dirname } from "node:path";
import { takeBackup } from "../../../packages/backup/src/index.ts";
import { readSite } from "../../../packages/cluster/src/index.ts";
import { realOvs } from "../../../packages/testkit/src/index.ts";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { run } from "../../../packages/cli/test/support/terminal.ts";
import { INSTALLATIONS, initSite } from "./platform-sites.ts";
import {
  applyOutage,
  expectBackupsDuring,
  expectNightlyBackup,
  HOSTS,
  routeSite,
  startContinuousBackup,
  startHosts,
  type ThreeHosts,
} from "./three-hosts.ts";

vi.mock("../../../packages/cluster/src/reach/edge/dialer.ts", () => import("./routes.ts"));

describe.skipIf(realOvs() === "skip")("kolla", () => {
  let hosts: ThreeHosts;
  beforeAll(async () => {
    hosts = await startHosts();
  });
  afterAll(() => hosts[Symbol.asyncDispose]());

  async function kollaSite(): Promise<string> {
    const path = await initSite(INSTALLATIONS.find(({ profile }) => profile === "kolla")!);
    expect((await readSite(path)).members.flatMap(({ relays = [] }) => relays)).toEqual(["sb", "sb", "sb"]);
    await routeSite(hosts, path);
    return path;
  }

  test("the backups go on while a controller is off", async () => {
    await expectBackupsDuring(hosts, await kollaSite(), { members: [2], relays: [2] });
  });

  test("the backups start while all relays are down", async () => {
    const site = await kollaSite();
    await applyOutage(hosts, { members: [], relays: HOSTS });
    await expectNightlyBackup(hosts, site);
    await startContinuousBackup(hosts, site).expectCurrent();
  });

  test.each([
    ["only the site", undefined],
    ["the site and its addresses", HOSTS.flatMap((n) => [6642, 16641].map((port) => `tcp:10.0.0.${n + 1}:${port}`))],
  ])("a program that passes %s gets a backup while a controller is off", async (_, remotes) => {
    const path = await kollaSite();
    await applyOutage(hosts, { members: [2], relays: [2] });
    await hosts.sb.waitConnected();
    const databases = [{ database: "OVN_Southbound", remote: remotes?.join(",") }];
    const { backups } = await takeBackup({ site: await readSite(path), databases, into: dirname(path) });
    expect(backups).toMatchObject([{ manifest: { source: { answered: 2, warnings: [] } } }]);
  });

  test("running relays do not make one member a majority, and the error names the way forward", async () => {
    const site = await kollaSite();
    await applyOutage(hosts, { members: [1, 2], relays: [] });
    const take = ["backup", "take", "--site", site, "--db", "sb", "--into", dirname(site)];
    const refused = await run(...take);
    expect(refused).toMatchObject({ code: 3, err: expect.stringMatching(/--accept\s+disconnected/) });
    expect(await run(...take, "--accept", "disconnected")).toMatchObject({ code: 0 });
  });
});
