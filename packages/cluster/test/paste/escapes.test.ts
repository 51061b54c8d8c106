/** Terminal escape sequences never change the result of a paste. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { SESSIONS, STATUSES } from "./samples.ts";

const ESC = "\u001B";
const BELL = "\u0007";
const LOG = "2026-03-02T11:00:10.000Z|00010|raft|ERR|I/O error: write failed\novsdb-server: something new\n";

const controlString = fc
  .tuple(fc.constantFrom(..."]PX^_k"), fc.stringMatching(/^[\w;:/@~ ]{0,40}$/), fc.constantFrom(BELL, `${ESC}\\`))
  .map((parts) => parts.join(""));
const sevenBit = fc
  .oneof(
    fc.stringMatching(/^\[[0-?]{0,12}[ -/]{0,2}[@-~]$/),
    fc.stringMatching(/^[ -/]{1,2}[0-~]$/),
    fc.constantFrom(..."78=>cDEHM"),
    controlString,
  )
  .map((rest) => ESC + rest);
const sequence = fc.oneof(
  sevenBit,
  sevenBit.map((text) => text.replaceAll(ESC, "^[").replaceAll(BELL, "^G")),
  sevenBit.map((text) => text.replaceAll(ESC, "#033").replaceAll(BELL, "#007")),
  fc.constantFrom("\u009B1;32m", "\u009D0;title\u009C", `${ESC}[m\u000F`, "^[[m^O", "ESC(BESC[m"),
);

test("any sequence at any position leaves the whole report unchanged", async () => {
  const texts = fc.oneof(fc.constantFrom(...SESSIONS, ...STATUSES), fc.constant(LOG));
  await fc.assert(
    fc.property(texts, fc.array(fc.tuple(fc.nat(), sequence), { minLength: 5, maxLength: 30 }), (text, insertions) => {
      const characters = [...text];
      for (const [position, inserted] of insertions) characters[position % characters.length] += inserted;
      expect(explainPaste(characters.join(""))).toEqual(explainPaste(text));
    }),
    { seed: 46, numRuns: sampleSize(600) },
  );
});

test("a status that was coloured with tput is read like the plain status", () => {
  for (const text of STATUSES)
    expect(explainPaste(text.replace(/^.*$/gm, `${ESC}[32m$&${ESC}(B${ESC}[m`))).toEqual(explainPaste(text));
});
