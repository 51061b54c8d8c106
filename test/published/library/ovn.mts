// A library that is built on ours. Its exports have no type annotations, so its compiler must be able to name our types.
import { openNorthbound } from "@ovnha/ovsdb/ovn";

export const open = () => openNorthbound({ remote: "tcp:10.0.0.1:6641" });
export const list = async () => (await open()).select("ACL");
export const lead = async () => (await open()).lock("writer");
export const events = async () => (await open()).lifecycle();
export const replicate = async () => (await open()).replicate({ ACL: true });
export const changes = async () => (await replicate()).ACL.changes();
export const read = async () => (await open()).transact((tx) => ({ rows: tx.select("ACL") }));

type Transaction = Parameters<Parameters<Awaited<ReturnType<typeof open>>["transact"]>[0]>[0];
export const selectIn = (tx: Transaction) => tx.select("ACL");
export const insertIn = (tx: Transaction) => tx.insert("Logical_Switch", { name: "web" });

// No entry point exports the types of these results.
export const differences = async () => (await open()).server.differences;
export const byName = async () => (await replicate()).ACL.index({ column: "name" });
export const rowsIn = (tx: Transaction) => tx.where("ACL", true);
export const countIn = (tx: Transaction) => tx.where("ACL", true).delete();
export const firstChange = async () => (await (await open()).plan({ owner: "me" })).changes[0];
