import { expect, test } from "vitest";
import { replay } from "../../src/index.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { eid, HEADER, row, SCHEMA } from "../support/samples.ts";

test("in a cluster of one member, an entry behind the commit index is committed", async () => {
  const entry = { term: 3, index: 11, data: [null, { Cage: { [row("3")]: { number: 7 } } }], eid: eid(11) };
  const { content } = await replay(dbFile(fileBytes("CLUSTER", [HEADER, entry])));
  expect([...content.tables.get("Cage")!]).toMatchObject([{ number: 7 }]);
});

test("the error for a wrong value in a file does not blame a server", async () => {
  const file = dbFile(fileBytes("JSON", [SCHEMA, { Cage: { [row("3")]: { number: "seven" } } }]));
  const reading = replay(file).then(({ content }) => [...content.tables.get("Cage")!]);
  await expect(reading).rejects.toThrow(/number/);
  await expect(reading).rejects.not.toThrow(/server/);
});
