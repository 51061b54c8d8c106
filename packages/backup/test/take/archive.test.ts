/** A backup set as a stream: it is whole, or it is refused. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough, Readable, Writable } from "node:stream";
import { type OvsdbServer, SCHEMAS, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { chooseBackups, type DatabaseSource, takeArchive, verifyBackup } from "../../src/index.ts";
import { receiveArchive } from "../../src/archive/edge/archive.ts";
import { tarHeader } from "../../src/archive/tar.ts";

const folder = temporaryFolder();
const scratch = temporaryFolder();
let servers: OvsdbServer[];
let databases: DatabaseSource[];
let whole: Buffer;

/** Collects what is written. `before` may fail a write, which it is told the end of. */
function sink(before?: (bytes: number) => Error | undefined): Writable & { bytes(): Buffer } {
  const pieces: Buffer[] = [];
  const bytes = (): Buffer => Buffer.concat(pieces);
  const write = (piece: Buffer, _encoding: string, done: (error?: Error) => void): void => {
    const error = before?.(bytes().length + piece.length);
    if (error === undefined) pieces.push(piece);
    setImmediate(done, error);
  };
  return Object.assign(new Writable({ write }), { bytes });
}

beforeAll(async () => {
  servers = await Promise.all(
    [SCHEMAS.northbound, SCHEMAS.southbound].map((schema) => startStandalone({ schemas: [schema] })),
  );
  databases = ["OVN_Northbound", "OVN_Southbound"].map((database, at) => ({ database, remote: servers[at]?.unix }));
  const output = sink();
  await takeArchive(output, { databases, gzip: true });
  whole = output.bytes();
});
afterAll(() => Promise.all(servers.map((server) => server[Symbol.asyncDispose]())));
beforeEach(() => void vi.stubEnv("TMPDIR", scratch));
afterEach(() => {
  vi.unstubAllEnvs();
  expect(readdirSync(scratch)).toEqual([]);
});

test("tar unpacks it, and it is verified with its manifests, packed or not", async () => {
  const [path, unpacked] = [join(folder, "whole.tar"), join(folder, "unpacked")];
  await receiveArchive(Readable.from([whole]), path);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  execFileSync("sh", ["-c", 'mkdir "$2" && tar -xf "$1" -C "$2"', "sh", path, unpacked]);
  for (const place of [path, unpacked]) {
    const reports = await Promise.all((await chooseBackups([place])).paths.map((each) => verifyBackup(each)));
    expect(reports).toMatchObject([0, 1].map(() => ({ ok: true, problems: [] })));
  }
  await expect(receiveArchive(Readable.from([whole]), path)).rejects.toMatchObject({ code: "EXISTS" });
  expect(statSync(path).size).toBe(whole.length);
});

test("a stream that is cut at any byte is refused, and leaves no file", async () => {
  let count = 0;
  const refused = async (length: number): Promise<void> => {
    const path = join(folder, `cut-${count++}.tar`);
    await expect(receiveArchive(Readable.from([whole.subarray(0, length)]), path)).rejects.toMatchObject({
      code: "DAMAGED",
    });
    expect(existsSync(path)).toBe(false);
  };
  // Entries begin and end at multiples of 512, and 0 is the empty stream.
  for (let length = 0; length < whole.length; length += 512) await refused(length);
  for (const lost of [1, 511, 513, 1_023, 1_025]) await refused(whole.length - lost);
  await fc.assert(fc.property(fc.noBias(fc.nat(whole.length - 1)), refused), { numRuns: sampleSize(800) });
});

test("a failed backup writes nothing", async () => {
  const output = sink();
  const failing = [...databases, { database: "Other", remote: `unix:${folder}/none` }];
  await expect(takeArchive(output, { databases: failing })).rejects.toMatchObject({ code: "NO_SOURCE" });
  expect(output.bytes()).toHaveLength(0);
});

test("a backup that does not verify writes nothing", async () => {
  const output = sink();
  const onProgress = ({ phase }: { phase: string }): void => {
    const [own = ""] = readdirSync(scratch);
    expect(statSync(join(scratch, own)).mode & 0o777).toBe(0o700);
    if (phase === "done")
      for (const name of readdirSync(join(scratch, own))) writeFileSync(join(scratch, own, name), "x", { flag: "a" });
  };
  await expect(takeArchive(output, { databases: databases.slice(0, 1), onProgress })).rejects.toMatchObject({
    code: "DAMAGED",
  });
  expect(output.bytes()).toHaveLength(0);
});

test("a failure of the very last write is a failure", async () => {
  const output = sink((bytes) => (bytes > whole.length - 1_024 ? new Error("no space") : undefined));
  await expect(takeArchive(output, { databases, gzip: true })).rejects.toMatchObject({ code: "IO" });
  expect(output.bytes()).toHaveLength(whole.length - 1_024);
});

test("a stream that stands still is canceled, in both directions", async () => {
  const [writing, reading] = [new AbortController(), new AbortController()];
  const stuck = new Writable({ write: () => writing.abort() });
  await expect(takeArchive(stuck, { databases, signal: writing.signal })).rejects.toMatchObject({ code: "ABORTED" });
  const [input, path] = [new PassThrough(), join(folder, "canceled.tar")];
  input.write(whole, () => reading.abort());
  await expect(receiveArchive(input, path, { signal: reading.signal })).rejects.toMatchObject({ code: "ABORTED" });
  expect(existsSync(path)).toBe(false);
});

test("tar reads the size of an entry of 8 GiB and more", () => {
  const input = tarHeader("large.db", 2 ** 33 + 5, 0);
  expect(execFileSync("sh", ["-c", "tar -tvf - 2>/dev/null || true"], { input, encoding: "utf8" })).toContain(
    "8589934597",
  );
  expect(() => tarHeader("x".repeat(101), 0, 0)).toThrow("too long");
});
