/** The operations that a transaction sends, without a server. */
import { describe, expect, test } from "vitest";
import { OperationEncoder } from "../../src/operation/encoder.ts";
import { parseSchema } from "../../src/schema/parse.ts";
import { TransactionBuilder } from "../../src/transaction/builder.ts";
import { countWork } from "../support/work.ts";

const encoder = new OperationEncoder(
  parseSchema({
    name: "Lab",
    tables: {
      Switch: {
        isRoot: true,
        columns: {
          name: { type: "string" },
          ports: { type: { key: { type: "uuid", refTable: "Port" }, min: 0, max: "unlimited" } },
          first: { type: { key: { type: "uuid", refTable: "Port", refType: "weak" }, min: 0 } },
        },
      },
      Port: { columns: { name: { type: "string" } } },
    },
  }),
);
const UUID = "00000000-0000-4000-8000-00000000000a";

test("a uuid in the inserted row, or beside it, chooses the uuid", () => {
  const tx = new TransactionBuilder(encoder);
  tx.insert("Switch", { _uuid: UUID, name: "a" });
  tx.insert("Switch", { name: "b" }, { uuid: UUID });
  expect(tx.operations.map(({ json }) => json["uuid"])).toEqual([UUID, UUID]);
  expect(() => tx.insert("Switch", { _uuid: "a" })).toThrow(
    expect.objectContaining({ code: "VALUE", table: "Switch", column: "_uuid" }),
  );
});

test.each(["a\0b", "half \ud83d", "\ude00"])(
  "refuses the comment %j, on which the server closes the connection",
  (text) => {
    expect(() => new TransactionBuilder(encoder).comment(text)).toThrow(/^comment: /);
  },
);

describe("a row that the server would delete at once", () => {
  const check = (build: (tx: TransactionBuilder) => void): (() => void) => {
    const tx = new TransactionBuilder(encoder);
    build(tx);
    return () => tx.checkReferences();
  };

  test.each<[string, (tx: TransactionBuilder) => void]>([
    ["an insert", (tx) => tx.insert("Switch", { ports: [tx.insert("Port", {})] })],
    ["an update", (tx) => tx.row("Switch", UUID).update({ ports: [tx.insert("Port", {})] })],
    ["a mutation", (tx) => tx.row("Switch", UUID).mutate((m) => m["ports"]?.insert(tx.insert("Port", {})))],
    ["its chosen uuid", (tx) => tx.insert("Switch", { ports: [tx.insert("Port", { _uuid: UUID }) && UUID] })],
  ])("is not one that %s refers to", (_title, build) => {
    expect(check(build)).not.toThrow();
  });

  test.each<[string, (tx: TransactionBuilder) => void]>([
    ["nothing", (tx) => tx.insert("Port", {})],
    ["a condition", (tx) => tx.row("Port", tx.insert("Port", {})).update({ name: "x" })],
    ["a weak reference", (tx) => tx.insert("Switch", { first: tx.insert("Port", {}) })],
    ["a removal", (tx) => tx.row("Switch", UUID).mutate((m) => m["ports"]?.delete(tx.insert("Port", {})))],
  ])("is refused if only %s refers to it", (_title, build) => {
    expect(check(build)).toThrow(
      expect.objectContaining({ code: "VALUE", table: "Port", message: expect.stringMatching(/^[^.]*Switch\.ports$/) }),
    );
  });

  test("is found in linear time", () => {
    const workFor = (count: number): number =>
      countWork(() => {
        const tx = new TransactionBuilder(encoder);
        for (let number = 0; number < count; number++)
          tx.row("Switch", UUID)
            .mutate((m) => m["ports"]?.insert(tx.insert("Port", {})))
            .expect(1);
        tx.checkReferences();
      });
    expect(workFor(400) / workFor(200)).toBeLessThan(2.01);
  });
});
