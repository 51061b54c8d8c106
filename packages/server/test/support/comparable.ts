/** Answers of two servers, without what may differ between them. */
import { type Json, type JsonObject, stringifyJson } from "@ovnha/client/core";
import { ovsHas } from "@ovnha/testkit/environment";
import type { Answer } from "./peer.ts";

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const text = stringifyJson;

/** Rows in one order, since the real server sends them in that of a hash; and random uuids as one word. */
export function ordered(json: Json): Json {
  if (typeof json === "string") return UUID.test(json) && !json.includes("0000000-0000-4000-8000-") ? "random" : json;
  // ovsdb-server prints the real -0, which it takes for 0.
  if (json === 0) return 0;
  if (Array.isArray(json)) {
    const all = (json as readonly Json[]).map(ordered);
    return (all[0] === "set" || all[0] === "map") && Array.isArray(all[1])
      ? [all[0], [...(all[1] as Json[])].sort((a, b) => (text(a) < text(b) ? -1 : 1))]
      : all;
  }
  if (typeof json !== "object" || json === null) return json;
  const members = Object.entries(json as Record<string, Json>).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    members.map(([name, value]) => {
      const all = ordered(value);
      return [name, name === "rows" ? [...(all as Json[])].sort((a, b) => (text(a) < text(b) ? -1 : 1)) : all];
    }),
  );
}

/** Returns a real server's answer in the words of the release that ours imitates. Since 4.0, one error names its table. */
export function asImitated(answer: Answer, operations: readonly JsonObject[]): Answer {
  if (!NAMES_TABLE || !Array.isArray(answer.result)) return answer;
  const result = (answer.result as readonly Json[]).map((each, at): Json => {
    const details = `${DUPLICATE} the "${operations[at]?.["table"]}" table or deleted from this table within the same transaction.`;
    if ((each as JsonObject | null)?.["details"] !== details) return each;
    return { ...(each as JsonObject), details: `${DUPLICATE} the table or deleted within the same transaction.` };
  });
  return { ...answer, result };
}

const NAMES_TABLE = ovsHas("4.0.0");
const DUPLICATE = "This UUID would duplicate a UUID already present within";

/** The errors that one of several columns can cause, and those that a mutation can cause in one of several rows. */
const OF_A_COLUMN = ["syntax error", "constraint violation", "unknown column", "ovsdb error"];
const OF_A_ROW = ["constraint violation", "domain error", "range error"];

/**
 * The real server looks at columns and rows in the order of a hash, so another one of several errors may be the first. Of such
 * errors only the tag is compared, and only its group if the order can change the tag too. The checks of a commit have a fixed order.
 */
export function comparable(answer: Answer, operations: readonly JsonObject[]): Json {
  if (answer.error !== undefined || !Array.isArray(answer.result)) return answer as Json;
  return (answer.result as readonly Json[]).map((result, at): Json => {
    const isError = typeof result === "object" && result !== null && "error" in result;
    if (!isError) return result;
    const error = (result as JsonObject)["error"] as string;
    if (at >= operations.length) return { error };
    const {
      row = {},
      mutations = [],
      where = [],
    } = operations[at] as { row?: JsonObject; mutations?: Json[]; where?: Json[][] };
    if (Object.keys(row).length > 1) return { error: OF_A_COLUMN.includes(error) ? "of a column" : error };
    if (mutations.length === 0) return result;
    const isOneRow = where.some((clause) => clause[0] === "_uuid" && clause[1] === "==");
    return { error: !isOneRow && OF_A_ROW.includes(error) ? "of a row" : error };
  });
}
