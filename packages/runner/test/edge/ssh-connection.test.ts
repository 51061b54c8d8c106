/** How many commands a host gets at once. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SshConnection } from "../../src/edge/ssh-connection.ts";
import type { RunResult } from "../../src/types.ts";

const DONE: RunResult = { exitCode: 0, signal: undefined, stdout: "", stderr: "", durationMs: 0 };

/** Begins 20 commands that end when the test says so. `begun` has the socket folder of each that runs at once. */
function begin(connection: SshConnection): { begun: (string | undefined)[]; end: () => Promise<unknown> } {
  const begun: (string | undefined)[] = [];
  let release = (): void => {};
  const released = new Promise<RunResult>((resolve) => {
    release = () => resolve(DONE);
  });
  const run = (sockets: string | undefined): Promise<RunResult> => {
    begun.push(sockets);
    return released;
  };
  const all = Promise.all(Array.from({ length: 20 }, () => connection.use(run)));
  return {
    begun: [...begun],
    end: () => {
      release();
      return all;
    },
  };
}

test("one command logs in, and then nine run at a time", async () => {
  const connection = new SshConnection();
  const first = begin(connection);
  expect(first.begun).toHaveLength(1);
  writeFileSync(join(first.begun[0] ?? "", "socket"), "");
  expect(await first.end()).toHaveLength(20);
  const second = begin(connection);
  expect(second.begun).toHaveLength(9);
  await second.end();
});

test("after a login has failed, commands do not wait for each other's", async () => {
  const connection = new SshConnection();
  await begin(connection).end();
  const again = begin(connection);
  expect(again.begun).toHaveLength(9);
  await again.end();
});
