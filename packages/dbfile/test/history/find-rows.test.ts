import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findRows, type FoundRow } from "../../src/index.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { at, row, SCHEMA, STANDALONE } from "../support/samples.ts";

const NAMES = ["edge", "edge2", 'a"b', "ü", "1111"];
const change = fc.record({
  uuid: fc.constantFrom(row("1"), row("2"), row("a")),
  name: fc.option(fc.constantFrom(...NAMES), { nil: undefined }),
  deletes: fc.boolean(),
});

test("rows are found by their last names, or else by the beginning of their uuids", async () => {
  const wanted = fc.constantFrom(...NAMES, "AAAA", "222", row("2"));
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 12 }), wanted, async (changes, text) => {
      const twin = new Map<string, FoundRow>();
      const records = changes.map(({ uuid, name, deletes }, place) => {
        const old = twin.get(uuid)?.deleted === undefined ? twin.get(uuid) : undefined;
        const [index, dateMs, comment] = [place + 1, at(place), `step ${place}`];
        const deleted = old !== undefined && deletes ? { index, dateMs, comment } : undefined;
        twin.set(uuid, { uuid, name: deleted === undefined ? (name ?? old?.name) : old?.name, deleted });
        const columns = { legs: place, ...(name === undefined ? {} : { name }) };
        return { Animal: { [uuid]: deleted === undefined ? columns : null }, _date: dateMs, _comment: comment };
      });
      const named = [...twin.values()].filter(({ name }) => name === text);
      const begun = [...twin.values()].filter(({ uuid }) => text.length > 3 && uuid.startsWith(text.toLowerCase()));
      const found = await findRows(dbFile(fileBytes("JSON", [SCHEMA, ...records])), { table: "Animal", row: text });
      expect(new Set(found)).toEqual(new Set(named.length > 0 ? named : begun));
    }),
  );
});

test("a row is not yet deleted at an earlier moment", async () => {
  const find = (options: object) => findRows(dbFile(STANDALONE), { table: "Animal", row: "2222" }, options);
  expect(await find({})).toMatchObject([{ deleted: { index: 4, dateMs: at(4) } }]);
  for (const options of [{ dateMs: at(3) }, { index: 3 }])
    expect(await find(options)).toMatchObject([{ deleted: undefined }]);
});

test("an unknown table is refused", async () => {
  await expect(findRows(dbFile(STANDALONE), { table: "Anima", row: "x" })).rejects.toMatchObject({
    code: "NOT_FOUND",
    message: expect.stringContaining('"Anima"'),
  });
});
