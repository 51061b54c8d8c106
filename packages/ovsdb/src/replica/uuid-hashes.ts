/**
 * Finds a number by the hash of a uuid. Unlike a `Map` of strings, it needs no object for a row: filling such a `Map`, and
 * moving its strings in garbage collections, took half of the time of a large sync.
 */
import { UUID_LENGTH } from "../value/uuid.ts";

/** With ordinary uuids, no search comes near this many steps. A hostile server can choose its uuids. */
const STEPS_MAX = 256;
/** No hash is 0. */
const FREE = 0;

function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Returns the hash of the uuid whose text begins at this index. */
export function hashOfBytes(view: DataView, start: number): number {
  let hash = 0;
  for (let at = 0; at < UUID_LENGTH; at += 4) hash = mix(hash, view.getInt32(start + at, true));
  return hash || 1;
}

/** Returns what {@link hashOfBytes} returns for the same text. */
export function hashOfText(uuid: string): number {
  let hash = 0;
  for (let at = 0; at < UUID_LENGTH; at += 4) {
    const low = uuid.charCodeAt(at) | (uuid.charCodeAt(at + 1) << 8);
    hash = mix(hash, low | (uuid.charCodeAt(at + 2) << 16) | (uuid.charCodeAt(at + 3) << 24));
  }
  return hash || 1;
}

export class UuidHashes {
  /** Pairs of a hash and its number. A pair is in the first free place at or after the one that its hash selects. */
  #pairs = new Int32Array(16);
  #count = 0;
  /** The most steps that any pair is away from that place. */
  #reach = 0;
  #isClosed = false;

  /** Returns the number of a hash, or -1. */
  get(hash: number): number {
    const pairs = this.#pairs;
    for (let step = 0; step <= this.#reach; step++) {
      const at = ((hash + step) << 1) & (pairs.length - 1);
      if (pairs[at] === hash) return pairs[at + 1] as number;
      if (pairs[at] === FREE) break;
    }
    return -1;
  }

  /** Returns false if the hash is there already, and for all hashes once one has found no place nearby. */
  add(hash: number, number: number): boolean {
    if (this.#isClosed || !this.#put(hash, number, STEPS_MAX)) return false;
    if (4 * ++this.#count > this.#pairs.length) this.#grow();
    return true;
  }

  #put(hash: number, number: number, stepsMax: number): boolean {
    const pairs = this.#pairs;
    for (let step = 0; step <= stepsMax; step++) {
      const at = ((hash + step) << 1) & (pairs.length - 1);
      if (pairs[at] === hash) return false;
      if (pairs[at] !== FREE) continue;
      pairs[at] = hash;
      pairs[at + 1] = number;
      this.#reach = Math.max(this.#reach, step);
      return true;
    }
    this.#isClosed = true;
    return false;
  }

  #grow(): void {
    const old = this.#pairs;
    this.#pairs = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 2)
      if (old[at] !== FREE) this.#put(old[at] as number, old[at + 1] as number, old.length);
  }
}
