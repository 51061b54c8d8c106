/** Reads the parts of a value that this client has encoded. */
import type { Json } from "../wire/json.ts";

/** Returns the elements of a set, or the pairs of a map. The wire writes a set of one as its bare element. */
export function membersOf(json: Json): readonly Json[] {
  return Array.isArray(json) && (json[0] === "set" || json[0] === "map") ? (json[1] as readonly Json[]) : [json];
}

/** Returns a string or uuid as a row has it. For a row that the transaction inserts, it returns the name, which equals no uuid. */
export function textOf(atom: Json): string {
  return (Array.isArray(atom) ? atom[1] : atom) as string;
}
