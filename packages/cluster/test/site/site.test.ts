import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { findSite, readSite, siteOfRemotes } from "../../src/index.ts";
import { hostRunners } from "../../src/reach/edge/runners.ts";
import { parseSite } from "../../src/site/parse.ts";
import { siteFiles } from "../../src/site/edge/load.ts";
import { accessesOf } from "../../src/reach/edge/access.ts";
import { siteSchema } from "../../src/site/schema.ts";

const parse = (text: string) => parseSite(text, "site.yaml");

describe("a site file", () => {
  test("of addresses alone has the usual ports and paths", () => {
    const site = parse(
      "members: [{ name: ovn1, address: 10.0.0.1, ssh: root@10.0.0.1 }, { name: ovn2, address: 'fd00::2' }]",
    );
    const [first, second] = site.members;
    expect(site.profile.name).toBe("debian");
    expect(first).toMatchObject({
      host: { kind: "ssh", host: "10.0.0.1", user: "root" },
      tools: { kind: "ssh" },
      addresses: { nb: "tcp:10.0.0.1:6643", sb: "tcp:10.0.0.1:6644" },
      remotes: { nb: "tcp:10.0.0.1:6641", sb: "tcp:10.0.0.1:6642" },
      serves: ["nb", "sb"],
    });
    expect(first?.databases.nb).toMatchObject({
      file: "/var/lib/ovn/ovnnb_db.db",
      stop: [["systemctl", "stop", "ovn-ovsdb-server-nb.service"]],
    });
    expect(second).toMatchObject({ host: { kind: "local" }, remotes: { nb: "tcp:[fd00::2]:6641" } });
  });

  test("of Kube-OVN reaches the servers in the pod of each node, and the files on the host", () => {
    const site = parse(`
profile: kube-ovn
members:
  - { name: master-1, address: 172.18.0.2, ssh: 172.18.0.2 }
  - { name: master-2, address: 172.18.0.3 }`);
    const [first, second] = site.members;
    expect(first).toMatchObject({
      host: { kind: "ssh" },
      tools: {
        kind: "pod",
        selector: "app=ovn-central",
        node: "master-1",
        namespace: "kube-system",
        container: "ovn-central",
      },
      addresses: { nb: "tcp:[172.18.0.2]:6643" },
      remotes: { nb: "tcp:172.18.0.2:6641" },
    });
    expect(first?.databases.nb.file).toBe("/etc/origin/ovn/ovnnb_db.db");
    expect(second?.databases.nb.file).toBe("/etc/ovn/ovnnb_db.db");
    expect(first?.databases.nb.start[0]).toContain("master-1");
  });

  test("says what differs from the profile, for all members and for one", () => {
    const site = parse(`
tls: { ca: /etc/ovn/ca.pem, serverName: ovn }
nb: { log: /log/nb.log }
expected: { members: 3, electionTimerMs: { nb: 5000 } }
members:
  - name: a
    address: 10.0.0.1
    ssh: 10.0.0.1
    sb: false
    nb: { remote: "ssl:10.0.0.9:1", control: /run/nb.ctl, stop: [[stop-it, "{node}"]] }
    databases: { OVN_IC_Northbound: "tcp:10.0.0.1:6645" }`);
    expect(site.expected).toEqual({ members: 3, electionTimerMs: { OVN_Northbound: 5000 } });
    expect(site.members[0]).toMatchObject({
      serves: ["nb"],
      addresses: { nb: "ssl:10.0.0.1:6643" },
      remotes: { nb: "ssl:10.0.0.9:1" },
    });
    expect(site.members[0]?.databases.nb).toMatchObject({
      controlSocket: "/run/nb.ctl",
      logFile: "/log/nb.log",
      stop: [["stop-it", "a"]],
    });
    expect(accessesOf(site)).toMatchObject([
      {
        name: "a",
        nb: { remote: "ssl:10.0.0.9:1", control: "/run/nb.ctl" },
        databases: { OVN_IC_Northbound: { remote: "tcp:10.0.0.1:6645" } },
      },
    ]);
    expect(accessesOf(site)[0]).not.toHaveProperty("sb");
  });

  test.each([
    ["members: [{ name: a, adress: x }]", /^site\.yaml:1:\d+: members\[0\] .*adress/],
    ["members:\n  - name: a\n    ssh: 5", /^site\.yaml:3:10: members\[0\]\.ssh /],
    ["members: []", /^site\.yaml:1:10: members is empty/],
    ["profile: fedora\nmembers: [{ name: a }]", /^site\.yaml:1:10: profile .*debian/],
    ["members: [{ name: a }", /^site\.yaml:1:\d+: /],
    ["members: [{ name: a }, { name: a }]", /^site\.yaml:1:32: .*two members have the name a/],
    ["members: [{ name: here }]", /members\[0\]\.name must not be here/],
    ["members: [{ name: a, databases: { nb: 'tcp:1.1.1.1:1' } }]", /describe OVN_Northbound under nb/],
    ["members: [{ name: a, nb: false, sb: false }]", /member a serves no database/],
    ["members: [{ name: a, pod: a/b/c/d }]", /is not \[NAMESPACE\/\]POD\[:CONTAINER\]/],
    ["members: [{ name: a, pod: { namespace: x } }]", /pod\.selector/],
    ["members: [{ name: a, nb: { stop: [['x', '{nothing}']] } }]", /needs a value for \{nothing\}/],
  ])("that is wrong is refused with the place: %s", (text, message) => {
    expect(() => parse(text)).toThrow(
      expect.objectContaining({ code: "INVALID_CONFIG", message: expect.stringMatching(message) }),
    );
  });

  test("with its own stop and start does not restart with the command of the profile", () => {
    const restartOf = (nb: string) =>
      parse(`members: [{ name: a, address: 10.0.0.1, nb: ${nb} }]`).members[0]?.databases.nb.restart;
    expect(restartOf("{}")).toBeDefined();
    expect(restartOf("{ stop: [[halt]], start: [[boot]] }")).toBeUndefined();
  });

  test("has a published JSON Schema that is up to date", () => {
    const made = `${JSON.stringify(z.toJSONSchema(siteSchema, { io: "input", unrepresentable: "any" }), undefined, 2)}\n`;
    const path = new URL("../../site.schema.json", import.meta.url);
    if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(path, made);
    expect(JSON.parse(readFileSync(path, "utf8"))).toEqual(JSON.parse(made));
  });
});

