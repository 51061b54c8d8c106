/** Files as people store them. The real programs make them, and the printed commands are run. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as zlib from "node:zlib";
import { temporaryFolder } from "@ovnha/testkit";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DbFile } from "../../src/file/edge/db-file.ts";
import { DbFileError, inspect, openDbFile, rank } from "../../src/index.ts";
import { CLUSTER, STANDALONE } from "../support/samples.ts";

const has = (programs: string): boolean =>
  programs.split(" ").every((program) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0);

function shell(folder: string, command: string): void {
  const { status, stderr } = spawnSync("sh", ["-c", command], { cwd: folder, encoding: "utf8" });
  expect(status, `${command}: ${stderr}`).toBe(0);
}

/** Returns the path of what a command writes to `out`. It finds a standalone file in `db`, and a member's in `member`. */
function made(command: string): string {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "db"), STANDALONE);
  writeFileSync(join(folder, "member"), CLUSTER);
  shell(folder, command);
  return join(folder, "out");
}

function written(bytes: Uint8Array | string): string {
  const path = join(temporaryFolder(), "it's a backup");
  writeFileSync(path, bytes);
  return path;
}

async function contentOf(path: string): Promise<Buffer> {
  using file = await openDbFile(path);
  const pieces: Uint8Array[] = [];
  for await (const piece of file.pieces()) pieces.push(piece);
  return Buffer.concat(pieces);
}

const errorOf = (path: string): Promise<DbFileError> =>
  contentOf(path).then(
    () => expect.unreachable(`${path} was opened`),
    (error: DbFileError) => error,
  );

const LONG = `${"d".repeat(90)}/${"e".repeat(90)}`;
const inLongFolder = (format: string): string =>
  `mkdir -p ${LONG}; mv db ${LONG}; tar --format=${format} -cf out ${LONG}`;

describe("forms that are opened", () => {
  for (const [programs, command, entry] of [
    ["gzip", "gzip <db >out", ""],
    ["gzip", "(head -c 99 db | gzip; tail -c +100 db | gzip) | gzip >out", ""],
    ["tar", "echo notes >notes; ln -s db link; tar -cf out notes link ./db", "/db"],
    ["tar gzip", "head -c 900000 /dev/urandom | gzip >logs.gz; gzip db; tar -czf out logs.gz db.gz", "/db.gz"],
    ["tar", inLongFolder("gnu"), `/${LONG}/db`],
    ["tar", inLongFolder("pax"), `/${LONG}/db`],
    ["tar", `mkdir -p a/${"b".repeat(99)}; mv db a/b*; tar --format=ustar -cf out a`, `/a/${"b".repeat(99)}/db`],
    ["tar", "mkdir in; cd in; tar -cPf ../out ../db", "/__/db"],
    ["tar", "mv db new; mv member db; tar -cf out db; mv new db; tar -rf out db", "/db"],
    ["zip", "zip -q out.zip db; mv out.zip out", "/db"],
    ["zip", "zip -q -0 -fz out.zip db; mv out.zip out", "/db"],
    ["zip tar", "tar -cf all db; zip -q - all | cat >out", "/all/db"],
  ] as const)
    test.skipIf(!has(programs))(command.replaceAll(LONG, "LONG").slice(0, 80), async () => {
      const path = made(command);
      const stored = readFileSync(path);
      expect(await DbFile.find(path)).toMatchObject([{ path: path + entry, format: "standalone", database: "Zoo" }]);
      for (const name of [path, path + entry]) expect(await contentOf(name)).toEqual(Buffer.from(STANDALONE));
      expect(readFileSync(path).equals(stored)).toBe(true);
    });

  test("brotli, which has no signature", async () => {
    const path = written(zlib.brotliCompressSync(STANDALONE));
    expect(await inspect(path)).toMatchObject({ path, packing: ["brotli"], damage: undefined });
  });

  test("zstd", async () => {
    expect(await contentOf(written(zlib.zstdCompressSync(STANDALONE)))).toEqual(Buffer.from(STANDALONE));
  });

  describe("zstd in several frames", () => {
    const first = zlib.zstdCompressSync(STANDALONE.subarray(0, 100));
    const second = zlib.zstdCompressSync(STANDALONE.subarray(100));

    test("is read to its end, also with the skippable frames of pzstd", async () => {
      const skippable = Buffer.from("502a4d180400000000000000", "hex");
      expect(await contentOf(written(Buffer.concat([first, second])))).toEqual(Buffer.from(STANDALONE));
      const parallel = Buffer.concat([skippable, first, skippable, second]);
      expect(await contentOf(written(parallel))).toEqual(Buffer.from(STANDALONE));
    });

    test("is refused if the header of a later frame is damaged", async () => {
      const damaged = Buffer.concat([first, Buffer.alloc(4), second.subarray(4)]);
      await expect(contentOf(written(damaged))).rejects.toThrow("unreadable data after a zstd frame");
    });
  });

  test("of several databases, none is chosen; each has the time of its entry, and can be ranked", async () => {
    const path = made("touch -t 202001020304 member; tar -czf out db member");
    expect(await errorOf(path)).toMatchObject({ code: "ARGUMENT", message: expect.stringContaining(`${path}/member`) });
    expect(await errorOf(`${path}/none`)).toMatchObject({ code: "NOT_FOUND" });
    expect(new Date((await inspect(`${path}/member`)).modifiedMs).getFullYear()).toBe(2020);
    const [packed, plain] = await Promise.all([`${path}/member`, join(path, "../member")].map((one) => rank([one])));
    expect(JSON.stringify(packed).replaceAll("/out/", "/")).toBe(JSON.stringify(plain));
  });
});

