/** Blocked servers and `ovnha admit`, on real servers with the real disk guard. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Keeper, type KeeperEvent } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import { startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { runWith } from "../../support/terminal.ts";

/** Starts a Northbound cluster that has a backup and disk guards, and that this machine has seen. */
async function startGuarded(members: number) {
  const lab = await startLoopback({ members, databases: ["nb"] });
  const ovnha = async (...args: string[]) => {
    const { code, out } = await runWith({ environment: lab.environment }, ...args, "--site", lab.path);
    return { code, out: out.replace(/\s+/g, " ") };
  };
  const places = { backups: join(lab.folder, "backups"), identity: join(lab.folder, "guard/identity.json") };
  const configure = (settings: object): void =>
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), ...settings }));
  configure({ ...places, keeper: { may: ["heal", "contain"], evidenceSeconds: 5 } });
  mkdirSync(places.backups);

  const passes = async (member: string): Promise<boolean> =>
    (await ovnha("backup", "check-dirs", member, "--remember", "--leave-verdict")).code === 0;
  /** Starts the members as their units do, and returns those that the guards have blocked. */
  const boot = async (names: readonly string[] = lab.members): Promise<string[]> => {
    const blocked: string[] = [];
    for (const name of names) await ((await passes(name)) ? lab.server(name).join() : blocked.push(name));
    return blocked;
  };
  const wipe = async (names: readonly string[] = lab.members): Promise<void> => {
    for (const server of names.map((name) => lab.server(name))) {
      await server.kill();
      rmSync(dirname(server.file), { recursive: true });
      mkdirSync(dirname(server.file));
    }
  };
  await lab.writeToAll();
  expect(await ovnha("backup", "take")).toMatchObject({ code: 0 });
  await ovnha("status");
  for (const member of lab.members) expect(await passes(member)).toBe(true);
  return { lab, ovnha, boot, wipe, configure, ...places, [Symbol.asyncDispose]: () => lab[Symbol.asyncDispose]() };
}

describe.skipIf(realOvs() === "skip")("a server that the disk guard blocks", { timeout: 240_000 }, () => {
  test("is quoted by doctor and recover, which repairs it, and admit refuses a split brain", async () => {
    await using site = await startGuarded(3);
    const { lab, ovnha } = site;
    await site.wipe(["m1"]);
    expect(await site.boot(["m1"])).toEqual(["m1"]);
    const quote = /WIPED: \S+ is missing/;

    const doctor = await ovnha("doctor");
    expect(doctor).toMatchObject({ code: 2, out: expect.stringContaining("guard-blocked") });
    expect(doctor.out).toMatch(quote);
    expect(await ovnha("admit", "--yes")).toMatchObject({ code: 1, out: expect.stringContaining("split brain") });
    expect(await site.boot(["m1"])).toEqual(["m1"]);
    expect(await ovnha("recover", "--yes")).toMatchObject({ code: 0, out: expect.stringMatching(quote) });
    expect(await writesOn(lab.server("m1"))).toEqual(expect.arrayContaining(lab.acknowledged.nb));
    expect((await ovnha("doctor")).out).not.toContain("guard-blocked");
  });

  test("gets no advice that the guard forbids, and unreadable backups are not called absent", async () => {
    await using site = await startGuarded(1);
    await site.wipe();
    await site.boot();
    site.configure({ backups: join(site.lab.folder, "elsewhere") });

    const { code, out } = await site.ovnha("recover", "--yes");
    expect(code).toBe(1);
    expect(out).toMatch(/backups could not be read.*elsewhere does not exist.*ovnha admit --db nb/);
    expect(out).not.toMatch(/no backup of this cluster|let your platform create|ovnha accept|split brain/);
  });
});

