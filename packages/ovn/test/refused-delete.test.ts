import { startServer } from "@ovnha/server";
import { expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

test.each([false, true])("a refused delete names the column that refers to the row (dryRun: %s)", async (dryRun) => {
  await using server = await startServer({ schema: Northbound });
  await using db = await openNorthbound({ remote: server.remote });
  await db.transact((tx) => {
    tx.insert("Logical_Router", { static_routes: [tx.insert("Logical_Router_Static_Route", {})] });
  });
  const deletion = db.transact((tx) => tx.where("Logical_Router_Static_Route", true).delete(), { dryRun });
  await expect(deletion).rejects.toMatchObject({
    code: "REFERENTIAL",
    tag: "referential integrity violation",
    message: expect.stringMatching(/Logical_Router\.static_routes.*deletes the row/),
  });
});
