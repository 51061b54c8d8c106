/** The faults with which the test kit's server attacks clients, sent by a client: the server goes on serving the others. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Json, parseJsonExact, stringifyJson } from "@ovnha/client/core";
import { anyFaults, wrongValuesIn } from "@ovnha/testkit/faults";
import { type Fault, faultySender } from "@ovnha/testkit/faulty-server";
import { temporaryFolder } from "@ovnha/testkit/processes";
import type { RawJson } from "@ovnha/testkit/raw-client";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { startServer } from "../src/index.ts";
import { REQUEST_BYTES_MAX } from "../src/limits.ts";
import { LAB_JSON } from "./support/lab.ts";
import { RawClient } from "./support/raw.ts";

const ZERO = "00000000-0000-0000-0000-000000000000";
const where = [["name", "==", "a"]];
const requests = { Switch: [{ columns: ["name"], where, select: { initial: true } }] };
const PARAMS: Readonly<Record<string, readonly RawJson[]>> = {
  set_db_change_aware: [true],
  get_schema: ["Lab"],
  monitor_cond: ["Lab", "two", { Port: {} }],
  monitor_cond_since: ["Lab", "three", requests, ZERO],
  lock: ["job"],
  transact: [
    "Lab",
    { op: "delete", table: "Switch", where: [] },
    { op: "insert", table: "Port", row: { tag: 1 }, "uuid-name": "p" },
    { op: "insert", table: "Switch", row: { name: "a", ids: ["map", [["k", "v"]]] } },
    { op: "mutate", table: "Switch", where, mutations: [["ports", "insert", ["named-uuid", "p"]]] },
    { op: "wait", table: "Switch", where: [], columns: ["name"], until: "==", rows: [{ name: "a" }], timeout: 0 },
    { op: "comment", comment: "c" },
  ],
  monitor_cond_change: ["three", "four", { Switch: [{ where: [false] }] }],
  monitor_cancel: ["two"],
  unlock: ["job"],
  echo: [],
};
const DIALOGUE = Object.entries(PARAMS).map(([method, params], id) => [method, { id, method, params }] as const);
/** JSON.parse accepts these strings, and the parser of Open vSwitch does not. */
const wrongRequests = DIALOGUE.flatMap(([method, request]) => wrongValuesIn(method, request, "\0", "\ud800"));

async function attack(remote: string, faults: readonly Fault[]): Promise<void> {
  using client = new RawClient(remote);
  const send = faultySender(client.socket, faults);
  for (const [method, request] of DIALOGUE) send(method, request);
  client.socket.resume().end();
  await client.closed;
}

async function withServer(work: (remote: string) => Promise<void>): Promise<void> {
  const folder = temporaryFolder();
  const file = join(folder, "lab.db");
  {
    await using server = await startServer({ schema: LAB_JSON, file, listen: `punix:${folder}/db.sock` });
    using witness = new RawClient(server.remote);
    await witness.call("monitor_cond", "Lab", "all", { Switch: {}, Port: {} });
    await work(server.remote);
    const id = witness.send("steal", "job");
    let message: Json | undefined;
    do message = parseJsonExact(stringifyJson((await witness.next()) ?? { id }));
    while ((message as { id: Json }).id !== id);
    expect(message).toMatchObject({ result: { locked: true } });
  }
  await using _again = await startServer({ file, listen: [] });
}

test("every wrong value in every request", () =>
  withServer(async (remote) => {
    using client = new RawClient(remote);
    client.socket.resume();
    // A wrong envelope ends the connection, so those need one each.
    const isInParams = ({ effect }: Fault): boolean =>
      effect.kind === "value" && effect.path[0] === 2 && effect.path.length > 1;
    for (const fault of wrongRequests.filter((each) => each.about === "transact" && !isInParams(each)))
      await attack(remote, [fault]);
    // The short test puts every third wrong value at each place, and others at the next place.
    const stride = sampleSize(1, 3);
    for (const fault of wrongRequests.filter(isInParams).filter((_fault, at) => at % stride === 0)) {
      const send = faultySender(client.socket, [fault]);
      for (const [method, request] of DIALOGUE) send(method, request);
      send("", { id: "cancel", method: "monitor_cancel", params: ["four"] });
    }
    client.socket.end();
    await client.closed;
    expect(client.socket.errored).toBeNull();
  }));

test("texts that are not messages, halves of messages, and random faults", () =>
  withServer((remote) =>
    fc.assert(
      fc.property(anyFaults, fc.array(fc.constantFrom(...wrongRequests), { maxLength: 2 }), (faults, more) =>
        attack(remote, [...faults, ...more]),
      ),
      { numRuns: sampleSize(150) },
    ),
  ));

test("a request without an end closes its connection before it has filled the memory", () =>
  withServer(async (remote) => {
    using client = new RawClient(remote);
    const { socket } = client;
    const piece = Buffer.from(`[${"{},".repeat(999)}{}],`.repeat(30));
    const pour = (): void => {
      while (!socket.destroyed && socket.bytesWritten < REQUEST_BYTES_MAX && socket.write(piece));
    };
    socket.on("drain", pour).write('{"id":1,"method":"echo","params":[');
    pour();
    await client.closed;
    // Parsed, these bytes take more than 20 times the memory.
    expect(socket.bytesWritten).toBeLessThan(REQUEST_BYTES_MAX / 10);
  }));

test.each(["ptcp:0:127.0.0.1", "punix:"])(
  "a client that stops sending gets all of a long reply on %s",
  async (kind) => {
    const listen = kind === "punix:" ? `punix:${temporaryFolder()}/db.sock` : kind;
    const rows = { Switch: Array.from({ length: 100 }, (_, at) => ({ name: `${at}`.padEnd(50_000, "x") })) };
    await using server = await startServer({ schema: LAB_JSON, rows, listen });
    using client = new RawClient(server.remote);
    client.send("monitor_cond", "Lab", "all", { Switch: {} });
    client.send("echo", "last");
    client.socket.end();
    expect(stringifyJson((await client.next()) ?? null).length).toBeGreaterThan(5_000_000);
    expect([await client.next(), await client.next()]).toMatchObject([{ result: ["last"] }, undefined]);
  },
);

test("bytes that are not UTF-8 are replaced in a comment, and refused in a column", async () => {
  const file = join(temporaryFolder(), "lab.db");
  await using server = await startServer({ schema: LAB_JSON, file });
  using client = new RawClient(server.remote);
  const transact = (name: string, comment: string): Promise<Json | undefined> => {
    const params = ["Lab", { op: "insert", table: "Switch", row: { name } }, { op: "comment", comment }];
    client.socket.write(JSON.stringify({ id: 1, method: "transact", params }), "latin1");
    return client.next();
  };
  expect(await transact("a\xff", "")).toMatchObject({ result: [{ error: "syntax error" }, null] });
  expect(await transact("\xef\xbf\xbd", "\xc3\xa9\xff")).toMatchObject({ result: [{ uuid: expect.anything() }, {}] });
  expect(readFileSync(file, "utf8")).toContain('{"name":"\ufffd"}},"_comment":"é\ufffd"');
});
