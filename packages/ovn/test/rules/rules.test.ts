/** The rules cover the entire Northbound schema. A table of a new OVN version fails here until it is classified. */
import { expect, test } from "vitest";
import { canonicalAddress } from "../../src/reconcile/addresses.ts";
import { CONFLICT_RULES } from "../../src/rules/conflicts.ts";
import { FURTHER_REFERENCES } from "../../src/rules/name-references.ts";
import { Northbound } from "../../src/schema/northbound.ts";

const { tables } = Northbound.parsed;

test("every table is classified, for conflicts and for references by name", () => {
  expect(Object.keys(CONFLICT_RULES).sort()).toEqual([...tables.keys()].sort());
  expect(Object.keys(FURTHER_REFERENCES).sort()).toEqual([...tables.keys()].sort());
});

test("a table without a conflict rule has a name or an index, or is used only through single references", () => {
  const unchecked = [...tables.values()].filter(
    ({ name, columns, indexes }) => CONFLICT_RULES[name]?.length === 0 && !columns.has("name") && indexes.length === 0,
  );
  const types = [...tables.values()].flatMap(({ columns }) => [...columns.values()].map(({ type }) => type));
  expect(types.filter(({ key, max }) => max > 1 && unchecked.some(({ name }) => name === key.refTable))).toEqual([]);
});

test.each([...tables.values()])("the rules of $name use columns of the schema", ({ name, columns }) => {
  const rules = CONFLICT_RULES[name] ?? [];
  const referring = (FURTHER_REFERENCES[name] ?? []).map(([place]) => place.replace(/:.*/, ""));
  expect([...rules.flatMap((rule) => rule.columns), ...referring].filter((one) => !columns.has(one))).toEqual([]);
  for (const place of rules.flatMap(({ parents = [] }) => parents)) {
    const [parent = "", column = ""] = place.split(".");
    expect(tables.get(parent)?.columns.get(column)?.type.key.refTable).toBe(name);
  }
});

test.each([
  ["A:0:0:0:0:1F", "0a:00:00:00:00:1f"],
  ["10.0.0.5/24", "10.0.0.5"],
  ["10.0.0.5:080", "10.0.0.5:80"],
  ["[FD00::13]:80", "[fd00:0000:0000:0000:0000:0000:0000:0013]:80"],
  ["router", undefined],
])("the address %s is compared as %s", (text, expected) => {
  expect(canonicalAddress(text)).toBe(expected);
});
