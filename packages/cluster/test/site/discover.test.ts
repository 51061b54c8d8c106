/** Finding a cluster from one host, with an `ssh` that answers as three hosts would. */
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { discoverSite } from "../../src/reach/edge/discover.ts";
import { parseSite } from "../../src/site/parse.ts";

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
  *"kolla-ovn_sb_db_relay_"*) printf "$RELAYS" ;;
  *" hostname;"*) echo "ovn\${host##*.}" ;;
  *"is-active ovn-northd.service ovn-db@nb.service ovn-db@sb.service;"*) printf "%s\\n" $UNITS ;;
  *" ls "*) printf "%s\\n" $EXISTING; exit 2 ;;
  *" cat /etc/systemd/system/kolla-"*) echo "ExecStart=/usr/bin/$ENGINE start -a ovn_nb_db" ;;
  *" $ENGINE volume inspect "*" ovn_nb_db;"*) [ -z "$VOLUMES" ] || echo "$VOLUMES/ovn_nb_db/_data" ;;
  *" $ENGINE volume inspect "*" ovn_sb_db;"*) [ -z "$VOLUMES" ] || echo "$VOLUMES/ovn_sb_db/_data" ;;
  *"cluster/status OVN_Northbound;"*) echo '${status("OVN_Northbound", 6643)}' ;;
  *"cluster/status OVN_Southbound;"*) echo '${status("OVN_Southbound", 6644)}' ;;
  *"ovsdb-client"*OVN_Northbound*) echo '[{"rows":[{"target":"ptcp:6641:0.0.0.0"}]}]' ;;
  *"ovsdb-client"*) echo "[{\\"rows\\":$SB_ROWS}]" ;;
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
const socketsIn = (...folders: readonly string[]): string =>
  folders.flatMap((run) => [`${run}/ovnnb_db.ctl`, `${run}/ovnsb_db.ctl`]).join(" ");