describe("forms that are named with the command that unpacks them", () => {
  const toCrLf = "awk '{ printf \"%s\\r\\n\", $0 }' db";
  for (const [programs, command, name] of [
    ["xz", "xz <db >out", "xz"],
    ["xz tar", 'xz db; mv db.xz "it\'s"; tar -czf out "it\'s"', "xz"],
    ["bzip2 tar", "tar -cf - db | bzip2 >out", "bzip2"],
    ["lz4", "lz4 -q <db >out", "lz4"],
    ["zip", "zip -q - db | gzip >out", "zip archive within"],
    ["zip unzip", "zip -q -Z bzip2 - db >out", "method 12"],
    ["base64", "gzip <db | base64 >out", "base64"],
    ["awk", `${toCrLf} >out`, "CRLF"],
    ["awk", `${toCrLf} | gzip >out`, "CRLF"],
    ["iconv", `${toCrLf} | iconv -f UTF-8 -t UTF-16 >out`, "UTF-16"],
    ["tail", "(printf '\\357\\273\\277'; cat db) >out", "byte order mark"],
    ["tail", `(echo 'Defaulted container "ovn-central" out of: ovn-central'; ${toCrLf}) >out`, "Defaulted container"],
    ["tail", "(echo Warning: old; gzip <db) >out", "text before"],
  ] as const)
    test.skipIf(!has(programs))(command, async () => {
      const path = made(command);
      const error = await errorOf(path);
      expect(error).toMatchObject({ code: "FORMAT", found: "unopened", message: expect.stringContaining(name) });
      expect(await DbFile.find(path)).toMatchObject([{ problem: error.message, isDamaged: false }]);
      const folder = temporaryFolder();
      shell(folder, error.command ?? "false");
      expect(await contentOf(join(folder, readdirSync(folder)[0] ?? ""))).toEqual(Buffer.from(STANDALONE));
    });

  test.each([
    ["7z\xbc\xaf\x27\x1c\0\x04", "7z x "],
    ["\x8c\x0d\x04\x09\x03\x02", "gpg --decrypt < "],
    ["\x85\x01\x8c\x03\x11", "gpg --decrypt < "],
    ["age-encryption.org/v1\n", "age --decrypt "],
  ])("%j", async (beginning, command) => {
    expect((await errorOf(written(Buffer.from(beginning, "latin1")))).command).toContain(command);
  });
});

