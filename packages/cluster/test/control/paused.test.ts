import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { unixctl } from "../../src/control/edge/socket.ts";

test("an answer counts that arrived while this process was paused", async () => {
  const [path, timeoutMs] = [join(temporaryFolder(), "ctl"), 5_000];
  const server = createServer((socket) =>
    socket.once("data", (request) => {
      socket.end(JSON.stringify({ id: JSON.parse(String(request)).id, result: "here\n", error: null }));
      vi.advanceTimersByTime(timeoutMs);
    }),
  );
  await once(server.listen(path), "listening");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
  });
  expect(await unixctl(path, { timeoutMs }).call("version")).toBe("here");
});
