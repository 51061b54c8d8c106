/** A server can answer its first request before it has filled `_Server`. */

import { expect, test } from "vitest";
import { askServer } from "../../src/observe/edge/ask.ts";
import { selectServer } from "../../src/observe/server-row.ts";

const ROW = { name: "Lab", model: "standalone", connected: true, leader: true };
const answer = (...rows: object[]) => [{ rows }, { rows: [] }];
const sessionOf = (...answers: unknown[]) => ({ call: async () => answers.shift() }) as never;

test("only a second answer without the row shows that the server lacks the database", async () => {
  expect(await selectServer(sessionOf(answer(), answer(ROW)), "Lab", 1_000)).toMatchObject(ROW);
  expect(await selectServer(sessionOf(answer(), answer()), "Lab", 1_000)).toBeUndefined();
});

test("an observation asks again too", async () => {
  const answers = [answer(), answer(ROW)];
  const run = async () => ({ exitCode: 0, stdout: JSON.stringify(answers.shift()), stderr: "" });
  const target = { database: "Lab", remotes: ["unix:/db.sock"], runner: { name: "m1", run } };
  expect(await askServer(target as never, { timeoutMs: 1_000 })).toMatchObject({ ok: true, value: ROW });
});
