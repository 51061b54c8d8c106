/** Finds what other parties have added to the owner's rows, and removes it from rows with `$exclusive`. */
import type { Planning } from "./compare.ts";
import { additionsOf, contentsOf, parentsOf } from "./holders.ts";
import type { Addition, Inventory, Stored } from "./inventory.ts";
import { asJson } from "./plan.ts";
import { quoted } from "./shape.ts";

/** An addition in a row that is the owner's after the plan, or that the plan deletes. */
export type Found = Addition & { readonly holder: Stored };

/** Returns the additions to the desired rows that the desired state does not list. Call it when they are compared. */
export function findStrangers({ matching, drafts }: Planning): Found[] {
  const { inventory, owner, options } = matching;
  const holders = new Set(options.isPartial ? [] : inventory.withAdditions(owner));
  for (const [stored, { mode }] of matching.byStored) {
    if (mode === "own" && (options.isPartial || stored.owner !== owner)) holders.add(stored);
    else if (mode !== "own") holders.delete(stored);
  }
  return [...holders].flatMap((holder) => {
    const additions = additionsOf(inventory, holder);
    if (additions.length === 0 || !matching.isWanted(holder)) return [];
    const draft = drafts.all.get(holder);
    const isUnlisted = ({ column, element, owner: writer }: Addition): boolean => {
      if (writer === owner || draft?.edits.get(column)?.removed.has(element)) return false;
      return column.kind === "children"
        ? !matching.isWanted(element as Stored)
        : !draft?.listed?.get(column)?.has(element);
    };
    return additions.filter(isUnlisted).map((addition) => ({ ...addition, holder }));
  });
}

/** Drafts the removal from exclusive rows of all that no owner has recorded. Returns the strangers that stay. */
export function removeStrangers({ matching, drafts }: Planning, strangers: readonly Found[]): Found[] {
  const isExclusive = (row: Stored | undefined): boolean => {
    if (row?.owner !== matching.owner && matching.byStored.get(row as Stored)?.mode !== "own") return false;
    const wanted = matching.byStored.get(row as Stored);
    const flag = (wanted?.given ?? row?.settled?.given)?.["$exclusive"];
    return flag === undefined
      ? isExclusive(wanted ? wanted.parent?.stored : parentsOf(row as Stored)[0]?.from)
      : flag === true;
  };
  return strangers.filter(({ holder, column, element, owner }) => {
    const isChild = column.kind === "children" && typeof element !== "string";
    if (owner !== undefined || !isExclusive(holder) || (isChild && hasWriters(matching.inventory, element)))
      return true;
    const draft = drafts.of(isChild ? element : holder);
    drafts.of(holder).edit(column).removed.add(element);
    draft.action = isChild && parentsOf(element).length === 1 ? "delete" : "update";
    if (!isChild) {
      const name = typeof element === "string" ? element : element.key;
      const value = holder.row[column.name];
      draft.shown.push({
        column: column.name,
        from: value instanceof Map ? { [name]: asJson(value.get(name)) } : [name],
        to: null,
      });
    } else if (draft.action === "update")
      draft.notes.push(`is removed from ${holder.shape.name} ${quoted(holder.key)}`);
    else drafts.drop(element);
    return false;
  });
}

/** Returns whether an owner has the row or a child of it, or has written into one of them. */
function hasWriters(inventory: Inventory, row: Stored): boolean {
  const children = row.shape.children.flatMap((column) => contentsOf(inventory, row, column) as Stored[]);
  return row.owner !== undefined || row.claims.length > 0 || children.some((child) => hasWriters(inventory, child));
}
