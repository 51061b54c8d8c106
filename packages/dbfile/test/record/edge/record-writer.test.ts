/** Records of any length, written in pieces, are the records that formatRecord makes of the whole. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { placeNew } from "../../../src/file/edge/place.ts";
import { RecordWriter } from "../../../src/record/edge/record-writer.ts";
import { formatRecord } from "../../../src/record/record.ts";
import { sha1Hex } from "../../../src/file/edge/file.ts";

describe("RecordWriter", () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "ovnha-"));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  function* pieces(text: string, size: number): Generator<string> {
    for (let at = 0; at < text.length; at += size) yield text.slice(at, at + size);
  }

  // Longer than what is held in memory; the last body is moved, because its length gains a digit after the first write.
  test.each([0, 10, 70_000, 9_999_980, 10_000_100, 20_000_000, 100_000_100])(
    "a body of about %i bytes",
    async (length) => {
      const text = `{"ü":"${"x".repeat(length)}"}`;
      let sizeBytes = 0;
      const path = await placeNew(join(folder, `${length}`), async (file) => {
        const writer = new RecordWriter(file, "JSON");
        await writer.write('{"first":1}');
        await writer.write(pieces(text, 50_000));
        await writer.write('{"last":1}');
        sizeBytes = writer.sizeBytes;
      });
      const expected = Buffer.concat(
        ['{"first":1}', text, '{"last":1}'].map((body) => formatRecord("JSON", body, sha1Hex)),
      );
      const written = readFileSync(path);
      expect(sizeBytes).toBe(expected.length);
      expect(written.equals(expected)).toBe(true);
    },
  );
});
