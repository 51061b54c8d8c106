/** Makes a plan from a desired state and the rows of the database. Pure: the edge sends it. */
import { compareRow, type Planning } from "./compare.ts";
import { DesiredStateError } from "./desired.ts";
import { describe, type Lists } from "./describe.ts";
import { bareWanted, Drafts, targetOf } from "./drafts.ts";
import { additionsOf, parentsOf } from "./holders.ts";
import { elementsOf, type Inventory, type Stored } from "./inventory.ts";
import { isRemoved, Matching, type MatchOptions, type Wanted } from "./match.ts";
import { prune } from "./prune.ts";
import { followRenames } from "./renames.ts";
import { quoted, type Shape } from "./shape.ts";
import { findStrangers, removeStrangers } from "./strangers.ts";
import { GLOBAL } from "./tables.ts";
import { validate } from "./validate.ts";
import { validateMatches } from "./validate-matches.ts";

/** `drafts` and `matching` are valid until the inventory changes. */
export type Planned = Lists & { readonly drafts: Drafts; readonly matching: Matching };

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
    if (wanted.mode === "own") place(planning, wanted);
  }
  if (options.isPartial) {
    addOwnChildren(matching, doomed);
    addPeers(matching, doomed);
    // A peer has children too.
    addOwnChildren(matching, doomed);
  } else {
    for (const stored of unlisted(matching)) {
      if (stored.owner === matching.owner) doomed.add(stored);
      else compareRow(planning, bareWanted(stored.shape, stored));
    }
  }
  const strangers = removeStrangers(planning, findStrangers(planning));
  prune(planning, doomed);
  followRenames(planning);
  checkMoves(planning);
  validate(planning);
  validateMatches(planning);
  return { drafts, matching, ...describe(planning, strangers) };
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
function place({ matching, drafts }: Planning, wanted: Wanted): void {
  const { parent, column, stored, shape } = wanted;
  if (parent === undefined || column === undefined) return;
  if (wanted.original !== undefined) {
    drafts.of(targetOf(parent)).edit(column).removed.add(wanted.original);
    drafts.of(wanted).notes.push("replaces a shared row, which remains in its other parent");
  }
  const moves: string[] = [];
  let isThere = false;
  for (const link of stored?.referrers ?? []) {
    if (link.from === parent.stored && link.column === column) isThere = true;
    else if (link.column.kind === "children" && !matching.staysBorrowed(stored as Stored, link)) {
      drafts.of(link.from).edit(link.column).removed.add(stored);
      moves.push(`is removed from ${link.from.shape.name} ${quoted(link.from.key)}`);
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

/** Refuses a rename without `$renamedFrom` that would leave the rules of another party behind, on a row without ports. */
function checkMoves({ matching, drafts }: Planning): void {
  for (const [stored, { parent, shape }] of matching.byStored) {
    if (parent === undefined || parent.stored !== undefined || !shape.entry.isPort) continue;
    for (const { from } of parentsOf(stored)) {
      if (drafts.all.get(from)?.action !== "keep") continue;
      const rule = additionsOf(matching.inventory, from).find(
        ({ column }) => column.kind === "children" && column.name !== "ports",
      );
      if (rule === undefined) continue;
      const loss = `the ports that move to this row would lose the ${rule.column.name} that ${rule.owner ?? "another program"} has in ${quoted(from.key)}`;
      const remedy = `add $renamedFrom: ${JSON.stringify(from.key)}, or list both rows to move the ports`;
      matching.refuse(parent, undefined, `${loss}; ${remedy}`);
    }
  }
}

/** Adds the far ports that `connect` has made for a switch or router that is removed. */
function addPeers({ inventory, owner, byStored }: Matching, doomed: Set<Stored>): void {
  const [switchPorts, routerPorts] = ["Logical_Switch_Port", "Logical_Router_Port"].map(
    (name) => inventory.shapes.get(name) as Shape,
  );
  for (const port of [...doomed].filter(({ shape }) => shape.entry.isPort)) {
    const parent = parentsOf(port)[0]?.from;
    if (parent === undefined || !doomed.has(parent) || !port.key.startsWith(`${parent.key}-`)) continue;
    const name = `${port.key.slice(parent.key.length + 1)}-${parent.key}`;
    for (const peer of inventory.withKey((port.shape === switchPorts ? routerPorts : switchPorts) as Shape, name)) {
      const [inSwitch, inRouter] = port.shape === switchPorts ? [port, peer] : [peer, port];
      const isPeer = (inSwitch.row["options"] as Map<string, string>).get("router-port") === inRouter.key;
      if (isPeer && peer.owner === owner && !byStored.has(peer)) doomed.add(peer);
    }
  }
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