describe.skipIf(realOvs() === "skip")("admit", { timeout: 240_000 }, () => {
  test("lets blocked servers bootstrap once, and doctor and the backups follow without a keeper", async () => {
    await using site = await startGuarded(3);
    const { lab, ovnha, boot, wipe } = site;
    const earlier = readdirSync(site.backups);
    await wipe();
    expect(await boot()).toEqual(lab.members);
    expect(await ovnha("doctor")).toMatchObject({ code: 2, out: expect.not.stringContaining("split brain") });

    expect(await ovnha("admit")).toMatchObject({ code: 1, out: expect.stringContaining("Give up the backup") });
    expect(await boot()).toEqual(lab.members);
    expect(await ovnha("admit", "--yes")).toMatchObject({ code: 0, out: expect.stringContaining("To start") });
    // A check by hand does not use the admission up.
    expect(await ovnha("backup", "check-dirs", "m1")).toMatchObject({ code: 0 });
    expect(await boot()).toEqual([]);

    expect((await ovnha("doctor")).out).not.toMatch(/critical|content-lost|data-replaced/);
    expect(await ovnha("backup", "take")).toMatchObject({ code: 0 });
    expect(readdirSync(site.backups)).toEqual(expect.arrayContaining(earlier));
    await lab.server("m3").kill();
    expect(await boot(["m3"])).toEqual([]);
    await wipe();
    expect(await boot()).toEqual(lab.members);
  });

  test("ends if it is withdrawn, and after an hour", async () => {
    await using site = await startGuarded(1);
    const { ovnha, boot } = site;
    await site.wipe();
    await ovnha("admit", "--yes");
    expect(await ovnha("admit", "--withdraw")).toMatchObject({ code: 0 });
    expect(await boot()).toEqual(["m1"]);

    await ovnha("admit", "--yes");
    const directory = dirname(site.identity);
    const admission = join(directory, readdirSync(directory).find((name) => name.startsWith("admit")) ?? "");
    writeFileSync(admission, `${new Date(Date.now() - 61 * 60_000).toISOString()}\n`);
    expect(await boot()).toEqual(["m1"]);
  });

  test("keeps the keeper out of a planned reinstallation, which it then follows", async () => {
    await using site = await startGuarded(3);
    const { lab, ovnha, boot, wipe } = site;
    const events: KeeperEvent[] = [];
    const actions: unknown[] = [];
    const stop = new AbortController();
    using _ = { [Symbol.dispose]: () => stop.abort() };
    const folders = { stateFolder: join(lab.folder, "keeper"), workFolder: join(lab.folder, "keeper-work") };
    const keeper = new Keeper({ ...folders, signal: stop.signal, onEvent: (event) => events.push(event) });
    const reports = async (pattern: RegExp): Promise<void> => {
      events.length = 0;
      const round = async (): Promise<boolean> => {
        actions.push(await keeper.round(lab.site));
        return events.some(({ event, text }) => pattern.test(`${event}: ${text}`));
      };
      await waitFor(round, { what: `the keeper to report ${pattern}`, deadlineMs: 60_000 });
    };
    await reports(/^idle/);

    const admitted = await ovnha("admit", "--yes");
    expect(admitted).toMatchObject({ code: 0, out: expect.stringMatching(/Give up cluster \w+ on m1, m2, m3/) });
    // A restart with the old file leaves the admission unused.
    await lab.server("m3").kill();
    expect(await boot(["m3"])).toEqual([]);
    await wipe(["m1", "m2"]);
    await reports(/^waiting: .*admitted a bootstrap/);
    await wipe(["m3"]);
    expect(await boot()).toEqual([]);
    await reports(/^idle/);

    expect(actions.filter((action) => action !== undefined)).toEqual([]);
    const { cid } = (await lab.server("m1").row()) ?? {};
    const stored = join(dirname(lab.server("m1").file), ".ovnha-accepted.ovnnb_db.db.json");
    expect(JSON.parse(readFileSync(stored, "utf8"))).toMatchObject({ clusterId: cid });
    expect((await ovnha("doctor")).out).not.toMatch(/critical|content-lost|data-replaced/);
  });
});
