/** Finding a cluster from one host, with an `ssh` that answers as three hosts would. */
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { discoverSite, parseSite } from "../../src/index.ts";

const status = (name: string, port: number): string => `a508
Name: ${name}
Cluster ID: f32e (f32e5d2d-0000-4000-8000-000000000000)
Server ID: a508 (a508ddd2-0000-4000-8000-000000000000)
Address: tcp:10.0.0.1:${port}
Status: cluster member
Role: follower
Term: 3
Leader: b48d
Vote: unknown

Servers:
    a508 (a508 at tcp:10.0.0.1:${port}) (self)
    b48d (b48d at tcp:10.0.0.2:${port})
    c1d2 (c1d2 at tcp:10.0.0.3:${port})
`;

const SSH = `#!/bin/sh
while [ "$1" != -- ]; do shift; done
host=$2
echo ovnha-ssh-started
case "$host $3" in
  "10.0.0.3 "*) echo "root@10.0.0.3: Permission denied (publickey)." >&2; exit 255 ;;
  *" hostname;"*) echo "ovn\${host##*.}" ;;
  *"is-active ovn-northd.service ovn-db@nb.service ovn-db@sb.service;"*) printf "%s\\n" $UNITS ;;
  *" ls "*) echo /var/run/ovn/ovnnb_db.ctl; echo /var/run/ovn/ovnsb_db.ctl; echo /lib/systemd/system/ovn-db@.service; exit 2 ;;
  *"cluster/status OVN_Northbound;"*) echo '${status("OVN_Northbound", 6643)}' ;;
  *"cluster/status OVN_Southbound;"*) echo '${status("OVN_Southbound", 6644)}' ;;
  *"ovsdb-client"*OVN_Northbound*) echo '[{"rows":[{"target":"ptcp:6641:0.0.0.0"}]}]' ;;
  *"ovsdb-client"*) echo '[{"rows":[{"target":"ptcp:6642"}]}]' ;;
  *"list-remotes;"*) echo "db:OVN_Northbound,NB_Global,connections"; echo "punix:/var/run/ovn/ovnnb_db.sock" ;;
esac
`;

let folder: string;
beforeAll(() => {
  folder = temporaryFolder();
  writeFileSync(join(folder, "ssh"), SSH);
  chmodSync(join(folder, "ssh"), 0o700);
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  removeFolder(folder);
});

test("one host reveals the others, their names, and which of them cannot be reached", async () => {
  vi.stubEnv("UNITS", "active active active");
  const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
  expect(missing).toEqual([expect.stringMatching(/^ssh for 10\.0\.0\.3, because this failed: .*Permission denied/)]);
  expect(text).toContain(`
profile: rpm

# The names are for people, except in Kubernetes: there they are the names of the nodes.
members:
  - { name: ovn1, ssh: root@10.0.0.1, address: 10.0.0.1 }
  - { name: ovn2, ssh: root@10.0.0.2, address: 10.0.0.2 }
  - { name: 10.0.0.3, address: 10.0.0.3 }
`);
  expect(parseSite(text, "site.yaml").expected).toEqual({ members: 3 });
});

test.each([
  ["active inactive inactive", "rpm-northd", false],
  ["inactive active active", "rpm", false],
  ["inactive inactive failed", "rpm", true],
])("with the RPM units %s, the profile is %s", async (units, profile, isMissing) => {
  vi.stubEnv("UNITS", units);
  const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
  expect(parseSite(text, "site.yaml").profile.name).toBe(profile);
  expect(missing.some((line) => line.startsWith("stop and start"))).toBe(isMissing);
});
