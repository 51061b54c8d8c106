/** A column's value as a server holds it, and its set operations. Conditions and mutations are evaluated on this form. */
import type { Atom } from "../schema/schema.ts";
import { compareAtoms } from "../value/atom.ts";

/** Sorted, distinct atoms, with a value beside each key if it is a map. It never changes. */
export class Datum {
  readonly keys: readonly Atom[];
  /** Beside the keys; undefined for a set or a scalar. */
  readonly values: readonly Atom[] | undefined;

  /** The keys must be sorted and distinct; otherwise use {@link Datum.sorted}. */
  constructor(keys: readonly Atom[], values: readonly Atom[] | undefined) {
    this.keys = keys;
    this.values = values;
  }

  /** Sorts the atoms. Returns undefined if a key is there twice. */
  static sorted(keys: readonly Atom[], values: readonly Atom[] | undefined): Datum | undefined {
    let isSorted = true;
    for (let i = 1; i < keys.length && isSorted; i++) isSorted = compareAtoms(keys[i - 1] as Atom, keys[i] as Atom) < 0;
    if (isSorted) return new Datum(keys, values);
    const order = keys.map((_, at) => at).sort((a, b) => compareAtoms(keys[a] as Atom, keys[b] as Atom));
    const found = order.map((at) => keys[at] as Atom);
    for (let i = 1; i < found.length; i++) if (found[i - 1] === found[i]) return undefined;
    return new Datum(found, values === undefined ? undefined : order.map((at) => values[at] as Atom));
  }

  equals(other: Datum): boolean {
    if (this === other) return true;
    return (
      sameAtoms(this.keys, other.keys) && (this.values === undefined || sameAtoms(this.values, other.values ?? []))
    );
  }

  /** The position of a key, or -1 minus the position where it belongs. */
  find(key: Atom): number {
    let low = 0;
    let high = this.keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = compareAtoms(key, this.keys[middle] as Atom);
      if (order === 0) return middle;
      if (order < 0) high = middle;
      else low = middle + 1;
    }
    return -1 - low;
  }

  /** Whether it has the element at this position of `other`. If one of them has no values, only the keys are compared. */
  has(other: Datum, at: number): boolean {
    const found = this.find(other.keys[at] as Atom);
    return (
      found >= 0 && (other.values === undefined || this.values === undefined || this.values[found] === other.values[at])
    );
  }

  /** Adds the elements whose keys are new. A key that is there keeps its value. */
  union(more: Datum): Datum {
    if (more.keys.length === 1 && this.values === undefined) {
      // The usual case, such as one more port of a switch: the engine copies the others at once.
      const key = more.keys[0] as Atom;
      const found = this.find(key);
      return found >= 0 ? this : new Datum(this.keys.toSpliced(-1 - found, 0, key), undefined);
    }
    const keys: Atom[] = [];
    const values: Atom[] | undefined = this.values === undefined ? undefined : [];
    let own = 0;
    const copyUpTo = (end: number): void => {
      for (; own < end; own++) {
        keys.push(this.keys[own] as Atom);
        values?.push(this.values?.[own] as Atom);
      }
    };
    for (const [at, key] of more.keys.entries()) {
      const found = this.find(key);
      if (found >= 0) continue;
      copyUpTo(-1 - found);
      keys.push(key);
      values?.push(more.values?.[at] as Atom);
    }
    if (keys.length === 0) return this;
    copyUpTo(this.keys.length);
    return new Datum(keys, values);
  }

  /** The elements that `keep` accepts; the same object if it accepts all. */
  filter(keep: (at: number) => boolean): Datum {
    const kept: number[] = [];
    for (let at = 0; at < this.keys.length; at++) if (keep(at)) kept.push(at);
    if (kept.length === this.keys.length) return this;
    const pick = (atoms: readonly Atom[]): Atom[] => kept.map((at) => atoms[at] as Atom);
    return new Datum(pick(this.keys), this.values === undefined ? undefined : pick(this.values));
  }
}

function sameAtoms(a: readonly Atom[], b: readonly Atom[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
