/** Differences of sets and maps, small and large, against their definition. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sameValue } from "../../src/replica/same-value.ts";
import { valueMapOf, valueSetOf } from "../../src/value/collections.ts";
import {
  type Collection,
  differenceOf,
  knownDifference,
  toggleElements,
  togglePairs,
} from "../../src/value/difference.ts";

const firstKeys = fc.constantFrom(0, 3, 99, 100, 130).map((size) => Array.from({ length: size }, (_, key) => key));
const pairs = fc.array(fc.tuple(fc.nat(135), fc.constantFrom("a", "b")), { maxLength: 4 });
const history = fc.array(pairs, { minLength: 1, maxLength: 5 });

/** Each version is compared with every other one, because only neighbours have a known difference. */
function checkVersions(versions: readonly Collection<number>[]): void {
  const membersOf = (version: Collection<number>): Set<string> => new Set(Array.from(version.entries(), String));
  const keysOf = (members: Set<string>): number[] => Array.from(members, (text) => Number.parseInt(text, 10)).sort();
  for (const before of versions) {
    for (const after of versions) {
      const [old, now] = [membersOf(before), membersOf(after)];
      const { removed, added } = differenceOf(before, after);
      expect(removed.toSorted()).toEqual(keysOf(old.difference(now)));
      expect(added.toSorted()).toEqual(keysOf(now.difference(old)));
      expect(sameValue(before as never, after as never)).toBe(old.symmetricDifference(now).size === 0);
    }
  }
}

test("a set gets and loses the toggled elements, and its earlier versions stay as they were", () =>
  fc.assert(
    fc.property(firstKeys, history, (keys, steps) => {
      const versions: ReadonlySet<number>[] = [valueSetOf(keys)];
      const expected = [keys];
      for (const [at, step] of steps.entries()) {
        const toggled = new Set(step.map(([key]) => key));
        const next = new Set(expected[at]);
        for (const key of toggled) if (!next.delete(key)) next.add(key);
        expected.push([...next]);
        versions.push(toggleElements(versions[at] as ReadonlySet<number>, toggled));
      }
      expect(versions.map((version) => [...version])).toEqual(expected);
      checkVersions(versions);
    }),
  ));

test("a map loses the toggled pairs that it has, and gets the others", () =>
  fc.assert(
    fc.property(firstKeys, history, (keys, steps) => {
      const expected = [new Map(keys.map((key) => [key, "a"]))];
      const versions: ReadonlyMap<number, string>[] = expected.map(valueMapOf);
      for (const [at, step] of steps.entries()) {
        const next = new Map(expected[at]);
        for (const [key, value] of new Map(step)) {
          if (next.get(key) === value) next.delete(key);
          else next.set(key, value);
        }
        expected.push(next);
        versions.push(togglePairs(versions[at] as ReadonlyMap<number, string>, new Map(step)));
      }
      expect(versions.map((version) => [...version])).toEqual(expected.map((version) => [...version]));
      checkVersions(versions);
    }),
  ));

test("a changed large set knows its difference, and behaves like every set of a row", () => {
  const before = valueSetOf(Array.from({ length: 500 }, (_, key) => key));
  const after = toggleElements(before, new Set([0, 500]));
  expect(knownDifference(before, after)).toEqual({ removed: [0], added: [500] });
  expect(knownDifference(after, before)).toBeUndefined();
  expect(() => (after as Set<number>).add(1)).toThrow(TypeError);
  expect(JSON.parse(JSON.stringify(after))).toEqual([...after]);
  expect(structuredClone(after)).toEqual(new Set([...after]));
  expect(Object(after).length).toBe(500);
});
