/** Damages every recorded status, and checks that the parser omits a value or throws, but never returns a wrong one. */
import { isDeepStrictEqual } from "node:util";
import { sampleSize } from "@ovnha/testkit/sample-size";
import { SAMPLES } from "@ovnha/testkit/status-samples";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ClusterError, type ClusterStatus, parseClusterStatus } from "../../src/core.ts";
import { readRefusal } from "../../src/status/exact.ts";

const TEXTS = SAMPLES.map(({ text }) => text).filter((text) => readRefusal(text) === undefined);

const eachLine = (text: string, change: (line: string) => string): string => text.replace(/^.*(?=\n)/gm, change);
const breakAnywhere = (text: string, width: number): string =>
  text.replace(new RegExp(`.{${width}}(?=.)`, "g"), "$&\n");
const breakAtBlanks = (text: string, width: number): string =>
  eachLine(text, (line) => line.replace(new RegExp(`(?=.{${width + 1}})(.{0,${width - 1}}\\S) `, "g"), "$1\n"));

/** Changes that lose nothing. */
const DECORATIONS: Readonly<Record<string, (text: string) => string>> = {
  none: (text) => text,
  quoted: (text) => eachLine(text, (line) => `> ${line}`),
  "quoted twice": (text) => eachLine(text, (line) => `>> ${line}`.trimEnd()),
  "coloured lines": (text) => eachLine(text, (line) => `\x1B[32m${line}\x1B[0m`),
  "coloured numbers": (text) => text.replace(/\d+/g, "\x1B[01;31m\x1B[K$&\x1B[m\x1B[K"),
  CRLF: (text) => text.replaceAll("\n", "\r\n"),
  CR: (text) => text.replaceAll("\n", "\r"),
  "UTF-16": (text) => Buffer.from(`\uFEFF${text}`, "utf16le").toString(),
};

/** Returns the fields in which a status contradicts the whole one. */
function wrongFields(status: ClusterStatus, whole: ClusterStatus): string[] {
  const { adding, servers, unknownLines: _lines, layout: _layout, ...fields } = status;
  const differing = (part: object, of: object | undefined): string[] =>
    Object.entries(part).flatMap(([name, value]) =>
      isDeepStrictEqual(value, Object(of)[name]) ? [] : [`${name} ${JSON.stringify(value)}`],
    );
  return [
    ...differing(fields, whole),
    ...(adding.every((one) => whole.adding.some((other) => isDeepStrictEqual(one, other))) ? [] : ["adding"]),
    ...(servers === undefined || servers.length === whole.servers?.length ? [] : [`${servers.length} servers`]),
    ...(servers ?? []).flatMap((server, index) => differing(server, whole.servers?.[index])),
  ];
}

function wrongIn(damaged: string, whole: ClusterStatus): string[] {
  try {
    return wrongFields(parseClusterStatus(damaged), whole);
  } catch (error) {
    if (error instanceof ClusterError && error.code === "MALFORMED_STATUS") return [];
    throw error;
  }
}

const valuesOf = (text: string): object => ({ ...parseClusterStatus(text), unknownLines: [], layout: [] });

test.each(Object.entries(DECORATIONS))("%s text has the same values", (_name, decorate) => {
  for (const text of TEXTS) expect(valuesOf(decorate(text)), text).toEqual(valuesOf(text));
});

test("text that is wrapped at a usual width has the same values", () => {
  for (const text of TEXTS)
    for (const wrapped of [breakAnywhere(text, 80), breakAnywhere(text, 60), breakAtBlanks(text, 72)])
      expect(valuesOf(wrapped), wrapped).toEqual(valuesOf(text));
});

test("output without its last line break keeps its servers", () => {
  for (const text of TEXTS)
    expect(parseClusterStatus(text.trimEnd()).servers?.length, text).toBe(parseClusterStatus(text).servers?.length);
});

test("an index is not shortened by a narrow window, or by a mark of truncation", () => {
  for (const text of TEXTS) {
    const whole = parseClusterStatus(text);
    for (const { index, 0: found } of text.matchAll(/_index=\d(?=\d)/g)) {
      const head = text.slice(0, index + found.length);
      expect(wrongIn(`${head} [truncated]\n`, whole), head).toEqual([]);
      const narrow = eachLine(text, (line) => line.slice(0, head.length - head.lastIndexOf("\n") - 1));
      // Before 2.15, a lagging follower's line looks the same.
      if (whole.disconnections !== undefined) expect(wrongIn(narrow, whole), narrow).toEqual([]);
    }
  }
});

test("the backslash at the end of a wrapped line is not part of a value", () => {
  for (const text of TEXTS)
    for (const width of [50, 56, 72]) {
      const wrapped = text.replace(new RegExp(`.{${width}}(?=.)`, "g"), "$&\\\n");
      expect(wrongIn(wrapped, parseClusterStatus(text)), wrapped).toEqual([]);
    }
});

test("text that is cut, wrapped and decorated has no wrong value", async () => {
  const share = fc.option(fc.nat(2_000), { nil: undefined, freq: 3 });
  await fc.assert(
    fc.property(
      fc.noBias(fc.constantFrom(...TEXTS)),
      fc.constantFrom(breakAnywhere, breakAtBlanks),
      fc.noBias(fc.integer({ min: 8, max: 130 })),
      fc.constantFrom(...Object.values(DECORATIONS)),
      fc.noBias(fc.tuple(share, share)),
      (text, wrap, width, decorate, [head = 0, tail = 0]) => {
        const decorated = decorate(wrap(text, width));
        const damaged = decorated.slice(head % decorated.length, decorated.length - (tail % decorated.length));
        expect(wrongIn(damaged, parseClusterStatus(text)), JSON.stringify(damaged)).toEqual([]);
      },
    ),
    { numRuns: sampleSize(3_000) },
  );
});

test("text that is cut at any byte has no wrong value", async () => {
  const cut = fc.tuple(fc.constantFrom(...TEXTS), fc.nat(2_000), fc.constantFrom("", "\n"));
  await fc.assert(
    fc.property(fc.noBias(cut), ([text, count, lineEnd]) => {
      const at = count % text.length;
      for (const part of [text.slice(0, at) + lineEnd, text.slice(at)])
        expect(wrongIn(part, parseClusterStatus(text)), part).toEqual([]);
    }),
    { numRuns: sampleSize(3_000) },
  );
});
