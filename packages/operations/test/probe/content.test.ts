import { expect, test } from "vitest";
import { RowHashes } from "../../src/execute/probe/edge/content.ts";

function hashOf(rows: Record<string, unknown>): object {
  const hashes = new RowHashes();
  for (const [uuid, row] of Object.entries(rows)) hashes.add("T", uuid, row);
  return hashes.result();
}

test("content is hashed row by row; the order of rows does not count, their values do", () => {
  const [a, b] = [{ n: 1 }, { n: 2n ** 60n }];
  expect(hashOf({ b, a })).toEqual(hashOf({ a, b }));
  expect(hashOf({ a: b, b: a })).not.toEqual(hashOf({ a, b }));
});
