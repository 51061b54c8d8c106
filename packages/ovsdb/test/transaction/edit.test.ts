/** What an edit reads, sends and verifies, without a server. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { OperationEncoder } from "../../src/operation/encoder.ts";
import { EditBuilder, type ReadableTable } from "../../src/transaction/edit-builder.ts";
import type { Row } from "../../src/value/row-codec.ts";
import { content, filledReplica, schema, uuidOf } from "../replica/world.ts";
import { runProgram, steps, twinOf } from "../support/edit-program.ts";
import { countWork } from "../support/work.ts";

const encoder = new OperationEncoder(schema);
const portsOf = (rows: Record<string, object>): ReadableTable =>
  filledReplica({ Port: rows as never }).table("Port") as unknown as ReadableTable;
const [A, B] = [uuidOf(1), uuidOf(2)];
const sent = (tx: EditBuilder): unknown[] =>
  tx.operations.filter(({ role }) => role === "caller").map(({ json }) => json);
const verified = (tx: EditBuilder): unknown[] => {
  tx.verify();
  return tx.operations.filter(({ role }) => role === "verify").map(({ json }) => json);
};
const wait = (where: unknown[], columns: string[], rows: object[]): object => ({
  op: "wait",
  table: "Port",
  timeout: 0,
  where,
  columns,
  until: "==",
  rows,
});

test("reads include the writes that the edit has made before", async () => {
  await fc.assert(
    fc.property(content, steps, (before, program) => {
      const table = filledReplica(before).table("Port") as unknown as ReadableTable;
      runProgram(new EditBuilder(encoder), table, program, twinOf(table));
    }),
    { numRuns: sampleSize(300) },
  );
});

describe("is committed only if", () => {
  const port = { name: "p", peers: ["set", ["a", "b"]], tag: 1 };

  test("the columns that were looked at have the same values", () => {
    const table = portsOf({ [A]: port });
    const tx = new EditBuilder(encoder);
    const row = tx.read(table, A) as Row;
    tx.update(row, { up: row["tag"] === 1 });
    expect(verified(tx)).toEqual([
      wait([["_uuid", "==", ["uuid", A]]], ["_uuid", "tag"], [{ _uuid: ["uuid", A], tag: 1 }]),
    ]);
  });

  test("a row that was missing is still missing", () => {
    const tx = new EditBuilder(encoder);
    expect(tx.read(portsOf({}), A)).toBeUndefined();
    expect(verified(tx)).toEqual([wait([["_uuid", "==", ["uuid", A]]], ["_uuid"], [])]);
  });

  test("the same rows meet a condition, or still none", () => {
    const table = portsOf({ [A]: port, [B]: { ...port, name: "q" } });
    const tx = new EditBuilder(encoder);
    expect(tx.readWhere(table, { name: "p" })).toHaveLength(1);
    expect(tx.readWhere(table, { name: "none", tag: undefined })).toEqual([]);
    expect(verified(tx)).toEqual([
      wait(
        [
          ["name", "==", "none"],
          ["tag", "==", ["set", []]],
        ],
        ["_uuid"],
        [],
      ),
      // The index allows no second row with this name, so the server need not search.
      wait(
        [
          ["_uuid", "==", ["uuid", A]],
          ["name", "==", "p"],
        ],
        ["_uuid"],
        [{ _uuid: ["uuid", A] }],
      ),
    ]);
  });

  test("a column that was left out of an update still has the value that made it superfluous", () => {
    const tx = new EditBuilder(encoder);
    const row = tx.read(portsOf({ [A]: port }), A) as Row;
    tx.update(row, { peers: ["b", "a"], up: true });
    expect(sent(tx)).toEqual([
      { op: "update", table: "Port", where: [["_uuid", "==", ["uuid", A]]], row: { up: true } },
    ]);
    expect(verified(tx)).toMatchObject([{ columns: ["_uuid", "peers"] }]);
  });
});

test("the result of a mutation is read, and the value that it began with is verified", () => {
  const tx = new EditBuilder(encoder);
  const table = portsOf({ [A]: { name: "p", peers: ["set", ["a", "b"]], tag: 7 } });
  tx.row("Port", A).mutate((m) => m["peers"]?.insert("x")["tag"]?.add(1));
  tx.row("Port", A).mutate((m) => m["peers"]?.delete("a"));
  expect((tx.read(table, A) as Row)["peers"]).toEqual(new Set(["b", "x"]));
  const where = [["_uuid", "==", ["uuid", A]]];
  expect(verified(tx)).toEqual([wait(where, ["_uuid", "peers"], [{ _uuid: ["uuid", A], peers: ["set", ["a", "b"]] }])]);
  tx.row("Port", A).mutate((m) => m["tag"]?.insert(9));
  expect(() => (tx.read(table, A) as Row)["tag"]).toThrow(/Port.tag: has no value after a mutation/);
});

test("a value that only the server can tell is refused, and others are read", () => {
  const tx = new EditBuilder(encoder);
  const table = portsOf({ [A]: { name: "p" }, [B]: { name: "q" } });
  tx.row("Port", A).mutate((m) => m["peers"]?.insert("x"));
  expect((tx.read(table, A) as Row)["name"]).toBe("p");
  expect(() => tx.readWhere(table, { peers: ["x"] })).toThrow(/Port.peers: was changed by a mutation/);
  expect((tx.read(table, B) as Row)["peers"]).toEqual(new Set());
  tx.where("Port", { name: "q" }).update({ network: "n" });
  expect(() => (tx.read(table, B) as Row)["network"]).toThrow(/Port.network: was changed/);
  tx.where("Port", { name: "q" }).delete();
  expect(() => tx.read(table, B)).toThrow(/Port: rows were deleted by a condition/);
});

test("refuses rows that the edit has not read, and conditions that a replica can't answer", () => {
  const tx = new EditBuilder(encoder);
  const table = portsOf({ [A]: { name: "p" } });
  expect(() => tx.update(table.get(A) as Row, { name: "x" })).toThrow(/not read in this edit/);
  expect(() => tx.delete({ _uuid: A })).toThrow(/not read in this edit/);
  expect(() => tx.read(table, "p")).toThrow(
    expect.objectContaining({ code: "VALUE", column: "_uuid", message: expect.stringContaining('"p"') }),
  );
  expect(() => tx.readWhere(table, {})).toThrow(/the condition {} would match every row/);
  expect(() => tx.readWhere(table, "p")).toThrow(/is not a condition/);
});

test("twice the rows are twice the work", () => {
  const workFor = (count: number): number => {
    const names = Array.from({ length: count }, (_, number) => `p${number}`);
    const table = portsOf(Object.fromEntries(names.map((name, number) => [uuidOf(number), { name }])));
    return countWork(() => {
      const tx = new EditBuilder(encoder);
      for (let number = 0; number < count; number++) {
        const row = tx.read(table, uuidOf(number)) as Row;
        tx.update(row, { name: `${row["name"] as string}!` });
        if (tx.readWhere(table, { name: `new${number >> 1}` }).length === 0)
          tx.insert("Port", { name: `new${number >> 1}` });
      }
      tx.verify();
      tx.checkReferences();
    });
  };
  const work = workFor(300);
  expect(work).toBeGreaterThan(300);
  expect(workFor(600) / work).toBeLessThan(2.01);
});
