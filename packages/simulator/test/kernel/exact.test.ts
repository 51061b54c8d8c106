/** Mathematics that every JavaScript engine does alike, down to the last bit. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { exp, ln, normalQuantile } from "../../src/kernel/exact.ts";

const LIMIT = 1e-12;

test("logarithm and exponential are those of Math", async () => {
  const positive = fc.double({ min: 1e-300, max: 1e300, noNaN: true });
  await fc.assert(
    fc.property(positive, fc.double({ min: -700, max: 700, noNaN: true }), (x, y) => {
      expect(Math.abs(ln(x) - Math.log(x))).toBeLessThanOrEqual(LIMIT * Math.max(1, Math.abs(Math.log(x))));
      expect(Math.abs(exp(y) / Math.exp(y) - 1)).toBeLessThan(LIMIT);
    }),
  );
});

test("the normal quantile is that of the tables", () => {
  for (const [p, z] of [
    [0.5, 0],
    [0.975, 1.959963984540054],
    [0.99, 2.3263478740408408],
    [0.001, -3.090232306167813],
    [1e-9, -5.9978070150076865],
  ] as const)
    expect(normalQuantile(p)).toBeCloseTo(z, 7);
});

/** All 64 bits of a number. */
const bits = (x: number): string => new BigUint64Array(new Float64Array([x]).buffer)[0]!.toString(16);

test("the bits of a few results, so that no engine and no change moves them unseen", () => {
  expect([0.3, 7, 1e-9].map((x) => bits(ln(x)))).toEqual(["bff34378fcbda720", "3fff2272ae325a56", "c034b927f32bffb8"]);
  expect([0.3, -7, 30].map((x) => bits(exp(x)))).toEqual(["3ff599058c8c1a96", "3f4de16b9c24a98f", "42a370470aec28ec"]);
  expect([0.3, 0.01, 0.9999].map((x) => bits(normalQuantile(x)))).toEqual([
    "bfe0c7e395d14936",
    "c0029c5c463cecf2",
    "400dc08bb6a01968",
  ]);
});
