/** The hashes that `createClusterFiles` returns, with and without worker threads. */
import { createHash, randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { THREAD_BYTES_MIN } from "../../../src/create/edge/sha256.ts";
import { DbFile } from "../../../src/file/edge/db-file.ts";
import { createClusterFiles } from "../../../src/index.ts";
import { fileBytes } from "../../support/memory-file.ts";

vi.mock("node:worker_threads", { spy: true });

const SCHEMA = { name: "Test", version: "1.0.0", tables: { Note: { columns: { text: { type: "string" } } } } };
const ROW_BYTES = 100_000;

test.each([
  { name: "small files", bytes: ROW_BYTES, isThreadRefused: false, inMainThread: 2 },
  { name: "large files", bytes: THREAD_BYTES_MIN, isThreadRefused: false, inMainThread: 0 },
  { name: "large files if a thread cannot start", bytes: THREAD_BYTES_MIN, isThreadRefused: true, inMainThread: 1 },
])("returns the SHA-256 of $name", async ({ bytes, isThreadRefused, inMainThread }) => {
  const directory = temporaryFolder();
  const pieces = vi.spyOn(DbFile.prototype, "pieces");
  onTestFinished(() => {
    pieces.mockRestore();
    removeFolder(directory);
  });
  const source = join(directory, "source.db");
  const rows = Array.from({ length: bytes / ROW_BYTES }, () => [randomUUID(), { text: "x".repeat(ROW_BYTES) }]);
  writeFileSync(source, fileBytes("JSON", [SCHEMA, { Note: Object.fromEntries(rows) }]));
  const paths = ["m1.db", "m2.db"].map((name) => join(directory, name));
  const members = paths.map((path) => ({ path, localAddress: `unix:${path}.raft`, serverId: randomUUID() }));
  if (isThreadRefused)
    vi.mocked(Worker).mockImplementationOnce(function refuse() {
      throw new Error("EAGAIN");
    });

  const { sha256 } = await createClusterFiles({ source, members, sha256: true });

  for (const path of paths)
    expect(sha256?.get(path)).toBe(createHash("sha256").update(readFileSync(path)).digest("hex"));
  expect(pieces).toHaveBeenCalledTimes(inMainThread);
});
