import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { unixctl } from "../../src/control/edge/socket.ts";

test.each(["before the question was sent", "while the answer arrived"])("a pause %s does not count", async (when) => {
  const [path, timeoutMs] = [join(temporaryFolder(), "ctl"), 1_000];
  const pause = (): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, timeoutMs + 50);
  const server = createServer((socket) =>
    socket.once("data", (request) => {
      socket.end(JSON.stringify({ id: JSON.parse(String(request)).id, result: "here\n", error: null }));
      if (when.startsWith("while")) pause();
    }),
  );
  await once(server.listen(path), "listening");
  onTestFinished(() => void server.close());
  const answer = unixctl(path, { timeoutMs }).call("version");
  if (when.startsWith("before")) pause();
  expect(await answer).toBe("here");
});
