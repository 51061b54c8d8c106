/** The values in database files, as text. */
import { stringifyJson } from "@ovnha/ovsdb/core";

export function dateText(ms: number | undefined): string {
  return ms === undefined ? "-" : new Date(ms).toISOString();
}

/** The value of a column as short text. */
export function valueText(value: unknown): string {
  return stringifyJson(plainValue(value) as never);
}

/** Sets and maps as JSON can hold them. */
export function plainValue(value: unknown): unknown {
  if (value === undefined) return null;
  if (typeof value === "bigint") return value.toString();
  if (value instanceof Set) return [...value].map(plainValue);
  if (value instanceof Map) return Object.fromEntries([...value].map(([key, of]) => [String(key), plainValue(of)]));
  return value;
}
