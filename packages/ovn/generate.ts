/**
 * Writes the generated files of src/schema/ from the schemas of several releases of OVN, or the types of
 * `@ovnha/ovsdb/vswitch` from those of Open vSwitch:
 *
 *   npm run generate:ovn -- 23.03=a/ovn-nb.ovsschema 23.03=a/ovn-sb.ovsschema 25.03=b/ovn-nb.ovsschema …
 *   npm run generate:ovn -- 3.1=a/vswitch.ovsschema 3.5=b/vswitch.ovsschema …
 */
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  type BaseType,
  type ColumnType,
  type DatabaseSchema,
  parseJsonExact,
  parseSchema,
  printSchemaModule,
} from "@ovnha/client/core";

type Given = { readonly release: string; readonly schema: DatabaseSchema };

const DATABASES = ["Northbound", "Southbound"];

function read(argument: string): Given {
  const [, release, file] = /^(\d+\.\d+(?:\.\d+)?)=(.+)$/.exec(argument) ?? [];
  if (release === undefined || file === undefined)
    throw new Error(`${argument} is not RELEASE=FILE, as in 23.03=/usr/share/ovn/ovn-nb.ovsschema`);
  const text = readFileSync(resolve(process.env["INIT_CWD"] ?? ".", file), "utf8");
  return { release, schema: parseSchema(parseJsonExact(text)) };
}

/** A release can remove a value from an enumeration, which an older server still sends and accepts. */
function withValuesOf(older: readonly (BaseType | undefined)[], base: BaseType): BaseType {
  if (base.enum === undefined) return base;
  return { ...base, enum: [...new Set([base, ...older].flatMap((each) => each?.enum ?? []))].sort() };
}

/** Returns the newest schema with the values of the enumerations of all. */
function merge(schemas: readonly DatabaseSchema[], newest: DatabaseSchema): DatabaseSchema {
  const tables = [...newest.tables].map(([name, table]) => {
    const columns = [...table.columns].map(([columnName, column]) => {
      const older = schemas.map((schema) => schema.tables.get(name)?.columns.get(columnName)?.type);
      const widened = (part: "key" | "value", base: BaseType): BaseType =>
        withValuesOf(
          older.map((type) => type?.[part]),
          base,
        );
      const { key, value } = column.type;
      const type: ColumnType = {
        ...column.type,
        key: widened("key", key),
        ...(value && { value: widened("value", value) }),
      };
      return [columnName, { ...column, type }] as const;
    });
    return [name, { ...table, columns: new Map(columns) }] as const;
  });
  // The checksum is that of a file, and is left out.
  return { name: newest.name, version: newest.version ?? "0.0.0", tables: new Map(tables) };
}

/** Returns each `Table` and `Table.column` of a schema. */
function namesOf(schema: DatabaseSchema): string[] {
  return [...schema.tables].flatMap(([table, { columns }]) => [
    table,
    ...[...columns.keys()].map((column) => `${table}.${column}`),
  ]);
}

function refuseRemovals(given: readonly Given[]): void {
  for (const [index, { release, schema }] of given.entries()) {
    const names = namesOf(schema);
    const removed = namesOf(given[index - 1]?.schema ?? schema).filter((name) => !names.includes(name));
    if (removed.length > 0)
      throw new Error(`${release} lacks ${removed.join(", ")}; the package assumes that releases only add names`);
  }
}

function printRelease({ release, schema }: Given, before: Given | undefined): string {
  const [names, old] = [namesOf(schema), namesOf(before?.schema ?? schema)];
  const added = names.filter((name) => !old.includes(name));
  const lines = added.filter((name) => !added.some((table) => name.startsWith(`${table}.`))).sort();
  const typeIn = ({ tables }: DatabaseSchema, name: string): ColumnType | undefined => {
    const [table = "", column = ""] = name.split(".");
    return tables.get(table)?.columns.get(column)?.type;
  };
  const changed = old.filter(
    (name) => !isDeepStrictEqual(typeIn(schema, name), typeIn(before?.schema ?? schema, name)),
  );
  const list = (items: readonly string[]): string =>
    items.length === 0 ? "[]" : `[\n${items.map((name) => `    "${name}",\n`).join("")}  ]`;
  return `  { name: "${release}", version: "${schema.version}", adds: ${list(lines)}, changes: ${list(changed.sort())} },`;
}

