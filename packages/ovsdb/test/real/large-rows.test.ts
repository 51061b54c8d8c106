/** Replicas, indexes, views and searches that follow large rows by their differences, against a real server's own answers. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Transaction, Uuid } from "../../src/index.ts";
import { type Large, startLargeSite } from "../support/large-rows.ts";

/** The second group crosses the size from which differences are remembered. */
const SIZES = [130, 100, 3];
const MEMBERS = 6;

const change = fc.record({
  kind: fc.constantFrom("join", "leave", "vip", "no vip", "slot", "revise", "revise", "replace"),
  group: fc.nat(SIZES.length - 1),
  member: fc.nat(MEMBERS - 1),
  value: fc.nat(2),
});
type Change = typeof change extends fc.Arbitrary<infer T> ? T : never;

const uuidsOf = (rows: readonly { readonly _uuid: string }[]): string[] => rows.map(({ _uuid }) => _uuid).sort();

/** Returns the rows as text in which the order of rows and members does not matter. */
function textsOf(rows: Iterable<object>): string[] {
  const sorted = (value: unknown): unknown =>
    value instanceof Set || value instanceof Map ? Array.from(value, (each) => JSON.stringify(each)).sort() : value;
  return Array.from(rows, (row) =>
    JSON.stringify(
      Object.keys(row)
        .sort()
        .map((name) => sorted(Object(row)[name])),
    ),
  ).sort();
}

test("after any changes, everything that follows large rows agrees with the server", { timeout: 120_000 }, async () => {
  await using site = await startLargeSite(SIZES);
  const { db, groups } = site;
  const ports = site.ports.slice(0, MEMBERS);
  const shape = { ports: { name: true, revision: true }, slots: { revision: true }, vips: true } as const;
  await using replica = await db.replicate({ Group: true });
  await using view = await db.view("Group", shape);
  const byAddress = replica.Group.index({ each: "addresses" });
  const byVip = replica.Group.index({ each: "vips" });
  const viewByPort = view.index({ each: "ports" });
  const updated = new Set<string>();
  view.on("update", ({ _uuid }) => updated.add(_uuid));

  const write = (tx: Transaction<typeof Large>, { kind, group, member, value }: Change): void => {
    const [row, port, key] = [
      tx.row("Group", groups[group] as Uuid<"Group">),
      ports[member] as Uuid<"Port">,
      `k${member}`,
    ];
    if (kind === "join") row.mutate((m) => [m.ports.insert(port), m.addresses.insert(`a${member}`)]);
    else if (kind === "leave") row.mutate((m) => [m.ports.delete(port), m.addresses.delete(`a${member}`)]);
    else if (kind === "vip") row.mutate((m) => m.vips.set(key, `v${value}`));
    else if (kind === "no vip") row.mutate((m) => [m.vips.delete(key), m.slots.delete(key)]);
    else if (kind === "slot") row.mutate((m) => m.slots.set(key, ports[value] as Uuid<"Port">));
    else if (kind === "revise") tx.row("Port", port).update({ revision: value });
  };
  const commit = async (changes: readonly Change[]): Promise<void> => {
    await db.transact((tx) => {
      for (const each of changes) write(tx, each);
    });
    // The server removes the weak references to a deleted port.
    for (const { member } of changes.filter(({ kind }) => kind === "replace"))
      ports[member] = await db.transact((tx) => {
        tx.row("Port", ports[member] as Uuid<"Port">).delete();
        return tx.insert("Port", { name: `p${member}` });
      });
  };

  await fc.assert(
    fc.property(fc.array(change, { minLength: 1, maxLength: 5 }), async (changes) => {
      const earlier = view.rows().map((row) => ({ row, text: textsOf([row]) }));
      updated.clear();
      await commit(changes);

      const stored = await db.select("Group", { columns: ["revision", "ports", "addresses", "vips", "slots"] });
      expect(textsOf(replica.Group)).toEqual(textsOf(stored));
      await using reopened = await db.view("Group", shape);
      expect(textsOf(view)).toEqual(textsOf(reopened));
      for (const { row, text } of earlier) {
        expect(textsOf([row])).toEqual(text);
        const isSame = textsOf([view.get(row) as object])[0] === text[0];
        // A port that is replaced is a transaction of its own, which can undo the one before it.
        if (changes.every(({ kind }) => kind !== "replace")) expect(updated.has(row._uuid)).toBe(!isSame);
      }

      const having = (holds: (row: (typeof stored)[number]) => boolean): string[] => uuidsOf(stored.filter(holds));
      for (const [at, port] of ports.entries()) {
        const withPort = having((row) => row.ports.has(port));
        expect(uuidsOf(replica.Group.referringTo(port, "ports"))).toEqual(withPort);
        expect(uuidsOf(view.referringTo(port, "ports"))).toEqual(withPort);
        expect(uuidsOf(viewByPort.get(port))).toEqual(withPort);
        expect(uuidsOf(replica.Group.referringTo(port, "slots"))).toEqual(
          having((row) => [...row.slots.values()].includes(port)),
        );
        expect(uuidsOf(byAddress.get(`a${at}`))).toEqual(having((row) => row.addresses.has(`a${at}`)));
        expect(uuidsOf(byVip.get(`k${at}`))).toEqual(having((row) => row.vips.has(`k${at}`)));
      }

      const { member, value } = changes[0] as Change;
      const [port, other] = [ports[member] as Uuid<"Port">, ports[value] as Uuid<"Port">];
      for (const name of ["includes", "excludes"] as const) {
        for (const where of [
          [["ports", name, [...new Set([port, other])]]],
          [["vips", name, { [`k${member}`]: `v${value}` }]],
          [["slots", name, { [`k${member}`]: other }]],
          [
            ["addresses", "includes", [`a${member}`]],
            ["vips", name, { k7: "v" }],
          ],
        ] as const) {
          const expected = uuidsOf(await db.select("Group", { where, columns: ["revision"] }));
          expect(await db.edit(replica, (tx) => uuidsOf(tx.readWhere(replica.Group, where)))).toEqual(expected);
          expect(uuidsOf(replica.Group.filter(where))).toEqual(expected);
          if (where[0][0] !== "addresses") expect(uuidsOf(view.filter(where as never))).toEqual(expected);
        }
      }
    }),
    { numRuns: 100, endOnFailure: true },
  );
});
