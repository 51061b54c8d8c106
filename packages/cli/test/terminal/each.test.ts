import { expect, test } from "vitest";
import { printEach } from "../../src/terminal/each.ts";
import { fakeTerminal } from "../support/terminal.ts";

test("many items take few writes, each of a limited size", async () => {
  const writes: string[] = [];
  const terminal = { ...fakeTerminal(), out: (text: string) => void writes.push(text) };
  const items = Array.from({ length: 20_000 }, (_, at) => `item ${at}\n`);
  expect(await printEach(terminal, items, String)).toBe(items.length);
  expect(writes.join("")).toBe(items.join(""));
  expect(writes.length).toBeLessThan(10);
  expect(Math.max(...writes.map(({ length }) => length))).toBeLessThan(2 ** 16);
});

test("an item is printed while the next is awaited, and before an error", async () => {
  const writes: string[] = [];
  const written = Promise.withResolvers<void>();
  const out = (text: string): void => {
    writes.push(text);
    written.resolve();
  };
  async function* items(): AsyncGenerator<string> {
    yield "first";
    await written.promise;
    yield "second";
    throw new Error("damaged");
  }
  await expect(printEach({ ...fakeTerminal(), out }, items(), String)).rejects.toThrow("damaged");
  expect(writes).toEqual(["first", "second"]);
});
