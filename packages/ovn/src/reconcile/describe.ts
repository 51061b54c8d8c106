/** Turns drafts into the lists that a program sees. Their order does not depend on that of the replica. */
import type { Planning } from "./compare.ts";
import { isStored, type Target, targetOf } from "./drafts.ts";
import { findEffects } from "./effects.ts";
import { isBorrowed, parentsOf } from "./holders.ts";
import type { Link } from "./inventory.ts";
import { KEY_MARK } from "./marks.ts";
import type { Matching } from "./match.ts";
import type { OtherParties, PlannedChange, Reconciliation } from "./plan.ts";
import { quoted } from "./shape.ts";
import { keyColumns } from "./tables.ts";
import type { Found } from "./strangers.ts";

export type Lists = Pick<Reconciliation, "changes"> & OtherParties;

const order = (a = "", b = ""): number => (a < b ? -1 : Number(a > b));

export function describe(planning: Planning, found: readonly Found[]): Lists {
  const { matching, drafts } = planning;
  const changed = [...drafts.all.values()].flatMap((draft) => {
    const { target, action, shown, notes } = draft;
    if (action === "rely") return [];
    const isByColumns = !isStored(target) && target.given["$key"] === undefined;
    // The title has the key already.
    const hidden = isByColumns ? keyColumns(target.shape, target.given) : [];
    const columns = shown.filter(({ column }) => !hidden.includes(column));
    const data = { action, table: target.shape.name, row: titleOf(matching, target), columns, notes };
    const change: PlannedChange = isStored(target) ? { ...data, uuid: target.uuid } : data;
    return { draft, change };
  });
  changed.sort(({ change: a }, { change: b }) => order(a.row, b.row) || order(a.uuid, b.uuid));
  const effects = findEffects(
    planning,
    changed.map(({ draft }) => draft),
  ).map(({ kind, owner, row, cause }) => {
    const [title, table, uuid] = [titleOf(matching, row), row.shape.name, row.uuid];
    return { kind, owner, table, row: title, uuid, cause: titleOf(matching, cause) };
  });
  const strangers = found.map(({ holder, column, element, owner = null }) => {
    const [row, table, uuid] = [titleOf(matching, holder), holder.shape.name, holder.uuid];
    const name = typeof element === "string" ? element : element.key || element.uuid;
    return { owner, table, row, uuid, column: column.name, element: name };
  });
  const byText = <T>(list: T[], textOf: (item: T) => string): T[] => list.sort((a, b) => order(textOf(a), textOf(b)));
  return {
    changes: changed.map(({ change }) => change),
    effects: byText(effects, ({ row, uuid, kind, owner }) => [row, uuid, kind, owner].join("\n")),
    strangers: byText(strangers, ({ row, uuid, column, element }) => [row, uuid, column, element].join("\n")),
  };
}

function titleOf(matching: Matching, target: Target): string {
  const { shape, key } = target;
  const isChosen = isStored(target) ? target.marks.has(KEY_MARK) : target.given["$key"] !== undefined;
  const wanted = isStored(target) ? matching.byStored.get(target) : target;
  const text = shape.isNamed ? (wanted?.key ?? key) : key;
  const name = text === "" ? "" : ` ${shape.entry.key.length > 1 && !isChosen ? text : quoted(text)}`;
  if (wanted?.parent !== undefined)
    return `${titleOf(matching, targetOf(wanted.parent))} / ${wanted.column?.name}${name}`;
  if (!isStored(target)) return shape.name + name;
  const rank = (link: Link): string => `${isBorrowed(target, link)} ${link.from.uuid}`;
  const [link] = parentsOf(target).sort((a, b) => order(rank(a), rank(b)));
  return link === undefined ? shape.name + name : `${titleOf(matching, link.from)} / ${link.column.name}${name}`;
}
