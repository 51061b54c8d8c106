/** A reply that arrives while the replicas are loaded again after a conversion, on a connection that is then lost. */
import { expect, test } from "vitest";
import { LAB } from "../../support/lab-schema.ts";
import { idle } from "../../support/manual-clock.ts";
import { outcomes, Stage } from "../../support/stage.ts";

async function loseLinkAfterReply() {
  const stage = new Stage();
  const { server } = stage;
  const db = await stage.open();
  const replica = await db.replicate({ Host: ["name"] });
  // The conversion comes between the request and its reply, and the rows that the client then asks for do not arrive.
  server.muted.add("monitor_cond_since");
  server.onTransact = () => {
    server.onTransact = undefined;
    server.convert({ ...LAB, version: "2.0.0" });
    return [{ uuid: ["uuid", server.insert("Host", { name: "h1" })] }];
  };
  const options = { timeoutMs: 20_000, signal: stage.signal.signal };
  const shown = db
    .transact((tx) => void tx.insert("Host", { name: "h1" }), options)
    .then(() => [...replica.Host].map(({ name }) => name));
  await idle();
  server.end();
  server.muted.clear();
  expect(await outcomes({ shown })).toEqual({ shown: "pending" });
  return { stage, db, replica, shown };
}

test("transact resolves when the replica has its row, from the next connection", async () => {
  const { stage, db, shown } = await loseLinkAfterReply();
  stage.server.resume();
  await stage.clock.advance(5_000);
  expect(await shown).toEqual(["h1"]);
  await db.close();
});

test.each(["its limit", "its signal", "close"])("after %s, a committed transaction still resolves", async (ending) => {
  const { stage, db, replica, shown } = await loseLinkAfterReply();
  if (ending === "its limit") await stage.clock.advance(20_000);
  else if (ending === "its signal") stage.signal.abort();
  else await db.close();
  expect(await shown).toEqual([]);
  expect(replica.freshness).not.toBe("live");
  await db.close();
});
