/** A server that sends nonsense loses its own link; every other server stays usable. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Json } from "../../src/wire/json.ts";
import { notification } from "../../src/wire/message.ts";
import { World } from "./fake-servers.ts";

/** The first server sends these columns from the start; the second one is healthy and leads too. */
function worldWith(lies: { [column: string]: Json }): World {
  const world = new World(2);
  world.fake(0).lies = lies;
  world.tell(1, { leader: true });
  return world.start();
}

describe("a malformed _Server row", () => {
  it.each([
    ["a schema that is not JSON", { schema: "{" }],
    ["a schema that is not a schema", { schema: '{"name":"Lab","tables":7}' }],
    ["an object for the cluster id", { cid: ["uuid", { toString: 1 }] }],
    ["text for the log index", { index: "10" }],
    ["a log index beyond the exact integers", { index: 2n ** 60n }],
    ["a number for a flag", { leader: 1 }],
    ["two schemas", { schema: ["set", ["{}", "{}"]] }],
  ] as const)("%s: the other server is used, and the reason is reported", (_what, lies) => {
    const world = worldWith(lies);
    expect(world.active).toBe(1);
    expect(world.state.status).toMatchObject({ state: "ready", reasons: [{ reason: "protocol" }] });
  });

  it("whatever a column holds, the session goes on, and its status is made of plain values", async () => {
    const column = fc.constantFrom("name", "model", "connected", "leader", "schema", "cid", "sid", "index");
    await fc.assert(
      fc.property(column, fc.jsonValue(), fc.boolean(), (name, value, isLater) => {
        const world = worldWith(isLater ? {} : { [name]: value as Json });
        world.fake(0).lies = { [name]: value as Json };
        world.tell(0, {});
        const { serverId, clusterId, index } = world.state.status;
        for (const id of [serverId, clusterId]) expect(["string", "undefined"]).toContain(typeof id);
        expect(["number", "undefined"]).toContain(typeof index);
        world.kill(0).advance(20_000);
        expect(world.active).toBe(1);
      }),
    );
  });

  it("a malformed update costs a serving server its link, and the next one is used at once", () => {
    const world = worldWith({});
    expect(world.active).toBe(0);
    world.notify("update2", [["ovnha", "_Server"], { Database: 7 }]);
    expect(world.active).toBe(1);
  });

  it("a server that cancels the monitor instead of answering gets no further request", () => {
    const world = new World(1);
    world.fake(0).mode = "silent";
    world.start();
    const [link = 0] = world.links.keys();
    const message = notification("monitor_canceled", [["ovnha", "_Server"]]);
    for (let count = 0; count < 50; count++) world.feed({ type: "message", link, message });
    expect(world.requests.filter(({ method }) => method === "monitor_cond")).toHaveLength(1);
    expect(world.state.status.reasons).toMatchObject([{ reason: "protocol" }]);
  });

  it("names the databases that the server does serve", () => {
    const world = new World(1);
    world.fake(0).lies = { name: "Other" };
    world.start();
    expect(world.state.status.reasons).toMatchObject([
      { reason: "no-database", detail: expect.stringMatching(/it serves Other$/) },
    ]);
  });
});

describe("any message at any time", () => {
  const json = fc.jsonValue({ maxDepth: 3 }) as fc.Arbitrary<Json>;
  const method = fc.constantFrom("update", "update2", "update3", "monitor_canceled", "locked", "stolen", "echo", "x");
  const ours = fc.constantFrom<Json>(["ovnha", 1, 1], ["ovnha", "_Server"], "job");

  it("is handled or costs the link", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(method, fc.option(ours), fc.array(json, { maxLength: 3 }))), (messages) => {
        const world = worldWith({});
        world.feed({ type: "monitor", monitor: 1, tables: { Host: { columns: ["name"] } } });
        world.feed({ type: "lock", name: "job", steal: false });
        for (const [name, first, rest] of messages) {
          const link = world.state.active;
          const params = first === null ? rest : [first, ...rest];
          if (link !== undefined) world.feed({ type: "message", link, message: notification(name, params) });
        }
        world.kill(0).advance(20_000);
        expect(world.active).toBe(1);
      }),
    );
  });
});
