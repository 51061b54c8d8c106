/** docs/library/files.md names every function that exists. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as exported from "../src/index.ts";

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
const page = read("../../../docs/library/files.md");

test("the page names every function that users call", () => {
  const users = Object.keys(exported).filter((name) => name !== "BackupError");
  const words = new Set(page.match(/\w+/g));
  expect(users.filter((name) => !words.has(name))).toEqual([]);
});

test("the page of ovsdbTool has every method", () => {
  const methods = Object.keys(exported.ovsdbTool()).filter((name) => name !== "engine");
  expect(methods.filter((name) => !page.includes(`\`${name}(`))).toEqual([]);
});
