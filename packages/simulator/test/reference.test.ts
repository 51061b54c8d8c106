/** docs/library/simulator.md describes every verb in the words of its file. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Field } from "../src/scenario/fields.ts";
import { findVerb, VERB_NAMES } from "../src/verbs/table.ts";

test.each(VERB_NAMES)("the row of %s", (name) => {
  const { about, keys } = findVerb(name)!;
  const all = Object.entries(keys as Readonly<Record<string, Field<unknown>>>).map(
    ([property, { key }]) => key ?? property,
  );
  const others = all.filter((key) => key !== name).map((key) => `\`${key}\``);
  const reference = readFileSync(new URL("../../../docs/library/simulator.md", import.meta.url), "utf8");
  expect(reference.split("\n")).toContain(`| \`${name}\` | ${others.join(" ")} | ${about} |`);
});