/** Returns the literals of the merged schema, and of the policy "bigint" for its columns that allow large integers. */
function printLiterals(given: readonly Given[]): { readonly literal: string; readonly integers: string } {
  refuseRemovals(given);
  const schemas = given.map(({ schema }) => schema);
  const merged = merge(schemas, schemas.at(-1) as DatabaseSchema);
  const printed = printSchemaModule(merged, { sorted: true, integers: "bigint" });
  const literal = printed
    .slice(printed.indexOf("defineSchema({") + "defineSchema(".length, printed.lastIndexOf(" as const"))
    .replace(/enum: ("[^"]*")/g, 'enum: ["set", [$1]]')
    .replace(/enum: \["set", \[(".*?")\]\]/g, (whole, values) => `${whole} as OneOf<${values.replaceAll(",", " |")}>`);
  return { literal, integers: / as const, \{ integers: (.*) \}\);/s.exec(printed)?.[1] ?? "{}" };
}

function printVSwitch(given: readonly Given[]): string {
  const releases = given.map(({ release }) => release);
  const { literal, integers } = printLiterals(given);
  return `// Generated by packages/ovn/generate.ts from the schemas of Open vSwitch ${releases.join(", ")}; see NOTICE. Do not edit it.
import { defineSchema, type TypedSchema } from "../schema/define.ts";

/** An enumeration with these values. Its type also allows the values that later releases add. */
type OneOf<Value extends string> = readonly ["set", readonly (Value | (string & { readonly unlistedValue: true }))[]];

const literal = ${literal} as const;

const integers = ${integers} as const;

/** The type of the schema, as in \`Row<VSwitch, "…">\`. */
export interface VSwitch extends TypedSchema<typeof literal, typeof integers> {}
/**
 * The tables and columns that the database Open_vSwitch has in Open vSwitch ${releases[0]} to ${releases.at(-1)}. They come from the schemas of
 * that project, which are under the Apache License 2.0. A column that allows integers beyond 2^53 has \`bigint\`.
 */
export const VSwitch: VSwitch = /* @__PURE__ */ defineSchema(literal, { integers });
`;
}

/** Programs rely on the type `number` for the integers of OVN, so these keep the default policy. */
function printModule(name: string, given: readonly Given[]): string {
  const releases = given.map(({ release }) => release);
  const { literal } = printLiterals(given);
  return `// Generated by packages/ovn/generate.ts from the schemas of OVN ${releases.join(", ")}; see NOTICE. Do not edit it.
import { defineSchema } from "@ovnha/client";
import type { OneOf, ReleaseFacts } from "./releases.ts";

const literal = ${literal} as const;

type Schema = ReturnType<typeof defineSchema<typeof literal, "checked">>;
/** The type of the schema, as in \`Row<${name}, "…">\`. */
export interface ${name} extends Schema {}
/**
 * The tables and columns that the ${name} database has in OVN ${releases[0]} to ${releases.at(-1)}. They come from the schemas of
 * the OVN project, which are under the Apache License 2.0.
 */
export const ${name}: ${name} = /* @__PURE__ */ defineSchema(literal);

/** The releases whose schemas were compared. */
export type ${name}Release = ${releases.map((release) => `"${release}"`).join(" | ")};
export const ${name.toUpperCase()}_RELEASES: readonly ReleaseFacts[] = [
${given.map((each, index) => printRelease(each, given[index - 1])).join("\n")}
];
`;
}

function writeOvn(all: readonly Given[]): void {
  const releases = [...new Set(all.map(({ release }) => release))].join();
  const modules = DATABASES.map((name) => {
    const given = all.filter(({ schema }) => schema.name === `OVN_${name}`);
    if (given.length === 0 || given.map(({ release }) => release).join() !== releases)
      throw new Error(`give one schema of OVN_${name} for each release, as RELEASE=FILE`);
    return { name, text: printModule(name, given) };
  });
  for (const { name, text } of modules)
    writeFileSync(new URL(`src/schema/${name.toLowerCase()}.ts`, import.meta.url), text);
}

const all = process.argv
  .slice(2)
  .map(read)
  .sort((a, b) => a.release.localeCompare(b.release, "en", { numeric: true }));
if (all.length > 0 && all.every(({ schema }) => schema.name === "Open_vSwitch"))
  writeFileSync(new URL("../ovsdb/src/vswitch/schema.ts", import.meta.url), printVSwitch(all));
else writeOvn(all);
