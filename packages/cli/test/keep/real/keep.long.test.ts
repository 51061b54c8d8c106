/** Keepers of real clusters with both databases. */
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { realOvs, waitFor } from "@ovnha/testkit";
import { canMake, fault, type Loopback, LoopbackServer, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { writeOf } from "@ovnha/testkit/loopback/content";
import { pace } from "@ovnha/testkit/pace";
import { describe, expect, test } from "vitest";
import { startKeeper } from "../support.ts";

const MAY = ["start", "remove-ids", "rejoin", "hand-over"];

function editSite(lab: Loopback, change: object): void {
  const site = { ...JSON.parse(readFileSync(lab.path, "utf8")), ...change };
  writeFileSync(`${lab.path}.new`, JSON.stringify(site), { mode: 0o600 });
  renameSync(`${lab.path}.new`, lab.path);
}

function membersOf(servers: readonly LoopbackServer[]): object[] {
  return [...new Set(servers.map(({ host }) => host.name))].map((name) => ({
    name,
    ...Object.fromEntries(servers.filter(({ host }) => host.name === name).map((one) => [one.key, one.entry()])),
  }));
}

const listedBy = async (server: LoopbackServer): Promise<string[]> =>
  [...(await server.status().catch(() => "")).matchAll(/ at (tcp:[\d.:]+)\)/g)]
    .map(([, address = ""]) => address)
    .sort();

describe.skipIf(realOvs() === "skip").concurrent("ovnha keep", { timeout: 600_000 }, () => {
  test("three hosts are replaced one after another under writers, and of two keepers one acts", async () => {
    await using lab = await startLoopback();
    let servers = lab.keys.flatMap((key) => lab.servers(key));
    const retired: string[] = [];
    const keeper = { may: MAY, retired, evidenceSeconds: 5 };
    // A fault reaches the two databases one after the other. The keepers may act when it has reached both.
    const forbid = (): void => editSite(lab, { keeper: { ...keeper, may: [] } });
    forbid();
    await using first = startKeeper(lab.path, { ...lab.environment });
    await using standby = startKeeper(lab.path, { XDG_STATE_HOME: join(lab.folder, "standby") });
    const events = (name?: string) => [...first.events(name), ...standby.events(name)];
    await Promise.all([first.until("idle"), standby.until("idle")]);

    let isWriting = true;
    const writers = lab.keys.map(async (key) => {
      for (let number = 0; isWriting; number++, await pace(100)) {
        const name = `write_during_${number}`;
        const server = servers.filter((one) => one.key === key)[number % 3];
        await server?.transact(writeOf(key, name), 5_000).then(
          () => lab.acknowledged[key].push(name),
          () => {},
        );
      }
    });
    const isWhole = async (): Promise<boolean> => {
      for (const server of servers) {
        const wanted = servers.filter(({ key }) => key === server.key).map(({ address }) => address);
        if ((await listedBy(server)).join() !== wanted.sort().join() || !(await server.row())?.connected) return false;
      }
      return true;
    };
    const repair = async (actions: number, members: readonly LoopbackServer[] = servers): Promise<void> => {
      const count = events("done").length + actions;
      const options = { what: "a whole cluster", deadlineMs: 180_000 };
      const fail = (): never => expect.fail(JSON.stringify(events(), undefined, 1));
      editSite(lab, { keeper, members: membersOf(members) });
      await waitFor(() => events("done").length >= count, options).catch(fail);
      servers = [...members];
      await waitFor(isWhole, options).catch(fail);
      forbid();
    };
    try {
      // A new host at another address. Its server has never run.
      const host = lab.addHost();
      await fault(lab, "wiped", "m1");
      const gone = lab.server("m1").host;
      servers = [
        ...servers.filter((one) => one.host !== gone),
        ...lab.keys.map((key) => new LoopbackServer(host, key, host)),
      ];
      retired.push(gone.ip);
      await repair(2);

      // A new host at the same address.
      await fault(lab, "wiped", "m2");
      await repair(1);

      // The same, but its start script creates an empty second cluster.
      const third = servers.filter((one) => one.host.name === "m3");
      servers = servers.filter((one) => !third.includes(one));
      // A write to the second cluster would make it a case for a person.
      for (const server of third) await server.kill();
      await fault(lab, "second-bootstrap", "m3");
      await repair(1, [...servers, ...third]);
    } finally {
      isWriting = false;
      await Promise.all(writers);
    }
    expect(events("done")).toHaveLength(4);
    expect(events("failed")).toEqual([]);
    expect(lab.acknowledged.sb.length).toBeGreaterThan(20);
    for (const server of servers) {
      const hasAll = (found: string[]): boolean => lab.acknowledged[server.key].every((name) => found.includes(name));
      await waitFor(async () => hasAll(await writesOn(server)), {
        what: `every acknowledged write on ${server.remote}`,
      });
    }
  });

  test("with a hidden member it changes nothing, and a new keeper knows what was tried", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const { members } = JSON.parse(readFileSync(lab.path, "utf8"));
    const hidden = members.map((member: { name: string }) =>
      member.name === "m2" ? { ...member, ssh: "127.0.0.1:1" } : member,
    );
    editSite(lab, { keeper: { may: MAY, evidenceSeconds: 5 }, members: hidden });
    await fault(lab, "dead", "m3");
    const m3 = lab.server("m3");
    {
      await using keeper = startKeeper(lab.path, { ...lab.environment });
      expect(await keeper.until("needs-person")).toMatch(/cannot read the server state or the disk on m2/);
      expect(m3.pid()).toBeUndefined();
      expect(readdirSync(dirname(m3.file)).filter((name) => name.startsWith("ovnha"))).toEqual([]);

      editSite(lab, { members });
      expect(await keeper.until("done")).toBe("[nb] start m3");
    }
    rmSync(join(lab.folder, "operator"), { recursive: true });
    await fault(lab, "dead", "m3");
    await using keeper = startKeeper(lab.path, { ...lab.environment });
    expect(await keeper.until("stopped")).toMatch(/already tried.*start m3/);
    expect(m3.pid()).toBeUndefined();
  });

  test("a leader with a slow disk hands over", async ({ skip }) => {
    if (!canMake("slow-disk")) skip();
    await using lab = await startLoopback({ databases: ["nb"] });
    editSite(lab, { keeper: { may: ["hand-over"], evidenceSeconds: 5 } });
    const slow = await lab.leader();
    await fault(lab, "slow-disk", slow.host.name);
    await using keeper = startKeeper(lab.path, { ...lab.environment });
    const writeUntilDone = async (): Promise<boolean> => (await lab.write()) !== "" && keeper.events("done").length > 0;
    await waitFor(writeUntilDone, { what: "the hand-over", deadlineMs: 120_000 }).catch(() =>
      expect.fail(JSON.stringify(keeper.events())),
    );
    expect(await lab.leader()).not.toBe(slow);
  });
});
