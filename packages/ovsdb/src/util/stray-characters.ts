/** Finds characters that a wrong encoding or a word processor has left in a document, and that would change a value unnoticed. */

/** `text` names the cause and the remedy. */
export type StrayCharacter = { readonly offset: number; readonly text: string };

/** A key or a value, as the `yaml` package reports it. */
type YamlScalar = { readonly type?: string | undefined; readonly range?: readonly number[] | null | undefined };

type Rule = readonly [pattern: RegExp, text: string];

const NUL: Rule = [
  /\0/,
  "found a NUL character, so the file is binary, or UTF-16 without a byte order mark; check the path, or save the file as UTF-8",
];
const UNDECODED: Rule = [/\uFFFD/, "found bytes that are not valid UTF-8; save the file as UTF-8"];
const WIDE_SPACE = "[\\u00A0\\u2000-\\u200A\\u202F\\u205F\\u3000]";

/** Inside straight quotes, these characters are part of the value. So is a no-break space between two words. */
const OUTSIDE_QUOTES: readonly Rule[] = [
  [
    new RegExp(`(?<![\\p{L}\\p{N}])${WIDE_SPACE}|${WIDE_SPACE}(?![\\p{L}\\p{N}])`, "u"),
    "found a no-break or wide space; replace it with a plain space",
  ],
  [/[\u200B\u2060\uFEFF]/, "found an invisible character (U+200B, U+2060 or U+FEFF); remove it, or retype the line"],
  [/^[“„”‘‚’](?:[^“”‘’]*|.*[“”‘’])$/s, "found typographic quotes; replace them with straight quotes"],
  [/^```/, "found a Markdown code fence; remove the line"],
];

/** Returns the first NUL character of a text. It affects the whole file, so check it before any syntax. */
export function findNul(text: string): StrayCharacter | undefined {
  return find(text, 0, [NUL]);
}

/** Returns the first character that shows a wrong encoding, for formats without comments. */
export function findUndecoded(text: string): StrayCharacter | undefined {
  return find(text, 0, [NUL, UNDECODED]);
}

/** Returns a stray character in one key or value of a YAML document. Comments may contain anything. */
export function findInScalar(source: string, { type, range }: YamlScalar): StrayCharacter | undefined {
  const [start = 0, end = 0] = range ?? [];
  return find(source.slice(start, end), start, type === "PLAIN" ? [UNDECODED, ...OUTSIDE_QUOTES] : [UNDECODED]);
}

/** Returns `line N: CAUSE; REMEDY`. */
export function describeStray(source: string, { offset, text }: StrayCharacter): string {
  return `line ${source.slice(0, offset).split("\n").length}: ${text}`;
}

function find(part: string, start: number, rules: readonly Rule[]): StrayCharacter | undefined {
  for (const [pattern, text] of rules) {
    const index = part.search(pattern);
    if (index !== -1) return { offset: start + index, text };
  }
  return undefined;
}
