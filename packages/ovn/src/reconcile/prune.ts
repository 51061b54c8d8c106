/** Decides which rows are deleted. A row stays if its deletion would take something from another owner. */
import type { Planning } from "./compare.ts";
import { elementsOf, type Link, type Stored } from "./inventory.ts";
import { OWNER_MARK, ROW_MARK, readRecord, readRowMark, claimsOf } from "./marks.ts";
import { isRemoved, type Matching } from "./match.ts";
import { quoted } from "./shape.ts";

/** Drafts the deletion of these own rows, or notes why one is kept. Call it when all other changes are drafted. */
export function prune(planning: Planning, doomed: Set<Stored>): void {
  const { matching, drafts } = planning;
  const unwanted = [...doomed];
  // A row that is kept keeps its parent, its children other than ports, and the rows that it refers to strongly.
  for (let size = -1; size !== doomed.size;) {
    size = doomed.size;
    for (const stored of doomed) {
      const reason = whyKept(planning, doomed, stored);
      if (reason === undefined) continue;
      const wanted = matching.byStored.get(stored);
      if (wanted !== undefined && isRemoved(wanted)) matching.refuse(wanted, undefined, `cannot be removed: ${reason}`);
      doomed.delete(stored);
      drafts.of(stored).action = "keep";
      drafts.of(stored).notes.push(reason);
    }
  }
  // A child that another program holds stays only there, so a rule that is no longer desired ends for its owner.
  for (const stored of unwanted.filter((row) => isLent(matching, row))) {
    for (const link of stored.referrers) {
      const { from, column } = link;
      if (matching.staysBorrowed(stored, link) || column.type.min > 0 || drafts.all.get(from)?.action === "keep")
        continue;
      drafts.of(from).edit(column).removed.add(stored);
      drafts.of(stored).notes.push(`is removed from ${from.shape.name} ${quoted(from.key)}`);
    }
  }
  for (const stored of doomed) {
    const { notes } = drafts.of(stored);
    for (const { from, column } of drafts.drop(stored, (row) => !doomed.has(row)))
      if (column.kind !== "children") notes.push(`is also removed from ${from.shape.name} ${quoted(from.key)}`);
    notes.sort();
  }
  dropRowMarks(planning, doomed);
}

function isLent(matching: Matching, stored: Stored): boolean {
  return stored.referrers.some((link) => matching.staysBorrowed(stored, link));
}

function whyKept({ matching, drafts }: Planning, doomed: ReadonlySet<Stored>, stored: Stored): string | undefined {
  const { inventory, owner } = matching;
  const ends = ({ from, column }: Link, to: Stored): boolean =>
    drafts.all.get(from)?.edits.get(column)?.removed.has(to) === true;
  const isRecorded = ({ from, column }: Link): boolean =>
    from.claims
      .filter((claim) => claim.owner !== owner && claim.column === column.name)
      .some(({ mark }) => readRecord(from.marks.get(mark)).some((name) => name === stored.key || name === stored.uuid));
  for (const name of stored.shape.holds) {
    const column = stored.shape.columns.get(name);
    let count = 0;
    for (const uuid of elementsOf(stored.row[name])) {
      const child = inventory.get(uuid);
      if (child === undefined || column === undefined) count++;
      else if (child.owner === owner && isLent(matching, child)) continue;
      else if (!doomed.has(child) && !ends({ from: stored, column }, child)) count++;
    }
    if (count > 0) return `${count} of its ${name} must stay for another owner`;
  }
  const other = stored.claims.find((claim) => claim.owner !== owner);
  if (other !== undefined) return `${quoted(other.owner)} has written into its ${other.column}`;
  for (const link of stored.referrers) {
    const { from, column } = link;
    if (doomed.has(from) || ends(link, stored)) continue;
    const name = `${from.shape.name} ${quoted(from.key)}`;
    const { isPort } = stored.shape.entry;
    if (column.kind === "reference") {
      const isNeeded = column.type.key.refType === "strong" || (!(isPort && column.type.max > 1) && isRecorded(link));
      if (isNeeded) return `${name} refers to it`;
      continue;
    }
    if (matching.staysBorrowed(stored, link)) return `${name} still contains it`;
    if (!isPort && drafts.all.get(from)?.action === "keep") return `its parent ${name} is kept`;
    if (column.type.min === 0 || (drafts.all.get(from)?.edits.get(column)?.added.size ?? 0) > 0) continue;
    const siblings = [...elementsOf(from.row[column.name])].map((uuid) => inventory.get(uuid) as Stored);
    if (siblings.every((sibling) => doomed.has(sibling))) return `${name} needs at least one of its ${column.name}`;
  }
  return undefined;
}

/** Removes from NB_Global the owner's marks of rows that are deleted now, or were deleted by another program. */
function dropRowMarks({ matching: { inventory, owner }, drafts }: Planning, doomed: ReadonlySet<Stored>): void {
  for (const [key, text] of inventory.global?.marks ?? []) {
    if (!key.startsWith(ROW_MARK)) continue;
    const stored = inventory.get(key.slice(ROW_MARK.length));
    if (stored !== undefined && !doomed.has(stored)) continue;
    const marks = readRowMark(text);
    if (marks.get(OWNER_MARK) !== owner && !claimsOf(marks).some((claim) => claim.owner === owner)) continue;
    const draft = drafts.global();
    draft.mark(key, undefined);
    if (stored !== undefined || draft.action !== "rely") continue;
    draft.action = "update";
    draft.notes.push("only the ownership metadata changes");
  }
}
