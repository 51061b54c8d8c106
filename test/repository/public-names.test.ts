/** What users can import: each name has one meaning, and every function has a doc comment. */
import type { Declaration } from "typescript";
import { expect, test } from "vitest";
import { ts } from "./compiler.ts";
import { readExports } from "./entries.ts";

/** The client names one error after the server's text "cluster error". The Raft library declares the other two types itself. */
const SHARED = new Set(["ClusterError", "Json", "Uuid"]);

const exported = readExports();

function placeOf(declaration: Declaration): string {
  const source = declaration.getSourceFile();
  return `${source.fileName}:${source.getLineAndCharacterOfPosition(declaration.getStart()).line + 1}`;
}

test("no name has two meanings", () => {
  const twice = [...Map.groupBy(exported, ({ name }) => name)].flatMap(([name, found]) => {
    const places = new Set(found.map(({ declarations }) => placeOf(declarations[0]!)));
    return SHARED.has(name) || places.size === 1 ? [] : [`${name}: ${[...places].join(", ")}`];
  });
  expect(twice.join("\n")).toBe("");
});

test("every exported function has a doc comment", () => {
  const bare = exported.flatMap(({ name, declarations }) => {
    const functions = declarations.filter(isFunction);
    const [first] = functions;
    return first === undefined || functions.some(hasComment) ? [] : [`${name} ${placeOf(first)}`];
  });
  expect([...new Set(bare)].join("\n")).toBe("");
});

function isFunction(declaration: Declaration): boolean {
  if (ts.isFunctionDeclaration(declaration)) return true;
  const value = ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  return value !== undefined && (ts.isArrowFunction(value) || ts.isFunctionExpression(value));
}

function hasComment(declaration: Declaration): boolean {
  const statement = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  const { text } = declaration.getSourceFile();
  return ts.getLeadingCommentRanges(text, statement.pos)?.some(({ pos }) => text.startsWith("/**", pos)) === true;
}
