import { wrongValues } from "@ovnha/testkit/faults";
import { FAULTY_DATABASE, startFaultyServer } from "@ovnha/testkit/faulty-server";
import { expect, test } from "vitest";
import { askServer } from "../../src/observe/edge/ask.ts";

test("a wrong value anywhere in the answer of _Server is an answer or a reported error, never an exception", async () => {
  const codes = new Set<string>();
  for (const lie of wrongValues.filter(({ about }) => about === "_Server")) {
    await using server = await startFaultyServer([lie]);
    const target = { database: FAULTY_DATABASE, remotes: [server.remote] };
    const answer = await askServer(target as unknown as Parameters<typeof askServer>[0], { timeoutMs: 200 });
    codes.add(answer.ok ? "ok" : answer.error.code);
    if (answer.ok && answer.value !== undefined) expect(typeof answer.value.name).toBe("string");
  }
  expect([...codes]).toEqual(expect.arrayContaining(["ok", "PROTOCOL"]));
});

test("the time in which this process could not run does not count against the server", async () => {
  await using server = await startFaultyServer([]);
  const target = { database: FAULTY_DATABASE, remotes: [server.remote] };
  const asked = askServer(target as unknown as Parameters<typeof askServer>[0], { timeoutMs: 1_000 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_100);
  expect(await asked).toMatchObject({ ok: true });
});
