import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DuplicateUuidError, errorFromResult, type OutcomeResolution, TimedOutError } from "../../src/error/index.ts";
import type { JsonObject } from "../../src/wire/json.ts";
import type { LaidOperation } from "../../src/transaction/layout.ts";
import {
  type Guard,
  guardInserts,
  insertWaits,
  judgeGuard,
  judgeRefusal,
  refusesUuid,
} from "../../src/transaction/once.ts";
import { type Evidence, NO_EVIDENCE, nextStep, withLeader } from "../../src/transaction/outcome.ts";

const ABSENT: OutcomeResolution = { committed: false };

describe("what became of a transaction whose reply was lost", () => {
  test("rows that exist prove that it was committed, whatever the old server does", () => {
    expect(nextStep(withLeader(NO_EVIDENCE, { committed: true }))).toEqual({ result: { committed: true } });
  });

  test("missing rows prove nothing while the old server may still execute the request", () => {
    let evidence = withLeader(NO_EVIDENCE, ABSENT);
    expect(nextStep(evidence)).toMatchObject({ ask: "old server" });
    evidence = withLeader(evidence, ABSENT);
    expect(nextStep(evidence)).toMatchObject({ ask: "old server" });
  });

  /** A world in which the request is applied at some moment, or never, and the old server ends at another. */
  test("an answer is never wrong, whenever the request is applied", async () => {
    const story = fc.record({
      endsAtMs: fc.integer({ min: 0, max: 20_000 }),
      /** Counted from the end: the old server applies nothing later than a forwarded request takes. */
      appliedMs: fc.option(fc.integer({ min: -20_000, max: 900 })),
    });
    await fc.assert(
      fc.property(story, ({ endsAtMs, appliedMs }) => {
        const appliedAtMs = appliedMs === null ? Number.POSITIVE_INFINITY : endsAtMs + appliedMs;
        let evidence: Evidence = NO_EVIDENCE;
        for (let nowMs = 0; ; nowMs += 10) {
          const next = nextStep(evidence);
          if ("result" in next) {
            expect(next.result.committed).toBe(appliedMs !== null);
            return;
          }
          nowMs += next.afterMs;
          if (next.ask === "leader") evidence = withLeader(evidence, { committed: nowMs >= appliedAtMs });
          else evidence = { ...evidence, hasEnded: nowMs >= endsAtMs };
        }
      }),
    );
  });
});

describe("the guard of inserts", () => {
  const laid = (op: string, json: JsonObject = {}, role: LaidOperation["role"] = "caller"): LaidOperation => ({
    id: 0,
    role,
    op,
    table: "Host",
    json: { op, ...json },
    expectation: undefined,
  });
  const guarded = (...operations: LaidOperation[]): { guard: Guard; waits: JsonObject[] } => {
    let count = 0;
    const guard = guardInserts(operations, () => `00000000-0000-4000-8000-00000000000${++count}`);
    if (guard === undefined) throw new Error("no guard");
    return { guard, waits: insertWaits(guard, operations) };
  };

  test("costs no operation if the transaction starts with an insert, and one otherwise", () => {
    expect(guarded(laid("comment"), laid("insert"), laid("update")).waits).toEqual([]);
    expect(guarded(laid("wait"), laid("insert"), laid("insert")).waits).toHaveLength(1);
    expect(guarded(laid("insert", { uuid: "5e7d3c1a-0000-4000-8000-000000000001" })).waits).toHaveLength(1);
  });

  test("its refusal means that an earlier run was committed; other errors are the transaction's own", () => {
    const { guard } = guarded(laid("wait"), laid("insert"));
    const [row] = guard.rows;
    const refused = new TimedOutError("timed out", {});
    expect(judgeRefusal(guard, refused, laid("wait", {}, "once"))).toBe("committed before");
    expect(judgeRefusal(guard, refused, laid("wait"))).toBe("own");
    const duplicate = new DuplicateUuidError("duplicate uuid", {});
    expect(judgeRefusal(guard, duplicate, laid("insert", { uuid: row?.uuid ?? "" }))).toBe("committed before");
    expect(judgeRefusal(guard, duplicate, laid("insert", { uuid: "5e7d3c1a-0000-4000-8000-000000000001" }))).toBe(
      "own",
    );
  });

  test("a row proves the commit only if no older row can have its uuid", () => {
    const reply = [{ rows: [{ _uuid: ["uuid", "5e7d3c1a-0000-4000-8000-000000000001"] }] }];
    const chosen = guarded(laid("insert", { uuid: "5e7d3c1a-0000-4000-8000-000000000001" })).guard;
    expect(judgeGuard(guarded(laid("insert")).guard, reply, false)).toEqual({ committed: true });
    expect(judgeGuard(chosen, reply, false)).toMatchObject({ committed: "unknown" });
    expect(judgeGuard(chosen, [{ rows: [] }], false)).toEqual({ committed: false });
  });

  test("a server that does not know the member is recognised by its error", () => {
    const { guard } = guarded(laid("insert"));
    const details = "Parsing ovsdb operation 1 of 1 failed: Member 'uuid' is present but not allowed here.";
    expect(refusesUuid(guard, errorFromResult({ error: "syntax error", details }))).toBe(true);
    expect(refusesUuid(guard, errorFromResult({ error: "syntax error", details: "Unknown column" }))).toBe(false);
  });
});
