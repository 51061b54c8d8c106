/** Errors of the file system name a path that the user knows, and the cause. */
import { localRunner } from "@ovnha/runner";
import { expect, test } from "vitest";
import { readRemoteCatalogue } from "../../src/remote/edge/catalogue.ts";
import { ioError } from "../../src/store/edge/io-error.ts";
import { partialName } from "../../src/store/names.ts";

test.each([
  ["EROFS", "read-only file system"],
  ["ENOSPC", "no space left on device"],
  ["EACCES", "permission denied"],
])("%s at an unfinished file names its directory", (code, text) => {
  const path = `/backups/${partialName("nb.db", "0123abcd")}`;
  const cause = Object.assign(new Error(`${code}: ${text}, open '${path}'`), { code, syscall: "open" });
  const { message } = ioError(cause, path) as Error;
  expect(message).toContain(`cannot write to /backups: ${text}`);
  expect(message).not.toContain("partial");
});

test.each([
  [`${import.meta.dirname}/missing`, "does not exist"],
  [import.meta.filename, "is not a directory"],
])("the catalogue of a path that is no directory says why", async (path, cause) => {
  await expect(readRemoteCatalogue(localRunner(), path, undefined, undefined)).rejects.toThrow(`${path} ${cause}`);
});
