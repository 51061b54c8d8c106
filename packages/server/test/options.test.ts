import { expect, test } from "vitest";
import { startCluster, startServer } from "../src/index.ts";

const schema = { name: "Lab", tables: { Switch: { isRoot: true, columns: { name: { type: "string" } } } } };

test("mistakes that only a check of types would find are refused with a remedy", async () => {
  await expect(startServer({ schema, flie: "lab.db" } as never)).rejects.toThrow(/"flie".*file/);
  await expect(startCluster({ schema, member: 5 } as never)).rejects.toThrow(/"member".*members/);
  await expect(startServer({ schema: "lab.ovsschema" } as never)).rejects.toThrow("give the schema itself");
  await expect(startServer({ file: "/no/such.db" })).rejects.toThrow("/no/such.db does not exist");
  await using server = await startServer({ schema, listen: [] });
  expect(() => server.breakNext("lose-request" as never)).toThrow(/"lose request".*"lose reply"/);
});