beforeEach(() => {
  vi.stubEnv("RELAYS", "relay * ");
  vi.stubEnv("SB_ROWS", JSON.stringify([{ target: "ptcp:6642" }]));
  vi.stubEnv("EXISTING", `${socketsIn("/var/run/ovn")} /lib/systemd/system/ovn-db@.service`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  removeFolder(folder);
});

test("one host reveals the others, their names, and which of them cannot be reached", async () => {
  vi.stubEnv("UNITS", "active active active");
  const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
  expect(missing).toEqual([expect.stringMatching(/"ssh" .*10\.0\.0\.3.*Permission denied/)]);
  expect(text).toContain(`
profile: rpm

# You can choose any member names, except in Kubernetes, where they must be the node names.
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
  expect(missing.some((line) => line.includes('"stop" and "start"'))).toBe(isMissing);
});

test.each([
  ["the sockets of a container", socketsIn("/var/run/ovn", "/run/ovn"), "/var/run/ovn"],
  ["the sockets of openstack-helm", socketsIn("/var/run/openvswitch"), "/var/run/openvswitch"],
  ["a file that several packages use", `${socketsIn("/var/run/ovn")} /var/lib/ovn/ovnnb_db.db`, "/var/run/ovn"],
])("with only %s, the platform is unknown, and the site has no commands", async (_, existing, run) => {
  vi.stubEnv("EXISTING", existing);
  const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
  expect(missing[0]).toMatch(/platform was not recognized/);
  expect(text).not.toMatch(/^profile:/m);
  const { members } = parseSite(text, "site.yaml");
  expect(members).toHaveLength(3);
  for (const { databases, northd } of members) {
    expect(databases.sb).toMatchObject({ controlSocket: `${run}/ovnsb_db.ctl`, stop: [], start: [] });
    expect([databases.nb.restart, northd]).toEqual([undefined, undefined]);
  }
});

const KOLLA_UNITS = ["nb", "sb"].map((key) => `/etc/systemd/system/kolla-ovn_${key}_db-container.service`).join(" ");

test.each([
  ["docker", "/var/lib/docker/volumes", socketsIn("/var/run/ovn", "/run/ovn")],
  ["docker", "/srv/docker/volumes", socketsIn("/var/run/ovn", "/run/ovn")],
  ["podman", "/srv/containers/volumes", socketsIn("/var/run/ovn", "/run/ovn")],
  ["podman", "/var/lib/containers/storage/volumes", ""],
])("kolla is known by its units, with %s and its volumes in %s", async (engine, volumes, sockets) => {
  vi.stubEnv("EXISTING", `${sockets} ${KOLLA_UNITS}`);
  vi.stubEnv("ENGINE", engine);
  vi.stubEnv("VOLUMES", volumes);
  const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
  expect(missing).toEqual([expect.stringMatching(/"ssh" .*10\.0\.0\.3/)]);
  expect(text.includes(" file:")).toBe(volumes !== "/var/lib/docker/volumes");
  const { profile, members } = parseSite(text, "site.yaml");
  expect([profile.name, profile.clients.at(-1)?.command[0]]).toEqual(["kolla", engine]);
  expect(members[1]?.databases.sb).toMatchObject({
    file: `${volumes}/ovn_sb_db/_data/ovnsb.db`,
    toolPrefix: [engine, "exec", "--interactive", "ovn_sb_db"],
  });
});

test("kolla's relays get their own ports, and none of the paths and commands of their hosts' members", async () => {
  vi.stubEnv("EXISTING", KOLLA_UNITS);
  vi.stubEnv("ENGINE", "docker");
  vi.stubEnv("RELAYS", "relay 1 ptcp:17001\nrelay 12 \n");
  const { members, expected } = parseSite((await discoverSite({ ssh: "root@10.0.0.1" })).text, "site.yaml");
  expect(members.slice(3).map(({ name, remotes }) => `${name} ${remotes.sb}`)).toEqual([
    "ovn1-relay1 tcp:10.0.0.1:17001",
    "ovn1-relay12 tcp:10.0.0.1:16652",
    "ovn2-relay1 tcp:10.0.0.2:17001",
    "ovn2-relay12 tcp:10.0.0.2:16652",
  ]);
  for (const { relays, host, northd } of members.slice(3))
    expect([relays, host.kind, northd]).toEqual([["sb"], "none", undefined]);
  expect(expected).toEqual({ members: 3 });
});

test("a volume of kolla that its engine does not name is said to be assumed", async () => {
  vi.stubEnv("EXISTING", KOLLA_UNITS);
  vi.stubEnv("ENGINE", "podman");
  vi.stubEnv("VOLUMES", "");
  const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
  expect(missing[0]).toMatch(/"file" under "nb"/);
  expect(text).toContain("/var/lib/containers/storage/volumes/ovn_nb_db/_data/ovnnb.db");
});

const FOR_CHASSIS = { target: "pssl:6642", role: "ovn-controller", read_only: false };

test.each([
  ["one without a role", { target: "pssl:16642", role: "", read_only: false }, FOR_CHASSIS, "ssl:10.0.0.2:16642"],
  ["one that takes writes", { target: "ptcp:6642" }, { target: "ptcp:7642", read_only: true }, "tcp:10.0.0.2:6642"],
  ["one that other hosts reach", FOR_CHASSIS, { target: "ptcp:16642:127.0.0.1", role: "" }, "ssl:10.0.0.2:6642"],
])("of two listeners, %s is chosen in either order", async (_, better, worse, remote) => {
  for (const rows of [
    [better, worse],
    [worse, better],
  ]) {
    vi.stubEnv("SB_ROWS", JSON.stringify(rows));
    const { text } = await discoverSite({ ssh: "root@10.0.0.1" });
    expect(parseSite(text, "site.yaml").members[1]?.remotes.sb).toBe(remote);
  }
});
