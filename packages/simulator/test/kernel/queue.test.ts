/** The queue against a sorted list, and ids against the strings that they are. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EventQueue } from "../../src/kernel/queue.ts";
import { eidOf, interned, uuidOf } from "../../src/world/ids.ts";

test("events come in order of time, and of insertion where times are equal, however pushes and pops are mixed", async () => {
  // A time to push, or nothing: pop. Equal times occur in the short list and in the heap, and the list becomes full.
  const times = fc.nat(20).map((step) => step * 3000);
  const moves = fc.array(fc.option(times, { nil: undefined, freq: 3 }), { maxLength: 300, size: "max" });
  await fc.assert(
    fc.property(moves, (list) => {
      const queue = new EventQueue();
      const twin: { readonly time: number; readonly order: number }[] = [];
      list.forEach((time, order) => {
        if (time !== undefined) {
          queue.push(time, 1, order, 0 - order, `ref ${order}`, undefined);
          twin.push({ time, order });
          twin.sort((a, b) => a.time - b.time || a.order - b.order);
        } else {
          const next = twin.shift();
          expect(queue.nextUs()).toBe(next?.time ?? Number.POSITIVE_INFINITY);
          expect(queue.pop(queue.nextUs() - 1)).toBeUndefined();
          if (next === undefined) return;
          const { time: timeUs, order: at } = next;
          expect(queue.pop(timeUs)).toMatchObject({ timeUs, a: at, b: 0 - at, ref: `ref ${at}` });
        }
        expect(queue.size).toBe(twin.length);
      });
    }),
    { numRuns: sampleSize(100) },
  );
});

test("thousands of events keep their order", () => {
  const queue = new EventQueue();
  for (let i = 0; i < 5000; i++) queue.push((i * 7919) % 5000, 0, i, 0, undefined, undefined);
  for (let time = 0; time < 5000; time++) {
    const { timeUs, a } = queue.pop(5000)!;
    expect([timeUs, (a * 7919) % 5000]).toEqual([time, time]);
  }
  expect(queue.pop(5000)).toBeUndefined();
});

test("an entry id is the same whether it is cached for the next run or computed again", async () => {
  for (const n of [0, 1, 255, 49_999, 50_000, 50_001, 0xffff_ffff]) expect(eidOf(n)).toBe(uuidOf(0xe, n));
  await fc.assert(
    fc.property(fc.string(), (text) => {
      expect(interned(text)).toBe(text);
    }),
    { numRuns: sampleSize(100) },
  );
});
