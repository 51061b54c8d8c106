import { describe, expect, it } from "vitest";
import { canonical } from "../../src/execute/probe/canonical.ts";
import { probeColumns } from "../../src/execute/probe/test-write.ts";

const type = { key: "string", value: "string", min: 0, max: "unlimited" };
const columns = { options: { type }, other_config: { type }, external_ids: { type } };

describe("the test write", () => {
  it("prefers Connection, then the global row, and takes only a map that accepts any key", () => {
    const tables = {
      Port: { columns: { options: { type }, other_config: { type } } },
      SSL: { columns, maxRows: 1 },
      Global: { columns, maxRows: 1, isRoot: true },
      Connection: { columns },
      Options: { columns: { options: { type } } },
      Fixed: { columns: { external_ids: { type, mutable: false } } },
      Passing: { columns: { external_ids: { type, ephemeral: true } } },
      Limited: { columns: { external_ids: { type: { ...type, max: 1 } } } },
      Numbers: { columns: { external_ids: { type: { ...type, value: "integer" } } } },
    };
    expect(probeColumns({ tables }).map(({ table, column }) => `${table}.${column}`)).toEqual([
      "Connection.external_ids",
      "Global.external_ids",
      "Port.other_config",
      "SSL.external_ids",
    ]);
    for (const nothing of [null, 1, [], {}, { tables: [] }, { tables: { T: { columns: { c: {} } } } }])
      expect(probeColumns(nothing)).toEqual([]);
  });
});

describe("content as one text", () => {
  it("is the same in whatever order sets, maps and members come, and differs with the content", () => {
    expect(
      canonical({
        a: ["set", [2, 1]],
        b: [
          "map",
          [
            ["y", 1],
            ["x", 2],
          ],
        ],
      }),
    ).toBe(
      canonical({
        b: [
          "map",
          [
            ["x", 2],
            ["y", 1],
          ],
        ],
        a: ["set", [1, 2]],
      }),
    );
    expect(canonical(["set", ["x"]])).toBe(canonical("x"));
    expect(canonical(["set", []])).not.toBe(canonical(["set", [""]]));
    expect(canonical({ a: 1 })).not.toBe(canonical({ a: "1" }));
  });
});
