/** JSON text as ovsdb-server prints it into its errors: members sorted by their bytes, reals with 15 digits. */
import { compareAtoms, type Json } from "@ovnha/client/core";
import { atomText } from "@ovnha/client/internal";

/** @param json must not have cycles; its depth is limited by the parser of requests. */
export function sortedJson(json: Json): string {
  if (json === null || typeof json === "boolean" || typeof json === "string") return JSON.stringify(json);
  if (typeof json === "bigint" || Number.isSafeInteger(json)) return String(json);
  if (typeof json === "number")
    return Number.isInteger(json) && Math.abs(json) < 2 ** 63 ? String(BigInt(json)) : atomText("real", json);
  if (Array.isArray(json)) return `[${(json as readonly Json[]).map(sortedJson).join(",")}]`;
  const object = json as { readonly [name: string]: Json };
  const names = Object.keys(object).sort(compareAtoms);
  return `{${names.map((name) => `${JSON.stringify(name)}:${sortedJson(object[name] as Json)}`).join(",")}}`;
}
