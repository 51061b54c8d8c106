/**
 * Parses JSON with exact 64-bit integers. `JSON.parse` turns every number into a double, which rounds integers beyond
 * ±(2^53-1).
 */
import { OvsdbSyntaxError } from "../error/index.ts";
import { INT64_MAX, INT64_MIN, type Json, type JsonObject } from "./json.ts";

/**
 * Parses one JSON text in linear time. Integers outside ±(2^53-1) but within int64 become bigint; other numbers become
 * numbers. As in ovsdb-server's own parser, `-0` is 0, and these are errors: a number too big for a double, a string
 * with a NUL character or the first half of a surrogate pair alone, and nesting deeper than 1000.
 *
 * @throws OvsdbSyntaxError with the position of the first character that is wrong.
 */
export function parseJsonExact(text: string): Json {
  const parser = new ExactParser(text);
  return parser.document();
}

const NUMBER = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y;
const SPACE = /[ \t\n\r]*/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON forbids exactly these inside strings
const CONTROL = /[\u0000-\u001f]/;
/** What ovsdb-server refuses in a string. It accepts the second half of a surrogate pair alone. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: NUL is one of the two
const REFUSED = /\u0000|[\ud800-\udbff](?![\udc00-\udfff])/;
const INT64_DIGITS = 19;
/** Nested arrays and objects beyond this are refused; ovsdb-server's parser stops at 1000. */
const DEPTH_MAX = 1000;

class ExactParser {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  document(): Json {
    const value = this.#value();
    this.#skip();
    if (this.#at < this.#text.length) this.#fail("text after the end of the value");
    return value;
  }

  #value(): Json {
    this.#skip();
    const first = this.#text.charCodeAt(this.#at);
    if (first === 0x22) return this.#string();
    if (first === 0x7b) return this.#nested(() => this.#object());
    if (first === 0x5b) return this.#nested(() => this.#array());
    if (first === 0x2d || (first >= 0x30 && first <= 0x39)) return this.#number();
    for (const [word, value] of [
      ["true", true],
      ["false", false],
      ["null", null],
    ] as const) {
      if (this.#text.startsWith(word, this.#at)) {
        this.#at += word.length;
        return value;
      }
    }
    return this.#fail("expected a JSON value");
  }

  #nested<T>(parse: () => T): T {
    if (++this.#depth > DEPTH_MAX) this.#fail(`nested deeper than ${DEPTH_MAX}`);
    const value = parse();
    this.#depth--;
    return value;
  }

  #object(): JsonObject {
    const object: Record<string, Json> = {};
    this.#at++;
    this.#skip();
    if (this.#take("}")) return object;
    for (;;) {
      this.#skip();
      if (this.#text.charCodeAt(this.#at) !== 0x22) this.#fail("expected a member name");
      const name = this.#string();
      this.#skip();
      if (!this.#take(":")) this.#fail('expected ":"');
      const value = this.#value();
      // "__proto__" assigned plainly would set the prototype instead of a member.
      if (name === "__proto__")
        Object.defineProperty(object, name, { value, enumerable: true, configurable: true, writable: true });
      else object[name] = value;
      this.#skip();
      if (this.#take("}")) return object;
      if (!this.#take(",")) this.#fail('expected "," or "}"');
    }
  }

  #array(): Json[] {
    const array: Json[] = [];
    this.#at++;
    this.#skip();
    if (this.#take("]")) return array;
    for (;;) {
      array.push(this.#value());
      this.#skip();
      if (this.#take("]")) return array;
      if (!this.#take(",")) this.#fail('expected "," or "]"');
    }
  }

  #string(): string {
    const end = this.#stringEnd();
    const source = this.#text.slice(this.#at, end);
    if (CONTROL.test(source)) this.#fail("control character in a string");
    let string = source.slice(1, -1);
    if (string.includes("\\")) {
      try {
        string = JSON.parse(source) as string;
      } catch {
        this.#fail("bad escape in a string");
      }
    }
    if (REFUSED.test(string)) this.#fail("string with a NUL character or half a surrogate pair");
    this.#at = end;
    return string;
  }

  /** The position after the closing quote. A regular expression would overflow its stack on strings of 10 MB. */
  #stringEnd(): number {
    let searched = this.#at + 1;
    for (;;) {
      const quote = this.#text.indexOf('"', searched);
      if (quote === -1) this.#fail("unterminated string");
      let backslashes = 0;
      while (quote - backslashes > searched && this.#text.charCodeAt(quote - backslashes - 1) === 0x5c) backslashes++;
      searched = quote + 1;
      if (backslashes % 2 === 0) return searched;
    }
  }

  #number(): number | bigint {
    NUMBER.lastIndex = this.#at;
    const source = NUMBER.exec(this.#text)?.[0];
    if (source === undefined) return this.#fail("bad number");
    const number = Number(source);
    if (!Number.isFinite(number)) this.#fail("number outside the range of a double");
    this.#at = NUMBER.lastIndex;
    if (Number.isSafeInteger(number) && source.length < 16) return number + 0;
    return exactInteger(source) ?? number + 0;
  }

  #skip(): void {
    SPACE.lastIndex = this.#at;
    SPACE.test(this.#text);
    this.#at = SPACE.lastIndex;
  }

  #take(char: string): boolean {
    if (this.#text[this.#at] !== char) return false;
    this.#at++;
    return true;
  }

  #fail(reason: string): never {
    const around = JSON.stringify(this.#text.slice(this.#at, this.#at + 20));
    throw new OvsdbSyntaxError(`JSON text is not valid at character ${this.#at}: ${reason}, found ${around}`, {
      origin: "local",
    });
  }
}

/**
 * The integer that `source` (a JSON number) writes, if it is one within int64: `1.5e1` is 15, `0.5` is none. Only the
 * significant digits are converted, and only if there are at most 19, so the time is linear in the length of `source`.
 */
function exactInteger(source: string): number | bigint | undefined {
  const parts = /^(-?)([0-9]+)(?:\.([0-9]+))?(?:[eE]([+-]?[0-9]+))?$/.exec(source);
  if (parts === null) return undefined;
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = parts;
  const digits = whole + fraction;
  let end = digits.length;
  while (end > 0 && digits.charCodeAt(end - 1) === 0x30) end--;
  if (end === 0) return 0;
  let start = 0;
  while (digits.charCodeAt(start) === 0x30) start++;
  const zeros = digits.length - end - fraction.length + Number(exponent);
  if (zeros < 0 || end - start + zeros > INT64_DIGITS) return undefined;
  const integer = BigInt(sign + digits.slice(start, end) + "0".repeat(zeros));
  if (integer < INT64_MIN || integer > INT64_MAX) return undefined;
  return integer >= Number.MIN_SAFE_INTEGER && integer <= Number.MAX_SAFE_INTEGER ? Number(integer) : integer;
}
