/** Random edits of a table "Port" (see replica/world.ts), and a dumb twin that executes them on plain objects. */
import * as fc from "fast-check";
import { expect } from "vitest";
import type { EditBuilder, ReadableTable } from "../../src/transaction/edit-builder.ts";
import type { Row } from "../../src/value/row-codec.ts";

type Content = {
  name: string;
  tag: number | undefined;
  peers: ReadonlySet<string>;
  options: ReadonlyMap<string, string>;
};
/** Rows by `_uuid`; that of an inserted row is the object that `insert` returned. */
export type Twin = Map<unknown, Content>;

const word = fc.constantFrom("a", "b", "c", "");
const peers = fc.uniqueArray(word, { maxLength: 4 });
const options = fc
  .uniqueArray(fc.tuple(word, word), { maxLength: 3, selector: ([key]) => key })
  .map((entries) => new Map(entries));
const tag = fc.option(fc.integer({ min: 0, max: 2 }), { nil: undefined });
const patch = fc.oneof(
  fc.record({ name: word }),
  fc.record({ tag }),
  fc.record({ peers }),
  fc.record({ options }),
  fc.record({ name: word, peers, options }),
);
const which = fc.nat(20);

export type Step =
  | {
      readonly do: "insert" | "insertIfMissing";
      readonly which?: never;
      readonly name: string;
      readonly peers: readonly string[];
    }
  | { readonly do: "update" | "rewrite"; readonly which: number; readonly patch: Record<string, unknown> }
  | { readonly do: "delete" | "addPeer"; readonly which: number; readonly name: string }
  | { readonly do: "find"; readonly where: Record<string, unknown> | true };
export const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    fc.record({ do: fc.constantFrom("insert" as const, "insertIfMissing" as const), name: word, peers }),
    fc.record({ do: fc.constantFrom("update" as const, "rewrite" as const), which, patch }),
    fc.record({ do: fc.constantFrom("delete" as const, "addPeer" as const), which, name: word }),
    fc.record({
      do: fc.constant("find" as const),
      where: fc.oneof(
        fc.constant(true as const),
        fc.record({ name: word }),
        fc.record({ tag }),
        fc.record({ name: word, tag }),
        fc.record({ peers: peers.map((list) => new Set(list)) }),
      ),
    }),
  ),
  { maxLength: 12 },
);

export function twinOf(rows: Iterable<Row>): Twin {
  return new Map([...rows].map((row) => [row._uuid, contentOf(row)]));
}

export function contentOf(row: Row): Content {
  const { name, tag, peers, options } = row as unknown as Content;
  return { name, tag, peers: new Set(peers), options: new Map(options) };
}

/** What a column holds after it was written: collections may be given as arrays. */
function written(patch: Record<string, unknown>): Partial<Content> {
  const result = { ...patch };
  if ("peers" in patch) result["peers"] = new Set(patch["peers"] as string[]);
  if ("options" in patch) result["options"] = new Map(patch["options"] as Map<string, string>);
  return result as Partial<Content>;
}

/** Runs the steps on both; every read must give what the twin has by then. */
export function runProgram(tx: EditBuilder, table: ReadableTable, program: readonly Step[], twin: Twin): void {
  const find = (where: Record<string, unknown> | true): Row[] => {
    const found = [...tx.readWhere(table, where)];
    const expected = [...twin].filter(
      ([, row]) =>
        where === true || Object.entries(where).every(([name, value]) => same(row[name as keyof Content], value)),
    );
    expect(new Map(found.map((row) => [row._uuid, contentOf(row)]))).toEqual(new Map(expected));
    expect(found).toHaveLength(expected.length);
    return found;
  };
  const pick = (number: number): Row | undefined => {
    const all = [...twin.keys()];
    const uuid = all[number % Math.max(1, all.length)];
    if (uuid === undefined) return undefined;
    const row = tx.read(table, uuid);
    expect(contentOf(row as Row)).toEqual(twin.get(uuid));
    return row;
  };
  for (const step of program) {
    if (step.do === "find") find(step.where);
    else if (step.which === undefined) {
      if (step.do === "insertIfMissing" && find({ name: step.name }).length > 0) continue;
      const inserted = tx.insert(table.name, { name: step.name, peers: step.peers });
      twin.set(inserted, { name: step.name, tag: undefined, peers: new Set(step.peers), options: new Map() });
    } else {
      const row = pick(step.which);
      if (row === undefined) continue;
      const before = twin.get(row._uuid) as Content;
      if (step.do === "delete") {
        tx.delete(row);
        twin.delete(row._uuid);
        expect(tx.read(table, row._uuid)).toBeUndefined();
      } else if (step.do === "addPeer") {
        tx.update(row, { peers: [...(row["peers"] as Set<string>), step.name].filter(distinct).reverse() });
        twin.set(row._uuid, { ...before, peers: new Set([...before.peers, step.name]) });
      } else if (step.do === "update") {
        tx.update(row, step.patch);
        twin.set(row._uuid, { ...before, ...written(step.patch) });
      } else {
        // The same values in another order are no change.
        const { peers, options } = contentOf(row);
        expect(
          tx.update(row, { peers: [...peers].reverse(), options: new Map([...options].reverse()) }),
        ).toBeUndefined();
      }
    }
  }
}

const distinct = (value: unknown, index: number, all: readonly unknown[]): boolean => all.indexOf(value) === index;

function same(one: unknown, other: unknown): boolean {
  if (!(one instanceof Set) || !(other instanceof Set)) return one === other;
  return one.size === other.size && [...one].every((member) => other.has(member));
}
