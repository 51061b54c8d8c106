/** Column values as `ovsdb-tool show-log` prints them. */
import {
  type Atom,
  type ColumnCodec,
  columnKind,
  compareAtoms,
  type Json,
  OvsdbError,
  stringifyJson,
  type Value,
} from "@ovnha/client/core";
import { atomText } from "@ovnha/client/internal";

/**
 * Returns the value in the syntax of ovs-vsctl(8), or as JSON if the schema does not allow it. That also happens in intact files,
 * because the difference between two sets can exceed the column's size limit.
 */
export function columnText(codec: ColumnCodec | undefined, json: Json): string {
  if (codec === undefined) return stringifyJson(json);
  let value: Value;
  try {
    value = codec.decode(json);
    // Only encoding checks the constraints.
    codec.encode(value);
  } catch (error) {
    if (error instanceof OvsdbError) return stringifyJson(json);
    throw error;
  }
  const { type } = codec.column;
  const keyText = (key: Atom): string => atomText(type.key.type, key);
  const valueType = type.value?.type;
  if (valueType !== undefined) {
    const pairs = [...(value as ReadonlyMap<Atom, Atom>)].sort(([a], [b]) => compareAtoms(a, b));
    const text = pairs.map(([key, atom]) => `${keyText(key)}=${atomText(valueType, atom)}`).join(", ");
    return type.max === 1 && pairs.length === 1 ? text : `{${text}}`;
  }
  if (columnKind(type) === "set")
    return `[${[...(value as ReadonlySet<Atom>)].sort(compareAtoms).map(keyText).join(", ")}]`;
  return value === undefined ? "[]" : keyText(value as Atom);
}
