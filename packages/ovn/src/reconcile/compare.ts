/** Compares one desired row with the row of the database, column by column, and drafts the difference. */
import { type Json, ValueError } from "@ovnha/client";
import { type Draft, type Drafts, isStored, type Target, targetOf } from "./drafts.ts";
import { recordsOf } from "./holders.ts";
import { elementsOf, type Reference, settle } from "./inventory.ts";
import { KEY_MARK, MARK, OWNER_MARK, PARENT_MARK, PARENT_UUID_MARK, writeRecord } from "./marks.ts";
import { describeOwner, isRecord, type Matching, mayTake, NOT_PLAIN, OWNER_NAME, type Wanted } from "./match.ts";
import { asJson } from "./plan.ts";
import { type Column, quoted, type Shape, whyRefused } from "./shape.ts";
import { canonical, keyColumns } from "./tables.ts";
import { isAsBefore, snapshotOf } from "./snapshot.ts";

export type Planning = { readonly matching: Matching; readonly drafts: Drafts; readonly newUuid: () => string };

/** A verb's change of a set: by name, whether an element or a reference is to be there. The others stay. */
export class Amendment extends Map<string, boolean> {}

/** The elements of a column by the text that records them: a map's values, a set's elements, or targets. */
type Elements = Map<string, unknown>;

const ONLY_WHOLE = "is only allowed on a row that you own, in a complete desired state; leave it out";
const ONLY_OWNER = "only the owner of the row sets this column; leave it out, or replace $existing by $adopt";

/** Drafts what makes the row as it is wanted. @throws DesiredStateError */
export function compareRow(planning: Planning, wanted: Wanted): void {
  const { matching } = planning;
  const settled = wanted.stored?.settled;
  if (settled?.owner === matching.owner && !matching.options.isPartial && isAsBefore(settled, wanted.given)) {
    let isSame = parentMarks(wanted, matching.owner).every(([mark, value]) => wanted.stored?.marks.get(mark) === value);
    for (const { column, name, target } of settled.references)
      isSame &&= matching.resolve(wanted, column, name) === target;
    if (isSame) return;
  }
  new Comparison(planning, wanted).run();
}

/** Returns the marks that tell the parent which the owner chose for a row from those that other programs choose. */
function parentMarks({ shape, mode, parent }: Wanted, owner: string): [string, string | undefined][] {
  if (mode !== "own" || parent === undefined || shape.isIndexed) return [];
  const isOwn = parent.mode === "own" || (parent.mode === "find" && parent.stored?.owner === owner);
  return [
    [PARENT_MARK, `${parent.shape.name} ${parent.key}`],
    [PARENT_UUID_MARK, isOwn ? undefined : parent.stored?.uuid],
  ];
}

class Comparison {
  readonly #planning: Planning;
  readonly #matching: Matching;
  readonly #wanted: Wanted;
  /** The row is the owner's afterwards. */
  readonly #isOwn: boolean;
  /** The owners whose records are replaced: the owner, and the one from which it adopts the row. */
  readonly #writers: readonly (string | undefined)[];
  readonly #marks = new Map<string, string>();
  readonly #references: Reference[] = [];
  readonly #wants: [Column, Elements][] = [];
  #isChanged = false;

  constructor(planning: Planning, wanted: Wanted) {
    this.#planning = planning;
    this.#matching = planning.matching;
    this.#wanted = wanted;
    const { owner } = planning.matching;
    this.#isOwn = wanted.mode === "own" || (wanted.mode === "find" && wanted.stored?.owner === owner);
    this.#writers = this.#isOwn ? [owner, wanted.stored?.owner] : [owner];
  }

