import { runPaced } from "@ovnha/backup";
import { expect, test } from "vitest";
import { hashRows } from "../../src/execute/probe/edge/content.ts";

test("content is hashed row by row; the order of rows does not count, their values do", async () => {
  const [a, b] = [{ n: 1 }, { n: 2 }];
  expect([...hashRows({ T: { a, b } })]).toHaveLength(2);
  const hash = await runPaced(hashRows({ T: { a, b } }));
  expect(await runPaced(hashRows({ T: { b, a } }))).toEqual(hash);
  expect(await runPaced(hashRows({ T: { a: b, b: a } }))).not.toEqual(hash);
});
