/** Random texts for property tests. */
import * as fc from "fast-check";

const SURROGATES = { first: 0xd800, count: 0x800 };

const codePoint = fc
  .nat({ max: 0x10ffff - SURROGATES.count })
  .map((code) => String.fromCodePoint(code < SURROGATES.first ? code : code + SURROGATES.count));

/** Texts of any code points. The unit "binary" of fast-check gives the same, but first builds a map of all of them, and keeps it. */
export function anyText(maxLength = 10): fc.Arbitrary<string> {
  return fc.string({ unit: codePoint, maxLength });
}
