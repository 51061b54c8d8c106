/** Files that a crash, a failing disk or an attacker can leave instead of a database file or a backup. */
import { createHash } from "node:crypto";
import { linkSync, mkdirSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { runCommand } from "./processes.ts";

export type HostileFile = { readonly name: string; readonly path: string };

/** Returns one record with a correct hash and any body. */
export function databaseRecord(magic: string, body: string): Buffer {
  const bytes = Buffer.from(`${body}\n`);
  const sha1 = createHash("sha1").update(bytes).digest("hex");
  return Buffer.concat([Buffer.from(`OVSDB ${magic} ${bytes.length} ${sha1}\n`), bytes]);
}

/** Bodies that try to exhaust the memory, the stack or the time of a reader. */
const BODIES: { readonly [name: string]: (size: number) => string } = {
  "deep arrays": (size) => `{"T":${"[".repeat(size / 5)}${"]".repeat(size / 5)}}`,
  "deep objects": (size) => `${'{"a":'.repeat(size / 5)}1${"}".repeat(size / 5)}`,
  "an integer of very many digits": (size) =>
    `{"T":{"a0000000-0000-4000-8000-000000000001":{"n":${"9".repeat(size)}}}}`,
  "very many decimals": (size) => `{"T":{"a0000000-0000-4000-8000-000000000001":{"r":0.${"0".repeat(size)}1}}}`,
  "a huge exponent": () => '{"T":{"a0000000-0000-4000-8000-000000000001":{"r":1e999999999}}}',
  "many empty objects": (size) => `{"T":[${"{},".repeat(size / 10)}{}]}`,
  "many tables": () => `{${Array.from({ length: 70_000 }, (_none, table) => `"t${table}":{}`).join()}}`,
  "one row again and again": (size) =>
    `{"T":{${'"a0000000-0000-4000-8000-000000000001":{},'.repeat(size / 100)}"x":{}}}`,
  "a prototype": () => '{"__proto__":{"x":1},"T":{"__proto__":{}},"constructor":{"prototype":{}}}',
  "half a surrogate pair": () => '{"T":{"a0000000-0000-4000-8000-000000000001":{"s":"\\ud800"}},"_comment":"\\u0000"}',
  nothing: () => "",
  "white space": () => " ".repeat(100_000),
};

/**
 * Creates one file of each kind in `folder`. `sample`: a valid database file, which some of the files start with.
 * `size`: about the bytes of a huge record.
 */
export async function makeHostileFiles(folder: string, sample: Buffer, size = 1_000_000): Promise<HostileFile[]> {
  mkdirSync(folder, { recursive: true });
  const made: HostileFile[] = [];
  const at = (name: string): string => {
    const path = join(folder, `${made.length}.db`);
    made.push({ name, path });
    return path;
  };
  const magic = sample.toString("latin1", 6, sample.indexOf(0x20, 6));
  const write = (name: string, ...parts: readonly (Buffer | string)[]): void =>
    writeFileSync(at(name), Buffer.concat(parts.map((part) => Buffer.from(part))));
  for (const [name, body] of Object.entries(BODIES)) {
    write(`first record: ${name}`, databaseRecord(magic, body(size)));
    write(`second record: ${name}`, sample, databaseRecord(magic, body(size)));
  }
  write("an empty file");
  write("another kind of file", "SQLite format 3\0", Buffer.alloc(10_000));
  write("another magic", databaseRecord("RAFT", "{}"));
  write("a giant length", sample, `OVSDB ${magic} 9007199254740991 ${"0".repeat(40)}\n{}\n`);
  write("a length beyond all numbers", sample, `OVSDB ${magic} ${"9".repeat(60)} ${"0".repeat(40)}\n`);
  write("every record twice", sample, sample);
  write("bytes of a letter that begins records", sample, "OVSDB X", Buffer.alloc(3_000_000, "OV"));
  write("a compressed bomb", ...Array<Buffer>(50).fill(gzipSync(Buffer.alloc(1_000_000))));
  const sparse = at("a sparse file of a terabyte");
  writeFileSync(sparse, sample);
  truncateSync(sparse, 2 ** 40);
  mkdirSync(at("a folder"));
  symlinkSync("/dev/zero", at("a link to an endless device"));
  symlinkSync(join(folder, "nowhere"), at("a link to nothing"));
  const loop = at("a link to itself");
  symlinkSync(loop, loop);
  linkSync(made[0]?.path ?? "", at("a hard link"));
  await runCommand("mkfifo", [at("a pipe that nothing writes to")]);
  return made;
}

/** Returns copies of a file with random damage: truncated, with flipped bits, with repeated and missing pieces. */
export function damagedBytes(sample: Buffer): fc.Arbitrary<Buffer> {
  const place = fc.nat({ max: sample.length });
  const change: fc.Arbitrary<(bytes: Buffer) => Buffer> = fc.oneof(
    place.map((end) => (bytes: Buffer) => bytes.subarray(0, end)),
    fc.tuple(place, fc.nat({ max: 7 })).map(([at, bit]) => (bytes: Buffer) => {
      const copy = Buffer.from(bytes);
      if (at < copy.length) copy[at] = (copy[at] as number) ^ (1 << bit);
      return copy;
    }),
    fc.tuple(place, place).map(
      ([from, to]) =>
        (bytes: Buffer) =>
          Buffer.concat([bytes.subarray(0, to), bytes.subarray(from)]),
    ),
    fc.tuple(place, fc.uint8Array({ maxLength: 200 })).map(
      ([at, noise]) =>
        (bytes: Buffer) =>
          Buffer.concat([bytes.subarray(0, at), noise, bytes.subarray(at)]),
    ),
    fc.tuple(place, fc.nat({ max: 5_000 })).map(
      ([at, length]) =>
        (bytes: Buffer) =>
          Buffer.from(bytes).fill(0, Math.min(at, bytes.length), Math.min(at + length, bytes.length)),
    ),
  );
  return fc
    .array(change, { minLength: 1, maxLength: 4 })
    .map((changes) => changes.reduce((bytes, apply) => apply(bytes), sample));
}
