/**
 * Finds the rows of other parties that a plan changes, or whose meaning it can change.
 *
 * The search begins at each changed row, and follows all that depends on it: parents, references, names in texts, and
 * the ports to which a rule applies. It passes through the rows of all parties, and ends at the ports of others.
 */
import { macOfPortAddress } from "./addresses.ts";
import type { Planning } from "./compare.ts";
import { type Draft, isStored, type Target, targetOf } from "./drafts.ts";
import { additionsOf, contentsOf, parentsOf, writersIn } from "./holders.ts";
import { elementsOf, type Stored } from "./inventory.ts";
import { mentionsOf, namesOf } from "./mentions.ts";
import type { PlannedEffect } from "./plan.ts";
import { newNameOf } from "./renames.ts";
import type { Column, Shape } from "./shape.ts";

export type Effect = Pick<PlannedEffect, "kind" | "owner"> & { readonly row: Stored; readonly cause: Target };

/** `changed` must have an order that does not depend on that of the replica: each effect gets its first cause. */
export function findEffects(planning: Planning, changed: readonly Draft[]): Effect[] {
  const search = new Search(planning);
  for (const draft of changed) search.start(draft);
  return [...search.effects.values()];
}

class Search {
  readonly effects = new Map<string, Effect>();
  readonly #planning: Planning;
  readonly #visited = new Set<Target>();
  readonly #left = new Set<Target>();
  #cause!: Target;

  constructor(planning: Planning) {
    this.#planning = planning;
  }

  start(draft: Draft): void {
    const { target, action, shown, rewritten } = draft;
    const { matching, drafts } = this.#planning;
    this.#cause = target;
    const isChanged =
      action === "create" || action === "delete" || shown.some(({ column }) => column !== "external_ids");
    const [old, now] = [isStored(target) ? parentsOf(target) : [], this.#wantedParent(target)];
    const left = old.filter(({ from, column }) => drafts.all.get(from)?.edits.get(column)?.removed.has(target));
    const hasJoined = now !== undefined && !old.some(({ from }) => from === now);
    if (isStored(target) && !this.#isOwn(target)) {
      if (isChanged || shown.length + left.length + rewritten.size > 0)
        this.#report(target, action === "delete" ? "delete" : "change");
      // The rows of a stranger that the plan removes have dependents too.
      if (action === "delete" || left.length > 0) this.#visitUsers(target);
    } else if (isStored(target)) {
      if (target.owner !== matching.owner) this.#report(target, "adopt");
      for (const { column, element, owner } of action === "delete" ? additionsOf(matching.inventory, target) : [])
        if (column.kind !== "children" || typeof element === "string") this.#report(target, "remove", owner ?? null);
    }
    if (isStored(target) && action !== "delete") this.#reportWriters(target, draft);
    const isPortChanged = target.shape.entry.isPort && (isChanged || hasJoined || left.length > 0);
    if (isChanged || isPortChanged) this.#visit(target);
    if (isPortChanged) this.#reportSameMacs(target);
    if (hasJoined) this.#visitParent(now, target);
    for (const { from } of left) {
      this.#visitParent(from, target);
      if (target.shape.entry.isPort && action !== "delete" && this.#isOwn(from)) this.#reportRules(from);
    }
    const original = isStored(target) ? undefined : target.original;
    if (original !== undefined) this.#report(original, "change");
    if (isChanged && target.shape.entry.isPort) this.#reportPeers(target);
  }

  /** Reports the parties whose entries or marks in a row the plan removes or rewrites. */
  #reportWriters(row: Stored, { edits, rewritten }: Draft): void {
    const { matching, drafts } = this.#planning;
    for (const [column, { removed }] of edits) {
      if (column.kind === "children") continue;
      const gone = [...removed].filter((key) => !String(key).startsWith("ovnha:")) as (string | Stored)[];
      for (const writers of writersIn(row, column, gone)) {
        for (const writer of writers.length === 0 ? [null] : writers) {
          const isReported = !this.#isOwn(row) && writer === (row.owner ?? null);
          if (writer !== matching.owner && !isReported) this.#report(row, "remove", writer);
        }
      }
    }
    for (const owner of rewritten) if (owner !== matching.owner) this.#report(row, "change", owner);
    if (newNameOf(drafts, row) !== undefined) this.#reportGuests(row);
  }

  /** Reports the owners with children or records in a renamed row. Their desired states have its former name. */
  #reportGuests(row: Stored): void {
    const { matching, drafts } = this.#planning;
    if (!this.#isOwn(row) && row.owner !== undefined)
      this.#report(row, drafts.all.get(row)?.rewritten.has(row.owner) ? "change" : undefined);
    for (const { owner } of row.claims)
      if (owner !== matching.owner && owner !== row.owner) this.#report(row, "indirect", owner);
    for (const column of row.shape.children)
      for (const child of contentsOf(matching.inventory, row, column)) this.#reportGuests(child as Stored);
  }

  /** Returns whether the row is the owner's before or after the plan. */
  #isOwn(row: Target): boolean {
    const { owner, byStored } = this.#planning.matching;
    return isStored(row) ? row.owner === owner || byStored.get(row)?.mode === "own" : true;
  }

  /** Returns the rows of others that others have put into a column. In an adopted row, the former owner is one of them. */
  #foreignIn(row: Stored, name: string): Stored[] {
    const { inventory, owner } = this.#planning.matching;
    const rows =
      row.owner === owner
        ? additionsOf(inventory, row).flatMap(({ column, element }) => (column.name === name ? [element] : []))
        : contentsOf(inventory, row, row.shape.columns.get(name) as Column);
    return (rows as Stored[]).filter((element) => !this.#isOwn(element));
  }