test.each([
  ["", "is empty"],
  ["Logical_Switch table\n_uuid name\n", "ovsdb-client dump"],
  ['{"caption":"Logical_Switch table","data":[]}', "ovsdb-client dump"],
  ['{"name":"A","tables":{"T":{"columns":{}}}}', "is a schema"],
  ['{\n  "format": "ovnha-verified"}', "is JSON"],
  ["error: unable to upgrade connection\n", "unable to upgrade connection"],
])("%j is not a database, and is not called damaged", async (text, what) => {
  const path = written(text);
  expect(await errorOf(path)).toMatchObject({ code: "FORMAT", found: "other", message: expect.stringContaining(what) });
  expect(await DbFile.find(path)).toEqual([]);
});

describe("damage and limits", () => {
  test("a destroyed beginning is damage, and not text that could be cut off", async () => {
    for (const bytes of [Buffer.from(STANDALONE).fill("x", 0, 3), Buffer.from(STANDALONE).fill(0, 0, 100)])
      expect(await errorOf(written(bytes))).toMatchObject({ found: "damaged", command: undefined });
  });

  test("an archive that is cut off is damaged, and an entry before the cut can be named", async () => {
    const path = made("head -c 99999 /dev/zero >last; tar -cf - db last | head -c 50000 >out");
    expect(await errorOf(path)).toMatchObject({ code: "DAMAGED" });
    expect(await DbFile.find(path)).toMatchObject([
      { path: `${path}/db` },
      { isDamaged: true },
      { path, isDamaged: true },
    ]);
    expect(await contentOf(`${path}/db`)).toEqual(Buffer.from(STANDALONE));
  });

  test("an erased header does not pass for the end of an archive", async () => {
    const bytes = readFileSync(made("tar -cf out db member"));
    const second = 512 + Math.ceil(STANDALONE.length / 512) * 512;
    expect(await errorOf(written(bytes.fill(0, second, second + 512)))).toMatchObject({ code: "DAMAGED" });
  });

  test.skipIf(!has("zip"))("any changed byte of an archive gives an answer or a DbFileError", async () => {
    const archives = ["tar -cf out db", "tar -czf out db", "zip -q -fz o.zip db; mv o.zip out"].map((command) =>
      readFileSync(made(command)),
    );
    const path = written("");
    await fc.assert(
      fc.property(
        fc.constantFrom(...archives),
        fc.integer({ min: -250, max: 600 }),
        fc.nat(255),
        async (good, at, byte) => {
          const bytes = Buffer.from(good);
          bytes[(at + good.length) % good.length] = byte;
          writeFileSync(path, bytes);
          await contentOf(path).catch((error: unknown) => expect(error).toBeInstanceOf(DbFileError));
        },
      ),
      { numRuns: 150, seed: 7 },
    );
  });

  test("size and nesting are limited, and nothing stays in the temporary folder", async () => {
    const scratch = join(temporaryFolder(), "scratch");
    mkdirSync(scratch);
    const bomb = written(zlib.gzipSync(Buffer.concat([STANDALONE, Buffer.alloc(5_000_000)])));
    await expect(openDbFile(bomb, { scratch, bytesMax: 1_000_000 })).rejects.toMatchObject({ code: "LIMIT" });
    await expect(openDbFile(bomb, { scratch, signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "ABORTED" });
    await expect(openDbFile(bomb, { scratch: join(scratch, "none") })).rejects.toMatchObject({
      code: "IO",
      message: expect.stringContaining("TMPDIR"),
    });
    await expect(openDbFile(bomb, { unpack: false })).rejects.toMatchObject({ code: "FORMAT" });
    using _open = await openDbFile(bomb, { scratch });
    expect(readdirSync(scratch)).toEqual([]);
    const nested = Array.from({ length: 20 }).reduce<Uint8Array>((bytes) => zlib.gzipSync(bytes), STANDALONE);
    expect(await errorOf(written(nested))).toMatchObject({ code: "LIMIT" });
  });
});
