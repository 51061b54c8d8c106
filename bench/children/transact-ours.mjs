// The same with @ovnha/ovsdb.
import { openDatabase } from "@ovnha/ovsdb";
import { measure } from "./transact-measure.mjs";

const db = await openDatabase("OVN_Northbound", { remote: process.argv[2] });
await measure((index) =>
  db.transact((tx) => {
    tx.insert("Logical_Switch", { name: `ours${index}` });
  }),
);
await db.close();
