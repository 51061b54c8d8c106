/** Every export that docs/library/files.md names exists. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as core from "../src/core.ts";
import * as dbfile from "../src/index.ts";

const PAGE = readFileSync(new URL("../../../docs/library/files.md", import.meta.url), "utf8");

test("every export that is named is there", () => {
  const [, tables = ""] = /\n(\| reading[\s\S]*?)\n## /.exec(PAGE) ?? [];
  const named = [...tables.matchAll(/`([A-Za-z]+)(?:\([^`]*)?`/g)].map(([, name]) => name ?? "");
  const exported = named.filter((name) => Object.hasOwn(dbfile, name));
  expect(exported.length).toBeGreaterThan(14);
  const words = new Set(
    "index dateMs rowsInFile includeUncommitted untilBad asOvsdbTool schema transaction header log invalid damage ovsdbToolExit".split(
      " ",
    ),
  );
  expect(named.filter((name) => !Object.hasOwn({ ...core, ...dbfile }, name) && !words.has(name))).toEqual([]);
});
