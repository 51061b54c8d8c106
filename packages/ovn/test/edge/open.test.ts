/** One set of types on servers of several releases. */
import { defineSchema, type Insert, openDatabase, type Row } from "@ovnha/client";
import { startServer } from "@ovnha/server";
import { type OvsdbServer, startStandalone } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, expectTypeOf, test } from "vitest";
import { Northbound, type NorthboundDatabase, openNorthbound, openSouthbound, Southbound } from "../../src/index.ts";
import { SOUTHBOUND_RELEASES } from "../../src/schema/southbound.ts";
import { cutTo, northbound2303 } from "../schema/older.ts";

const ACL = { direction: "to-lport", priority: 1, match: "ip4", action: "drop" } as const;

function addAcl(nb: NorthboundDatabase, acl: Insert<Northbound, "ACL">) {
  return nb.transact((tx) => {
    const row = tx.insert("ACL", acl);
    tx.insert("Logical_Switch", { acls: [row] });
    return row;
  });
}

function addRouterPort(nb: NorthboundDatabase, port: Insert<Northbound, "Logical_Router_Port">) {
  return nb.transact((tx) => tx.insert("Logical_Router", { ports: [tx.insert("Logical_Router_Port", port)] }));
}

describe("on a server of 23.03", () => {
  let server: OvsdbServer;
  let nb: NorthboundDatabase;
  beforeAll(async () => {
    server = await startStandalone({ schemas: [northbound2303()] });
    nb = await openNorthbound({ remote: server.remote, oldest: "23.03" });
  });
  afterAll(async () => {
    await nb.close();
    await server[Symbol.asyncDispose]();
  });

  test("has tells which tables and columns exist", () => {
    expect([nb.has("ACL"), nb.has("NAT", "type")]).toEqual([true, true]);
    expect([nb.has("Sample"), nb.has("ACL", "tier"), nb.has("NAT", "match")]).toEqual([false, false, false]);
    // @ts-expect-error No release has this column.
    expect(nb.has("ACL", "teir")).toBe(false);
  });

  test("a newer table is refused with the release that has it", async () => {
    await expect(nb.select("Mirror_Rule")).rejects.toMatchObject({
      code: "VALUE",
      table: "Mirror_Rule",
      message: expect.stringMatching(/26\.03.*25\.03.*7\.0\.0.*23\.03.*has\("Mirror_Rule"\)/),
    });
    await expect(nb.replicate({ Sample: true })).rejects.toThrow(/Sample\D+25\.03/);
    await expect(nb.view("Sample", { metadata: true })).rejects.toThrow(/Sample\D+25\.03/);
  });

  test("a program that gives require itself reads everything else that the server lacks as empty", async () => {
    await using rows = await nb.replicate({ Sample: true, ACL: ["tier"] }, { require: [] });
    await using view = await nb.view("ACL", { tier: true }, { require: [] });
    expect([rows.missing, rows.Sample.size, view.missing]).toEqual([["Sample", "ACL.tier"], 0, ["ACL.tier"]]);
  });

  test("a newer column is refused with the release that has it, wherever it is named", async () => {
    await using rows = await nb.replicate({ ACL: true });
    const acl = await addAcl(nb, ACL);
    for (const call of [
      () => addAcl(nb, { ...ACL, tier: 1 }),
      () => nb.select("ACL", { columns: ["tier"] }),
      () => nb.select("ACL", { where: { tier: 1 } }),
      () => nb.transact((tx) => tx.row("ACL", acl).mutate((row) => row.tier.add(1))),
      () => nb.edit(rows, (tx) => tx.update(tx.read(rows.ACL, acl)!, { tier: 1 })),
      () => nb.replicate({ ACL: true }, { require: ["ACL.tier"] }),
      () => nb.replicate({ ACL: ["match", "tier"] }),
      () => nb.replicate({ ACL: { columns: ["tier"] } }),
      () => nb.replicate({ ACL: { where: { tier: 1 } } }),
      () => nb.replicate({ ACL: { where: [["tier", ">", 0]] } }),
      () => nb.view("ACL", { match: true }, { where: { tier: 1 } }),
      () => nb.view("Logical_Switch", { acls: { tier: true } }),
    ])
      await expect(call(), String(call)).rejects.toThrow(/ACL\.tier\D+25\.03\D+23\.03/);
  });

  test("a misspelt column is not blamed on the release", async () => {
    // @ts-expect-error No release has this column.
    await expect(addAcl(nb, { ...ACL, teir: 1 })).rejects.toThrow(/^ACL.teir: is not a column of this table; it has/);
  });

  test("the default of a newer column is left out of writes, and is there in every whole row", async () => {
    const _uuid = await addAcl(nb, { ...ACL, tier: 0, sample_new: undefined });
    await using rows = await nb.replicate({ ACL: true });
    const [selected] = await nb.select("ACL", { where: { _uuid } });
    for (const row of [selected, rows.ACL.get(_uuid)]) {
      expect(Object.keys(row ?? {})).toEqual(
        expect.arrayContaining(Object.keys(Northbound.literal.tables.ACL.columns)),
      );
      expect(row?.tier).toBe(0);
    }
    expect(await nb.select("ACL", { where: { _uuid }, columns: ["match"] })).not.toHaveProperty("0.tier");
  });

  test("a newer value of an enumeration is refused with the releases", async () => {
    await expect(addAcl(nb, { ...ACL, action: "pass" })).rejects.toThrow(
      /^ACL.action: "pass" is not one of .* between OVN 23.03 and 25.03; the server has schema 7.0.0/,
    );
  });

  test("a router port without networks is refused, because the server would store one empty network", async () => {
    for (const port of [{ name: "p" }, { name: "p", networks: [] }])
      await expect(addRouterPort(nb, port)).rejects.toThrow(/^Logical_Router_Port.networks: .*OVN 23.03 and 25.03/);
    expect(await nb.select("Logical_Router_Port")).toEqual([]);
  });

  test("a program with its own incomplete part of the schema can still insert and select", async () => {
    const part = defineSchema({ name: "OVN_Northbound", tables: { Port_Group: Northbound.literal.tables.Port_Group } });
    await using db = await openDatabase(part, { remote: server.remote });
    await db.transact((tx) => tx.insert("Port_Group", { name: "pg" }));
    expect(await db.select("Port_Group")).toMatchObject([{ name: "pg" }]);
  });

  test("a program for a newer release is refused at the start", async () => {
    await expect(openNorthbound({ remote: server.remote, oldest: "25.03" })).rejects.toMatchObject({
      code: "SCHEMA",
      message: expect.stringContaining(
        "needs OVN 25.03 or newer (schema 7.11.0), but the server has schema 7.0.0 (OVN 23.03)",
      ),
    });
  });

  test("an unknown release is refused with the known ones", async () => {
    // @ts-expect-error The schemas of this release were not compared.
    await expect(openNorthbound({ remote: server.remote, oldest: "24.03" })).rejects.toThrow('"23.03", "25.03"');
  });
});

