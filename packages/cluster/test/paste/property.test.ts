/** No disguise changes what a paste shows, and no cut makes it show something false. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { explainPaste, parseClusterStatus } from "../../src/core.ts";
import { BREAKS, claimsOf, codesOf, ENCODINGS, LAYOUTS, outputsOf, PREFIXES, SESSIONS, STATUSES } from "./samples.ts";

const TEXTS = [...SESSIONS, ...STATUSES];
const keyOf = (record: object): fc.Arbitrary<string> => fc.constantFrom(...Object.keys(record));

test("a clean status is read as the parser reads it", () => {
  for (const text of STATUSES) {
    const { layout: _layout, ...status } = parseClusterStatus(text);
    expect(explainPaste(text)).toMatchObject({ statuses: [{ status, cut: undefined }], ignored: [] });
  }
});

test("prefixes, layouts and encodings give the result of the clean text", async () => {
  const texts = fc.oneof(fc.constantFrom(...SESSIONS), fc.constantFrom(...STATUSES));
  await fc.assert(
    fc.property(keyOf(PREFIXES), keyOf(LAYOUTS), keyOf(ENCODINGS), texts, (prefix, layout, encoding, text) => {
      const steps = [PREFIXES[prefix], LAYOUTS[layout], ENCODINGS[encoding]];
      const disguised = steps.reduce((before, step) => step?.(before) ?? "", text);
      expect(claimsOf(explainPaste(disguised))).toEqual(claimsOf(explainPaste(text)));
    }),
    { seed: 25, numRuns: sampleSize(400) },
  );
});

test.each(Object.entries(BREAKS))("%s gives the result of the clean text", (_name, disguise) => {
  for (const text of TEXTS) expect(claimsOf(explainPaste(disguise(text)))).toEqual(claimsOf(explainPaste(text)));
});

test("a status on one line is read", () => {
  for (const text of STATUSES)
    for (const line of [text.replaceAll("\n", " "), JSON.stringify({ stdout: text }), text.replaceAll("\n", "<br>")])
      expect(claimsOf(explainPaste(line))).toEqual(claimsOf(explainPaste(text)));
});

test("a cut status shows nothing that the whole one does not show", async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...STATUSES), fc.nat(900), fc.nat(400), fc.nat(2), (text, head, tail, kind) => {
      const whole = explainPaste(text);
      const cut = explainPaste(text.slice(kind === 0 ? 0 : head, kind === 1 ? undefined : -1 - tail));
      expect(codesOf(whole)).toEqual(expect.arrayContaining(codesOf(cut)));
      if (cut.health === "ok") expect(whole.health).toBe("ok");
      for (const { quorum } of cut.verdict.databases)
        expect([0, whole.verdict.databases[0]?.quorum.configured]).toContain(quorum.configured);
    }),
    { seed: 25, numRuns: sampleSize(3_000) },
  );
});

test("no part of the session of a healthy cluster shows a problem", async () => {
  const [healthy = ""] = SESSIONS;
  const length = outputsOf(healthy).slice(0, 4).join("").length;
  await fc.assert(
    fc.property(fc.nat(length), fc.nat(length), (one, other) => {
      expect(codesOf(explainPaste(healthy.slice(Math.min(one, other), Math.max(one, other))))).toEqual([]);
    }),
    { seed: 25, numRuns: sampleSize(500) },
  );
});

test("statuses of any clusters and times give no destructive advice", async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...TEXTS), { maxLength: 4 }), (texts) => {
      const { verdict, logs } = explainPaste(texts.join(""));
      for (const { remedy } of [...verdict.databases, ...logs].flatMap(({ findings }) => findings)) {
        expect(remedy.isDestructive).toBe(false);
        expect(["kick", "rejoin", "stop", "restart", "rebuild", "resize"]).not.toContain(remedy.kind);
      }
    }),
    { seed: 25, numRuns: sampleSize(200) },
  );
});
