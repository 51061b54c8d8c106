/** One host name for all members, as a headless Kubernetes Service provides. */
import dns from "node:dns";
import { followBackup, takeBackup } from "@ovnha/backup";
import { type Observation, observe, siteOfRemotes, watch } from "@ovnha/cluster";
import { discoverSite, parseSite } from "@ovnha/cluster/internal";
import { openDatabase } from "@ovnha/client";
import { type Dialer, lookupEndpoints, socketDialer } from "@ovnha/client/transport";
import { freePort, type OvsdbCluster, realOvs, SCHEMAS, startCluster, temporaryFolder, waitFor } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Examiner } from "../../src/examine/edge/examine.ts";
import { passGate } from "../../src/execute/gate/edge/pass.ts";
import { SiteMemory } from "../../src/memory/edge/site-memory.ts";
import { decide } from "../../src/planners/recover/decide.ts";
import { outlineRecovery } from "../../src/planners/recover/plan.ts";
import { runbook } from "../../src/planners/recover/runbook.ts";
import { surveySite } from "../../src/survey/edge/survey-site.ts";

const DATABASE = "OVN_Northbound";
const DEAD = "127.0.0.2";
const ALSO_DEAD = "127.0.0.7";
const MEMBERS = ["127.0.0.3", "127.0.0.4", "127.0.0.5"];
const SECOND_OF_FIRST = "127.0.0.6";

/** Sets the resolver's answer. Without addresses, the resolver fails. */
function resolveTo(...addresses: string[]): void {
  const all = addresses.map((address) => ({ address, family: address.includes(":") ? 6 : 4 }));
  const lookup = (_host: string, _options: object, done: (error: Error | null, found: typeof all) => void): void =>
    process.nextTick(done, all.length === 0 ? new Error("EAI_AGAIN") : null, all);
  vi.spyOn(dns, "lookup").mockImplementation(lookup as typeof dns.lookup);
}

function membersIn({ databases }: Observation): string[] {
  return databases.flatMap(({ members }) => members.map(({ member }) => member));
}

