/** The generated files against the schemas of the installed OVN, or of the one that OVNHA_LAB_OVS names. */
import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type DatabaseSchema, parseJsonExact, parseSchema } from "@ovnha/client/core";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { NORTHBOUND_RELEASES, Northbound } from "../../src/schema/northbound.ts";
import { SOUTHBOUND_RELEASES, Southbound } from "../../src/schema/southbound.ts";
import { cutTo } from "./older.ts";

function columnsOf({ tables }: DatabaseSchema) {
  return new Map([...tables.values()].flatMap((t) => [...t.columns.values()].map((c) => [`${t.name}.${c.name}`, c])));
}

describe.each([
  { file: "ovn-nb", ours: Northbound, releases: NORTHBOUND_RELEASES },
  { file: "ovn-sb", ours: Southbound, releases: SOUTHBOUND_RELEASES },
])("$file", ({ file, ours, releases }) => {
  test.skipIf(realOvs() === "skip")("agrees with the installed schema", ({ skip }) => {
    const path = `${process.env["OVNHA_LAB_OVS"] ?? ""}/usr/share/ovn/${file}.ovsschema`;
    const installed = parseSchema(parseJsonExact(readFileSync(path, "utf8")));
    const release = releases.find(({ version }) => version === installed.version);
    if (release === undefined) return skip(`schema ${installed.version} is not that of a known release`);

    const cut = parseSchema(cutTo(ours.literal, releases, release.name));
    const tablesOf = ({ tables }: DatabaseSchema) =>
      new Map([...tables].map(([name, t]) => [name, { ...t, columns: 0 }]));
    expect(tablesOf(cut)).toEqual(tablesOf(installed));
    const [generated, real] = [columnsOf(cut), columnsOf(installed)];
    expect([...generated.keys()].sort()).toEqual([...real.keys()].sort());

    const changed = releases.flatMap(({ changes }) => changes);
    for (const [name, column] of real) {
      if (isDeepStrictEqual(generated.get(name), column)) continue;
      expect(changed, name).toContain(name);
      // The types allow every value that the installed release can send.
      expect(generated.get(name)?.type.key.enum ?? []).toEqual(
        expect.arrayContaining([...(column.type.key.enum ?? [])]),
      );
    }
  });
});

test("Northbound has 30 tables in 23.03, 34 in 25.03 and 39 since 26.03", () => {
  const schemas = NORTHBOUND_RELEASES.map(({ name }) => cutTo(Northbound.literal, NORTHBOUND_RELEASES, name));
  expect(schemas.map((schema) => parseSchema(schema).tables.size)).toEqual([30, 34, 39, 39, 39]);
});

test("a network function needs no output port, because the vtap mode has none", () => {
  expect(columnsOf(parseSchema(Northbound.literal)).get("Network_Function.outport")?.type.min).toBe(0);
});