  run(): void {
    const { shape, given, stored } = this.#wanted;
    const { owner, options } = this.#matching;
    for (const name of Object.keys(given)) if (!shape.columns.has(name)) this.#checkMember(name, given[name]);
    for (const column of shape.columns.values()) {
      const value = given[column.name];
      const isLeft = value === undefined && options.isPartial && stored !== undefined && !(column.name in given);
      const isEmpty = value === undefined || (column.kind === "children" && (value as unknown[]).length === 0);
      if (column.isRequired && isEmpty && this.#isOwn && !isLeft) this.#refuse(column.name, "must be given");
      if (column.kind === "children") continue;
      if (column.kind !== "scalar") this.#elements(column, isLeft ? new Amendment() : value);
      else if (!isLeft) this.#scalar(column, value);
    }
    this.#writeMarks();
    if (stored !== undefined && this.#isChanged) {
      const listed = (column: Column, want: Elements) =>
        new Set(column.kind === "reference" ? want.values() : want.keys());
      this.#draft().listed = new Map(this.#wants.map(([column, want]) => [column, listed(column, want)]));
    }
    if (stored !== undefined && !this.#isChanged && !options.isPartial) {
      const { given: copy, size } = snapshotOf(shape, given);
      settle(stored, { owner, given: copy, size, references: this.#references, isValid: true, visit: undefined });
    }
  }

  #refuse(column: string, reason: string): never {
    return this.#matching.refuse(this.#wanted, column, reason);
  }

  #draft(): Draft {
    this.#isChanged = true;
    const draft = this.#planning.drafts.of(targetOf(this.#wanted));
    if (draft.action === "rely") draft.action = "update";
    return draft;
  }

  #checkMember(name: string, value: unknown): void {
    const { shape, mode, parent } = this.#wanted;
    const isWhole = mode === "own" && !this.#matching.options.isPartial;
    if (name === "$adoptFrom" && value !== undefined) {
      if (typeof value !== "string" || !OWNER_NAME.test(value)) this.#refuse(name, "must be the name of an owner");
    } else if (name === "$adopt" || name === "$existing" || name === "$exclusive") {
      if (value !== undefined && typeof value !== "boolean") this.#refuse(name, "must be true or false");
      if (name === "$exclusive" && value && !isWhole) this.#refuse(name, ONLY_WHOLE);
    } else if (name === "$renamedFrom" && value !== undefined) {
      if (!shape.isNamed || parent !== undefined) this.#refuse(name, `a ${shape.name} cannot be renamed; leave it out`);
      if (typeof value !== "string") this.#refuse(name, "must be the former name");
      if (!isWhole) this.#refuse(name, ONLY_WHOLE);
    } else if (name === "$key") {
      if (value !== undefined && (shape.isNamed || this.#wanted.key === ""))
        this.#refuse(name, `${shape.name} does not need a $key; leave it out`);
    } else if (value !== undefined) {
      const reason = whyRefused(this.#matching.inventory.served, shape, name, value);
      if (reason !== undefined) this.#refuse(name, reason);
    }
  }

  /** Returns the value as a replica would have it. */
  #checked({ codec, name, kind }: Column, value: unknown): unknown {
    if (kind === "map" && !isRecord(value) && !(value instanceof Map)) this.#refuse(name, NOT_PLAIN);
    try {
      return codec.decode(codec.encode(value));
    } catch (error) {
      if (error instanceof ValueError) this.#refuse(name, error.reason);
      throw error;
    }
  }

  #scalar(column: Column, value: unknown): void {
    const { shape, given, stored } = this.#wanted;
    const { name, codec } = column;
    const want = value === undefined ? codec.defaultValue : this.#checked(column, value);
    const have = stored === undefined ? codec.defaultValue : stored.row[name];
    const isSame =
      want === have || (stored !== undefined && canonical(shape, name, want) === canonical(shape, name, have));
    if (!this.#isOwn) {
      if (value === undefined || (isSame && keyColumns(shape, given).includes(name))) return;
      this.#refuse(name, ONLY_OWNER);
    }
    if (isSame) return;
    const draft = this.#draft();
    draft.scalars[name] = want;
    // Before OVN 26.03.2, ovn-northd leaves the tag that it has copied from an earlier request.
    if (name === "tag_request" && have !== undefined && !want) draft.scalars["tag"] = undefined;
    draft.shown.push({ column: name, from: stored === undefined ? null : asJson(have), to: asJson(want) });
  }

  #elements(column: Column, value: unknown): void {
    const { shape, stored, adopts } = this.#wanted;
    const isWhole = stored !== undefined && shape.entry.whole?.includes(column.name) && !(value instanceof Amendment);
    if (value === undefined && !isWhole && !stored?.claims.some((claim) => claim.column === column.name)) return;
    const [mine, theirs] = this.#claimed(column);
    const want = this.#want(column, value);
    const have = this.#have(column, want, mine);
    this.#wants.push([column, want]);
    if (isWhole && this.#isOwn) {
      theirs.clear();
      for (const name of have.keys()) mine.add(name);
    } else if (isWhole && want.size > 0 && stored.owner !== undefined && stored.owner !== this.#matching.owner)
      this.#refuse(column.name, ONLY_OWNER);
    const take = (name: string): void => {
      const other = theirs.get(name);
      if (mayTake(this.#wanted, other) || (other === undefined && (this.#isOwn || mine.has(name)))) return;
      const writer = other === undefined ? "another program" : quoted(other);
      this.#refuse(column.name, `${quoted(name)} was set by ${writer}; leave it as it is, or add $adopt: true`);
    };
    if (value instanceof Amendment) {
      for (const [name, element] of have) {
        if (mine.has(name) && !value.has(name)) want.set(name, element);
        if (!mine.has(name) && value.get(name) === false)
          this.#refuse(column.name, `${quoted(name)} was added by another program; remove it with that program`);
      }
    }
    const removed: Elements = new Map();
    const added: Elements = new Map();
    const record: string[] = [];
    for (const [name, element] of want) {
      if (have.get(name) !== element) added.set(name, element);
      // An equal element that another program put into its own row must outlast this owner's wish.
      if (added.has(name) || this.#isOwn || adopts || mine.has(name) || theirs.has(name)) record.push(name);
    }
    for (const [name, element] of have) {
      const isReplaced = added.has(name) || (column.type.max === 1 && added.size > 0);
      if (isReplaced) take(name);
      if (isReplaced || (mine.has(name) && !want.has(name) && !theirs.has(name))) removed.set(name, element);
    }
    writeRecord(this.#marks, this.#matching.owner, column.name, record);
    if (added.size + removed.size > 0) this.#edit(column, removed, added);
  }

  #edit(column: Column, removed: Elements, added: Elements): void {
    const draft = this.#draft();
    const edit = draft.edit(column);
    const isReference = column.kind === "reference";
    for (const [name, element] of removed) edit.removed.add(isReference ? element : name);
    for (const [name, element] of added) edit.added.set(isReference ? element : name, element);
    // The server silently drops a weak reference to a row that is gone.
    if (isReference) for (const target of added.values()) this.#planning.drafts.of(target as Target);
    const shown = (elements: Elements): Json => {
      if (elements.size === 0) return null;
      if (column.kind !== "map") return [...elements.keys()].sort();
      return Object.fromEntries([...elements.keys()].sort().map((key) => [key, asJson(elements.get(key))]));
    };
    draft.shown.push({ column: column.name, from: shown(removed), to: shown(added) });
  }

  /** Returns what the owner has recorded for the column, and what other owners have, with the name of one. */
  #claimed(column: Column): [Set<string>, Map<string, string>] {
    const [mine, theirs] = [new Set<string>(), new Map<string, string>()];
    const { stored } = this.#wanted;
    for (const [owner, names] of stored === undefined ? [] : recordsOf(stored, column)) {
      for (const name of names) {
        if (this.#writers.includes(owner)) mine.add(name);
        else theirs.set(name, owner);
      }
    }
    return [mine, theirs];
  }

  #want(column: Column, value: unknown): Elements {
    const want: Elements = new Map();
    if (value instanceof Amendment) {
      if (column.kind === "set")
        return this.#want(
          column,
          [...value].flatMap(([name, isThere]) => (isThere ? [name] : [])),
        );
      const { inventory } = this.#matching;
      const shape = inventory.shapes.get(column.target) as Shape;
      for (const [name, isThere] of value) {
        // The same change can remove the row that it detaches.
        if (!isThere && inventory.withKey(shape, name).length > 0) continue;
        const target = this.#matching.resolve(this.#wanted, column, name);
        if (isThere) want.set(name, target);
      }
    } else if (value !== undefined && column.kind === "reference") {
      const names: unknown = column.type.max === 1 ? [value] : value;
      if (!Array.isArray(names)) this.#refuse(column.name, `must be an array with names of ${column.target}`);
      const targets = new Set<Target>();
      for (const name of names) {
        const target = this.#matching.resolve(this.#wanted, column, name);
        if (targets.has(target)) this.#refuse(column.name, `${quoted(name)} is in the list twice; give it once`);
        targets.add(target);
        want.set(name, target);
        this.#references.push({ column, name, target });
      }
    } else if (value !== undefined) {
      for (const [name, element] of (this.#checked(column, value) as Elements).entries()) {
        if (column.name === "external_ids" && name.startsWith(MARK))
          this.#refuse(column.name, `keys that begin with "${MARK}" record ownership; rename ${quoted(name)}`);
        want.set(name, element);
      }
    }
    return want;
  }

  #have(column: Column, want: Elements, mine: Set<string>): Elements {
    const value = this.#wanted.stored?.row[column.name];
    if (column.kind !== "reference") return new Map((value as Elements | undefined)?.entries());
    const { inventory, owner } = this.#matching;
    const have: Elements = new Map();
    const doubtful = new Set<string>();
    const wantedAs = new Map([...want].map(([name, target]) => [target, name]));
    for (const uuid of elementsOf(value)) {
      const target = inventory.get(uuid);
      if (target === undefined) continue;
      const isByUuid = want.get(target.key) !== target && (want.has(uuid) || mine.has(uuid));
      const name = wantedAs.get(target) ?? (isByUuid ? uuid : target.key);
      // A row that the owner has recorded under its former name stays recorded.
      if (name !== target.key && name !== uuid && mine.has(target.key)) mine.add(name);
      const isWanted = want.get(name) === target;
      // References are recorded by name. Another row of the same name was put there by another program.
      if (!isWanted && want.has(name) && !mine.has(name) && column.type.max > 1) continue;
      const first = have.get(name) as Target | undefined;
      if (first !== undefined && first === want.get(name)) continue;
      if (first === undefined || isWanted || target.owner === owner) have.set(name, target);
      if (isWanted || target.owner === owner) doubtful.delete(name);
      else if (first !== undefined && isStored(first) && first.owner !== owner) doubtful.add(name);
    }
    for (const name of doubtful) have.delete(name);
    return have;
  }

  #writeMarks(): void {
    const { shape, given, stored, key } = this.#wanted;
    const { owner } = this.#matching;
    const next = new Map<string, string | undefined>();
    for (const claim of stored?.claims ?? [])
      if (this.#writers.includes(claim.owner) && shape.columns.has(claim.column)) next.set(claim.mark, undefined);
    for (const [mark, value] of this.#marks) next.set(mark, value);
    if (this.#isOwn || stored?.owner === owner) next.set(OWNER_MARK, this.#isOwn ? owner : undefined);
    if (this.#isOwn && given["$key"] !== undefined) next.set(KEY_MARK, key);
    for (const [mark, value] of parentMarks(this.#wanted, owner)) next.set(mark, value);
    if (![...next].some(([mark, value]) => stored?.marks.get(mark) !== value)) return;

    const draft = this.#draft();
    if (stored !== undefined && this.#isOwn !== (stored.owner === owner))
      draft.notes.push(
        this.#isOwn
          ? `is adopted: it ${describeOwner(stored)}`
          : "is released, and remains in the database without an owner",
      );
    else if (stored !== undefined && draft.shown.length === 0) draft.notes.push("only the ownership metadata changes");
    if (stored === undefined && !shape.columns.has("external_ids")) draft.uuid = this.#planning.newUuid();
    this.#planning.drafts.setMarks(draft.target, next);
  }
}
