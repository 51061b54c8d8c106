/** Makes a plan from a desired state and the rows of the database. Pure: the edge sends it. */
import { compareRow, type Planning } from "./compare.ts";
import { DesiredStateError } from "./desired.ts";
import { bareWanted, Drafts, isStored, type Target, targetOf } from "./drafts.ts";
import { isBorrowed } from "./holders.ts";
import { elementsOf, type Inventory, type Stored } from "./inventory.ts";
import { KEY_MARK } from "./marks.ts";
import { isRemoved, Matching, type MatchOptions, type Wanted } from "./match.ts";
import type { PlannedChange } from "./plan.ts";
import { prune } from "./prune.ts";
import { keyColumns, quoted } from "./shape.ts";
import { GLOBAL } from "./tables.ts";

/** `drafts` is valid until the inventory changes. */
export type Planned = { readonly drafts: Drafts; readonly changes: readonly PlannedChange[] };

/** @throws DesiredStateError */
export function makePlan(
  inventory: Inventory,
  desired: unknown,
  options: MatchOptions,
  newUuid: () => string,
): Planned {
  const matching = match(inventory, desired, options);
  const global = inventory.global ?? matching.rows.find(({ shape }) => shape.name === GLOBAL);
  const drafts = new Drafts(inventory, matching.owner, global);
  const planning: Planning = { matching, drafts, newUuid };
  const doomed = new Set<Stored>();
  for (const wanted of matching.rows) {
    if (isRemoved(wanted)) doomed.add(wanted.stored as Stored);
    else compareRow(planning, wanted);
    if (wanted.mode === "own") place(drafts, wanted);
  }
  if (options.isPartial) addOwnChildren(matching, doomed);
  else {
    for (const stored of unlisted(matching)) {
      if (stored.owner === matching.owner) doomed.add(stored);
      else compareRow(planning, bareWanted(stored.shape, stored));
    }
  }
  prune(planning, doomed);
  checkDistinct(matching, doomed);
  return { drafts, changes: changesOf(planning) };
}

function match(inventory: Inventory, desired: unknown, options: MatchOptions): Matching {
  try {
    return new Matching(inventory, desired, options, !options.isPartial);
  } catch (error) {
    if (!(error instanceof DesiredStateError)) throw error;
    return new Matching(inventory, desired, options, false);
  }
}

/** Returns the rows that the owner has, or has written into, and that the desired state lacks. */
function unlisted(matching: Matching): Stored[] {
  const written = matching.inventory.writtenBy(matching.owner);
  let count = matching.skipped;
  for (const stored of matching.byStored.keys()) if (written.has(stored)) count++;
  return count === written.size ? [] : [...written].filter((stored) => !matching.isWanted(stored));
}

/** Lets the next plan skip a port that needs no change, if it finds it at the same position. */
function notePosition({ parent, column, stored, shape, index }: Wanted): void {
  const [holder, settled] = [parent?.stored, stored?.settled];
  if (holder === undefined || column === undefined || settled === undefined || !shape.isIndexed) return;
  if (settled.owner !== stored?.owner || settled.given["$existing"] === true) return;
  if (shape.children.some(({ name }) => name in settled.given)) return;
  holder.positions ??= new Map();
  const positions = holder.positions.get(column) ?? [];
  holder.positions.set(column, positions);
  positions[index] = settled;
}

/** Puts an own child into its parent, and takes it from its former ones: the server accepts one row in two parents. */
function place(drafts: Drafts, wanted: Wanted): void {
  const { parent, column, stored, shape } = wanted;
  if (parent === undefined || column === undefined) return;
  if (wanted.original !== undefined) {
    drafts.of(targetOf(parent)).edit(column).removed.add(wanted.original);
    drafts.of(wanted).notes.push("replaces a row that another parent has too, and keeps");
  }
  const moves: string[] = [];
  let isThere = false;
  for (const link of stored?.referrers ?? []) {
    if (link.from === parent.stored && link.column === column) isThere = true;
    else if (link.column.kind === "children" && !isBorrowed(stored as Stored, link)) {
      drafts.of(link.from).edit(link.column).removed.add(stored);
      moves.push(`leaves ${link.from.shape.name} ${quoted(link.from.key)}`);
    }
  }
  if (isThere && moves.length === 0) {
    notePosition(wanted);
    return;
  }
  const draft = drafts.of(targetOf(wanted));
  if (stored !== undefined) draft.action = "update";
  draft.notes.push(...moves.sort());
  if (isThere) return;
  const holder = drafts.of(targetOf(parent));
  holder.edit(column).added.set(draft.target, undefined);
  // No index keeps another instance from adding a child with the same key.
  if (!shape.isIndexed) holder.verified.push(column.name);
}

function addOwnChildren({ inventory, owner, byStored }: Matching, doomed: Set<Stored>): void {
  // The loop also visits the rows that it adds.
  for (const { shape, row } of doomed) {
    for (const { name } of shape.children) {
      for (const uuid of elementsOf(row[name])) {
        const child = inventory.get(uuid);
        if (child?.owner === owner && !byStored.has(child)) doomed.add(child);
      }
    }
  }
}

/** ovn-northd binds only one of two ports with one name, although each table has an index of its own. */
function checkDistinct(matching: Matching, doomed: ReadonlySet<Stored>): void {
  const { inventory, fresh } = matching;
  for (const [shape, rows] of fresh) {
    const other = inventory.shapes.get(shape.entry.distinctFrom ?? "");
    if (other === undefined) continue;
    for (const [key, wanted] of rows)
      if (fresh.get(other)?.has(key) || inventory.withKey(other, key).some((stored) => !doomed.has(stored)))
        matching.refuse(wanted, "name", `a ${other.name} has the name ${quoted(key)} too; rename one of them`);
  }
}

function changesOf({ matching, drafts }: Planning): PlannedChange[] {
  const changes: PlannedChange[] = [];
  for (const { target, action, shown, notes } of drafts.all.values()) {
    if (action === "rely") continue;
    const isByColumns = !isStored(target) && target.given["$key"] === undefined;
    // The title has the key already.
    const hidden = isByColumns ? keyColumns(target.shape, target.given) : [];
    const columns = shown.filter(({ column }) => !hidden.includes(column));
    const change = { action, table: target.shape.name, row: titleOf(matching, target), columns, notes };
    changes.push(isStored(target) ? { ...change, uuid: target.uuid } : change);
  }
  // The order must not depend on the order in which the rows arrived, because plans are compared.
  const order = (a = "", b = ""): number => (a < b ? -1 : Number(a > b));
  return changes.sort((a, b) => order(a.row, b.row) || order(a.uuid, b.uuid));
}

function titleOf(matching: Matching, target: Target): string {
  const { shape, key } = target;
  const isChosen = isStored(target) ? target.marks.has(KEY_MARK) : target.given["$key"] !== undefined;
  const name = key === "" ? "" : ` ${shape.entry.key.length > 1 && !isChosen ? key : quoted(key)}`;
  const wanted = isStored(target) ? matching.byStored.get(target) : target;
  if (wanted?.parent !== undefined)
    return `${titleOf(matching, targetOf(wanted.parent))} / ${wanted.column?.name}${name}`;
  const link = isStored(target) ? target.referrers.find(({ column }) => column.kind === "children") : undefined;
  return link === undefined ? shape.name + name : `${titleOf(matching, link.from)} / ${link.column.name}${name}`;
}
