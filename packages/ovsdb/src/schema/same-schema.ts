/** Compares schemas in the form in which servers send them. */
import { type Json, stringifyJson } from "../wire/json.ts";
import { parseJsonExact } from "../wire/json-parse.ts";

/** Returns whether two texts are the same schema. A server writes it with or without its checksum, and with its keys in any order. */
export function sameSchema(a: string, b: string | undefined): boolean {
  if (a === b || b === undefined) return a === b;
  try {
    return canonical(withoutCksum(parseJsonExact(a))) === canonical(withoutCksum(parseJsonExact(b)));
  } catch {
    return false;
  }
}

function withoutCksum(schema: Json): Json {
  if (typeof schema !== "object" || schema === null || Array.isArray(schema)) return schema;
  const { cksum: _cksum, ...rest } = schema as Record<string, Json>;
  return rest;
}

function canonical(json: Json): string {
  if (Array.isArray(json)) return `[${json.map(canonical).join(",")}]`;
  if (typeof json !== "object" || json === null) return stringifyJson(json);
  const members = Object.entries(json).sort(([x], [y]) => (x < y ? -1 : 1));
  return `{${members.map(([name, value]) => `${name}:${canonical(value)}`).join(",")}}`;
}
