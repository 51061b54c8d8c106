/** The operation lock on a server that has just started, and answers the first request of a client before it has filled `_Server`. */
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { FrameReader } from "@ovnha/client/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { acquireOperationLock } from "../../src/execute/lock/edge/lock.ts";

const ROWS = ["A", "B"].map((name, index) => ({ name, sid: ["uuid", `00000000-0000-4000-8000-00000000000${index}`] }));

/** Returns two remotes of one server, which grants the lock once. */
async function startingServer() {
  const dir = temporaryFolder();
  onTestFinished(() => removeFolder(dir));
  let locks = 0;
  const answer = ({ method, params }: Record<string, unknown>, isFirst: boolean) => {
    if (method === "lock") return { locked: ++locks === 1 };
    return method === "transact" ? [{ rows: (params as unknown[])[0] === "_Server" && !isFirst ? ROWS : [] }] : {};
  };
  const listen = async (path: string) => {
    const server = createServer((socket) => {
      const reader = new FrameReader();
      let requests = 0;
      socket.on("error", () => {});
      socket.on("data", (chunk: Buffer) => {
        reader.push(chunk);
        for (let frame = reader.next(); frame !== undefined; frame = reader.next())
          socket.write(JSON.stringify({ id: frame["id"], result: answer(frame, ++requests === 1), error: null }));
      });
    });
    onTestFinished(() => void server.close());
    await once(server.listen(path), "listening");
    return `unix:${path}`;
  };
  return Promise.all([listen(join(dir, "a.sock")), listen(join(dir, "b.sock"))]);
}

test("the operation lock does not take itself for another operation at the second address of the server", async () => {
  const [one, other] = await startingServer();
  await using lock = await acquireOperationLock({ remotes: { A: [one], B: [other] } });
  expect([lock.isHeld, lock.granted.length]).toEqual([true, 1]);
});
