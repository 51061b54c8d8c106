import { stripVTControlCharacters } from "node:util";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { explainError, UsageError } from "../../src/terminal/errors.ts";
import { exitOfHealth } from "../../src/terminal/exit.ts";
import { duration, size, table } from "../../src/terminal/text.ts";
import { wrap } from "../../src/terminal/wrap.ts";
import { fakeTerminal } from "../support/terminal.ts";

test("times and sizes have one decimal where it says something", () => {
  expect([0, 999, 1_000, 9_949, 9_999, 60_000, 3_600_000, 86_400_000, 864_000_000].map(duration)).toEqual([
    "0 ms",
    "999 ms",
    "1.0 s",
    "9.9 s",
    "10 s",
    "60 s",
    "60 min",
    "24 h",
    "10 d",
  ]);
  expect([0, 1023, 1024, 1_572_864, 2 ** 41].map(size)).toEqual(["0 B", "1023 B", "1.0 KiB", "1.5 MiB", "2.0 TiB"]);
});

describe("wrap", () => {
  const words = fc.array(fc.stringMatching(/^[a-z]{1,12}$/), { minLength: 1, maxLength: 40 });

  test("no line is longer than the terminal, and no word is lost", async () => {
    await fc.assert(
      fc.property(words, fc.integer({ min: 0, max: 8 }), fc.integer({ min: 30, max: 100 }), (list, indent, columns) => {
        const text = `${" ".repeat(indent)}${list.join(" ")}`;
        const lines = wrap({ isTerminal: true, columns }, text).split("\n");
        expect(lines.every((line) => line.length <= columns)).toBe(true);
        expect(lines.join(" ").trim().split(/\s+/)).toEqual(list);
      }),
    );
  });

  test.each(["`ovnha doctor --site /etc/ovnha/site.yaml`", "(`ovn-appctl -t ovn-northd pause`)"])(
    "%s stays whole in a sentence",
    (command) => {
      const text = wrap({ isTerminal: true, columns: 30 }, `If the problem persists, run ${command} on each host.`);
      expect(text).toContain("\n");
      expect(text).toContain(command);
    },
  );

  test("commands and output that is not a terminal stay in one piece", () => {
    const long =
      "ovnha backup verify /a/very/long/path --accept rows-lost --and --so --on --until --the --line --is --long";
    expect(wrap({ isTerminal: true, columns: 40 }, `  ${long}`)).toBe(`  ${long}`);
    const planned = "       run    ovn-northd: ovn-appctl -t /run/ovn/ovn-northd.ctl pause";
    expect(wrap({ isTerminal: true, columns: 40 }, planned)).toBe(planned);
    const text = "word ".repeat(40);
    expect(wrap({ isTerminal: false, columns: 40 }, text)).toBe(text);
  });
});

test("a table leaves out columns only on a terminal that is too narrow", () => {
  const draw = (isTerminal: boolean, columns: number): string =>
    stripVTControlCharacters(
      table(
        fakeTerminal({ isTerminal, columns }),
        ["name", "about", "note"],
        [["m1", "x".repeat(30), "y".repeat(30)]],
        {
          dispensable: ["note", "about"],
        },
      ),
    );
  expect(draw(true, 80)).toContain("note");
  expect(draw(true, 50)).toMatch(/^name +about\n/);
  expect(draw(true, 20)).toBe("name\nm1\n");
  expect(draw(false, 20)).toContain("note");
});

test("the note about a column is left out with that column, even if a cell has the column's name", () => {
  const options = { dispensable: ["size"], note: { column: "size", text: "in bytes" }, isSplit: true } as const;
  const hasNote = (isTerminal: boolean, columns: number): boolean =>
    table(fakeTerminal({ isTerminal, columns }), ["name", "size"], [["size", "9".repeat(30)]], options).includes(
      "in bytes",
    );
  expect([hasNote(true, 80), hasNote(true, 20), hasNote(false, 20)]).toEqual([true, false, true]);
});

test("verdicts and errors have exit codes; an error without a code is a bug", () => {
  expect((["ok", "not-applicable", "warning", "critical", "unknown"] as const).map(exitOfHealth)).toEqual([
    0, 0, 1, 2, 3,
  ]);
  const withCode = (code: string): Error => Object.assign(new Error("text"), { code });
  const codes = ["INVALID_CONFIG", "ABORTED", "DAMAGED", "LOCKED", "UNREACHABLE", "ENOENT"].map(
    (code) => explainError(withCode(code))?.exit,
  );
  expect([explainError(new UsageError("text"))?.exit, ...codes]).toEqual([64, 64, 130, 1, 1, 3, 3]);
  expect([new TypeError("text"), withCode("ERR_INVALID_ARG_TYPE"), "text"].map(explainError)).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});
