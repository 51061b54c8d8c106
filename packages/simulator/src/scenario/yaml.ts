/** Reads scenarios in YAML or JSON. Problems are reported with their line and column. */
import { findInScalar, findNul } from "@ovnha/client/util/stray-characters";
import { withUnixLines } from "@ovnha/client/util/text";
import { type Document, isCollection, isNode, isPair, isScalar, Lexer, LineCounter, parseDocument, visit } from "yaml";
import { ScenarioError } from "./error.ts";
import type { Path } from "./fields.ts";
import { examine, problemText } from "./file.ts";
import type { Scenario } from "./scenario.ts";

const TEXT_MAX = 1 << 18;
/** Tokens of YAML. A step has about 25, and the parser needs some 100 ms for all of them. */
const TOKENS_MAX = 50_000;
const PROBLEMS_MAX = 20;

/**
 * Parses a scenario in YAML or JSON. `file` is named in errors. Throws `ScenarioError` with every problem, one per line;
 * its `line` and `column` are those of the first one.
 */
export function parseScenario(text: string, file?: string): Scenario {
  refuseLong(text, file);
  const lines = new LineCounter();
  const { document, problem } = read(withUnixLines(text.replace(/^\uFEFF/, "")), lines);
  if (problem !== undefined) {
    const { line, col } = lines.linePos(problem.at);
    throw new ScenarioError(problem.what, { file, line, column: col });
  }
  if (document.contents === null)
    throw new ScenarioError("the file is empty; a scenario needs at least version: 1, a name and a schedule", {
      file,
      line: 1,
      column: 1,
    });
  const { scenario, problems } = examine(plainValue(document, file));
  if (scenario !== undefined && problems.length === 0) {
    const lineOf = (i: number): number => placeOf(document, lines, ["schedule", i]).line;
    return { ...scenario, steps: scenario.steps.map((step, i) => ({ ...step, line: lineOf(i) })) };
  }
  const placed = problems
    .slice(0, PROBLEMS_MAX)
    .map((each) => ({ ...placeOf(document, lines, each.path), text: problemText(each) }))
    .sort((a, b) => a.line - b.line || a.column - b.column);
  const [first, ...more] = placed;
  const others = more.map((each) => `${file ?? "scenario"}:${each.line}:${each.column}: ${each.text}`);
  throw new ScenarioError([first?.text, ...others].join("\n"), {
    file,
    line: first?.line ?? 1,
    column: first?.column ?? 1,
  });
}

type Problem = { readonly what: string; readonly at: number };

function read(
  text: string,
  lines: LineCounter,
): { readonly document: Document; readonly problem: Problem | undefined } {
  // The library's own check for repeated keys compares each key with all before it, and its errors quote the text.
  const document = parseDocument(text, { lineCounter: lines, uniqueKeys: false, prettyErrors: false });
  const strays = [findNul(text)];
  visit(document, { Scalar: (_, scalar) => void strays.push(findInScalar(text, scalar)) });
  const stray = strays.find((found) => found !== undefined);
  if (stray !== undefined) return { document, problem: { what: stray.text, at: stray.offset } };
  const [bad] = document.errors;
  return { document, problem: bad === undefined ? repeatedKey(document) : { what: bad.message, at: bad.pos[0] } };
}

function refuseLong(text: string, file: string | undefined): void {
  const refuse = (count: number, most: number, what: string): void => {
    if (count > most) throw new ScenarioError(`${file ?? "the scenario"} has more than ${most} ${what}; shorten it`);
  };
  refuse(text.length, TEXT_MAX, "characters");
  let tokens = 0;
  for (const _ of new Lexer().lex(text)) refuse(++tokens, TOKENS_MAX, "YAML tokens");
}

function repeatedKey(document: Document): Problem | undefined {
  let found: Problem | undefined;
  visit(document, {
    Map(_, map) {
      const keys = new Set<unknown>();
      for (const { key } of map.items) {
        const value = isScalar(key) ? key.value : key;
        if (keys.has(value)) {
          found = { what: `the key "${value}" appears twice; remove one`, at: (isNode(key) ? key.range?.[0] : 0) ?? 0 };
          return visit.BREAK;
        }
        keys.add(value);
      }
      return undefined;
    },
  });
  return found;
}

/** Fails for aliases that refer to nothing, or expand to too much. */
function plainValue(document: Document, file: string | undefined): unknown {
  try {
    return document.toJS({ maxAliasCount: 100 });
  } catch (error) {
    throw new ScenarioError(error instanceof Error ? error.message : String(error), { file, line: 1, column: 1 });
  }
}

/** The place of a value in the text, or of the innermost value around it. */
function placeOf(document: Document, lines: LineCounter, path: Path): { line: number; column: number } {
  for (let length = path.length; length >= 0; length--) {
    const node = length === 0 ? document.contents : document.getIn(path.slice(0, length), true);
    const start = keyStart(document, path.slice(0, length)) ?? (isNode(node) ? node.range?.[0] : undefined);
    if (start === undefined) continue;
    const { line, col } = lines.linePos(start);
    return { line, column: col };
  }
  return { line: 1, column: 1 };
}

function keyStart(document: Document, path: Path): number | undefined {
  const last = path.at(-1);
  if (typeof last !== "string") return undefined;
  const parent = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  if (!isCollection(parent)) return undefined;
  for (const item of parent.items)
    if (isPair(item) && isScalar(item.key) && item.key.value === last) return item.key.range?.[0];
  return undefined;
}
