import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import {
  type Json,
  type JsonObject,
  stringifyJson,
  printSchemaModule,
  formatSchema,
  parseSchema,
} from "@ovnha/client/core";
import { startStandalone } from "@ovnha/testkit";
import { run } from "../support/terminal.ts";
import { ExactServer } from "@ovnha/testkit/exact-server";

const LAB: JsonObject = {
  name: "Lab",
  version: "1.2.3",
  cksum: "1 2",
  tables: {
    Host: {
      isRoot: true,
      maxRows: 7,
      indexes: [["name"], ["kind", "n"]],
      columns: {
        name: { type: "string", mutable: false },
        kind: { type: { key: { type: "string", enum: ["set", ["a", "b */ c"]] } } },
        n: { type: { key: { type: "integer", minInteger: -9223372036854775808n, maxInteger: 9223372036854775806n } } },
        state: { type: { key: "boolean", min: 0 }, ephemeral: true },
        ports: { type: { key: { type: "uuid", refTable: "Port" }, min: 0, max: "unlimited" } },
        rates: {
          type: {
            key: { type: "string", minLength: 1, maxLength: 5 },
            value: { type: "real", minReal: 0.5 },
            min: 0,
            max: 3,
          },
        },
      },
    },
    Port: { columns: { home: { type: { key: { type: "uuid", refTable: "Host", refType: "weak" }, min: 0 } } } },
  },
};
const schema = parseSchema(LAB);

/** The schema's literal in a printed module. */
const literalOf = (printed: string): string => /defineSchema\((.*) as const\);/s.exec(printed)?.[1] ?? "";

describe("the printed literal", () => {
  test.each([false, true])("is the schema again (docs: %s)", (docs) => {
    const literal = new Function(`return (${literalOf(printSchemaModule(schema, { docs }))});`)() as Json;
    expect(parseSchema(literal)).toEqual(schema);
    expect(formatSchema(parseSchema(literal))).toEqual(formatSchema(schema));
  });

  test("is a module that a person can read", () => {
    const printed = printSchemaModule(schema, { docs: true, source: "tcp:lab:6640" });
    expect(printed).toContain('import { defineSchema } from "@ovnha/ovsdb";');
    expect(printed).toContain("const schema = defineSchema({");
    expect(printed).toContain("export interface Lab extends Schema {}\nexport const Lab: Lab = schema;\n");
    expect(printed).toContain("// Schema Lab 1.2.3, printed from tcp:lab:6640 by ovnha types.");
    expect(printed).toContain('/** One string, one of "a", "b * / c". */');
    expect(printed).toContain("/** Set: strong reference to Port. */");
    expect(printed).toContain(
      "/** Root table; at most 7 rows; unique by name; unique by kind and n; referred to by Port. */",
    );
    expect(printed).toContain("maxInteger: 9223372036854775806n");
  });

  test("can be sorted by name", () => {
    const names = printSchemaModule(schema, { sorted: true })
      .match(/^ {8}(\w+):/gm)
      ?.map((line) => line.trim());
    expect(names).toEqual(["kind:", "n:", "name:", "ports:", "rates:", "state:", "home:"]);
  });

  test("has a name that TypeScript takes", () => {
    for (const [name, exported] of [
      ["OVN_Northbound", "OVN_Northbound"],
      ["default", "default_"],
      ["string", "string_"],
      ["_x", "_x"],
    ] as const)
      expect(printSchemaModule({ ...schema, name })).toContain(`export const ${exported}: ${exported} = schema;`);
  });
});

const folder = mkdtempSync(join(tmpdir(), "ovnha types "));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const put = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
const lab = put("lab.ovsschema", stringifyJson(LAB));

describe("ovnha types", () => {
  test("prints the schema of a file", async () => {
    const { code, out, err } = await run("types", lab);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toContain("export const Lab: Lab = schema;");
  });

  test.each<[string, string[], number, RegExp]>([
    ["no argument", [], 64, /missing required argument/],
    ["unknown policy", [lab, "--integers", "big"], 64, /bigint, auto, checked/],
    ["unknown option", [lab, "--dbs"], 64, /unknown option/],
    ["another schema in the file", [lab, "--db", "Other"], 64, /\bLab\b.* Other\b/],
    ["a damaged database file", [put("x.db", "OVSDB JSON 5 abc\n{}")], 64, /x\.db/],
    ["missing file", ["nope"], 64, /nope does not exist; .* tcp:/],
    ["broken JSON", [put("broken", "{")], 64, /broken is not valid JSON: JSON text is not valid at character 1/],
    ["bad schema", [put("bad", "{}")], 64, /schema, name: /],
    ["server down", ["tcp:127.0.0.1:1"], 3, /^ovnha: .*127\.0\.0\.1:1/],
  ])("%s", async (_title, args, code, message) => {
    const result = await run("types", ...args);
    expect(result).toMatchObject({ code, out: "" });
    expect(result.err).toMatch(message);
  });

  test.each(["bigint", "auto"])("--integers %s reaches the columns that allow large values", async (policy) => {
    const integer = (limits: JsonObject): JsonObject => ({ type: { key: { type: "integer", ...limits } } });
    const columns = {
      safe: integer({ minInteger: -Number.MAX_SAFE_INTEGER, maxInteger: Number.MAX_SAFE_INTEGER }),
      listed: integer({ enum: ["set", [1, 2]] }),
      above: integer({ minInteger: 0, maxInteger: 2n ** 53n }),
      below: integer({ maxInteger: 0 }),
      listedLarge: integer({ enum: ["set", [1, 2n ** 60n]] }),
      values: { type: { key: "string", value: "integer", min: 0, max: "unlimited" } },
    };
    const tables = { T: { columns }, Small: { columns: { safe: columns.safe } } };
    const file = put("wide.ovsschema", stringifyJson({ name: "Wide", tables }));
    const { out } = await run("types", file, "--integers", policy);
    const policies = new Function(`return ${/ as const, (.*)\);/s.exec(out)?.[1]}`)() as unknown;
    expect(policies).toEqual({
      integers: { T: { above: policy, below: policy, listedLarge: policy, values: policy } },
    });
    expect(out).not.toContain("--integers");
    // A program that prints its schema in each build must keep compiling, so the default only names the flag.
    expect((await run("types", file)).out).toMatch(/add --integers bigint\..* as const\);/s);
  });

  test("prints the schema of a real server", async () => {
    await using server = await ExactServer.start(LAB);
    const { code, out, err } = await run("types", server.remote);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    const literal = /defineSchema\((.*) as const\);/s.exec(out)?.[1];
    const printed = parseSchema(new Function(`return ${literal}`)() as Json);
    for (const [name, table] of schema.tables) expect(printed.tables.get(name)).toEqual(table);
  });

  test("asks for the database if a server has several", async () => {
    const tables = { T: { columns: { a: { type: "string" } } } };
    const schemas = ["A", "B"].map((name) => ({ name, version: "1.0.0", tables }));
    await using server = await startStandalone({ schemas, listen: "unix" });
    expect(await run("types", server.unix)).toMatchObject({
      code: 64,
      err: expect.stringMatching(/(A, B|B, A).* --db/),
    });
    expect((await run("types", server.unix, "--db", "B")).out).toContain("export const B: B = schema;");
  });
});
