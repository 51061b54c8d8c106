import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { renameWithoutReplacing, replaceFile } from "../../../src/util/edge/files.ts";

test("replaceFile replaces the content and the mode, and leaves no draft", async () => {
  const directory = temporaryFolder();
  const path = join(directory, "file");
  writeFileSync(path, "old", { mode: 0o600 });
  await replaceFile(path, "new", { mode: 0o666, ignoresUmask: true });
  expect(readFileSync(path, "utf8")).toBe("new");
  expect(statSync(path).mode & 0o777).toBe(0o666);
  expect(readdirSync(directory)).toEqual(["file"]);
});

test("replaceFile removes its draft if the rename fails", async () => {
  const directory = temporaryFolder();
  mkdirSync(join(directory, "taken"));
  await expect(replaceFile(join(directory, "taken"), "new", { mode: 0o600 })).rejects.toMatchObject({ code: "EISDIR" });
  expect(readdirSync(directory)).toEqual(["taken"]);
});

test("renameWithoutReplacing keeps a file that has the name", async () => {
  const directory = temporaryFolder();
  writeFileSync(join(directory, "a"), "a");
  writeFileSync(join(directory, "b"), "b");
  const taken = renameWithoutReplacing(join(directory, "a"), join(directory, "b"));
  await expect(taken).rejects.toMatchObject({ code: "EEXIST" });
  expect(readFileSync(join(directory, "b"), "utf8")).toBe("b");
  await renameWithoutReplacing(join(directory, "a"), join(directory, "c"));
  expect(readdirSync(directory)).toEqual(["b", "c"]);
});
