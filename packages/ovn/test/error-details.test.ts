/** What the errors of a refused transaction tell the caller. */
import type { Transaction } from "@ovnha/client";
import { startServer } from "@ovnha/server";
import { afterAll, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const server = await startServer({ schema: Northbound, rows: { Logical_Switch: [{ name: "a" }, { name: "b" }] } });
const db = await openNorthbound({ remote: server.remote });
afterAll(async () => {
  await db.close();
  await server.close();
});

function addPort(tx: Transaction<Northbound>): void {
  const port = tx.insert("Logical_Switch_Port", { name: "port" });
  tx.where("Logical_Switch", { name: "a" }).mutate((row) => row.ports.insert(port));
}
await db.transact(addPort);

test.each([false, true])("an error at the commit names its table (dryRun: %s)", async (dryRun) => {
  const table = "Logical_Switch_Port";
  await expect(db.transact(addPort, { dryRun })).rejects.toMatchObject({ code: "CONSTRAINT", table });
  const deletion = db.transact((tx) => tx.where(table, true).delete(), { dryRun });
  await expect(deletion).rejects.toMatchObject({ code: "REFERENTIAL", table });
});

test.each([
  [{ min: 1 }, "c", 'expected at least 1 row in Logical_Switch where name == "c", but 0 matched; nothing was'],
  [1, "c", 'expected 1 row in Logical_Switch where name == "c", but 0 matched; nothing was'],
  [0, "a", 'expected 0 rows in Logical_Switch where name == "a", but at least 1 matched; nothing was'],
  [{ max: 1 }, undefined, "expected at most 1 row in Logical_Switch, but 2 matched; nothing was"],
])("expect(%j) states its bound and the condition", async (rows, name, message) => {
  const update = db.transact((tx) => {
    const switches = tx.where("Logical_Switch", name === undefined || { name });
    switches.update({ other_config: {} }).expect(rows);
  });
  await expect(update).rejects.toThrow(message);
});
