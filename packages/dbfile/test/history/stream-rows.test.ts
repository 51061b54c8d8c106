/** Listed and compared rows, against what ovsdb-tool reads from the same files. */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Value } from "@ovnha/client/core";
import { realOvs, temporaryFolder } from "@ovnha/testkit";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { changedRows, countRows, type DbFileOrPath, listRows, openDbFile, replay } from "../../src/index.ts";
import { LAB, type Operations, operations } from "../support/lab.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { ovsdbTool, type Rows, toolRows } from "../support/oracle.ts";
import { at, CLUSTER, row, STANDALONE } from "../support/samples.ts";

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** Every row, and every element of its values that is not a default, as one line each. */
function linesOfTool(rows: Rows): string[] {
  const defaults = ['""', "0", "false", '["uuid","00000000-0000-0000-0000-000000000000"]'];
  const scalars = ["name", "weight", "serial", "up", "tag", "scratch"];
  return Object.values(rows).flatMap((table) =>
    Object.entries(table).flatMap(([uuid, columns]) => [
      uuid,
      ...Object.entries(columns).flatMap(([column, elements]) =>
        elements
          .filter((element) => !(scalars.includes(column) && defaults.includes(element)))
          .map((element) => `${uuid} ${column} ${element.replace(/^\["uuid",(".{36}")\]$/, "$1")}`),
      ),
    ]),
  );
}

function linesOf(uuid: string, columns: { readonly [column: string]: Value }): string[] {
  return Object.entries(columns).flatMap(([column, value]) => {
    const elements = typeof value === "object" ? [...value] : value === undefined ? [] : [value];
    const isDefault = [0, "", false, "00000000-0000-0000-0000-000000000000"].includes(value as never);
    return isDefault ? [] : elements.map((element) => `${uuid} ${column} ${JSON.stringify(element)}`);
  });
}

test.skipIf(realOvs() !== "present")(
  "the rows and their differences are those that ovsdb-tool reads",
  async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, "schema"), JSON.stringify(LAB));
    const write = async (path: string, list: readonly Operations[]): Promise<string[]> => {
      for (const each of list)
        expect((await ovsdbTool("transact", path, JSON.stringify(["Lab", ...each]))).code).toBe(0);
      return linesOfTool(await toolRows(path));
    };
    const some = fc.array(operations, { maxLength: 20, size: "max" });
    const kinds = new Set<string>();
    let runs = 0;
    const property = fc.property(some, some, fc.boolean(), async (early, late, isCompacted) => {
      const [a, b] = [join(folder, `a${++runs}`), join(folder, `b${runs}`)];
      await ovsdbTool("create", a, join(folder, "schema"));
      const before = await write(a, early);
      copyFileSync(a, b);
      if (isCompacted) await ovsdbTool("compact", b);
      const after = await write(b, late);
      const listed = [...(await all(listRows(b, { table: "Node" }))), ...(await all(listRows(b, { table: "Port" })))];
      expect(listed.flatMap(({ uuid, columns }) => [uuid, ...linesOf(uuid, columns)]).sort()).toEqual(after.sort());
      const changes = await all(changedRows(a, b));
      for (const { kind } of changes) kinds.add(kind);
      const only = (side: "removed" | "added"): string[] =>
        changes.flatMap((change) => [
          ...(change.kind === side ? [change.uuid] : []),
          ...linesOf(change.uuid, change[side]),
        ]);
      expect(only("removed").sort()).toEqual(before.filter((line) => !after.includes(line)).sort());
      expect(only("added").sort()).toEqual(after.filter((line) => !before.includes(line)).sort());
      for (const { kind, removed, added } of changes)
        if (kind === "changed") expect({ ...removed, ...added }).not.toEqual({});
    });
    await fc.assert(property, { seed: 36, numRuns: 20 });
    expect([...kinds].sort()).toEqual(["added", "changed", "removed"]);
  },
  60_000,
);

test.each(["kick/end1.db", "leave/end0.db", "standalone/standalone.db"])(
  "%s at any time is what replay has",
  async (name) => {
    const path = fileURLToPath(new URL(`../fixtures/histories/${name}`, import.meta.url));
    using file = await openDbFile(path);
    const { firstDateMs: min, lastDateMs: max } = (await file.survey()) as { firstDateMs: number; lastDateMs: number };
    const property = fc.property(fc.integer({ min, max }), async (dateMs) => {
      const { content, index } = await replay(path, { dateMs });
      expect(await countRows(path, { dateMs })).toMatchObject({ index, rows: content.counts() });
      for (const [table, rows] of content.tables) {
        const listed = await all(listRows(path, { table }, { dateMs }));
        expect(new Set(listed.map(({ uuid, columns }) => ({ _uuid: uuid, ...columns })))).toEqual(new Set(rows));
      }
    });
    await fc.assert(property, { seed: 36, numRuns: 15 });
  },
);

test.each([
  ["standalone", STANDALONE],
  ["clustered", CLUSTER],
])("a time before the log of a %s file is an error that says where it begins", async (_format, bytes) => {
  await expect(all(listRows(dbFile(bytes), { table: "Animal" }, { dateMs: at(0) }))).rejects.toMatchObject({
    code: "NOT_FOUND",
    message: expect.stringContaining(new Date(at(1)).toISOString()),
  });
});

test("a later schema may add a table and a column, and turn an atom into a set", async () => {
  const file = (tables: object, rows: object): DbFileOrPath =>
    dbFile(fileBytes("JSON", [{ name: "D", tables } as never, rows as never]));
  const many = { type: { key: "string", min: 0, max: "unlimited" } };
  const old = file(
    { T: { columns: { a: { type: "string" } } } },
    { T: { [row("1")]: { a: "x" }, [row("2")]: { a: "x" } } },
  );
  const now = file(
    { T: { columns: { a: many, b: many } }, U: { columns: { b: many } } },
    { T: { [row("1")]: { a: ["set", ["x", "y"]] }, [row("2")]: { a: "x", b: "new" } }, U: { [row("3")]: { b: "z" } } },
  );
  const changes = (await all(changedRows(old, now))).map(({ uuid, removed, added }) => [uuid, removed, added]);
  expect(changes).toEqual([
    [row("1"), {}, { a: new Set(["y"]) }],
    [row("3"), {}, { b: new Set(["z"]) }],
  ]);
});
