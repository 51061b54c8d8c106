/** The values in database files, as text. */
import { type Atom, compareAtoms, type Value } from "@ovnha/client/core";
import { visibleLine } from "../terminal/output.ts";

export function dateText(ms: number | undefined): string {
  return ms === undefined ? "-" : new Date(ms).toISOString();
}

/** Sets and maps as JSON can hold them. */
export function plainValue(value: unknown): unknown {
  if (value === undefined) return null;
  if (typeof value === "bigint") return value.toString();
  if (value instanceof Set) return [...value].map(plainValue);
  if (value instanceof Map) return Object.fromEntries([...value].map(([key, of]) => [String(key), plainValue(of)]));
  return value;
}

/** The columns of a row as JSON can hold them. */
export function plainColumns(columns: { readonly [column: string]: Value }): object {
  return Object.fromEntries(Object.entries(columns).map(([name, value]) => [name, plainValue(value)]));
}

export const UUID: RegExp = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const WORD = /^(?!true$|false$)[A-Za-z_][\w.-]*$/;

/** A row as people know it: the beginning of its uuid, which the commands accept, and its name. */
export function rowText(uuid: string, name: string | undefined): string {
  return name === undefined ? uuid.slice(0, 8) : `${uuid.slice(0, 8)} (${visibleLine(name)})`;
}

/** A value as `ovn-nbctl list` prints it, except that a reference to a row with a name is a {@link rowText}. */
export function listText(value: Value, names?: ReadonlyMap<string, string>): string {
  const text = elementTexts(value, names).join(", ");
  return value instanceof Map ? `{${text}}` : value === undefined || value instanceof Set ? `[${text}]` : text;
}

/** The atoms of a set or the pairs of a map, sorted. */
export function elementTexts(value: Value, names?: ReadonlyMap<string, string>): string[] {
  if (typeof value !== "object") return value === undefined ? [] : [atomText(value, names)];
  const keys = [...value.keys()].sort(compareAtoms);
  return keys.map((key) => atomText(key, names) + (value instanceof Map ? `=${atomText(value.get(key), names)}` : ""));
}

function atomText(atom: Atom, names?: ReadonlyMap<string, string>): string {
  if (typeof atom !== "string") return String(atom);
  if (UUID.test(atom)) return names?.has(atom) === true ? rowText(atom, names.get(atom)) : atom;
  return WORD.test(atom) ? atom : visibleLine(JSON.stringify(atom));
}
