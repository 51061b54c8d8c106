/**
 * Names inside texts, which the server does not know to be references. A mention is a sign and a name: `$` for an
 * address set, `@` for a port group, `"` for a port, and `%` for a meter.
 */
import type { Shape } from "./shape.ts";
import type { TextEntry } from "./tables.ts";

/** The address sets that ovn-northd makes in the Southbound database, besides those of port groups. */
export const RESERVED_SET: RegExp = /^(?:svc_monitor_mac|_rtr_lb_\d+_ip[46])$/;

/** Returns the width of the addresses in a {@link RESERVED_SET}, if it is known. */
export function widthOfReservedSet(name: string): number | undefined {
  return name === "svc_monitor_mac" ? 48 : undefined;
}

const NONE: readonly string[] = [];
const IN_MATCH = /[$@][\w.]+|"(?:[^"\\]|\\.)*"/g;

/** Returns the mentions in a row of the database, or in a desired row. */
export function mentionsOf(
  { entry: { mentions } }: { readonly entry: TextEntry },
  row: Readonly<Record<string, unknown>>,
): readonly string[] {
  let found = NONE;
  for (const [sign, column, key] of mentions ?? []) {
    let value = row[column];
    if (key !== undefined) value = value instanceof Map ? value.get(key) : Object(value)[key];
    if (value === undefined || value === "") continue;
    const texts = value instanceof Set || value instanceof Map ? [...value.values()] : [value];
    const names = sign === "match" ? (String(value).match(IN_MATCH) ?? []) : texts.map((text) => sign + text);
    found = found.concat(sign === "match" ? names.map((name) => name.replace(/"$/, "")) : names);
  }
  return found;
}

/** Returns the mentions that mean the row with this name. */
export function namesOf({ name: table, entry }: Pick<Shape, "name" | "entry">, name: string): readonly string[] {
  if (entry.isPort) return [`"${name}`];
  if (table === "Port_Group") return [`@${name}`, `$${name}_ip4`, `$${name}_ip6`];
  if (table === "Address_Set") return [`$${name}`];
  return table === "Meter" ? [`%${name}`] : NONE;
}
