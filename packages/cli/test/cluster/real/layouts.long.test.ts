/** Standalone servers, active/standby pairs, relays and the interconnection, on real servers. The tests follow the advice. */
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rotate } from "@ovnha/backup";
import { assess, observe, siteHere, siteOfRemotes, type Verdict, watch } from "@ovnha/cluster";
import { discoverSite, parseSite } from "@ovnha/cluster/internal";
import { findProfile, type LayoutProfile } from "@ovnha/cluster/internal/core";
import { expose } from "@ovnha/cluster/metrics";
import {
  type OvsdbServer,
  ovsdbTransact,
  realOvs,
  SCHEMAS,
  startCluster,
  startProxy,
  type StandaloneOptions,
  startStandalone,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { parsed, type Ran, run } from "../../support/terminal.ts";

const NB = "OVN_Northbound";
const IC_SCHEMA = {
  name: "OVN_IC_Northbound",
  version: "1.0.0",
  tables: {
    IC_NB_Global: { columns: { name: { type: "string" } }, isRoot: true },
    Transit_Switch: { columns: { name: { type: "string" } }, isRoot: true },
  },
};

async function start(options: StandaloneOptions): Promise<OvsdbServer> {
  const server = await startStandalone(options);
  onTestFinished(() => server[Symbol.asyncDispose]());
  return server;
}

async function insert(server: OvsdbServer, table: string, name = "", database = NB): Promise<void> {
  await ovsdbTransact(server.remote, database, [{ op: "insert", table, row: { name } }]);
}

async function alone(): Promise<OvsdbServer> {
  const server = await start({ schemas: [SCHEMAS.northbound] });
  await insert(server, "NB_Global");
  return server;
}

async function standbyOf(source: string): Promise<OvsdbServer> {
  const server = await start({ schemas: [SCHEMAS.northbound], extraArgs: [`--sync-from=${source}`] });
  await waitFor(async () => (await server.appctl("ovsdb-server/sync-status")).includes("replicating"), {
    what: "replication",
  });
  return server;
}

async function follow(server: OvsdbServer, source: string): Promise<void> {
  await server.appctl("ovsdb-server/set-active-ovsdb-server", source);
  await server.appctl("ovsdb-server/connect-active-ovsdb-server");
}

const inFolder = ({ dir }: OvsdbServer, ending: string): string =>
  join(dir, readdirSync(dir).find((name) => name.endsWith(ending)) ?? ending);

/** Every start and stop leaves the file `touched` beside the site file. */
function siteOf(servers: Readonly<Record<string, OvsdbServer>>): string[] {
  const folder = temporaryFolder();
  const touch = [["touch", join(folder, "touched")]];
  const members = Object.entries(servers).map(([name, server]) => {
    const paths = { control: inFolder(server, "ctl"), file: inFolder(server, ".db"), socket: server.unix.slice(5) };
    return { name, nb: { remote: server.remote, ...paths, start: touch, stop: touch }, sb: false };
  });
  writeFileSync(join(folder, "site.yaml"), JSON.stringify({ members }), { mode: 0o600 });
  return ["--site", join(folder, "site.yaml")];
}

const addresses = (...servers: readonly OvsdbServer[]): string[] => [
  "--nb",
  servers.map(({ remote }) => remote).join(),
];

/** The health, and the findings that are more than information. */
async function judged(where: readonly string[]): Promise<string> {
  const [first] = (parsed((await run("status", "--json", ...where)).out)["verdict"] as Verdict).databases;
  const codes = first?.findings.filter(({ severity }) => severity !== "info").map(({ code }) => code) ?? [];
  return [first?.health, ...codes].join(" ");
}

const becomesWell = (where: readonly string[]): Promise<unknown> =>
  waitFor(async () => (await judged(where)) === "not-applicable", { what: "no finding" });

async function backup(...args: readonly string[]): Promise<Ran & { readonly path: string; readonly text: string }> {
  const into = temporaryFolder();
  const ran = await run("backup", "take", "--into", into, ...args);
  const name = readdirSync(into).find((each) => each.endsWith(".db"));
  return {
    ...ran,
    path: join(into, name ?? ""),
    text: name === undefined ? "" : readFileSync(join(into, name), "utf8"),
  };
}

describe.skipIf(realOvs() === "skip")("layouts that are no cluster", { timeout: 240_000 }, () => {
  test("a pair is shown as one, and the questions write nothing", async () => {
    const active = await alone();
    const standby = await standbyOf(active.remote);
    const before = readFileSync(inFolder(active, ".db"));
    const site = siteOf({ m1: standby, m2: active });
    const { code, out } = await run("status", ...site);
    expect(out).toMatch(/active\/standby, m2 active.*m1 +standby +replicating.*m2 +active +read-write.*not-judged/s);
    expect(code).toBe(0);
    expect((await run("status", "--html", ...site)).out).toContain("active/standby, m2 active");
    // A second address of the active server, as a virtual one is, is no second server.
    const remotes = [standby.remote, active.remote, active.unix].join();
    expect(await judged(["--nb", remotes])).toBe("not-applicable");
    await using updates = watch(siteOfRemotes(remotes, undefined));
    const { observation } = (await updates.next()).value;
    const metrics = await expose({ observation, verdict: assess(observation) });
    expect(metrics).toMatch(/layout="active-standby"} 1.*role="standby"} 1/s);
    expect(metrics).toContain(`ovn_cluster_leaders{database="${NB}"} 1`);
    expect(await judged(addresses(standby))).toBe("unknown");
    expect(readFileSync(inFolder(active, ".db"))).toEqual(before);
  });

  test("a standby that is cut off is reported, and never backed up unnoticed", async () => {
    const active = await alone();
    const standby = await start({ schemas: [SCHEMAS.northbound], extraArgs: [`--sync-from=unix:${active.dir}/none`] });
    await insert(active, "Logical_Switch", "late");
    const site = siteOf({ m1: standby, m2: active });
    expect(await judged(site)).toBe("warning standby-cut-off");
    expect(await judged(addresses(standby, active))).toBe("warning standby-behind");
    for (const where of [site, addresses(standby, active)]) expect((await backup(...where)).text).toContain('"late"');
    expect(await backup(...addresses(standby))).toMatchObject({ text: "", err: expect.stringContaining("standby") });
    expect((await backup(...addresses(standby), "--accept", "disconnected")).out).toContain("may be stale");
    await follow(standby, active.remote);
    await becomesWell(site);
  });

  test("a standby that still says that it replicates is found by its rows", async () => {
    const active = await alone();
    const proxy = await startProxy(active.remote);
    const standby = await standbyOf(proxy.remote);
    await proxy[Symbol.asyncDispose]();
    await insert(active, "Logical_Switch", "late");
    const site = siteOf({ m1: standby, m2: active });
    expect(await judged(site)).toMatch(/^warning standby-(behind|cut-off)$/);
    await follow(standby, active.remote);
    await becomesWell(site);
  });

  test("no active server, two of them, and two that are unrelated", async () => {
    const first = await alone();
    const second = await standbyOf(first.remote);
    const site = siteOf({ m1: first, m2: second });
    await first.kill("SIGTERM");
    expect(await judged(site)).toMatch(/^critical no-active-server/);
    expect((await backup(...site)).text).toBe("");
    expect((await run("recover", "--yes", ...site)).code).not.toBe(0);
    await first.start();
    await becomesWell(site);
    await second.appctl("ovsdb-server/disconnect-active-ovsdb-server");
    for (const where of [site, addresses(first, second)]) {
      expect(await judged(where)).toBe("critical two-active-servers");
      expect(await backup(...where)).toMatchObject({
        text: "",
        err: expect.stringContaining("which server is active"),
      });
    }
    expect((await run("recover", "--yes", ...site)).code).not.toBe(0);
    expect((await backup(...addresses(second))).code).toBe(0);
    await follow(second, first.remote);
    await becomesWell(site);
    expect(await judged(addresses(first, await alone()))).toBe("critical unrelated-servers");
    expect(await judged(addresses(first))).toBe("not-applicable");
  });

  test("one standalone server passes the gate, and is restarted and backed up", async () => {
    const server = await alone();
    const site = siteOf({ m1: server });
    for (const command of [["status"], ["gate"], ["gate", "m1"]]) expect((await run(...command, ...site)).code).toBe(0);
    // The server is a child of this test, so the command only asks for the restart and waits for it.
    const [path = "", asked] = [site[1], join(temporaryFolder(), "asked")];
    const { members } = JSON.parse(readFileSync(path, "utf8"));
    const ask = ["sh", "-c", 'touch "$0"; while [ -e "$0" ]; do sleep 0.1; done', asked];
    Object.assign(members[0].nb, { stop: [["true"]], start: [ask] });
    writeFileSync(path, JSON.stringify({ members }));
    const restarted = run("restart", "--yes", ...site);
    await waitFor(async () => existsSync(asked), { what: "the start command" });
    await server.kill("SIGTERM");
    await server.start();
    rmSync(asked);
    const { code, out, err } = await restarted;
    expect(code, out + err).toBe(0);
    expect((await backup(...site)).code).toBe(0);
  });

  test("backups of a standby never take the place of those of the active server", async () => {
    const active = await alone();
    const standby = await standbyOf(active.remote);
    const into = temporaryFolder();
    for (const server of [active, standby, standby])
      await run("backup", "take", "--into", into, ...addresses(server), "--accept", "disconnected");
    const names = (): string[] =>
      readdirSync(into)
        .filter((name) => name.endsWith(".db"))
        .sort();
    const [good, , last] = names();
    await rotate({ folder: into, policy: { last: 1 }, dryRun: false });
    expect(names()).toEqual([good, last]);
    await rotate({ folder: into, policy: { bytesMax: 1 }, dryRun: false });
    expect(names()).toEqual([good, last]);
    expect((await run("restore", into, "--dry-run", ...siteOf({ m1: active }))).err).toMatch(
      /may\s+have\s+newer\s+data/,
    );
  });

  test("no command stops or starts a server of a pair", async () => {
    const active = await alone();
    const site = siteOf({ m1: await standbyOf(active.remote), m2: active });
    const { path } = await backup(...site);
    for (const command of [["restart"], ["replace", "m1"], ["restore", path], ["kick", "nb", "m1"]]) {
      const { code, out, err } = await run(...command, "--yes", ...site);
      expect(out + err, command[0]).toMatch(/not\s+a\s+(Raft\s+)?cluster|is running standalone/);
      expect(code, command[0]).toBe(1);
    }
    expect((await run("recover", "--yes", ...site)).out).toMatch(/not\s+a\s+(Raft\s+)?cluster|is running standalone/);
    expect(await run("gate", "m2", ...site)).toMatchObject({ code: 1, out: expect.stringContaining("NOT_CLUSTERED") });
    expect((await run("gate", "m2", "--accept", "not-clustered", ...site)).code).toBe(0);
    expect((await run("gate", "m1", ...site)).code).toBe(0);
    expect(readdirSync(join(site[1] ?? "", ".."))).toEqual(["site.yaml"]);
  });

  test("relays have no vote, and one without its source is reported", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 3 });
    const members = cluster.members.map(({ remote }) => remote).join();
    const relay = (remotes: string): Promise<OvsdbServer> => start({ relayOf: { database: NB, remotes } });
    const source = await alone();
    await source.kill("SIGTERM");
    const [one, two, lost] = [await relay(members), await relay(members), await relay(source.remote)];
    const all = ["--nb", [one.remote, two.remote, members].join()];
    await waitFor(async () => (await judged(all)) === "ok", { what: "connected relays" });
    expect((await run("status", ...all)).out).toMatch(/relay +connected.*not-judged/s);
    expect((await backup("--nb", `${all[1]},${lost.remote}`)).code).toBe(0);
    expect(await judged(["--nb", `${members},${lost.remote}`])).toBe("warning relay-disconnected");
    for (const server of [one, lost]) expect((await backup(...addresses(server))).err).toContain("relay");
    expect(await judged(addresses(one))).toBe("unknown");
    await source.start();
    await becomesWell(addresses(source, lost));
  });

  test("this machine and init find the active server and the interconnection", async () => {
    const active = await alone();
    const [standby, ic] = [await standbyOf(active.remote), await start({ schemas: [IC_SCHEMA] })];
    await insert(ic, "Transit_Switch", "transit", IC_SCHEMA.name);
    const folder = temporaryFolder();
    for (const [name, server] of Object.entries({ ovnnb_db: standby, ovn_ic_nb_db: ic })) {
      symlinkSync(inFolder(server, "ctl"), join(folder, `${name}.ctl`));
      symlinkSync(server.unix.slice(5), join(folder, `${name}.sock`));
    }
    const usual = findProfile("upstream");
    const moved = (key: "nb" | "sb"): LayoutProfile["databases"]["nb"] => ({
      ...usual.databases[key],
      controlSocket: join(folder, `ovn${key}_db.ctl`),
      clientSocket: join(folder, `ovn${key}_db.sock`),
    });
    const profiles = [{ ...usual, databases: { nb: moved("nb"), sb: moved("sb") } }];
    const { databases } = assess(await observe(await siteHere(profiles)));
    expect(databases.map(({ database, layout }) => `${database} ${layout?.kind}`)).toEqual([
      `${NB} active-standby`,
      "OVN_IC_Northbound standalone",
    ]);
    expect(databases[0]?.health).toBe("not-applicable");
    const { members } = parseSite((await discoverSite({}, { profiles })).text, "init");
    expect([Object.keys(members[0]?.others ?? {}), members[1]?.remotes.nb]).toEqual([[IC_SCHEMA.name], active.remote]);

    const path = join(folder, "site.yaml");
    await run("init", path, "--control", inFolder(ic, "ctl"));
    for (const where of [
      ["--site", path],
      [...addresses(ic), "--db", "ic-nb"],
    ]) {
      const taken = await backup(...where);
      expect(taken.text).toContain('"transit"');
      expect((await run("backup", "verify", taken.path)).code).toBe(0);
    }
    expect((await run("status", ...addresses(ic))).out).toMatch(/serves\s+OVN_IC_Northbound.*--db\s+ic-nb/s);
  });
});
