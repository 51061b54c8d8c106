/** The oracle finds damage that is planted in a real network, and finds none in a network without it. */
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { waitFor } from "../../src/index.ts";
import { ELECTION_TIMER_MS, recordOf } from "../../src/lab/content.ts";
import { DEAD_PACKETS } from "../../src/lab/oracle/packets.ts";
import type { Verdict } from "../../src/lab/oracle/verdict.ts";
import { clearFilters } from "../../src/lab/trials/split-brain.ts";
import { canLab, type Lab, loseQuorum, NO_COMPLAINT, reinstall, startLab, startOracle } from "../../src/lab.ts";
import { textOf } from "../../src/processes.ts";

const AT_ONCE = { isQuick: true, patienceMs: 0 };

function expectFound(lab: Lab, found: Verdict["worse"], ...patterns: readonly RegExp[]): void {
  for (const pattern of patterns) expect(found.join("\n"), lab.transcript).toMatch(pattern);
}

function remove(lab: Lab, key: "nb" | "sb", table: string, name: string): Promise<unknown> {
  const operation = { op: "delete", table, where: [["name", "==", name]] };
  return waitFor(async () => (await lab.leader(key))?.transact([operation]), { what: `${name} to be deleted` });
}

describe.skipIf(!canLab()).concurrent("the oracle", () => {
  test("passes a healthy network, and then finds lost rows, a lost member, a reset and a touched stranger", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const [stranger] = await lab.otherSite();
    await lab.moreWrites(3);
    const { kept } = await oracle.before();
    expect(await oracle.judge(), lab.transcript).toEqual(NO_COMPLAINT);

    await remove(lab, "nb", "Address_Set", kept[0] ?? "");
    await remove(lab, "nb", "Logical_Switch", "home-switch2");
    await lab.server("m3", "sb").service("stop");
    await stranger?.service("restart", "ovn-nb-ovsdb");
    await lab.chassis.run("ovn-appctl", "-t", "ovn-controller", "sb-cluster-state-reset");
    const { worse, short } = await oracle.judge("healthy", AT_ONCE);
    expectFound(lab, worse, /1 acknowledged writes are lost/, /nb: 2 rows are lost/, /sb: \d+ rows are lost/);
    expectFound(lab, worse, /sb: fewer members serve: \[m1,m2\]/, /another site was changed/);
    expectFound(lab, short, /ovn-controller was reset/);
  });

  test("finds packets that the damage has cost, a path that was dead for a while, and one that has died", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const strictly = { ...AT_ONCE, losesNoPacket: true };
    const setCable = (state: string): Promise<string> => lab.secondChassis.run("ip", "link", "set", "eth1", state);
    const unanswered = (): number => textOf(lab.chassis.path("log/ping-tunnel")).split("no answer").length;
    const cutTunnel = async (): Promise<void> => {
      await setCable("down");
      const wanted = unanswered() + 2 * DEAD_PACKETS;
      await waitFor(() => unanswered() >= wanted, { what: "packets to get lost" });
      await setCable("up");
    };
    await cutTunnel();
    await oracle.before();
    expect(await oracle.judge("healthy", { isQuick: true }), lab.transcript).toEqual(NO_COMPLAINT);
    expect(await oracle.judge([], strictly)).toEqual({
      worse: [],
      short: [`the guests' path "tunnel" has lost packets`],
    });

    await cutTunnel();
    const drop = ["acl-add", "home-switch3", "to-lport", "1", "ip4", "drop"];
    await lab.member("m1").run("ovn-nbctl", "--no-leader-only", ...drop);
    const { worse } = await oracle.judge("healthy", AT_ONCE);
    expectFound(lab, worse, /path "tunnel" was dead for a second/, /path "router" has died/);
    expect(worse.join("\n")).not.toContain('path "switch"');
  });

  test("finds a short erasure of the bindings, but accepts one by the fault itself", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const erase = async (): Promise<void> => {
      await lab
        .server("m1", "sb")
        .transact(["Multicast_Group", "Port_Binding"].map((table) => ({ op: "delete", table, where: [] })));
      await lab.member("m1").run("ovn-nbctl", "--no-leader-only", "--wait=hv", "sync");
    };
    await erase();
    await oracle.before();
    expect(await oracle.judge("healthy", { isQuick: true }), lab.transcript).toEqual(NO_COMPLAINT);

    await erase();
    const { worse } = await oracle.judge("healthy", AT_ONCE);
    expectFound(lab, worse, /(\d+) of \d+ Southbound bindings were erased, .*; \1 are back with new UUIDs/);
  });

  test("passes a rebuild by hand that writes finished files with a higher index", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    await loseQuorum(lab);
    expect((await oracle.before()).isTranslating).toBe(false);
    await Promise.all(lab.members.map((host) => host.service("stop", "ovn-nb-ovsdb", "ovn-sb-ovsdb")));
    for (const key of ["nb", "sb"] as const) {
      const { host, file, raftAddress } = lab.server("m1", key);
      await host.run("ovsdb-tool", "cluster-to-standalone", `/root/${key}.standalone`, file);
      await host.run("ovsdb-tool", "create-cluster", `/root/${key}.db`, `/root/${key}.standalone`, raftAddress);
      const header = JSON.parse(readFileSync(host.path(`root/${key}.db`), "utf8").split("\n")[1] ?? "");
      const members = lab.servers(key).map((server) => ({ server, id: randomUUID() }));
      const prev_servers = Object.fromEntries(members.map(({ server, id }) => [id, server.raftAddress]));
      const shared = { ...header, prev_servers, prev_index: 1_000_000, prev_election_timer: ELECTION_TIMER_MS };
      for (const { server, id } of members)
        writeFileSync(
          server.host.path(file),
          recordOf({ ...shared, server_id: id, local_address: server.raftAddress }),
        );
    }
    await Promise.all(lab.members.map((host) => host.boot()));
    expect(await oracle.judge(), lab.transcript).toEqual(NO_COMPLAINT);
  });

  test("finds a standby ovn-northd that pairs an empty Northbound with the real Southbound, and connects late", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const m1 = lab.member("m1");
    await m1.service("crash", "ovn-northd", "ovn-ovsdb-server-nb");
    await m1.run("sh", "-c", "rm /var/lib/ovn/ovnnb_db.db; systemctl start ovn-nb-ovsdb");
    await lab.moreWrites(1, "other");
    const before = await oracle.before();
    expect(before.isFollowing, lab.transcript).toBe(true);
    expect(before.acknowledged).not.toContain(lab.acknowledged("other")[0]);

    await m1.run(
      "sed",
      "-i",
      `s/--ovn-northd-nb-db=[^ ]*/--ovn-northd-nb-db=tcp:${m1.address}:6641/`,
      "/etc/default/ovn-central",
    );
    const refusal = `ip saddr ${m1.address} tcp dport 6642 reject with tcp reset`;
    await Promise.all(lab.members.map((host) => host.filter(refusal)));
    await m1.boot();
    expect((await oracle.judge([], AT_ONCE)).worse, lab.transcript).toEqual([]);

    const verdict = oracle.judge([], { patienceMs: 0 });
    await waitFor(() => lab.transcript.includes("after a change of the Southbound leader"), {
      what: "the oracle to change the leader",
      deadlineMs: 120_000,
    });
    await clearFilters(lab);
    const { worse } = await verdict;
    expectFound(lab, worse, /served 0 datapaths for 24 switches/, /sb: \d+ rows are lost/);
  });

  test("finds that two old files were started before the newest one", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const stale = lab.members.slice(0, 2);
    const files = lab
      .servers("nb", stale)
      .map(({ host, file }) => [host.path(file), readFileSync(host.path(file))] as const);
    await lab.moreWrites(3);
    await Promise.all(lab.members.map((host) => host.powerOff()));
    for (const [path, bytes] of files) writeFileSync(path, bytes);
    await oracle.before();
    await Promise.all(stale.map((host) => host.boot()));
    await lab.connected(stale);
    expectFound(lab, (await oracle.judge([], AT_ONCE)).worse, /acknowledged writes are lost/);
  });

  test("counts the writes in a backup, and does not take new, empty clusters for the site", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const saved = lab.acknowledged();
    await lab.moreWrites();
    const backup = "ovsdb-client backup tcp:10.77.0.1:6641 | gzip >/var/backups/nb.db.gz";
    await lab.operator.host.powerOn();
    await lab.operator.host.run("sh", "-c", backup);
    await lab.moreWrites(3);
    await reinstall(lab, "m1", "m2", "m3");
    const { kept, acknowledged } = await oracle.before();
    expect(kept).toEqual(expect.arrayContaining(saved));
    expect(kept).not.toContain(acknowledged.at(-1));
    const { worse, short } = await oracle.judge("healthy", AT_ONCE);
    expect(worse, lab.transcript).toEqual([]);
    expectFound(lab, short, /nb: the site's content accepts no writes/, /sb: the site's content accepts no writes/);
  });

  test("finds a controller that does not follow, a full disk, and then a stopped ovn-northd", async () => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    await oracle.before();
    await lab.chassis.run("ovn-appctl", "-t", "ovn-controller", "debug/pause");
    expectFound(lab, (await oracle.judge("healthy", AT_ONCE)).worse, /ovn-controller no longer follows/);

    const leader = await lab.leader("nb");
    await lab.members.find((host) => host !== leader?.host)?.fillDisk();
    await Promise.all(lab.members.map((host) => host.service("crash", "ovn-northd")));
    const { worse } = await oracle.judge("healthy", AT_ONCE);
    expectFound(lab, worse, /ovn-northd no longer translates/, /ovn-northd runs on \[\]/, /nb: fewer members serve/);
  });
});
