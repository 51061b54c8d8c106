/** The webhook of the keeper against a receiver that fails. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { Outbox } from "../../src/keep/outbox.ts";
import { postTo } from "../../src/keep/post.ts";

test("events wait for a receiver that is down, the newest 20 arrive in order, and no secret is printed", async () => {
  let status = 503;
  const received: [unknown, string | undefined][] = [];
  await using server = createServer(async (request, response) => {
    const { number } = JSON.parse(await text(request));
    if (status === 200) received.push([number, request.headers.authorization]);
    response.writeHead(status, { connection: "close" }).end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const failures: string[] = [];
  const send = postTo(`http://me:secret@${host}/secret`, "webhook", {});
  const webhook = new Outbox<object>((failure) => failures.push(failure));

  for (let number = 0; number < 25; number++) webhook.add({ number });
  await webhook.flush(send);
  expect(failures).toEqual([expect.stringContaining(`${host} (HTTP status 503)`)]);
  expect(failures.join()).not.toContain("secret");

  status = 200;
  await webhook.flush(send);
  expect(received).toEqual(Array.from({ length: 20 }, (_, at) => [at + 5, `Basic ${btoa("me:secret")}`]));
});
