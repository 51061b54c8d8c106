/**
 * Guards the elements that a transaction inserts into a set or map, or deletes from it, instead of the whole column.
 *
 * For example, two programs add different addresses to one set. Neither guard refuses the other's write, and each program's own
 * address shows whether its transaction was committed.
 */
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";

/** What a transaction does to one column of one row. The elements of a map are its pairs. */
export type ElementChange = {
  readonly column: string;
  readonly kind: "set" | "map";
  readonly added: readonly Json[];
  readonly removed: readonly Json[];
};

/** Returns the columns, as `TABLE COLUMN`, that these operations change only by inserting and deleting elements. */
export function elementColumns(operations: readonly LaidOperation[]): Set<string> {
  const byElements = new Set<string>();
  const asWhole = new Set<string>();
  for (const { op, table, json } of operations) {
    if (op === "update") for (const column of Object.keys(json["row"] ?? {})) asWhole.add(`${table} ${column}`);
    if (op !== "mutate") continue;
    for (const [column, mutator] of json["mutations"] as readonly (readonly Json[])[])
      (mutator === "insert" || mutator === "delete" ? byElements : asWhole).add(`${table} ${column}`);
  }
  return new Set([...byElements].filter((column) => !asWhole.has(column)));
}

export function elementChange(column: string, before: Json | undefined, after: Json | undefined): ElementChange {
  const [old, next] = [elementsOf(before), elementsOf(after)];
  const missingIn = (from: Map<string, Json>, other: Map<string, Json>): Json[] =>
    [...from].filter(([text]) => !other.has(text)).map(([, element]) => element);
  const kind = Array.isArray(before) && before[0] === "map" ? "map" : "set";
  return { column, kind, added: missingIn(next, old), removed: missingIn(old, next) };
}

/** Returns the clauses that a row meets until the change is made. */
export function clausesBefore({ column, kind, added, removed }: ElementChange): Json[] {
  return [
    ...(added.length === 0 ? [] : [[column, "excludes", [kind, added]]]),
    ...(removed.length === 0 ? [] : [[column, "includes", [kind, removed]]]),
  ];
}

/** Returns whether a row's elements are as before the change, or as after it. */
export function hasElementsOf(side: "before" | "after", change: ElementChange, row: JsonObject | undefined): boolean {
  const present = elementsOf(row?.[change.column]);
  const isPresent = (element: Json): boolean => present.has(stringifyJson(element));
  const [wanted, unwanted] = side === "before" ? [change.removed, change.added] : [change.added, change.removed];
  return wanted.every(isPresent) && !unwanted.some(isPresent);
}

/** By their text. A set with one element is written as that element (RFC 7047 §5.1). */
function elementsOf(value: Json = ["set", []]): Map<string, Json> {
  const isCollection = Array.isArray(value) && (value[0] === "set" || value[0] === "map");
  const elements = isCollection ? (value[1] as readonly Json[]) : [value];
  return new Map(elements.map((element) => [stringifyJson(element), element]));
}
