/** The YAML of a site file: its content, its mistakes of syntax, and the place of each value. */
import { findInScalar, findNul } from "@ovnha/client/util/stray-characters";
import { withUnixLines } from "@ovnha/client/util/text";
import { isMap, isNode, isScalar, LineCounter, type ParsedNode, parseDocument, visit, type YAMLError } from "yaml";
import type { KeyPath } from "./mistakes.ts";

/** A sentence about an offset in the text. */
export type Remark = { readonly offset: number; readonly text: string };

export type SiteDocument = {
  /** Undefined if there are remarks. */
  readonly content: unknown;
  readonly remarks: readonly Remark[];
  /** Returns the offset of a value or of one of its keys. A missing value has that of the nearest value around it. */
  offsetOf(path: KeyPath, key?: string): number;
  /** Returns `LINE:COLUMN`. */
  placeAt(offset: number): string;
};

/** The parser compares each key with all before it, which takes minutes for a map with very many keys. */
const COMPARISONS_MAX = 1_000_000;

/** Ansible and PyYAML write these tags. Unlike `!vault` or `!env`, they do not stand for another value. */
const PLAIN_TAG = /^(?:!unsafe|!!python\/(?:unicode|str|tuple))$/;

const ADVICE: Readonly<Partial<Record<YAMLError["code"], string>>> = {
  TAB_AS_INDENT: "indent with spaces",
  DUPLICATE_KEY: "remove the duplicate key",
  MULTIPLE_DOCS: "describe only one site per file",
  TAG_RESOLVE_FAILED: "remove the tag, or put the value in quotes",
  BAD_DQ_ESCAPE: "write the value in single quotes",
  MISSING_CHAR: "check the quotes, brackets and indentation here",
};

export function readDocument(given: string): SiteDocument {
  const source = withUnixLines(given.replace(/^\uFEFF/, ""));
  const lines = new LineCounter();
  const remarks: Remark[] = [];
  let comparisons = 0;
  const uniqueKeys = (a: ParsedNode, b: ParsedNode): boolean => {
    if (++comparisons <= COMPARISONS_MAX) return a === b || (isScalar(a) && isScalar(b) && a.value === b.value);
    throw new RangeError("a map has too many keys");
  };
  const placeAt = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${line}:${col}`;
  };
  try {
    const options = { uniqueKeys, lineCounter: lines, prettyErrors: false, merge: true, logLevel: "error" } as const;
    const document = parseDocument(source, options);
    const strays = [findNul(source)];
    visit(document, { Scalar: (_, scalar) => void strays.push(findInScalar(source, scalar)) });
    const stray = strays.find((found) => found !== undefined);
    // The parser's errors would only be consequences.
    if (stray !== undefined) return { content: undefined, remarks: [stray], offsetOf: () => 0, placeAt };
    const tags = document.warnings.filter(
      ({ code, pos }) => code === "TAG_RESOLVE_FAILED" && !PLAIN_TAG.test(source.slice(...pos)),
    );
    // After a broken bracket or indent, the parser's further errors are about lines that are right.
    const isLocal = ({ code }: YAMLError): boolean => code === "DUPLICATE_KEY" || code === "BAD_DQ_ESCAPE";
    const broken = document.errors.findIndex((error) => !isLocal(error));
    const errors = broken === -1 ? document.errors : document.errors.slice(0, broken + 1);
    remarks.push(...[...errors, ...tags].map((error) => remarkOf(error, source)));
    const anchors = new Set<string | undefined>();
    visit(document, {
      Value: (_, { anchor }) => void anchors.add(anchor),
      Alias: (_, { source: name, range }) => {
        const text = `the alias *${name} is not defined; define &${name} before it, or put the value in quotes`;
        if (!anchors.has(name)) remarks.push({ offset: range?.[0] ?? 0, text });
      },
      Pair: (_, { key }) => {
        // The schema would drop this key without a word.
        if (isScalar(key) && key.value === "__proto__")
          remarks.push({ offset: key.range?.[0] ?? 0, text: "__proto__ cannot be a key; remove it" });
      },
    });
    const offsetOf = (path: KeyPath, key?: string): number => {
      const node = document.getIn(path, true);
      const named = isMap(node) && node.items.find((pair) => isScalar(pair.key) && String(pair.key.value) === key);
      const found = named ? named.key : node;
      if (isNode(found) && found.range) return found.range[0];
      return path.length === 0 ? 0 : offsetOf(path.slice(0, -1), String(path.at(-1)));
    };
    const content: unknown = remarks.length === 0 ? document.toJS({ maxAliasCount: 100 }) : undefined;
    return { content, remarks, offsetOf, placeAt };
  } catch (error) {
    // The library throws for aliases that expand to too much, for a merge of what is not a map, and for very deep nesting.
    const text = `${(error as Error).message}; write the file with plain keys, lists and values`;
    return { content: undefined, remarks: [{ offset: 0, text }], offsetOf: () => 0, placeAt: () => "1:1" };
  }
}

function remarkOf({ code, message, pos: [offset] }: YAMLError, source: string): Remark {
  const [line = ""] = source.slice(source.lastIndexOf("\n", offset - 1) + 1).split("\n", 1);
  const hasBareAddress = /[{[].*\s(tcp|ssl):\[/.test(line.slice(0, 1_000));
  const advice =
    ADVICE[code] === undefined || code === "MISSING_CHAR"
      ? hasBareAddress && "inside { } or [ ], put an address with brackets in quotes"
      : undefined;
  const cause = code === "MULTIPLE_DOCS" ? "a second YAML document begins here" : message;
  const usual = "check the indentation, and quote any value that contains : # { or [";
  return { offset, text: `${cause}; ${advice || ADVICE[code] || usual}` };
}
