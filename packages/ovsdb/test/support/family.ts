/** A schema with every kind of parent, and random transactions on it. */
import * as fc from "fast-check";
import { defineSchema, type Transaction } from "../../src/index.ts";

const name = { type: "string" } as const;
const port = { type: "uuid", refTable: "Port" } as const;
const ports = { type: { key: port, min: 0, max: "unlimited" } } as const;

export const Family = defineSchema({
  name: "Family",
  version: "1.0.0",
  tables: {
    /** The place of the clients' write keys. */
    Global: {
      isRoot: true,
      maxRows: 1,
      columns: { external_ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } } },
    },
    Counter: { isRoot: true, maxRows: 1, columns: { count: { type: "integer" }, load: { type: "real" } } },
    Switch: {
      isRoot: true,
      columns: {
        name,
        ports,
        slots: { type: { key: "string", value: port, min: 0, max: "unlimited" } },
        watched: { type: { key: { ...port, refType: "weak" }, min: 0, max: "unlimited" } },
      },
    },
    Group: { isRoot: true, maxRows: 2, indexes: [["name"]], columns: { name, ports } },
    Port: { indexes: [["name"]], columns: { name, ports } },
  },
} as const);

type Table = "Switch" | "Group" | "Port";
/** The rows that exist before each transaction: the switch and the group "old" hold the ports "old" and "other". */
export type Old = { readonly [T in Table]: string };

/** A row: by a name that exists or not, by a uuid that exists or not, all rows, or one that the transaction has inserted. */
const selector = fc.record({
  table: fc.constantFrom<Table>("Switch", "Switch", "Group", "Port"),
  by: fc.constantFrom("name", "name", "no name", "uuid", "no uuid", "all", "new", "new"),
  which: fc.nat(3),
});
const how = fc.constantFrom("insert", "insert", "insert", "update", "expect", "slot", "weak");
const step = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant("port" as const),
      parent: selector,
      how,
      isReturned: fc.boolean(),
      isTaken: fc.nat(9).map((n) => n === 9),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant("root" as const),
      table: fc.constantFrom<Table>("Switch", "Group"),
      isReturned: fc.boolean(),
    }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("link" as const), parent: selector, how, which: fc.nat(3) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constantFrom("unlink" as const, "clear" as const, "delete" as const, "rename" as const),
      parent: selector,
      which: fc.nat(3),
    }),
  },
);
export type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;
export const programs: fc.Arbitrary<Step[]> = fc.array(step, { minLength: 1, maxLength: 5 });

const NO_UUID = "5e7d3c1a-0000-4000-8000-000000000001";

export type Bounds = { readonly min?: number; readonly max?: number };

/** Adds the steps, and counts the transaction. Returns the rows that the steps ask for. `boundsOf` gives each step's `expect`. */
export function runSteps(
  tx: Transaction,
  steps: readonly Step[],
  old: Old,
  boundsOf: (position: number) => Bounds | undefined,
): { table: Table; uuid: unknown }[] {
  const made: Record<Table, never[]> = { Switch: [], Group: [], Port: [] };
  const returned: { table: Table; uuid: unknown }[] = [];
  const select = ({ table, by, which }: Extract<Step, { do: "link" }>["parent"]) => {
    if (by === "name" || by === "no name") return tx.where(table, { name: by === "name" ? "old" : "none" });
    if (by === "all") return tx.where(table, true);
    const fresh = by === "new" ? made[table][which % Math.max(1, made[table].length)] : undefined;
    return tx.row(table, fresh ?? (by === "no uuid" ? NO_UUID : old[table]));
  };
  const portOf = (which: number): unknown => made.Port[which % (made.Port.length + 1)] ?? old.Port;
  const link = ({ parent, how }: Pick<Extract<Step, { do: "link" }>, "parent" | "how">, child: unknown) => {
    const rows = select(parent);
    if (how === "update") return rows.update({ ports: [child] });
    if (how === "slot" && parent.table === "Switch") return rows.mutate((m) => m["slots"]?.setIfAbsent("a", child));
    if (how === "weak" && parent.table === "Switch") return rows.mutate((m) => m["watched"]?.insert(child));
    if (how === "expect") return void rows.mutate((m) => m["ports"]?.insert(child)).expect({ min: 1 });
    return rows.mutate((m) => m["ports"]?.insert(child));
  };
  const run = (each: Step, position: number) => {
    if (each.do === "port" || each.do === "root") {
      const table = each.do === "root" ? each.table : "Port";
      const row = tx.insert(table, { name: each.do === "port" && each.isTaken ? "old" : `new${position}` });
      const linked = each.do === "port" ? link(each, row) : undefined;
      made[table].push(row as never);
      if (each.isReturned) returned.push({ table, uuid: row });
      return linked;
    }
    if (each.do === "link") return link(each, portOf(each.which));
    const rows = select(each.parent);
    if (each.do === "unlink") return rows.mutate((m) => m["ports"]?.delete(portOf(each.which)));
    if (each.do === "clear") return rows.update({ ports: [] });
    return each.do === "rename"
      ? rows.update({ name: each.which === 0 ? "none" : `renamed${position}` })
      : rows.delete();
  };
  for (const [position, each] of steps.entries()) {
    const [touched, bounds] = [run(each, position), boundsOf(position)];
    if (bounds !== undefined) touched?.expect(bounds);
  }
  tx.where("Counter", true).mutate((m) => m["count"]?.add(1));
  return returned;
}
