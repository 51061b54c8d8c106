/** On every platform, the backups go on while any one host is down. The site file is the one that `init` writes. */
import { readSite } from "../../../packages/cluster/src/index.ts";
import { PROFILES } from "../../../packages/cluster/src/site/profiles.ts";
import { realOvs } from "../../../packages/testkit/src/index.ts";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { INSTALLATIONS, initSite } from "./platform-sites.ts";
import { expectBackupsDuring, HOSTS, type Outage, routeSite, startHosts, type ThreeHosts } from "./three-hosts.ts";

vi.mock("../../../packages/cluster/src/reach/edge/dialer.ts", () => import("./routes.ts"));

const HOST_OUTAGES = HOSTS.map((index): Outage => ({ members: [index], relays: [index] }));
/** Only Kolla deploys relays. */
const RELAY_OUTAGES: readonly Outage[] = [
  ...HOSTS.map((index) => ({ members: [], relays: [index] })),
  { members: [], relays: HOSTS },
];

test("every profile is tested", () => {
  expect(INSTALLATIONS.map(({ profile }) => profile).sort()).toEqual(PROFILES.map(({ name }) => name).sort());
});

describe.skipIf(realOvs() === "skip").each(INSTALLATIONS)("$profile", (installation) => {
  let hosts: ThreeHosts;
  beforeAll(async () => {
    hosts = await startHosts();
  });
  afterAll(() => hosts[Symbol.asyncDispose]());

  test.each([...HOST_OUTAGES, ...(installation.profile === "kolla" ? RELAY_OUTAGES : [])])(
    "without the members $members and the relays $relays",
    async (outage) => {
      const site = await initSite(installation);
      expect((await readSite(site)).profile.name).toBe(installation.profile);
      await routeSite(hosts, site);
      await expectBackupsDuring(hosts, site, outage);
    },
  );
});
