/** A log entry that changes no row leaves the transactions of other clients waiting, so the libraries must cause none. */
import { dumpRows, realOvs, serverRow, startCluster } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { openNorthbound } from "../../src/index.ts";
import { NEWEST } from "../support/ovn.ts";

test.skipIf(realOvs() === "skip")("a write without an effect does not reach the log", { timeout: 60_000 }, async () => {
  await using cluster = await startCluster({ schema: NEWEST, members: 1 });
  await using nb = await openNorthbound({ remote: cluster.remote });
  const index = async () => (await serverRow(cluster.remote, cluster.database))?.index;
  const ports = [{ name: "stays" }, { name: "goes" }];
  await nb.apply({ owner: "ports", Logical_Switch: [{ name: "web", ports }] });
  await nb.apply({ owner: "groups", Port_Group: [{ name: "pg" }] });
  const rows = await nb.transact((tx) => tx.select("Logical_Switch_Port", { columns: ["_uuid", "name"] }));
  const add = (port: string) =>
    nb.transact((tx) => {
      const uuids = rows.filter(({ name }) => name === port).map(({ _uuid }) => _uuid);
      return tx.where("Port_Group", { name: "pg" }).mutate((row) => row.ports.insert(...uuids));
    });
  const outdated = await nb.plan({ owner: "groups", Port_Group: [{ name: "pg", ports: ["goes"] }] });
  await nb.apply({ owner: "ports", Logical_Switch: [{ name: "web", ports: ports.slice(0, 1) }] });

  const before = await index();
  await expect(outdated.apply()).rejects.toThrow();
  await nb.apply({ owner: "groups", Port_Group: [{ name: "pg" }] });
  for (const options of [{}, { dryRun: true }, { comment: "a comment" }]) {
    await nb.transact((tx) => tx.where("Port_Group", { name: "pg" }).update({ name: "pg" }), options);
  }
  // The switch is missing, so the server drops the port.
  await nb.transact((tx) => {
    const port = tx.insert("Logical_Switch_Port", { name: "orphan" });
    tx.where("Logical_Switch", { name: "none" })
      .mutate((row) => row.ports.insert(port))
      .expect({ min: 0 });
  });
  expect(await index()).toBe(before);

  expect(await add("stays")).toBe(1);
  expect(await index()).toBe(Number(before) + 1);
  // This write reaches the log, but it changes a row: that of the client's write key.
  const keys = async () => [...((await dumpRows(cluster.remote, cluster.database)).get("Address_Set")?.values() ?? [])];
  const keysBefore = await keys();
  await nb.transact((tx) => tx.where("Port_Group", { name: "pg" }).update({ name: "pg" }), { once: true });
  expect(await index()).toBe(Number(before) + 2);
  expect((await keys())[0]?.["external_ids"]).not.toEqual(keysBefore[0]?.["external_ids"]);
});
