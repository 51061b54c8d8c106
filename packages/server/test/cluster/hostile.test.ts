/** Peers that know the ids of the cluster and send anything, and clients of the control socket that do the same. */
import { once } from "node:events";
import { type Json, parseEndpoint } from "@ovnha/client/core";
import { type JsonRpcMessage, notification } from "@ovnha/client/transport";
import {
  createClusterImage,
  decodeHeader,
  decodeRaftMessage,
  decodeRecord,
  encodeHeader,
  encodeRecord,
  profileOf,
} from "@ovnha/raft";
import { dialRemote, rawCall, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { memoryDisk } from "../../src/cluster/edge/disk.ts";
import { EmbeddedMember } from "../../src/cluster/edge/member.ts";
import { memoryWire } from "../../src/cluster/edge/wire.ts";
import { ManualClock, startCluster } from "../../src/index.ts";
import { LAB_JSON } from "../support/lab.ts";

const id = (digit: number): string => `${String(digit).repeat(8)}-0000-4000-8000-000000000000`;
const [CLUSTER, SELF, PEER, OTHER, STRANGER, FIRST] = [id(1), id(2), id(3), id(4), id(5), id(6)];
const SERVERS = { [SELF]: "tcp:127.0.0.1:1", [PEER]: "tcp:127.0.0.1:2", [OTHER]: "tcp:127.0.0.1:3" };

/** One of three members. The test plays the others. */
async function victim(version: string) {
  const [clock, wire] = [new ManualClock(), memoryWire()];
  const address = "tcp:127.0.0.1:1";
  const image = createClusterImage({ cid: CLUSTER, sid: SELF, eid: FIRST, name: "Lab", address, data: [LAB_JSON, {}] });
  const disk = memoryDisk({ header: { ...image.header, prev_servers: SERVERS } as typeof image.header, records: [] });
  const options = { name: "victim", paths: undefined, listen: [], changed() {} };
  const member = new EmbeddedMember({ ...options, disk, wire, clock, profile: profileOf(version) });
  await member.start();
  const received: Json[] = [];
  const message = (each: JsonRpcMessage): void => {
    if ("method" in each && each.method !== "echo") received.push({ method: each.method, params: each.params as Json });
  };
  const send = async (method: string, from: string, body: object): Promise<void> => {
    const connection = wire.dial(parseEndpoint(address), { opened() {}, bytes() {}, message, closed() {} });
    connection.send(notification(method, [{ cluster: CLUSTER, to: SELF, from, ...body }]));
    await clock.advance(0);
  };
  return { member, clock, disk, send, received };
}

/** Mostly close to the state of the member, so that messages get past the first checks. */
const number = fc.oneof(
  { weight: 12, arbitrary: fc.nat(4) },
  fc.constantFrom(2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER),
);
const uuid = fc.constantFrom(SELF, PEER, OTHER, STRANGER, FIRST, "00000000-0000-0000-0000-000000000000");
const address = fc.constantFrom("tcp:127.0.0.1:1", "tcp:127.0.0.1:9", "unix:/x", "ssl:[::1]:1", "ptcp:1", "");
const servers = fc.dictionary(uuid, address, { minKeys: 1, maxKeys: 3, noNullPrototype: true });
const timer = fc.constantFrom(0, 1, 100, 1_000, 2 ** 40);
const data = fc.constantFrom<unknown>(
  ...[
    [null, {}],
    [null, { Switch: { [FIRST]: { name: "a" } } }],
    [null, { Switch: { [FIRST]: null } }],
  ],
  ...[[LAB_JSON, null], [LAB_JSON, { Port: 1 }], [{ ...LAB_JSON, name: "_Server" }, {}], [{}, {}], [1], {}],
);
const entry = fc.oneof(
  fc.record({ term: number, data, eid: uuid }),
  fc.record({ term: number, servers, election_timer: timer }, { requiredKeys: ["term"] }),
);
const term = number;
const previous = { term, prev_log_index: number, prev_log_term: number };
const last = { term, last_index: number, last_term: number };
const BODIES: Record<string, Record<string, fc.Arbitrary<unknown>>> = {
  append_request: { ...previous, leader_commit: number, log: fc.array(entry, { maxLength: 3 }) },
  append_reply: { ...previous, log_end: number, n_entries: number, result: fc.constantFrom("OK", "inconsistency") },
  vote_request: { term, last_log_index: number, last_log_term: number, leadership_transfer: fc.boolean() },
  vote_reply: { term, vote: uuid },
  install_snapshot_request: { ...last, last_servers: servers, last_eid: uuid, election_timer: timer, data },
  install_snapshot_reply: last,
  add_server_request: { address },
  add_server_reply: { success: fc.boolean() },
  remove_server_request: { server_id: uuid },
  become_leader: { term },
  execute_command_request: { data, prereq: uuid, result: uuid },
  execute_command_reply: { result: uuid, status: fc.constantFrom("success", "not leader"), commit_index: number },
};
const message = fc.oneof(
  ...Object.entries(BODIES).map(([method, body]) => ({
    weight: method.startsWith("append") ? 4 : 1,
    arbitrary: fc.tuple(fc.constant(method), fc.oneof(fc.constant(PEER), uuid), fc.record(body)),
  })),
);

test("no Raft message ends a member, or makes it write a message or a file that it cannot read", async () => {
  const steps = fc.array(fc.oneof({ weight: 8, arbitrary: message }, fc.constantFrom(400, 2_000)), {
    maxLength: 25,
    size: "max",
  });
  const version = fc.constantFrom("2.13.11", "3.1.0", "3.7.1");
  const property = fc.property(version, fc.boolean(), steps, async (release, isLeader, all) => {
    const { member, clock, disk, send, received } = await victim(release);
    await using _member = member;
    if (isLeader) {
      await member.elect();
      await send("vote_reply", PEER, { term: 1, vote: SELF });
      await send("append_reply", PEER, {
        term: 1,
        log_end: 3,
        prev_log_index: 1,
        prev_log_term: 1,
        n_entries: 1,
        result: "OK",
      });
    } else
      await send("append_request", PEER, {
        term: 1,
        prev_log_index: 1,
        prev_log_term: 1,
        leader_commit: 2,
        log: [{ term: 1 }],
      });
    expect([member.isLeader, member.index]).toEqual([isLeader, 2]);
    for (const step of all) await (typeof step === "number" ? clock.advance(step) : send(...step));
    await clock.advance(400);
    expect(member.isRunning).toBe(true);
    for (const each of received) decodeRaftMessage(each);
    await member.kill();
    const { header, records } = disk.read();
    await disk.store({
      header: decodeHeader(encodeHeader(header)),
      records: records.map((each) => decodeRecord(encodeRecord(each))),
    });
    // A peer may remove the member, as in ovsdb-server.
    await member.start().catch((error: Error) => expect(error.cause).toMatchObject({ code: "NOT_A_MEMBER" }));
  });
  const refusal = { term: 1, log_end: 1, prev_log_index: 1, prev_log_term: 1, n_entries: 0, result: "inconsistency" };
  const refusals = [0, 1].map((): [string, string, typeof refusal] => ["append_reply", PEER, refusal]);
  await fc.assert(property, { numRuns: sampleSize(50), examples: [["3.1.0", true, refusals]] });
});

test("an entry that does not fit the database is reported, and the rows before it stay", async () => {
  const { member, send } = await victim("3.1.0");
  await using _member = member;
  const log = [{ term: 1, eid: STRANGER, data: [null, { Router: {} }] }, { term: 1 }];
  await send("append_request", PEER, { term: 1, prev_log_index: 1, prev_log_term: 1, leader_commit: 3, log });
  expect(member.index).toBe(1);
  expect(await member.appctl("ovsdb-server/get-db-storage-status", "Lab")).toMatch(/entry 2 .*No table named Router/);
});

test("a member survives any bytes on its Raft port and its control socket", async () => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  await using cluster = await startCluster({ schema: LAB_JSON, members: 1, folder });
  const member = cluster.member(0);
  const control = `unix:${member.paths?.control}`;
  const texts = [
    ...["\u0000\u00ff", "[]", "{}", '{"id":1,"result":1,"error":null}', '{"id":null,"method":"exit","params":[]}'],
    ...['{"id":1,"method":"version","params":{}}', '{"id":1,"method":1,"params":[]}', `{"a":${"[".repeat(100_000)}`],
    ...['{"id":null,"method":"append_request","params":[null]}', `{"id":1,"method":"${"x".repeat(2_000_000)}`],
  ];
  for (const remote of [control, member.address])
    for (const text of texts) {
      const socket = dialRemote(remote).on("error", () => {});
      const closed = new Promise((resolve) => socket.once("close", resolve));
      await once(socket, "connect");
      socket.resume().end(text);
      await closed;
    }
  const commands = [...(await member.appctl("list-commands")).matchAll(/^ {2}(\S+)/gm)].map(([, name = ""]) => name);
  const words = fc.oneof(
    fc.constantFrom<unknown>("Lab", "", "-1", "1e99", "__proto__", "ptcp:99999", null, 1, {}),
    fc.string(),
  );
  const calls = fc.tuple(fc.constantFrom("constructor", ...commands), fc.array(words, { maxLength: 3 }));
  // These are meant to end the member or its membership.
  for (const [command, args] of (await fc.sample(calls, { numRuns: 150 })).filter(
    ([name]) => !/^exit|leave|kick/.test(name),
  ))
    await rawCall(control, command, args as never).catch((error: Error) =>
      expect(error.message).not.toMatch(/undefined/),
    );
  expect(await rawCall(control, "cluster/status", ["Lab"])).toContain("Role: leader");
});
