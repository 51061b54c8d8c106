/** The reconciler's writes when a request or its reply is lost, on the test server. */
import { type RunningServer, startServer } from "@ovnha/server";
import { describe, expect, test } from "vitest";
import { type DesiredState, Northbound, type NorthboundDatabase, openNorthbound } from "../../src/index.ts";
import { factsOf, namesOf } from "../support/ovn.ts";

const owner = "me";
const rule = { direction: "to-lport", priority: 900, match: "ip4", action: "drop" } as const;
const inWeb = (columns: object): DesiredState => ({ owner, Logical_Switch: [{ name: "web", ...columns }] });

async function start(schema: object = Northbound) {
  const server = await startServer({ schema: schema as Northbound, listen: [] });
  const connection = { remote: server.remote, transport: server.transport };
  const nb = await openNorthbound(connection);
  const close = () => nb.close().then(() => server[Symbol.asyncDispose]());
  return { server, nb, connection, [Symbol.asyncDispose]: close };
}

/** The fault must hit the write, and not the read before it. */
function breakNextWrite(server: RunningServer, nb: NorthboundDatabase, fault: "lose reply" | "lose request"): void {
  const { transact } = nb;
  nb.transact = (...args) => {
    nb.transact = transact;
    server.breakNext(fault);
    return transact.apply(nb, args) as never;
  };
}

describe("a plan", () => {
  test.each(["lose reply", "lose request"] as const)(
    "is applied once after the server does this: %s",
    async (fault) => {
      await using ovn = await start();
      const { nb } = ovn;
      const plan = await nb.plan(inWeb({ acls: [rule] }));
      breakNextWrite(ovn.server, nb, fault);
      await plan.apply();
      expect([await namesOf(nb, "Logical_Switch"), (await nb.select("ACL")).length]).toEqual([["web"], 1]);
      breakNextWrite(ovn.server, nb, fault);
      expect((await nb.change(owner, (verbs) => verbs.switch("web").remove())).changes).toHaveLength(2);
      expect(await factsOf(nb)).toEqual([]);
    },
  );

  test("does not repeat a change that another writer has undone while its reply was lost", async () => {
    await using ovn = await start();
    await using other = await openNorthbound(ovn.connection);
    await using seen = await other.replicate({ Logical_Switch: ["name"] });
    const undone = Promise.withResolvers<void>();
    let mayConnect: Promise<void> | undefined;
    const transport: typeof ovn.server.transport = (...args) => {
      const connection = ovn.server.transport(...args);
      const [gate, send] = [mayConnect, connection.send.bind(connection)];
      if (gate !== undefined) connection.send = (...message) => void gate.then(() => send(...message));
      return connection;
    };
    await using nb = await openNorthbound({ ...ovn.connection, transport });
    await nb.plan({ owner });
    mayConnect = undone.promise;
    breakNextWrite(ovn.server, nb, "lose reply");
    const applying = nb.apply(inWeb({}));
    await seen.until(() => seen.Logical_Switch.size === 1);
    await other.transact((tx) => void tx.where("Logical_Switch", true).delete());
    undone.resolve();
    expect((await applying).changes).toMatchObject([{ action: "create" }]);
    expect(await namesOf(nb, "Logical_Switch")).toEqual([]);
  });

  test("on a server that refuses the write key, reports a lost reply, and can be applied again", async () => {
    const { tables } = Northbound.literal;
    const columns = { ...tables.Address_Set.columns, name: { type: { key: { type: "string", maxLength: 3 } } } };
    const Address_Set = { ...tables.Address_Set, columns };
    await using ovn = await start({ ...Northbound.literal, tables: { ...tables, Address_Set } });
    const { nb } = ovn;
    await nb.apply(inWeb({}));
    breakNextWrite(ovn.server, nb, "lose reply");
    await expect(nb.apply(inWeb({ acls: [rule] }))).rejects.toMatchObject({
      code: "OUTCOME_UNKNOWN",
      message: expect.stringContaining("writeKeys"),
    });
    expect((await nb.apply(inWeb({ acls: [rule] }))).isEmpty).toBe(true);
    expect(await nb.select("ACL")).toHaveLength(1);
  });
});
