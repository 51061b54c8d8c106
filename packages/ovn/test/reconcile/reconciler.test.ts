/** Ownership, refusals, stale plans and the loop, on the test server. */
import { ManualClock, startServer } from "@ovnha/server";
import { waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { type DesiredState, DesiredStateError, fakeNorthd, Northbound, openNorthbound } from "../../src/index.ts";
import { StalePlanError } from "../../src/index.ts";
import { factsOf, namesOf, NEWEST } from "../support/ovn.ts";

const owner = "me";
const rule = { direction: "to-lport", priority: 900, match: "ip4", action: "drop" } as const;
const inWeb = (columns: object): DesiredState => ({ owner, Logical_Switch: [{ name: "web", ...columns }] });
const withPort = (columns: object): DesiredState => inWeb({ ports: [{ name: "vm1", ...columns }] });

async function start(schema: object = Northbound) {
  const server = await startServer({ schema: schema as Northbound, listen: [] });
  const connection = { remote: server.remote, transport: server.transport };
  const nb = await openNorthbound(connection);
  const close = () => nb.close().then(() => server[Symbol.asyncDispose]());
  return { server, nb, connection, [Symbol.asyncDispose]: close };
}

describe("bad input", () => {
  test("is refused with its place, and nothing is written", async () => {
    await using ovn = await start();
    await ovn.nb.transact((tx) => ["twin", "twin", "lb"].map((name) => tx.insert("Load_Balancer", { name })));
    const before = await factsOf(ovn.nb);
    const port = "Logical_Switch[0].ports[0]";
    const cases: [unknown, string, string][] = [
      [null, "state", "must be a plain object"],
      [Object.assign(Object.create(inWeb({})), { owner }), "state", "must be a plain object"],
      [
        inWeb({
          ports: [
            new (class {
              name = "vm1";
            })(),
          ],
        }),
        port,
        "must be a plain object",
      ],
      [withPort({ options: Promise.resolve({}) }), `${port}.options`, "must be a plain object"],
      [withPort({ options: null }), `${port}.options`, "must be a plain object"],
      [{ owner, Logical_Switch: undefined }, "Logical_Switch", "is undefined"],
      [inWeb({ ports: undefined }), "Logical_Switch[0].ports", "is undefined"],
      [{ owner: "a:b" }, "owner", "must be the name"],
      [{ owner, Logical_Swich: [] }, "Logical_Swich", "is not a table"],
      [{ owner, Logical_Switch: {} }, "Logical_Switch", "must be an array"],
      [{ owner, Logical_Switch: [null] }, "Logical_Switch[0]", "must be a plain object"],
      [{ owner, Logical_Switch: [{}] }, "Logical_Switch[0].name", "has no key"],
      [{ owner, DNS: [{}] }, "DNS[0].$key", "has no key"],
      [{ owner, NB_Global: { nb_cfg: 1 } }, "NB_Global.nb_cfg", "is not managed"],
      [{ owner, Meter: [{ name: "m", unit: "kbps", bands: [] }] }, "Meter[0].bands", "must be given"],
      [{ owner, Load_Balancer: [{ name: "lb" }] }, "Load_Balancer[0]", "exists and has no owner"],
      [
        { owner, Load_Balancer: [{ name: "lb", $existing: true, protocol: "udp" }] },
        "Load_Balancer[0].protocol",
        "only the owner",
      ],
      [withPort({ adresses: [] }), `${port}.adresses`, "is not a column"],
      [withPort({ addresses: "dynamic" }), `${port}.addresses`, "is not a set"],
      [withPort({ tag_request: 5000 }), `${port}.tag_request`, "5000"],
      [withPort({ options: { a: 1 } }), `${port}.options`, "1"],
      [withPort({ up: true }), `${port}.up`, "written by ovn-northd"],
      [withPort({ $adopt: "yes" }), `${port}.$adopt`, "true or false"],
      [withPort({ external_ids: { "ovnha:owner": "x" } }), `${port}.external_ids`, "record ownership"],
      [withPort({ dhcpv4_options: "none" }), `${port}.dhcpv4_options`, "does not exist"],
      [inWeb({ ports: [{ name: "a" }, { name: "a" }] }), "Logical_Switch[0].ports[1]", `same key as ${port}`],
      [inWeb({ acls: [{ ...rule, action: "deny" }] }), "Logical_Switch[0].acls[0].action", "deny"],
      [inWeb({ acls: [{ ...rule, action: undefined }] }), "Logical_Switch[0].acls[0].action", "must be given"],
      [inWeb({ load_balancer: ["twin"] }), "Logical_Switch[0].load_balancer", "is ambiguous"],
      [inWeb({ load_balancer: ["lb", "lb"] }), "Logical_Switch[0].load_balancer", "twice"],
    ];
    for (const [desired, path, text] of cases) {
      const error = await ovn.nb.apply(desired as DesiredState).catch((thrown: unknown) => thrown);
      expect(error, path).toBeInstanceOf(DesiredStateError);
      expect(error).toMatchObject({ path, code: "VALUE", message: expect.stringContaining(text) });
    }
    await expect(ovn.nb.apply(inWeb({}), { lock: "me" as never })).rejects.toThrow("await nb.lock(name)");
    expect(await factsOf(ovn.nb)).toEqual(before);
  });

  test("does not compile", () => {
    const states: DesiredState[] = [
      // @ts-expect-error The column is misspelt.
      { owner, Logical_Switch: [{ name: "a", ports: [{ name: "b", adresses: [] }] }] },
      // @ts-expect-error ovn-northd writes this column.
      { owner, Logical_Switch: [{ name: "a", ports: [{ name: "b", up: true }] }] },
      // @ts-expect-error There is no such action.
      { owner, Port_Group: [{ name: "a", acls: [{ ...rule, action: "deny" }] }] },
      // @ts-expect-error The action is missing.
      { owner, Port_Group: [{ name: "a", acls: [{ direction: "to-lport", match: "ip4" }] }] },
      // @ts-expect-error The ports of a group are names.
      { owner, Port_Group: [{ name: "a", ports: [{ name: "b" }] }] },
      // @ts-expect-error The name is missing.
      { owner, Logical_Router: [{}] },
      // @ts-expect-error This would delete all switches.
      { owner, Logical_Switch: undefined },
      // @ts-expect-error This would delete all ports.
      { owner, Logical_Switch: [{ name: "a", ports: undefined }] },
    ];
    expect(states).toHaveLength(8);
  });

  test("a column that an older server lacks is refused by release, unless it has its default, until the upgrade", async () => {
    const older = structuredClone(NEWEST) as { version: string; tables: { ACL: { columns: { tier?: unknown } } } };
    delete older.tables.ACL.columns.tier;
    older.version = "7.0.0";
    await using ovn = await start(older);
    const tier = (value: number): DesiredState => inWeb({ acls: [{ ...rule, tier: value }] });
    await ovn.nb.apply(tier(0));
    await expect(ovn.nb.apply(tier(1))).rejects.toThrow(/acls\[0\]\.tier: the server lacks .* upgrade to OVN 2/);
    await ovn.nb.convert(NEWEST as never);
    expect((await ovn.nb.plan(tier(0))).changes).toEqual([]);
    await ovn.nb.apply(tier(1));
    expect(await ovn.nb.select("ACL")).toMatchObject([{ tier: 1 }]);
  });
});

describe("ownership", () => {
  test("keys that another program puts into an own row stay, and own keys and the addresses are repaired", async () => {
    await using ovn = await start();
    const desired = withPort({ addresses: ["unknown"], options: { mine: "1" } });
    await ovn.nb.apply(desired);
    await ovn.nb.apply(desired);
    const drift = {
      addresses: ["dynamic"],
      port_security: ["dynamic"],
      options: { mine: "2", theirs: "1" },
      type: "localnet",
    };
    await ovn.nb.transact((tx) => tx.where("Logical_Switch_Port", true).update(drift));
    const port = async () => JSON.parse(JSON.stringify((await ovn.nb.select("Logical_Switch_Port"))[0]));
    await ovn.nb.apply(desired);
    expect(await port()).toMatchObject({
      addresses: ["unknown"],
      port_security: [],
      options: { mine: "1", theirs: "1" },
      type: "",
    });
    await ovn.nb.apply(withPort({}));
    expect(await port().then(({ addresses, options }) => [addresses, options])).toEqual([[], { theirs: "1" }]);
  });

  test("two owners share an equal key until both drop it, and cannot fight over its value", async () => {
    await using ovn = await start();
    const wish = (name: string, options: Record<string, string>) =>
      ovn.nb.apply({ owner: name, NB_Global: { options } });
    await wish("a", { key: "1" });
    await wish("b", { key: "1" });
    await expect(wish("b", { key: "2" })).rejects.toThrow("key was set by a");
    await wish("a", {});
    expect(await factsOf(ovn.nb)).toEqual(["NB_Global: options key=1"]);
    await wish("b", {});
    expect(await factsOf(ovn.nb)).toEqual([]);
  });

  test("$adopt takes a row with its nested rows and their records, and $existing gives it up", async () => {
    await using ovn = await start();
    await ovn.nb.apply({ ...withPort({ addresses: ["unknown"] }), owner: "old" });
    const adopted = await ovn.nb.apply(inWeb({ $adopt: true, ports: [{ name: "vm1", addresses: ["dynamic"] }] }));
    expect(String(adopted).split("\n")).toEqual([
      "~ Logical_Switch web (is adopted: it belongs to old)",
      "~ Logical_Switch web / ports vm1:",
      '    addresses ["unknown"] -> ["dynamic"]',
      "    (is adopted: it belongs to old)",
      "* the owner old: removes entries from Logical_Switch web / ports vm1",
    ]);
    expect((await ovn.nb.plan({ owner: "old" })).changes).toEqual([]);
    await ovn.nb.apply(inWeb({ $existing: true }));
    await ovn.nb.apply({ owner });
    expect(await factsOf(ovn.nb)).toEqual(["Logical_Switch:web", "Logical_Switch:web name web"]);
  });

  test("a group of load balancers that another program has made again is not the owner's", async () => {
    await using ovn = await start();
    await ovn.nb.apply({ owner, Load_Balancer_Group: [{ name: "group" }] });
    await ovn.nb.transact((tx) => {
      tx.where("Load_Balancer_Group", true).delete();
      tx.insert("Load_Balancer_Group", { name: "group" });
    });
    await ovn.nb.apply({ owner });
    expect(await namesOf(ovn.nb, "Load_Balancer_Group")).toEqual(["group"]);
    expect((await ovn.nb.select("NB_Global"))[0]?.external_ids.size).toBe(0);
  });

  test("the marks are stored in this form", async () => {
    await using ovn = await start();
    await ovn.nb.apply({ owner, DNS: [{ $key: "names", records: { b: "1", a: "2" } }] });
    expect(Object.fromEntries((await ovn.nb.select("DNS"))[0]?.external_ids ?? [])).toEqual({
      "ovnha:owner": "me",
      "ovnha:key": "names",
      "ovnha:wrote:me:records": '["a","b"]',
    });
  });
});

describe("a plan", () => {
  test("is data, and does not follow later changes of the desired objects, as the next one does", async () => {
    await using ovn = await start();
    const addresses = ["unknown"];
    const desired = withPort({ addresses });
    await ovn.nb.apply(desired);
    await ovn.nb.apply(desired);
    addresses[0] = "dynamic";
    const plan = await ovn.nb.plan(desired);
    addresses[0] = "router";
    const columns = [{ column: "addresses", from: ["unknown"], to: ["dynamic"] }];
    const change = { action: "update", table: "Logical_Switch_Port", row: "Logical_Switch web / ports vm1", columns };
    expect(structuredClone(plan)).toEqual({
      isEmpty: false,
      effects: [],
      strangers: [],
      changes: [{ ...change, uuid: expect.any(String), notes: [] }],
    });
    expect((await plan.apply()).changes).toEqual(plan.changes);
    expect(await factsOf(ovn.nb)).toContain("Logical_Switch:web/ports:vm1 addresses dynamic");
  });

  test("is the same from a client that remembers the unchanged ports as from a new one", async () => {
    await using ovn = await start();
    const { nb } = ovn;
    const [a, b] = [{ name: "a", dhcpv4_options: "10.0.0.0/8" }, { name: "b" }];
    const state = (web: object[], db: object[] = [], more: object = { DHCP_Options: [{ cidr: "10.0.0.0/8" }] }) =>
      ({
        owner,
        Logical_Switch: [
          { name: "db", ports: db },
          { name: "web", ports: web },
        ],
        ...more,
      }) as DesiredState;
    const base = state([a, b]);
    const outcome = (client: typeof nb, desired: DesiredState) => client.plan(desired).then(String, String);
    const share = () =>
      nb.transact((tx) => void tx.where("Logical_Switch", { name: "db" }).mutate((row) => row.ports.insert(uuids)));
    await nb.apply(base);
    const uuids = (await nb.select("Logical_Switch_Port")).map((row) => row._uuid);
    const cases: [DesiredState, (() => Promise<unknown>)?][] = [
      [state([a])],
      [state([a, b, a])],
      [state([a, b], [b])],
      [state([a], [b])],
      [state([a, b], [], {})],
      [state([a, b], [], { DHCP_Options: [{ cidr: "10.0.0.0/8" }], Port_Group: [{ name: "pg", ports: ["b"] }] })],
      [state([a, { ...b, $existing: true }])],
      [{ ...base, owner: "guest" }],
      [base, share],
      [base, () => nb.transact((tx) => void tx.where("Logical_Switch_Port", true).update({ type: "localnet" }))],
    ];
    for (const [desired, disturb] of cases) {
      await nb.apply(base);
      await nb.apply(base);
      await disturb?.();
      await using fresh = await openNorthbound(ovn.connection);
      const expected = await outcome(fresh, desired);
      expect(expected).not.toBe("no changes");
      expect(await outcome(nb, desired)).toBe(expected);
    }
  });

  test("survives unrelated changes, and rejects with the new plan after others", async () => {
    await using ovn = await start();
    const { nb } = ovn;
    const first = await nb.plan(inWeb({}));
    await nb.change("guest", (verbs) => verbs.switch("other").ensure());
    await first.apply();
    const plan = await nb.plan({ owner });
    await nb.change(owner, (verbs) => verbs.switch("web").port("vm1").ensure());
    const error = (await plan.apply().catch((thrown: unknown) => thrown)) as StalePlanError;
    expect(error).toBeInstanceOf(StalePlanError);
    expect(String(error.plan)).toBe("- Logical_Switch web\n- Logical_Switch web / ports vm1");
    await error.plan.apply();
    expect(await namesOf(nb, "Logical_Switch")).toEqual(["other"]);
  });

  test("does not delete a port that another owner adds just before the commit", async () => {
    await using ovn = await start();
    await ovn.nb.apply(inWeb({}));
    const guest = ovn.nb.change("guest", (verbs) => verbs.switch("web").port("theirs").ensure());
    const [, done] = await Promise.all([guest, ovn.nb.apply({ owner })]);
    expect(done).toMatchObject({ isEmpty: true, changes: [{ action: "keep" }] });
    expect(await namesOf(ovn.nb, "Logical_Switch_Port")).toEqual(["theirs"]);
  });

  test("says that the change is committed when ovn-northd is late", async () => {
    await using ovn = await start();
    const clock = new ManualClock();
    await using nb = await openNorthbound({ ...ovn.connection, clock });
    await expect(clock.until(nb.apply(withPort({}), { wait: "sb" }))).rejects.toThrow("is committed, but ovn-northd");
    await using _northd = await fakeNorthd(ovn.server);
    await ovn.nb.apply(withPort({}), { wait: "hv" });
    await ovn.nb.untilUp("vm1");
    await expect(ovn.nb.untilUp(["vm1", "vm2"])).rejects.toMatchObject({
      code: "VALUE",
      column: "name",
      message: expect.stringContaining('"vm2"'),
    });
  });
});

describe("keep", () => {
  test("repairs rows, follows refresh, reports errors, and hands over to the standby", async () => {
    await using ovn = await start();
    const has = (...names: string[]) =>
      waitFor(async () => String(await namesOf(ovn.nb, "Logical_Switch_Port")) === String(names), { what: `${names}` });
    let desired = withPort({});
    const errors: unknown[] = [];
    const options = { lock: "me", onError: (error: unknown) => void errors.push(error) };
    const first = await openNorthbound(ovn.connection);
    const active = first.keep(() => desired, options);
    await has("vm1");
    await using standby = ovn.nb.keep(async () => inWeb({ ports: [{ name: "standby" }] }), options);
    await ovn.nb.transact((tx) => tx.where("Logical_Switch", true).delete());
    await has("vm1");
    desired = withPort({ nonsense: 1 });
    active.refresh();
    await waitFor(() => errors.length >= 2, { what: "two attempts" });
    desired = withPort({ name: "vm2" });
    await has("vm2");
    expect([active.isActive, standby.isActive]).toEqual([true, false]);
    await first.close();
    await has("standby");
    await active.close();
    expect([active.isActive, standby.isActive]).toEqual([false, true]);
    expect(errors.filter((error) => !(error instanceof DesiredStateError))).toEqual([]);
  });

  test("reports a function that hangs, and leaves the lock to the standby", async () => {
    await using ovn = await start();
    const clock = new ManualClock();
    await using nb = await openNorthbound({ ...ovn.connection, clock });
    const errors: unknown[] = [];
    const options = { lock: "me", timeoutMs: 1_000, onError: (error: unknown) => void errors.push(error) };
    expect(() => nb.keep(() => ({ owner }), { ...options, timeoutMs: 0 })).toThrow(/timeoutMs\D+0\b/);
    await using hung = nb.keep(() => new Promise(() => {}), options);
    await waitFor(() => hung.isActive, { what: "the lock" });
    await using standby = ovn.nb.keep(() => inWeb({}), { lock: "me" });
    await clock.advance(1_000);
    await waitFor(() => standby.isActive, { what: "the standby" });
    expect([hung.isActive, errors]).toMatchObject([false, [{ code: "TIMEOUT" }]]);
  });

  test("pauses longer after each failure, up to 5 s, and refuses a wrong lock at once", async () => {
    await using ovn = await start();
    const clock = new ManualClock();
    await using nb = await openNorthbound({ ...ovn.connection, clock });
    expect(() => nb.keep(() => ({ owner }), { lock: "a-b" })).toThrow("option lock");
    const times: number[] = [];
    await clock.until(
      new Promise<void>((resolve) => {
        const onError = (): void => void (times.push(clock.nowMs()) === 12 && resolve(loop.close()));
        const loop = nb.keep(() => Promise.reject(new Error("no source")), { lock: "me", onError });
      }),
    );
    const pauses = times.slice(1).map((time, position) => time - (times[position] ?? 0));
    expect([Math.min(...pauses) < 200, Math.max(...pauses) <= 5_100, (pauses.at(-1) ?? 0) >= 2_500]).toEqual([
      true,
      true,
      true,
    ]);
  });
});
