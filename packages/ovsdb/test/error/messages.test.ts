import { expect, test } from "vitest";
import { formatBytes } from "../../src/util/format-bytes.ts";
import { withRemedy } from "../../src/util/with-remedy.ts";
import { ExpectationError } from "../../src/error/index.ts";

test.each([
  [0, "0 B"],
  [1023, "1023 B"],
  [1024, "1 KiB"],
  [256 * 2 ** 20, "256 MiB"],
  [1.5 * 2 ** 30, "1.5 GiB"],
])("%i bytes are printed as %s", (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});

test("sizes round up by default, and down on request", () => {
  expect([formatBytes(1025), formatBytes(1025, Math.floor)]).toEqual(["1.1 KiB", "1 KiB"]);
});

test.each([
  ["failed", undefined, "failed"],
  ["failed", "try again", "failed. Try again"],
  ["failed.", "first, wait", "failed. First, wait"],
  ["failed", "ovnha will retry", "failed. ovnha will retry"],
  ["failed", "ovn-northd must run", "failed. ovn-northd must run"],
  ["failed", "m1 must run", "failed. m1 must run"],
])("%j with the remedy %j is %j", (text, remedy, message) => {
  expect(withRemedy({ text, remedy })).toBe(message);
});

test.each(["nothing was committed", "the transaction was committed"])("an ExpectationError ends with %j", (details) => {
  expect(new ExpectationError(1, 0, { details }).message).toBe(`expected 1 row, but 0 matched; ${details}`);
});