describe("a member without ssh and pod", () => {
  const site = parse("members: [{ name: far, address: 192.0.2.1 }, { name: near, address: 127.0.0.1 }]");

  test("is this machine only if the address is", () => {
    const [far, near] = accessesOf(site);
    expect(far?.nb).toEqual({ remote: "tcp:192.0.2.1:6641", address: "tcp:192.0.2.1:6643" });
    expect(near?.nb?.control).toBe("/var/run/ovn/ovnnb_db.ctl");
    expect(accessesOf(parse("members: [{ name: own }]"))[0]?.nb?.control).toBe("/var/run/ovn/ovnnb_db.ctl");
  });

  test("has no control socket if another member on this machine has the same one", () => {
    const [first, second] = accessesOf(
      parse(`
nb: { control: /run/nb.ctl }
members:
  - { name: a, address: 127.0.0.1, sb: { control: /run/a.ctl } }
  - { name: b, address: 127.0.0.2 }`),
    );
    expect([first?.nb, second?.nb]).toEqual([
      { remote: "tcp:127.0.0.1:6641", address: "tcp:127.0.0.1:6643" },
      { remote: "tcp:127.0.0.2:6641", address: "tcp:127.0.0.2:6643" },
    ]);
    expect([first?.sb?.control, second?.sb?.control]).toEqual(["/run/a.ctl", "/var/run/ovn/ovnsb_db.ctl"]);
  });

  test("never has its commands run here if it is another machine", async () => {
    const { far, near } = hostRunners(site);
    await expect(far?.run("true", [])).rejects.toMatchObject({
      code: "NOT_STARTED",
      message: expect.stringMatching(/\bfar\b.*\btrue\b.*"ssh"/),
    });
    expect(await near?.run("true", [])).toMatchObject({ exitCode: 0 });
  });
});

describe("a site of client addresses", () => {
  test("has one member for each host, and nothing but the addresses", () => {
    const site = siteOfRemotes("tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,tcp:10.0.0.2:16641", "ssl:10.0.0.1:6642");
    expect(accessesOf(site)).toEqual([
      { name: "10.0.0.1", nb: { remote: "tcp:10.0.0.1:6641" }, sb: { remote: "ssl:10.0.0.1:6642" }, databases: {} },
      { name: "10.0.0.2", nb: { remote: "tcp:10.0.0.2:6641" }, databases: {} },
      { name: "tcp:10.0.0.2:16641", nb: { remote: "tcp:10.0.0.2:16641" }, databases: {} },
    ]);
  });

  test("refuses what is no address of a server", () => {
    expect(() => siteOfRemotes("ptcp:6641", undefined)).toThrow(/^ptcp:6641 is a listener address/);
    expect(() => siteOfRemotes(undefined, undefined)).toThrow(expect.objectContaining({ code: "INVALID_CONFIG" }));
  });
});

describe("on the disk", () => {
  let folder: string;
  beforeEach(() => {
    folder = temporaryFolder();
  });
  afterEach(() => removeFolder(folder));
  const write = (name: string, mode = 0o600): string => {
    const path = join(folder, name);
    writeFileSync(path, "members: [{ name: a }]");
    chmodSync(path, mode);
    return path;
  };

  test("is searched in $OVNHA_SITE, then in the user's configuration folder, never in the current one", async () => {
    expect(siteFiles({ XDG_CONFIG_HOME: "/x" })).toEqual(["/x/ovnha/site.yaml", "/etc/ovnha/site.yaml"]);
    mkdirSync(join(folder, "ovnha"));
    const path = write("ovnha/site.yaml");
    expect((await findSite({ XDG_CONFIG_HOME: folder }))?.source).toBe(path);
    const own = write("own.yaml");
    expect((await findSite({ XDG_CONFIG_HOME: folder, OVNHA_SITE: own }))?.source).toBe(own);
    await expect(findSite({ OVNHA_SITE: join(folder, "none") })).rejects.toThrow(/does not exist.*`ovnha init`/);
  });

  test("is refused if other users can write it", async () => {
    await expect(readSite(write("wide open.yaml", 0o606))).rejects.toThrow(/0606.*chmod go-w '.*wide open.yaml'/);
    await expect(readSite(folder)).rejects.toThrow(/is a directory/);
  });

  test.skipIf(process.getuid?.() === 0)("needs another user, not a new file, if it is unreadable", async () => {
    const reading = readSite(write("closed.yaml", 0o000));
    await expect(reading).rejects.toThrow(/as root or .*owner$/);
  });
});
