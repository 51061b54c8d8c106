/** Marks name rows. When a row gets a new name, those of other owners must follow in the same transaction. */
import type { Planning } from "./compare.ts";
import type { Drafts } from "./drafts.ts";
import { contentsOf, isBorrowed, recordsOf, writersIn } from "./holders.ts";
import type { Link, Stored } from "./inventory.ts";
import { claimsOf, PARENT_MARK, writeRecord } from "./marks.ts";
import { quoted } from "./shape.ts";

/** Returns the name that the plan gives to a row in place of its present one. */
export function newNameOf(drafts: Drafts, row: Stored): string | undefined {
  return row.shape.isNamed ? (drafts.all.get(row)?.scalars["name"] as string | undefined) : undefined;
}

/** Call it when all other changes are drafted. */
export function followRenames(planning: Planning): void {
  const { matching, drafts } = planning;
  for (const row of matching.byStored.keys()) {
    const name = newNameOf(drafts, row);
    if (name === undefined) continue;
    for (const link of row.referrers) renameInRecords(planning, link, row, name);
    for (const column of row.shape.children) {
      for (const child of contentsOf(matching.inventory, row, column) as Stored[]) {
        if (child.owner === undefined || isBorrowed(child, { from: row, column })) continue;
        if (drafts.marksAfter(child).get(PARENT_MARK) !== `${row.shape.name} ${row.key}`) continue;
        if (child.owner !== matching.owner)
          rewrite(drafts, child, child.owner, new Map([[PARENT_MARK, `${row.shape.name} ${name}`]]));
      }
    }
  }
}

function renameInRecords({ matching, drafts }: Planning, { from, column }: Link, row: Stored, name: string): void {
  const action = drafts.all.get(from)?.action;
  if (action === "delete") return;
  const contents = contentsOf(matching.inventory, from, column);
  const marks = drafts.marksAfter(from);
  const claims = claimsOf(marks).filter((claim) => claim.column === column.name);
  const records = recordsOf({ claims, marks }, column);
  for (const writer of writersIn(from, column, contents)[contents.indexOf(row)] ?? []) {
    const names = records.get(writer);
    // The comparison has written the owner's own records, except in a row that is only kept.
    if ((writer === matching.owner && action !== "keep") || !names?.delete(row.key)) continue;
    const record = new Map<string, string>();
    writeRecord(record, writer, column.name, [...names.add(name)]);
    const former = claims.filter(({ owner }) => owner === writer).map(({ mark }) => [mark, undefined] as const);
    rewrite(drafts, from, writer, new Map([...former, ...record]));
  }
}

function rewrite(drafts: Drafts, row: Stored, owner: string, marks: Map<string, string | undefined>): void {
  drafts.setMarks(row, marks);
  const draft = drafts.of(row);
  if (draft.action === "rely") draft.action = "update";
  if (draft.rewritten.has(owner)) return;
  draft.rewritten.add(owner);
  draft.notes.push(`the ownership metadata of ${quoted(owner)} is updated after a rename`);
}
