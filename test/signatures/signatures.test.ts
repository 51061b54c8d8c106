/** Ties the argument checks to the types. `npm run generate:signatures` writes each package's signatures.ts. */
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { ValueShape } from "../../packages/ovsdb/src/internal.ts";
import { expect, test } from "vitest";
import { allDescribed, described } from "./describe.ts";
import { findWideOptions } from "./own-calls.ts";
import { printSignatures } from "./print.ts";
import { PACKAGES } from "./program.ts";
import { RETURNS, SAFETY, STRICT, WRITERS } from "./rules.ts";

test.each([...described])("the signatures of %s match the types", (name, exports) => {
  const text = readFileSync(join(PACKAGES, name, "src/signatures.ts"), "utf8");
  expect(text, "run npm run generate:signatures").toBe(printSignatures(exports));
});

test("the rules name only calls and options that exist", () => {
  const namesIn = ({ options = {} }: ValueShape): string[] => [
    ...Object.keys(options),
    ...Object.values(options).flatMap(namesIn),
  ];
  const existing = allDescribed.flatMap(({ key, parameters }) => [
    key,
    ...parameters.flatMap(namesIn).map((name) => `${key}: ${name}`),
  ]);
  const safety = Object.entries(SAFETY).flatMap(([key, names]) => [key, ...names.map((name) => `${key}: ${name}`)]);
  expect(
    [...safety, ...Object.keys(RETURNS), ...STRICT, ...WRITERS].filter((name) => !existing.includes(name)),
  ).toEqual([]);
});

test("ovnha's own calls cannot cause a warning about an unknown option", () => {
  const places = findWideOptions().map(
    (node) => `${relative(PACKAGES, node.getSourceFile().fileName)}: ${node.getText()}`,
  );
  expect(places, "list the options, or wrap them in forwarded()").toEqual([]);
});