  #wantedParent(row: Target): Target | undefined {
    const wanted = isStored(row) ? this.#planning.matching.byStored.get(row) : row;
    return wanted?.mode === "own" && wanted.parent !== undefined ? targetOf(wanted.parent) : undefined;
  }

  #parents(row: Target): Target[] {
    const [old, now] = [isStored(row) ? parentsOf(row).map(({ from }) => from) : [], this.#wantedParent(row)];
    return now === undefined ? old : [...old, now];
  }

  #report(row: Stored, kind?: Effect["kind"], owner: string | null = row.owner ?? null): void {
    const draft = this.#planning.drafts.all.get(row);
    const isEdited = draft !== undefined && [...draft.edits.keys()].some(({ name }) => name !== "external_ids");
    kind ??= draft?.action === "delete" ? "delete" : isEdited ? "change" : "indirect";
    const key = `${row.uuid} ${kind} ${owner}`;
    if (!this.effects.has(key)) this.effects.set(key, { kind, owner, row, cause: this.#cause });
  }

  /** Notes that the row behaves differently after the plan. */
  #visit(row: Target): void {
    if (this.#visited.has(row)) return;
    this.#visited.add(row);
    if (!this.#isOwn(row)) return this.#visitForeign(row as Stored);
    const { drafts } = this.#planning;
    this.#visitUsers(row);
    const column = row.shape.columns.get("ports");
    if (column === undefined) return;
    if (row.shape.name === "Logical_Switch") {
      for (const port of isStored(row) ? this.#foreignIn(row, "ports") : []) this.#report(port);
      return;
    }
    const [ports, acls] = ["ports", "acls"].map((name) => drafts.rowsAround(row, name)) as [Target[], Target[]];
    if (isStored(row) && column.kind === "reference") this.#reportRules(row);
    for (const port of ports) {
      if (column.kind === "children" || !this.#isOwn(port)) this.#visit(port);
      // ovn-northd applies the ACLs of a group to each switch that has one of its ports.
      if (acls.length > 0) for (const parent of this.#parents(port)) this.#visit(parent);
    }
  }

  /** Each party with ports in a row of another one gets one effect, because such a row can have thousands. */
  #visitForeign(row: Stored): void {
    this.#report(row);
    if (row.shape.entry.isPort) return;
    const { drafts } = this.#planning;
    this.#visitUsers(row);
    const isGroupWithRules = row.shape.name === "Port_Group" && drafts.rowsAround(row, "acls").length > 0;
    for (const port of drafts.rowsAround(row, "ports")) {
      if (isStored(port) && !this.#isOwn(port) && port.owner !== row.owner)
        this.#report(row, "indirect", port.owner ?? null);
      if (isGroupWithRules) for (const parent of this.#parents(port)) this.#visit(parent);
    }
  }

  #visitUsers(row: Target): void {
    const { inventory } = this.#planning.matching;
    for (const parent of this.#parents(row)) this.#visitParent(parent, row);
    for (const { from, column } of isStored(row) ? row.referrers : [])
      if (column.kind !== "children") this.#visit(from);
    const renamed = isStored(row) ? this.#planning.matching.byStored.get(row)?.key : undefined;
    for (const key of row.shape.isNamed ? new Set([row.key, renamed ?? row.key]) : [])
      for (const name of namesOf(row.shape, key)) for (const user of inventory.mentioning(name)) this.#visit(user);
  }

  /** The port of a guest does not change how a switch treats its other ports. A rule or an uplink does. */
  #visitParent(parent: Target, child: Target): void {
    const types = [this.#planning.drafts.valueAfter(child, "type"), isStored(child) ? child.row["type"] : ""];
    const isPlain = child.shape.name === "Logical_Switch_Port" && types.every((type) => !type);
    if (!isPlain) this.#visit(parent);
    else if (!this.#isOwn(parent)) this.#report(parent as Stored);
  }

  /** Of two ports in a switch with one MAC address, only one gets the packets. */
  #reportSameMacs(port: Target): void {
    if (port.shape.name !== "Logical_Switch_Port") return;
    const { matching, drafts } = this.#planning;
    for (const parent of this.#parents(port).filter(isStored)) {
      const before = elementsOf(isStored(port) ? port.row["addresses"] : undefined);
      for (const text of [...before, ...drafts.entriesAfter(port, "addresses").keys()])
        for (const other of matching.inventory.portsWith(parent, macOfPortAddress(text as string) ?? ""))
          if (!this.#isOwn(other)) this.#report(other);
    }
  }

  /** Reports the rules and load balancers of others in an own row whose ports change. */
  #reportRules(parent: Stored): void {
    if (this.#left.has(parent)) return;
    this.#left.add(parent);
    for (const { name } of parent.shape.links)
      for (const row of name === "ports" ? [] : this.#foreignIn(parent, name)) this.#report(row);
  }

  /** Reports the ports of others that an own port is, or was, attached to. */
  #reportPeers(port: Target): void {
    const { inventory } = this.#planning.matching;
    for (const values of isStored(port)
      ? [port.row, this.#planning.matching.byStored.get(port)?.given]
      : [port.given]) {
      for (const name of mentionsOf(port.shape, values ?? {})) {
        for (const table of ["Logical_Switch_Port", "Logical_Router_Port"])
          for (const peer of inventory.withKey(inventory.shapes.get(table) as Shape, name.slice(1)))
            if (!this.#isOwn(peer)) this.#report(peer);
      }
    }
  }
}
