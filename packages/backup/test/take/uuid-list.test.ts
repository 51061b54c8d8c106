import * as fc from "fast-check";
import { expect, test } from "vitest";
import { UuidList } from "../../src/take/edge/uuid-list.ts";

test("a UUID list behaves like an array", async () => {
  await fc.assert(
    fc.property(fc.array(fc.uuid(), { maxLength: 200, size: "max" }), fc.nat(250), fc.nat(250), (uuids, start, end) => {
      const list = new UuidList(uuids);
      expect([...list]).toEqual(uuids);
      expect(list.slice(start, end)).toEqual(uuids.slice(start, end));
    }),
    { numRuns: 30 },
  );
});
