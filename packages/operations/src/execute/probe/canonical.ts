/** Writes content as a text that does not depend on its order, as the input of a hash. */

type Json = unknown;

/** Returns the same text for equal content. Sets, maps and objects have no order (RFC 7047 §5.1). */
export function canonical(json: Json): string {
  if (Array.isArray(json)) {
    const [kind, items] = json as Json[];
    if ((kind === "set" || kind === "map") && Array.isArray(items) && json.length === 2) {
      const sorted = items.map(canonical).sort();
      // A set of one is written as the atom itself.
      if (kind === "set" && sorted.length === 1) return sorted[0] ?? "";
      return `["${kind}",[${sorted.join(",")}]]`;
    }
    return `[${json.map(canonical).join(",")}]`;
  }
  if (typeof json === "object" && json !== null) {
    const members = Object.entries(json).sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0));
    return `{${members.map(([name, value]) => `${JSON.stringify(name)}:${canonical(value)}`).join(",")}}`;
  }
  if (typeof json === "bigint") return String(json);
  return JSON.stringify(json) ?? "null";
}
