import { anyText } from "@ovnha/testkit/any-text";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { visible, visibleLine, writer } from "../../src/terminal/output.ts";
import { colours } from "../../src/terminal/terminal.ts";
import { fakeTerminal } from "../support/terminal.ts";

const ESC = "\u001B";

test("escape sequences that hide, move or forge text become visible", () => {
  for (const [text, shown] of [
    [`ovn1${ESC}[1A${ESC}[2Kok`, "ovn1\\u001B[1A\\u001B[2Kok"],
    [`${ESC}]0;title\u0007`, "\\u001B]0;title\\u0007"],
    [`${ESC}[8mhidden`, "\\u001B[8mhidden"],
    [`${ESC}[38;5;1mred`, "\\u001B[38;5;1mred"],
    ["down\rok  ", "down\\u000Dok  "],
    ["\u009B2K", "\\u009B2K"],
    ["\u202Eko", "\\u202Eko"],
  ] as const) {
    expect(visible(text)).toBe(shown);
    expect(visibleLine(text)).toBe(shown);
  }
});

test("the colours of the commands and newlines stay in a text, and become visible in a line", () => {
  const text = `${ESC}[1m${ESC}[32mok${ESC}[39m${ESC}[22m\nÜ → 中 🙂\n`;
  expect(visible(text)).toBe(text);
  expect(visibleLine(text)).toBe("\\u001B[1m\\u001B[32mok\\u001B[39m\\u001B[22m\\nÜ → 中 🙂\\n");
});

test.each(Object.entries(colours(fakeTerminal({ isTerminal: true }))))(
  "the style %s is not escaped",
  (_name, style) => {
    expect(style("a")).toContain(ESC);
    expect(visible(style("a"))).toBe(style("a"));
  },
);

test("JSON stays JSON", () => {
  const value = { name: `\u009B2K${ESC}[8m\u007F\u202E` };
  expect(JSON.parse(visible(JSON.stringify(value)))).toEqual(value);
});

test("whatever the text, nothing that controls a terminal is written but tabs, newlines and colours", async () => {
  const piece = fc.oneof(anyText(), fc.constantFrom(ESC, "[", "0", "8", "m", "2K", "\r", "\n", "\u009B", `${ESC}[31m`));
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const written: string[] = [];
      writer({ write: (text) => written.push(text) })(pieces.join(""));
      const rest = written
        .join("")
        .replaceAll(new RegExp(`${ESC}\\[\\d+m`, "g"), "")
        .replaceAll(/[\t\n]/g, "");
      expect(rest).not.toMatch(/\p{Cc}/u);
      expect(visibleLine(pieces.join("")).replaceAll("\t", "")).not.toMatch(/\p{Cc}/u);
    }),
  );
});
