/** Random schemas: every type of key and value, with constraints, references, indexes and limits. */
import type { JsonObject } from "@ovnha/client/core";
import * as fc from "fast-check";

const TABLES = ["A", "B", "C"];
const COLUMNS = ["a", "b", "c", "d"];

const plain = fc.constantFrom<JsonObject>(
  ...["integer", "real", "boolean", "string", "uuid"].map((type) => ({ type })),
  { type: "integer", minInteger: -4, maxInteger: 5 },
  { type: "real", maxReal: 100 },
  { type: "string", maxLength: 3 },
  { type: "string", enum: ["set", ["", "x", "y", "long word"]] },
);
const reference = fc.record({
  type: fc.constant("uuid"),
  refTable: fc.constantFrom(...TABLES),
  refType: fc.constantFrom("strong", "weak"),
}) as fc.Arbitrary<JsonObject>;
const size = fc.constantFrom<JsonObject>(
  ...[1, 3, "unlimited"].flatMap((max) => [
    { min: 0, max },
    { min: 1, max },
  ]),
);
const optional = size.map((each): JsonObject => ({ ...each, min: 0 }));

const type = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(fc.record({ key: plain }), size) },
  { weight: 2, arbitrary: fc.tuple(fc.record({ key: plain, value: plain }), size) },
  { weight: 2, arbitrary: fc.tuple(fc.record({ key: reference }), optional) },
  { weight: 1, arbitrary: fc.tuple(fc.record({ key: plain, value: reference }), optional) },
  { weight: 1, arbitrary: fc.tuple(fc.record({ key: reference, value: plain }), optional) },
);
const mostly = fc.constantFrom(true, true, true, true, false);
const column = fc.record({ type: type.map(([parts, sizes]) => ({ ...parts, ...sizes })), mutable: mostly });

const table = fc.record({
  columns: fc.record(Object.fromEntries(COLUMNS.map((name) => [name, column]))),
  isRoot: mostly,
  maxRows: fc.constantFrom(2, 100, 100),
  indexes: fc.array(fc.subarray(COLUMNS, { minLength: 1 }), { maxLength: 1 }),
});

export const schemas = fc.record({
  name: fc.constant("Lab"),
  tables: fc.record(Object.fromEntries(TABLES.map((name) => [name, table]))),
}) as fc.Arbitrary<JsonObject>;
