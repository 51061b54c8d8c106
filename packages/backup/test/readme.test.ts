/** docs/library/backup.md lists every function that exists, and nothing else. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as deprecated from "../src/deprecated.ts";
import * as exported from "../src/index.ts";

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
const page = read("../../../docs/library/backup.md");

test("the page lists every function that users call, and no other", () => {
  const section = page.slice(page.indexOf("## Functions"), page.indexOf("## Errors"));
  const listed = ["takeBackup", ...[...section.matchAll(/^\| `(\w+)\(/gm)].map(([, name = ""]) => name)];
  const forOtherPackages = ["Host", "digestFile", "fromDbFile", "ioError", "runPaced"];
  const users = Object.keys(exported).filter(
    (name) => name !== "BackupError" && !(name in deprecated) && !forOtherPackages.includes(name),
  );
  expect(listed.toSorted()).toEqual(users.toSorted());
});

test("the page of ovsdbTool has every method", () => {
  const toolPage = read("../../../docs/library/ovsdb-tool.md");
  const methods = Object.keys(exported.ovsdbTool()).filter((name) => name !== "engine");
  expect(methods.filter((name) => !toolPage.includes(`\`${name}(`))).toEqual([]);
});
