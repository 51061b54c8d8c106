/** Splits a match expression into tokens, and reads its constants. The syntax is that of `Logical_Flow.match` in ovn-sb(5). */
import { isMac, parseIp } from "../reconcile/addresses.ts";

export type Token = {
  /** An `invalid` token is one that OVN cannot read. The last token is always `end`. */
  readonly kind: "symbol" | "name" | "number" | "string" | "set" | "group" | "template" | "invalid" | "end";
  readonly text: string;
  /** The offset in the expression. */
  readonly start: number;
};

/** A number or an address. `bits` is the width that a field needs for it. */
export type Constant = {
  readonly form: "decimal" | "hexadecimal" | "IPv4" | "IPv6" | "MAC";
  readonly value: bigint;
  readonly bits: number;
  readonly isMasked: boolean;
};

const BLANK = /(?:[ \t\n\r\v\f]+|\/\/[^\n]*|\/\*[^\n]*?\*\/)*/y;
const LITERAL = String.raw`[a-zA-Z\d:]*(?:\.(?!\.)[a-zA-Z\d]*)*`;
const PATTERNS: readonly (readonly [Token["kind"], RegExp])[] = [
  ["number", new RegExp(String.raw`(?=\d|::|[a-fA-F][a-fA-F\d]*:)${LITERAL}(?:/${LITERAL})?`, "y")],
  ["name", /[a-zA-Z_][\w.]*/y],
  ["symbol", /[=!<>]=|&&|\|\||\.\.|[(){}[\]<>!,]/y],
  ["set", /\$[a-zA-Z_.][\w.]*/y],
  ["group", /@[a-zA-Z_.][\w.]*/y],
  ["template", /\^[a-zA-Z_.][\w.]*/y],
  ["string", /"[^"\\]*(?:\\.[^"\\]*)*"/sy],
  ["invalid", /\/\*.*|./suy],
];

export function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  let start = endOf(BLANK, text, 0);
  while (start < text.length) {
    for (const [kind, pattern] of PATTERNS) {
      const end = endOf(pattern, text, start);
      if (end === start) continue;
      tokens.push({ kind, text: text.slice(start, end), start });
      start = endOf(BLANK, text, end);
      break;
    }
  }
  tokens.push({ kind: "end", text: "", start: text.length });
  return tokens;
}

function endOf(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : start;
}

/** Returns the constant in a `number` token, or the reason why OVN cannot read it. */
export function readConstant(text: string): Constant | string {
  const [left = "", right] = text.split("/");
  const constant = readLiteral(left);
  if (typeof constant === "string" || right === undefined) return constant;
  if (right === "") return 'a prefix length or a mask must follow "/"; put a space before a comment';
  const mask = readLiteral(right);
  if (typeof mask === "string") return mask;
  const { form, value, bits } = constant;
  const masked = (ones: bigint): Constant => ({ form, value: value & ones, bits: widthOf(ones), isMasked: true });
  if (mask.form === form || (left === "0" && mask.form === "hexadecimal")) return masked(mask.value);
  if (mask.form !== "decimal" || (form !== "IPv4" && form !== "IPv6"))
    return `the mask ${right} is not in the form of the value; write both in ${form} form`;
  if (mask.value > bits) return `an ${form} prefix length is at most ${bits}, not ${right}`;
  return masked(((1n << mask.value) - 1n) << (BigInt(bits) - mask.value));
}

function readLiteral(text: string): Constant | string {
  if (/^\d+$/.test(text)) {
    if (/^0./.test(text)) return `${text} has a leading zero; write ${BigInt(text)}`;
    return readInteger("decimal", text, 64);
  }
  if (/^0x[\da-f]+$/i.test(text)) return readInteger("hexadecimal", text, 128);
  if (text.length === 17 && isMac(text)) {
    const value = text.split(":").reduce((sum, byte) => sum * 256 + (Number.parseInt(byte, 16) % 256), 0);
    return { form: "MAC", value: BigInt(value), bits: 48, isMasked: false };
  }
  const ip = parseIp(text);
  if (ip !== undefined) return { form: ip.bits === 32 ? "IPv4" : "IPv6", ...ip, isMasked: false };
  if (/^\d+:\d+$/.test(text)) return `${text} is not a number; write a range as LOW <= FIELD <= HIGH`;
  if (/^\w{1,2}(?::\w{1,2}){3,6}$/.test(text)) return `${text} is not a MAC address; write six pairs of hex digits`;
  if (text.includes(":")) return `${text} is not an IPv6 address, such as 2001:db8::1`;
  if (text.includes(".")) return `${text} is not an IPv4 address; write four numbers up to 255, without leading zeros`;
  return `${text} is not a number; write it in decimal, or in hexadecimal after 0x`;
}

function readInteger(form: Constant["form"], text: string, bitsMax: number): Constant | string {
  const value = BigInt(text);
  const bits = widthOf(value);
  return bits > bitsMax ? `a ${form} number has at most ${bitsMax} bits` : { form, value, bits, isMasked: false };
}

function widthOf(value: bigint): number {
  return value === 0n ? 0 : value.toString(2).length;
}

/** Returns whether a `string` token has only the escapes of JSON. OVN has no null character. */
export function hasValidEscapes(text: string): boolean {
  const escapes =
    /\\(?:["\\/bfnrt]|u[dD][89abAB]\p{AHex}{2}\\u[dD][c-fC-F]\p{AHex}{2}|u(?!0000|[dD][89abAB])\p{AHex}{4})/gu;
  return !text.replace(escapes, "").includes("\\");
}
