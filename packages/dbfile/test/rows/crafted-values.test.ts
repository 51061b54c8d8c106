/** Values that no server writes must not pass because a fast path copies bytes, or applies a difference as a client does. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { compact, history } from "../../src/index.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { row } from "../support/samples.ts";

const columns = {
  status: { type: "string", ephemeral: true },
  size: { type: { key: { type: "integer", maxInteger: 10 } } },
};
const SCHEMA = { name: "Zoo", version: "1.0.0", tables: { Cage: { isRoot: true, columns } } };
const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

test("compact leaves an ephemeral value out", async () => {
  const [source, target] = [join(folder, "source.db"), join(folder, "target.db")];
  writeFileSync(source, fileBytes("JSON", [SCHEMA, { Cage: { [row("1")]: { status: "open", size: 1 } } }]));
  await compact({ source, target });
  expect(readFileSync(target, "utf8")).toContain(`"${row("1")}":{"size":1}`);
});

test("history refuses a difference that is out of range", async () => {
  const changes = [1, 99].map((size) => ({ Cage: { [row("1")]: { size } }, _is_diff: true }));
  const found = history(dbFile(fileBytes("JSON", [SCHEMA, ...changes])), { table: "Cage", uuid: row("1") });
  expect((await found.next()).value).toMatchObject({ kind: "insert" });
  await expect(found.next()).rejects.toMatchObject({ code: "BAD_TRANSACTION" });
});
