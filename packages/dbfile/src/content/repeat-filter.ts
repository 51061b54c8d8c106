/** Finds repeated keys in two passes, without keeping all keys. A million live strings would stall each garbage collection. */
import { Budget } from "../budget.ts";
import { KeyCounts } from "../replay/key-counts.ts";
import { ShardedMap } from "../rows/sharded-map.ts";

export class RepeatFilter {
  /** False if the first pass has proved that no key is repeated. */
  needsSecondPass = false;
  readonly #counts = new KeyCounts("text", new Budget());
  /** The keys that may be repeated, with their first owner in the second pass. */
  readonly #suspects = new ShardedMap<string | null>();

  /** Takes a key in the first pass. */
  note(key: string): void {
    if (this.#counts.get(key) === 0) {
      this.#counts.add(key, 1);
      return;
    }
    this.#suspects.set(key, null);
    this.needsSecondPass = true;
  }

  /** Takes a key in the second pass. Returns the first owner of the key if it is repeated. */
  confirm(key: string, owner: string): string | undefined {
    const first = this.#suspects.get(key);
    if (first === null) this.#suspects.set(key, owner);
    return first ?? undefined;
  }
}
