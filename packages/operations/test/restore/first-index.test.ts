import { describe, expect, it } from "vitest";
import { firstIndex } from "@ovnha/backup/internal";

const NOW_MS = Date.UTC(2026, 11, 27);

describe("the first index of a new cluster", () => {
  it("is above a row of rebuilds of which nothing is known any more", () => {
    let seen = 50;
    for (let second = 0; second < 20; second++)
      seen = firstIndex({ highestIndex: seen, atMs: NOW_MS + second * 1_000 }) + 5_000;
    expect(firstIndex({ highestIndex: 50, atMs: NOW_MS + 20_000 })).toBeGreaterThan(seen);
  });

  it("is above that of 1,000 rebuilds by release 0.1.0", () => {
    expect(firstIndex({ highestIndex: 50, atMs: NOW_MS })).toBeGreaterThan(NOW_MS + 1_000 * 1e9);
  });

  it("is far above every known index if the clock is behind", () => {
    const highestIndex = firstIndex({ highestIndex: 50, atMs: NOW_MS });
    for (const atMs of [0, NOW_MS - 1]) expect(firstIndex({ highestIndex, atMs })).toBe(highestIndex + 1e9);
  });
});
