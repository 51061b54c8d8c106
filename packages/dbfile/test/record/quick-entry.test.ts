import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeOutlined } from "../../src/record/file-record.ts";
import { finish } from "../../src/scan/slices.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { eid, HEADER, row } from "../support/samples.ts";

const DATA = `"data":[null,{"Animal":{"${row("1")}":{"_date":["set",[-1,0]],"m":["map",[["é\\"\\n",["uuid",""]]]],"b":true},"x":null},"_date":1700000000000,"_comment":"]"}]`;
const MEMBERS = ['"term":1', '"index":23', `"eid":"${eid(2)}"`, DATA];

/** The second record of a file, by the short way and by the strict way. */
function read(bytes: Uint8Array): { readonly quick: unknown; readonly strict: unknown } {
  const [one, other] = [dbFile(bytes).reader(), dbFile(bytes).reader()];
  for (const reader of [one, other]) finish(reader.next());
  const walked = finish(other.next());
  const strict = walked.type === "record" ? decodeOutlined("CLUSTER", walked, other.window, true) : walked;
  return { quick: one.nearEntry(), strict };
}

const fileOf = (body: string): Buffer => fileBytes("CLUSTER", [HEADER, { body }]);
const usual = fc.shuffledSubarray(MEMBERS, { minLength: 4 }).map((members) => `{${members.join()}}`);

test("the short way reads a usual entry, with its members in any order", async () => {
  const property = fc.property(usual, (body) => {
    const { quick, strict } = read(fileOf(body));
    expect(quick).toEqual(strict);
  });
  await fc.assert(property, { numRuns: sampleSize(50) });
});

test("the short way says the same as the strict way of a changed entry, or nothing", async () => {
  const text = fc.constantFrom(
    "",
    ...'"\\,:[]{}01aA -.',
    "\\u0061",
    "\\u0000",
    "\n",
    "\u0001",
    '"_date":5,',
    ...MEMBERS.map((each) => `${each},`),
  );
  const property = fc.property(usual, fc.nat(400), fc.nat(2), text, (body, place, removed, added) => {
    const at = place % body.length;
    const { quick, strict } = read(fileOf(body.slice(0, at) + added + body.slice(at + removed)));
    if (quick !== undefined) expect(quick).toEqual(strict);
  });
  await fc.assert(property, { numRuns: sampleSize(1_000) });
});

test("the short way reads each of many entries, wherever windows end", () => {
  const bodies = Array.from({ length: 300 }, (_, at) => ({
    body: `{${MEMBERS.with(1, `"index":${at + 1}`)
      .with(2, `"eid":"${eid(at + 1)}"`)
      .join()}}`,
  }));
  const bytes = fileBytes("CLUSTER", [HEADER, ...bodies]);
  const readAll = (windowBytes: number, isQuick: boolean) => {
    const reader = dbFile(bytes, windowBytes).reader();
    const records: unknown[] = [];
    let quick = 0;
    for (;;) {
      const entry = isQuick ? reader.nearEntry() : undefined;
      const walked = entry ?? finish(reader.next());
      if (walked.type !== "log" && walked.type !== "record") return { records, quick };
      if (entry !== undefined) quick++;
      records.push(walked.type === "log" ? walked : decodeOutlined("CLUSTER", walked, reader.window, true));
    }
  };
  for (const windowBytes of [5_000, 40_000]) {
    const { records, quick } = readAll(windowBytes, true);
    expect(records).toEqual(readAll(windowBytes, false).records);
    expect(quick).toBeGreaterThan(250);
  }
});

test.each([
  ["a wrong hash", Buffer.from(fileOf(`{${MEMBERS.join()}}`).toString().replace('"index":23', '"index":24'))],
  ["a date whose name has an escape", fileOf(`{${MEMBERS.join().replace('"_date":17', '"_d\\u0061te":17')}}`)],
  ["an id without its closing quote", fileOf(`{${MEMBERS.join().replace(`${eid(2)}"`, `${eid(2)}:`)}}`)],
  ["a comma before a bracket", fileOf(`{${MEMBERS.join().replace("0]]", "0,]]")}}`)],
  ["two entries in one body", fileOf(`{${MEMBERS.join()}}\n{${MEMBERS.join()}}`)],
  ["a member twice", fileOf(`{${MEMBERS.with(1, '"term":1').join()}}`)],
  [
    "too deep a value",
    fileOf(`{${MEMBERS.with(3, `"data":[null,{"":${"[".repeat(998)}${"]".repeat(998)}}]`).join()}}`),
  ],
])("the short way leaves %s to the strict way", (_, bytes) => {
  expect(read(bytes).quick).toBeUndefined();
});