describe.skipIf(realOvs() === "skip")("a host name with several addresses", () => {
  let cluster: OvsdbCluster;
  let port: number;
  let remote: string;
  beforeAll(async () => {
    cluster = await startCluster({ schema: SCHEMAS.northbound });
    port = await freePort();
    remote = `tcp:db.example:${port}`;
    for (const [index, address] of [...MEMBERS, SECOND_OF_FIRST].entries())
      await cluster.member(index % 3).appctl("ovsdb-server/add-remote", `ptcp:${port}:${address}`);
  });
  afterAll(async () => {
    vi.restoreAllMocks();
    await cluster?.[Symbol.asyncDispose]();
  });

  test.each([
    ["all members", MEMBERS, MEMBERS],
    ["a member that is down", [DEAD, ...MEMBERS], [DEAD, ...MEMBERS]],
    ["members with further addresses", ["::1", ...MEMBERS, SECOND_OF_FIRST], MEMBERS],
    ["a dual-stack host", ["::1", "127.0.0.3"], ["db.example"]],
    ["a host with two addresses", ["127.0.0.3", SECOND_OF_FIRST], ["db.example"]],
    ["a lone survivor", [DEAD, "127.0.0.3", ALSO_DEAD], [DEAD, "127.0.0.3", ALSO_DEAD]],
    ["no survivor", [DEAD, ALSO_DEAD], [DEAD, ALSO_DEAD]],
    ["a failing resolver", [], ["db.example"]],
  ])("each server is observed once: %s", async (_what, addresses, members) => {
    resolveTo(...addresses);
    expect(membersIn(await observe(siteOfRemotes(remote, undefined)))).toEqual(members);
  });

  test("in a list of members, a host may listen on only some of its addresses", async () => {
    resolveTo(DEAD, "127.0.0.3");
    const site = siteOfRemotes(`${remote},tcp:127.0.0.4:${port},tcp:127.0.0.5:${port}`, undefined);
    expect(membersIn(await observe(site))).toEqual(["db.example", ...MEMBERS.slice(1)]);
  });

  test.each(["tcp", "ssl"])("init writes each server once, for a name and one of its addresses: %s", async (kind) => {
    resolveTo(...MEMBERS);
    const { text } = await discoverSite({ nb: `${kind}:db.example:${port},${kind}:127.0.0.4:${port}` });
    expect(parseSite(text, "site.yaml").members.map(({ name }) => name)).toEqual(MEMBERS);
  });

  test("the gate checks all servers", async () => {
    resolveTo(...MEMBERS);
    const { reasons } = await passGate(siteOfRemotes(remote, undefined), { member: "127.0.0.4" });
    expect(reasons).toMatchObject([{ code: "NO_STATUS", text: expect.stringContaining(MEMBERS.join(", ")) }]);
  });

  test("a backup refuses a lone survivor", async () => {
    resolveTo(DEAD, "127.0.0.3", ALSO_DEAD);
    const databases = [{ database: DATABASE, remote }];
    await expect(takeBackup({ databases, into: temporaryFolder() })).rejects.toThrow("only 1 of 3 members");
  });

  test("a continuous backup refuses a lone survivor, and follows the addresses", async () => {
    resolveTo(DEAD, "127.0.0.3", ALSO_DEAD);
    const stop = new AbortController();
    const events = new Set<string>();
    await followBackup({
      databases: [{ database: DATABASE, remote }],
      into: temporaryFolder(),
      signal: stop.signal,
      onEvent: ({ type }) => {
        if (type === "problem" || type === "synced") events.add(type);
        if (type === "problem") resolveTo(...MEMBERS);
        if (type === "synced") stop.abort();
      },
    });
    expect([...events]).toEqual(["problem", "synced"]);
  });

  test("a recovery sees the same as for the list of addresses, and its outline only asks for access", async () => {
    resolveTo(...MEMBERS);
    const named = siteOfRemotes(remote, undefined);
    const listed = siteOfRemotes(MEMBERS.map((address) => `tcp:${address}:${port}`).join(), undefined);
    const observation = await observe(named);
    expect(decide(named, observation)[0]?.report.problems).toEqual(decide(listed, observation)[0]?.report.problems);
    expect(outlineRecovery(listed, observation)).toMatchObject({ problems: [], questions: [{ code: "NO_COMMANDS" }] });
  });

  test("the runbook is the same as for the list of addresses", async () => {
    const addresses = [DEAD, ...MEMBERS];
    resolveTo(...addresses);
    const named = siteOfRemotes(remote, undefined);
    const listed = siteOfRemotes(addresses.map((address) => `tcp:${address}:${port}`).join(), undefined);
    const survey = await surveySite(named);
    const book = runbook(named, survey);
    expect(book).toEqual(runbook(listed, survey));
    expect(JSON.stringify(book.sections)).toContain(`tcp:127.0.0.3:${port}`);
  });

  test("the number of addresses is limited, and TLS keeps the name", async () => {
    resolveTo(...Array.from({ length: 99 }, (_, index) => `127.0.1.${index + 1}`));
    const found = await lookupEndpoints({ kind: "ssl", host: "db.example", port });
    expect(found.map(({ serverName }) => serverName)).toEqual(Array(32).fill("db.example"));
  });

  test("a backup asks all servers, but a member of a site file stays one member", async () => {
    resolveTo(...MEMBERS);
    const databases = [{ database: DATABASE, remote }];
    const all = await takeBackup({ databases, into: temporaryFolder() });
    expect(all.backups[0]?.manifest.source).toMatchObject({ asked: 3, answered: 3, warnings: [] });
    const site = parseSite(JSON.stringify({ members: [{ name: "one", nb: remote, sb: false }] }), "site.yaml");
    const one = await takeBackup({ site, databases, into: temporaryFolder() });
    expect(one.backups[0]?.manifest.source).toMatchObject({ asked: 1 });
  });

  test("a failed backup names each address once", async () => {
    const databases = [{ database: DATABASE, remote: `tcp:${DEAD}:${port}` }];
    const error = await takeBackup({ databases, into: temporaryFolder() }).catch(String);
    expect(String(error).split(DEAD)).toHaveLength(2);
  });

  test("both kinds of watch follow the addresses", async () => {
    resolveTo(...MEMBERS.slice(1));
    const site = siteOfRemotes(remote, undefined);
    using examiner = new Examiner(site, { depth: "databases", memory: new SiteMemory(site, temporaryFolder()) });
    await using updates = watch(site, { everyMs: 500 });
    const watches = [examiner.watch(500), updates];
    for (const each of watches) expect(membersIn((await each.next()).value.observation)).toEqual(MEMBERS.slice(1));
    resolveTo(...MEMBERS);
    const changed: string[][] = [];
    for (const each of watches)
      for await (const { observation } of each) {
        if (membersIn(observation).length === 2) continue;
        changed.push(membersIn(observation));
        break;
      }
    expect(changed).toEqual([MEMBERS, MEMBERS]);
  });

  test("a custom transport receives the name", async () => {
    resolveTo(...MEMBERS);
    const transport = vi.fn<Dialer>(socketDialer());
    await using _db = await openDatabase(DATABASE, { remote, server: "any", transport });
    expect(transport.mock.calls.map(([endpoint]) => endpoint)).toEqual([{ kind: "tcp", host: "db.example", port }]);
  });

  test("the client finds a leader whose address appears later, and fails over without the resolver", async () => {
    const leader = await cluster.waitForLeader();
    resolveTo(DEAD, ...MEMBERS.toSpliced(leader, 1));
    vi.mocked(dns.lookup).mockClear();
    const opening = openDatabase(DATABASE, { remote });
    await waitFor(() => vi.mocked(dns.lookup).mock.calls.length > 0, { what: "the first lookup" });
    resolveTo(DEAD, ...MEMBERS);
    await using db = await opening;
    const first = db.status.endpoint;
    expect(first).toBe(`tcp:${MEMBERS[await cluster.waitForLeader()]}:${port}`);
    resolveTo();
    await cluster.member(await cluster.waitForLeader()).kill();
    await waitFor(() => db.status.state === "ready" && db.status.endpoint !== first, { what: "the failover" });
    await db.transactRaw([{ op: "insert", table: "Logical_Switch", row: { name: "after" } }]);
  });
});
