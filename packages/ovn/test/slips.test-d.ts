/** The slips that the compiler refuses, and their correct neighbours. `tsc` fails if one changes sides. Nothing runs. */
import type { AnySchema, Database, Edit, Row } from "@ovnha/client";
import type { SelectionOf } from "@ovnha/client/internal";
import type { Northbound, NorthboundDatabase } from "../src/index.ts";

type Balancer = Row<Northbound, "Load_Balancer">;

export async function spreads(db: NorthboundDatabase, tx: Edit<Northbound>, lb: Balancer) {
  // @ts-expect-error: the spread has no entries.
  tx.update(lb, { vips: { ...lb.vips, a: "b" } });
  // @ts-expect-error: the same for a set.
  tx.update(lb, { selection_fields: { ...lb.selection_fields } });
  // @ts-expect-error: the same in an insert.
  tx.insert("Load_Balancer", { vips: { ...lb.vips } });
  // @ts-expect-error: the same in a desired state.
  await db.apply({ owner: "me", Load_Balancer: [{ name: "web", vips: { ...lb.vips, a: "b" } }] });
  const view = await db.view("Load_Balancer", { vips: true });
  // @ts-expect-error: the same for the row of a view.
  for (const row of view) tx.row(view, row).update({ vips: { ...row.vips, a: "b" } });

  tx.update(lb, { vips: new Map(lb.vips).set("a", "b"), options: lb.vips });
  tx.update(lb, { vips: { ...Object.fromEntries(lb.vips), a: "b" }, selection_fields: [...lb.selection_fields] });
}

export function mocks(lb: Balancer, vips: ReadonlyMap<string, string>): [Balancer, ReadonlyMap<string, string>] {
  return [{ ...lb, vips, options: new Map(), selection_fields: new Set() }, lb.vips];
}

export async function selections(db: NorthboundDatabase, isAll: boolean): Promise<unknown> {
  // @ts-expect-error: a misspelled where.
  await db.replicate({ Logical_Switch: { columns: ["name"], were: { name: "tmp" } } });
  // @ts-expect-error: a misspelled where, alone.
  await db.replicate({ Logical_Switch: { were: { name: "tmp" } } });
  // @ts-expect-error: a bare condition.
  await db.replicate({ Logical_Switch: { columns: ["name"], name: "tmp" } });
  // @ts-expect-error: a misspelled table beside a correct one.
  await db.replicate({ ACL: true, Logical_Swich: true });
  // @ts-expect-error: a misspelled column.
  await db.replicate({ Logical_Switch: ["nmae"] });
  // @ts-expect-error: a bare condition.
  await db.select("Logical_Switch", { name: "tmp" });
  // @ts-expect-error: a misspelled where.
  await db.view("Logical_Switch", { name: true }, { timeoutMs: 5, were: { name: "tmp" } });

  const nb = await db.replicate({
    ACL: isAll ? true : { where: { priority: 5 } },
    NAT: ["type"],
    Logical_Switch: { columns: ["name"], where: [["name", "==", "a"]], indexes: [{ key: (row) => row.name.length }] },
    ...(isAll && { QoS: true }),
  });
  // @ts-expect-error: the columns are still inferred.
  nb.Logical_Switch.rows()[0]?.ports;
  return [nb.NAT.rows()[0]?.type, nb.ACL.size];
}

export function passesOn<S extends AnySchema, const Sel extends SelectionOf<S>>(db: Database<S>, selection: Sel) {
  return db.replicate(selection);
}

export async function passesOnForOneSchema<const Sel extends SelectionOf<Northbound>>(
  db: NorthboundDatabase,
  selection: Sel,
  wide: SelectionOf<Northbound>,
  table: "ACL" | "NAT",
): Promise<unknown> {
  const replica = await passesOn(db, { NAT: ["type"] });
  const { replicate } = db;
  await replicate({ ACL: { ...{ name: "my-tool", timeoutMs: 5_000 }, columns: ["match"] } });
  await db.replicate.bind(db)({ ACL: { columns: ["match"] }, NAT: { columns: [], note: "a" } });
  return [db.replicate(selection), db.replicate(wide), db.replicate({ [table]: true }), replica.NAT.rows()[0]?.type];
}

export function wraps<S extends AnySchema>(db: Database<S>): Pick<Database<S>, "replicate">[] {
  return [
    { replicate: (selection, options) => db.replicate(selection, options) },
    { replicate: <const Sel extends SelectionOf<S>>(selection: Sel) => db.replicate(selection) },
  ];
}
