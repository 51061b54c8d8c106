/** Guesses what the author of a faulty match meant. */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { FIELDS } from "./fields.ts";
import type { Token } from "./tokens.ts";

/** The names that other packet filters have for a field. */
const SYNONYMS: readonly (readonly [RegExp, string])[] = [
  [/^ipv([46])/, "ip$1"],
  [/^icmpv([46])/, "icmp$1"],
  [/^(?:ip\.|nw_)(src|dst)$/, "ip4.$1"],
  [/^icmp[._](type|code)$/, "icmp4.$1"],
  [/^ip[46]\.(proto|ttl|dscp|ecn|frag)$/, "ip.$1"],
  [/^(?:dl_|mac\.|ether\.)/, "eth."],
  [/\.(?:d|dst_?)?port$|\.dest(?:ination)?$|\.daddr$/, ".dst"],
  [/\.(?:s|src_?)port$|\.source$|\.saddr$/, ".src"],
  [/\.protocol$/, ".proto"],
];

const WORDS: ReadonlyMap<string, string> = new Map(
  Object.entries({ and: "&&", or: "||", not: "!", in: "==", eq: "==", true: "1", any: "1", all: "1", false: "0" }),
);

const QUOTES = "write a port name in straight double quotes";
const RANGE = "write a range as LOW <= FIELD <= HIGH";
const SYMBOLS: ReadonlyMap<string, string> = new Map([
  ["=", 'write "==" to compare, or one of != < <= > >='],
  ["&", 'write "&&"'],
  ["|", 'write "||"'],
  ["-", RANGE],
  ["..", RANGE],
  ["[", "write a set in braces, such as {80, 443}"],
  [",", "write a set in braces, such as {80, 443}, and join conditions with &&"],
  [":", "compare a port separately, such as tcp.dst == 80"],
  [";", "remove it"],
  ["/", "write a prefix length directly after its address"],
  ["*", "write a network with a prefix length, such as 10.0.0.0/8"],
  ["#", "write a comment as /* … */"],
  ['"', "add the closing quote"],
  ["'", QUOTES],
  ["“", QUOTES],
  ["”", QUOTES],
  ["$", 'write an address set as $name, where the name begins with a letter or "_"'],
  ["@", 'write a port group as @name, where the name begins with a letter or "_"'],
]);

/** Returns the advice for a token that cannot be where it is. */
export function hintForToken({ kind, text }: Token): string | undefined {
  if (text.startsWith("/*")) return "close the comment with */ on the same line";
  const word = kind === "name" ? WORDS.get(text.toLowerCase()) : undefined;
  if (word !== undefined) return `write "${word}"`;
  const code = (text.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  const isForeign = kind === "invalid" && /[^ -~]/.test(text);
  return SYMBOLS.get(text) ?? (isForeign ? `replace the character U+${code}` : undefined);
}

/** Returns the advice for a name that is not a field. */
export function hintForField(token: Token): string {
  const name = SYNONYMS.reduce((text, [other, own]) => text.replace(other, own), token.text.toLowerCase());
  const field = FIELDS.has(name) ? name : nearestWord(name, [...FIELDS.keys(), "is_chassis_resident"]);
  return hintForToken(token) ?? (field === undefined ? "ovn-sb(5) lists the fields" : `did you mean ${field}?`);
}

/** Returns the advice for a reference such as `$web`, given all references that exist. */
export function hintForReference(text: string, references: readonly string[]): string {
  const [sign, name] = [text.charAt(0), text.slice(1)];
  if (sign === "$" && references.includes(`@${name}`))
    return `write $${name}_ip4 or $${name}_ip6 for the addresses of the port group`;
  if (sign === "@" && references.includes(`$${name}`)) return `write $${name} for the address set`;
  const nearest = nearestWord(
    text,
    references.filter((other) => other.startsWith(sign)),
  );
  return nearest === undefined ? "create it first, or in the same transaction" : `did you mean ${nearest}?`;
}

/** Puts a fault and its correction each on an indented line of its own. */
export function asLines(reason: string): string {
  return `\n  ${reason.replaceAll("; ", ";\n  ")}`;
}