test("after an upgrade, the same database has and accepts what is new", async () => {
  await using server = await startServer({ schema: northbound2303() });
  await using nb = await openNorthbound({ remote: server.remote });
  expect(nb.has("ACL", "tier")).toBe(false);
  await nb.convert(Northbound.literal);
  expect(nb.has("ACL", "tier")).toBe(true);
  await addAcl(nb, { ...ACL, action: "pass", tier: 2 });
  await addRouterPort(nb, { name: "p" });
  expect(await nb.select("Logical_Router_Port")).toMatchObject([{ networks: new Set() }]);
});

test.each([
  ["6.1.0", "23.03", "schema 6.1.0, older than OVN 23.03;"],
  ["7.3.0", "25.03", "schema 7.3.0, newer than OVN 23.03 and older than OVN 25.03;"],
] as const)("schema %s is too old for %s, and is given no release", async (version, oldest, text) => {
  await using server = await startServer({ schema: { ...northbound2303(), version } });
  await expect(openNorthbound({ remote: server.remote, oldest })).rejects.toThrow(text);
});

test("a value that a later release adds to an enumeration can be read, and written again", async () => {
  const schema = { ...northbound2303(), version: "8.0.0" };
  schema.tables["ACL"]!.columns["action"] = { type: { key: { type: "string", enum: ["set", ["drop", "ponder"]] } } };
  await using server = await startServer({ schema });
  await using nb = await openNorthbound({ remote: server.remote, oldest: "26.03" });
  // @ts-expect-error A literal must be one of the known values.
  await addAcl(nb, { ...ACL, action: "ponder" });
  for (const { action } of await nb.select("ACL")) await addAcl(nb, { ...ACL, action });
  expect((await nb.select("ACL")).map(({ action }) => action === "ponder")).toEqual([true, true]);

  type Known = "allow" | "allow-related" | "allow-stateless" | "drop" | "pass" | "reject";
  expectTypeOf<Exclude<Row<Northbound, "ACL">["action"], Known>>().not.toBeNever();
  // @ts-expect-error An open enumeration has no default, so the column is still required.
  const _: Insert<Northbound, "ACL"> = { direction: "to-lport" };
});

test("a program can require OVN 26.09, for which a development version before it is too old", async () => {
  await using released = await startServer({ schema: Southbound.literal });
  await using sb = await openSouthbound({ remote: released.remote, oldest: "26.09" });
  expect(sb.has("SB_Global", "nb_cfg_timestamp")).toBe(true);
  await using earlier = await startServer({ schema: cutTo(Southbound.literal, SOUTHBOUND_RELEASES, "26.03.90") });
  await expect(openSouthbound({ remote: earlier.remote, oldest: "26.09" })).rejects.toThrow("(OVN 26.03.90)");
});

test("the Southbound database has its own releases", async () => {
  await using server = await startServer({ schema: cutTo(Southbound.literal, SOUTHBOUND_RELEASES, "25.03") });
  await using sb = await openSouthbound({ remote: server.remote, oldest: "25.03" });
  expect([sb.has("Learned_Route"), sb.has("Port_Binding", "mirror_port")]).toEqual([true, false]);
  await expect(sb.select("Advertised_MAC_Binding")).rejects.toThrow(/26\.03\D+25\.03/);
  await expect(openSouthbound({ remote: server.remote, oldest: "26.03" })).rejects.toThrow("(OVN 25.03)");
  // OVN 26.03 has removed this value, which older servers still send.
  expect(Southbound.parsed.tables.get("Encap")?.columns.get("type")?.type.key.enum).toContain("stt");
});
