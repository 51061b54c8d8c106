/** How many transactions a member remembers for `monitor_cond_since`. */
import { randomUUID } from "node:crypto";
import { parseSchema } from "@ovnha/ovsdb/core";
import { expect, test } from "vitest";
import { History } from "../src/session/history.ts";
import { Database } from "../src/table/database.ts";
import { checkTransaction } from "../src/transaction/check.ts";
import { readRecord } from "../src/transaction/log-record.ts";
import { OLDER_LAB } from "./support/lab.ts";

/** A change counts with the row before and after it, so the history of a table with 10 rows holds 5 changes. */
test.each([
  [1, 1],
  [10, 5],
  [300, 100],
])("with %i rows, the last %i changes of a row are kept", (rows, kept) => {
  const database = new Database(parseSchema(OLDER_LAB));
  const history = new History();
  const uuids = Array.from({ length: rows }, () => randomUUID());
  const commit = (id: string, changed: readonly string[]): void => {
    const record = { Switch: Object.fromEntries(changed.map((uuid) => [uuid, { name: id }])) };
    const transaction = readRecord(database, record, randomUUID);
    checkTransaction(transaction);
    transaction.complete();
    history.add(id, transaction.changes, database);
  };
  commit("all", uuids);
  const ids = Array.from({ length: 120 }, (_, at) => `t${at}`);
  for (const id of ids) commit(id, uuids.slice(0, 1));
  expect(ids.filter((id) => history.since(id) !== undefined)).toEqual(ids.slice(-kept));
});
