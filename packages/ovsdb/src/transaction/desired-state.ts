/** Tells an edit that sets a desired state from one that counts. */
import { stringifyJson } from "../wire/json.ts";
import { changesData } from "./decision.ts";
import type { EditBuilder } from "./edit-builder.ts";
import type { LaidOperation } from "./layout.ts";
import { hasArithmetic } from "./once.ts";
import { answered } from "./symbols.ts";

/**
 * Returns whether an edit that has run may run again, whether it was committed or not. Its builder shows the function the rows as
 * the edit has left them. There, the function must write nothing new, and return the same value.
 *
 * For example, an edit that adds an address to a set finds the address, and writes nothing. An edit that adds one to a counter writes
 * another number. An edit that claims a free row writes nothing either, but may return false instead of true.
 */
export function setsDesiredState(builder: EditBuilder, value: unknown, change: (tx: EditBuilder) => unknown): boolean {
  const first = builder.operations.filter((operation) => changesData([operation]));
  if (first.some(({ op }) => op === "insert") || hasArithmetic(first)) return false;
  const written = new Set(first.map(textOf));
  let again: unknown;
  try {
    const second = builder.tryOut(() => {
      again = change(builder);
    });
    const isNew = (operation: LaidOperation): boolean => changesData([operation]) && !written.has(textOf(operation));
    return !second.some(isNew) && resultText(again) === resultText(value);
  } catch {
    // The function refuses its own result, or its values cannot be compared.
    return false;
  }
}

/**
 * Returns whether a later run of an edit writes only rows that an earlier run has written.
 *
 * For example, an edit that deletes the first row of a table with one row looks like one that empties the table. When it runs
 * again, it must not take a row that was inserted since.
 */
export function writesSameRows(earlier: readonly LaidOperation[], later: readonly LaidOperation[]): boolean {
  const targetOf = ({ table, json }: LaidOperation): string => stringifyJson([table ?? null, json["where"] ?? null]);
  const targets = new Set(earlier.filter((operation) => changesData([operation])).map(targetOf));
  return later.every((operation) => !changesData([operation]) || targets.has(targetOf(operation)));
}

function textOf({ json }: LaidOperation): string {
  return stringifyJson(json);
}

/** Row counts are left out, because they are not the function's own answer. */
function resultText(value: unknown): string | undefined {
  const withoutCounts = answered(value, () => undefined);
  return JSON.stringify(withoutCounts, (_key, member: unknown) => {
    if (member instanceof Map || member instanceof Set) return [...member];
    return typeof member === "bigint" ? String(member) : member;
  });
}
