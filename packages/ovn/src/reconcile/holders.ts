/** Who holds a row, besides its owner. Matching, pruning and the lists of a plan all ask here. */
import type { Link, Stored } from "./inventory.ts";
import { PARENT_MARK, PARENT_UUID_MARK } from "./marks.ts";

/** Returns the links to the parents of a row. The server accepts one row in several parents. */
export function parentsOf({ referrers }: Stored): Link[] {
  return referrers.filter(({ column }) => column.kind === "children");
}

/** Returns whether another program has put an own child into this parent. A port belongs into one parent only. */
export function isBorrowed({ shape, owner, marks }: Stored, { from, column }: Link): boolean {
  if (shape.isIndexed || column.kind !== "children") return false;
  if (owner === undefined) return true;
  if (from.owner === owner) return false;
  const uuid = marks.get(PARENT_UUID_MARK);
  return uuid === undefined ? marks.get(PARENT_MARK) !== `${from.shape.name} ${from.key}` : uuid !== from.uuid;
}
