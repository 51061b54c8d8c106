import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { CanceledError, OutcomeUnknownError, TransportError } from "../../src/error/index.ts";
import { changesData, decideByError, decideByReply, type SentTransaction } from "../../src/transaction/decision.ts";
import { guardInserts, type InsertGuard } from "../../src/transaction/insert-guard.ts";
import type { LaidOperation } from "../../src/transaction/layout.ts";
import type { Json, JsonObject } from "../../src/wire/json.ts";

const UUID = "5e7d3c1a-0000-4000-8000-000000000001";
const INSERTED = { uuid: ["uuid", UUID] };

let ids = 0;
const operation = (op: string, json: JsonObject = {}, role: LaidOperation["role"] = "caller"): LaidOperation => ({
  id: ids++,
  role,
  op,
  table: "Host",
  json: { op, table: "Host", ...json },
  expectation: undefined,
});
const sent = (operations: LaidOperation[], guard?: InsertGuard, dryRun = false): SentTransaction => ({
  operations,
  guard,
  dryRun,
});
const plain = sent([operation("insert"), operation("select"), operation("mutate"), operation("commit")]);

const keyed = sent([operation("wait", {}, "sequence"), operation("update"), operation("mutate", {}, "sequence")]);
const inserts = [operation("insert")];
const insert = sent(
  inserts,
  guardInserts(inserts, () => UUID),
);
/** An insert with the caller's uuid. */
const chosenInserts = [operation("insert", { uuid: UUID })];
const chosen = sent(
  [operation("wait", {}, "guard"), ...chosenInserts],
  guardInserts(chosenInserts, () => UUID),
);

describe("the reply decides", () => {
  test("committed: one result for each operation, and no error", () => {
    const decision = decideByReply(plain, [INSERTED, { rows: [{ a: 1 }] }, { count: 2 }, {}]);
    expect(decision.type).toBe("committed");
    const results = decision.type === "committed" ? [...decision.results.values()] : [];
    expect(results).toEqual([INSERTED, { rows: [{ a: 1 }] }, { count: 2 }, {}]);
  });

  const soon = 'timed out after 0 ms: "where" clause test failed';
  const late = "timed out after 1500 ms";
  const noMember = "Parsing ovsdb operation 1 of 1 failed: Member 'uuid' is present but not allowed here.";
  test.each<[string, SentTransaction, Json, object]>([
    [
      "an error in the middle, after results that look good",
      plain,
      [INSERTED, { error: "timed out" }, null, null],
      { type: "failed", error: { code: "TIMED_OUT", operation: { index: 1, op: "select" } } },
    ],
    [
      "an error at commit, one position past the end",
      plain,
      [INSERTED, { rows: [] }, { count: 0 }, {}, { error: "constraint violation" }],
      { type: "failed", error: { code: "CONSTRAINT", operation: { index: 4, op: undefined } } },
    ],
    ["too few results", plain, [{}], { type: "unknown" }],
    ["no array", plain, {}, { type: "unknown" }],
    ["a result of another form", plain, [{}, {}, {}, {}], { type: "unknown" }],
    ["a malformed reply to a transaction that only reads", sent([operation("select")]), [], { type: "failed" }],
    [
      "a dry run that ends in its own abort",
      sent([operation("update")], undefined, true),
      [{ count: 1 }, {}, { error: "aborted" }],
      { type: "committed" },
    ],
    [
      "a dry run that fails before",
      sent([operation("update")], undefined, true),
      [{ error: "constraint violation" }, null, null],
      { type: "failed", error: { code: "CONSTRAINT" } },
    ],
    [
      "a value that an edit has read is another one now",
      sent([operation("wait", {}, "verify"), operation("update")]),
      [{ error: "timed out" }, null],
      { type: "failed", error: { code: "CONFLICT" } },
    ],
    [
      "the condition on the write key is refused",
      keyed,
      [{ error: "timed out", details: soon }, null, null],
      { type: "failed", failed: { role: "sequence" } },
    ],
    [
      "an error behind the condition on the write key",
      keyed,
      [{}, { error: "constraint violation" }, null],
      { type: "failed", failed: { role: "caller" } },
    ],
    ["a duplicate of a new uuid", insert, [{ error: "duplicate uuid" }], { type: "committed before" }],
    [
      "a server that does not know the guard",
      insert,
      [{ error: "syntax error", details: noMember }],
      { type: "unguarded" },
    ],
    [
      "the caller's uuid belongs to an older row",
      chosen,
      [{ error: "timed out", details: soon }, null],
      { type: "failed", error: { code: "DUPLICATE_UUID" } },
    ],
    [
      "the caller's uuid exists in what may be a second run",
      chosen,
      [{ error: "timed out", details: late }, null],
      { type: "unknown" },
    ],
  ])("%s", (_name, transaction, reply, decision) => {
    expect(decideByReply(transaction, reply)).toMatchObject(decision);
  });

  test("a changing transaction counts as not committed only if the reply has an error", async () => {
    const result = fc.constantFrom<Json>(INSERTED, { rows: [] }, { count: 1 }, {}, null, 7, "x", { error: "aborted" });
    const reply = fc.oneof(fc.array(result, { maxLength: 6 }), result);
    await fc.assert(
      fc.property(fc.constantFrom(plain, keyed, insert, chosen), reply, (transaction, json) => {
        const hasError =
          Array.isArray(json) && json.some((part) => (part as JsonObject | null)?.["error"] !== undefined);
        const { type } = decideByReply(transaction, json);
        expect(changesData(transaction.operations)).toBe(true);
        if (type === "failed" || type === "unguarded") expect(hasError).toBe(true);
        if (type === "committed") expect(hasError).toBe(false);
      }),
    );
  });
});

test("without a reply, only a request that was never sent is known to have failed", () => {
  const cause = new TransportError("lost");
  expect(decideByError(cause)).toEqual({ type: "failed", error: cause });
  expect(decideByError(new OutcomeUnknownError("why", { cause }))).toEqual({ type: "unknown", why: "why", cause });
  expect(decideByError(new CanceledError("before it was sent"))).toMatchObject({ type: "failed" });
});
