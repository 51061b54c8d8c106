/** A program gives one signal to everything. From 11 listeners on, Node.js would warn of a leak. */
import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { openSession } from "../../../src/index.ts";
import { outcomes, Stage } from "../../support/stage.ts";

const listenersOf = (signal: AbortSignal): number => getEventListeners(signal, "abort").length;

test("every kind of wait shares one listener, and the abort ends them all", async () => {
  const stage = new Stage();
  const { signal } = stage.signal;
  const opened = await stage.open({ signal });
  const session = openSession("tcp:10.0.0.1:6641", { transport: stage.server.dialer, signal });
  const { db, other, waits } = await stage.waits();
  expect(listenersOf(signal)).toBe(1);
  stage.signal.abort();
  expect(Object.values(await outcomes(waits))).not.toContain("pending");
  const later = { opened: opened.listDatabases(), session: session.call("list_dbs", []) };
  expect(await outcomes(later)).toEqual({ opened: "CLOSED", session: "CLOSED" });
  await Promise.all([db.close(), other.close()]);
});

test("the listener leaves with the last call, and returns with the next", async () => {
  const stage = new Stage();
  const { signal } = stage.signal;
  await using db = await stage.open();
  await Promise.all(Array.from({ length: 20 }, () => db.select("Host", { signal })));
  expect(listenersOf(signal)).toBe(0);
  stage.server.stop();
  const next = db.select("Host", { signal });
  stage.signal.abort(new Error("shutdown"));
  await expect(next).rejects.toThrow("shutdown");
});
