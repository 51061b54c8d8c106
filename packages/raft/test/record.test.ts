/** Headers and records of a member's file: both ways, and what ovsdb-server refuses. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeHeader, decodeRecord, encodeHeader, type Header, type Json } from "../src/index.ts";

const SID = "5e1f0000-0000-4000-8000-00000000000a";
const ZEROS = "00000000-0000-0000-0000-000000000000";
const ADDRESS = "tcp:127.0.0.1:6644";
const JOINING = { server_id: SID, local_address: ADDRESS, name: "Zoo", remote_addresses: ["tcp:127.0.0.1:6645"] };
const MEMBER = {
  ...{ server_id: SID, cluster_id: SID, local_address: ADDRESS, name: "Zoo", prev_servers: { [SID]: ADDRESS } },
  ...{ prev_index: 10, prev_term: 2, prev_data: [{}, {}], prev_eid: SID },
};

const positive = fc.maxSafeNat().map((number) => Math.max(number, 1));
const address = fc.constantFrom("tcp:10.0.0.1:6644", "ssl:[::1]:6644", "unix:/run/s1.raft");
const common = { server_id: fc.uuid(), local_address: address, name: fc.string() };
const header: fc.Arbitrary<Header> = fc.oneof(
  fc.record({
    ...common,
    cluster_id: fc.option(fc.uuid(), { nil: undefined }),
    remote_addresses: fc.constant(["tcp:10.9.9.9:1"]),
  }),
  fc.record({
    ...common,
    cluster_id: fc.uuid(),
    remote_addresses: fc.constant(undefined),
    prev_servers: fc.dictionary(fc.uuid(), address, { minKeys: 1, maxKeys: 3 }).map((object) => ({ ...object })),
    prev_index: positive,
    prev_term: fc.maxSafeNat(),
    prev_data: fc.constant([{}, {}] as Json),
    prev_eid: fc.uuid(),
    prev_election_timer: fc.nat(),
  }),
);

test("headers are the same after both ways", async () => {
  await fc.assert(
    fc.property(header, (each) => {
      expect(decodeHeader(encodeHeader(each))).toEqual(each);
    }),
  );
  for (const json of [MEMBER, JOINING]) expect(encodeHeader(decodeHeader(json))).toEqual(json);
});

describe("ovsdb-server refuses", () => {
  test.each<[string, Json]>([
    ["no object", null],
    ["a leader of zeros", { term: 1, leader: ZEROS }],
    ["a vote for zeros", { term: 1, vote: ZEROS }],
    ["no term", { index: 4 }],
    ["no servers", { term: 1, index: 4, servers: {} }],
    ["a server without a UUID", { term: 1, index: 4, servers: { s1: "tcp:10.0.0.1:1" } }],
    ["a server without a port", { term: 1, index: 4, servers: { [SID]: "tcp:10.0.0.1" } }],
    ["a note and a term", { note: "left", term: 1 }],
    ["a term that is not an integer", { term: 1.5 }],
    ["a term beyond 2^53", { term: 9007199254740993n }],
    ["a term as text", { term: "1" }],
    ["an eid without data", { term: 1, index: 4, eid: SID }],
  ])("a record with %s", (_what, json) => {
    expect(() => decodeRecord(json)).toThrow(expect.objectContaining({ code: "BAD_RECORD" }));
  });

  const without = (name: string): Json => Object.fromEntries(Object.entries(MEMBER).filter(([each]) => each !== name));
  test.each<[string, Json]>([
    ["only its own address to join", { ...JOINING, remote_addresses: [ADDRESS] }],
    ["no remote address", { ...JOINING, remote_addresses: [] }],
    ["remote addresses and a snapshot", { ...JOINING, prev_index: 1 }],
    ["no cluster id", without("cluster_id")],
    ["no data", without("prev_data")],
    ["no servers", without("prev_servers")],
  ])("a header with %s", (_what, json) => {
    expect(() => decodeHeader(json)).toThrow(expect.objectContaining({ code: "BAD_RECORD" }));
  });
});
