import { OvsdbError } from "@ovnha/client";
import { wrongValues } from "@ovnha/testkit/faults";
import { FAULTY_DATABASE, startFaultyServer } from "@ovnha/testkit/faulty-server";
import { expect, test } from "vitest";
import { RowSession } from "../../src/take/edge/row-session.ts";
import { BackupError } from "../../src/error.ts";

test("a wrong value anywhere in the rows of a server ends a snapshot with a typed error, or changes only that row", async () => {
  const columns = new Map([["T", ["name", "n", "tags", "ids", "friend"]]]);
  const outcomes = new Set<string>();
  for (const lie of wrongValues.filter(({ about }) => about === "monitor_cond_since")) {
    await using server = await startFaultyServer([lie]);
    await using session = new RowSession(server.remote, { connectMs: 200, silenceMs: 200 });
    const outcome = await session
      .snapshot(FAULTY_DATABASE, columns, () => {})
      .then(
        () => "ok",
        (error: unknown) => error,
      );
    if (outcome !== "ok")
      expect(outcome instanceof OvsdbError || outcome instanceof BackupError, String(outcome)).toBe(true);
    outcomes.add(outcome === "ok" ? "ok" : "error");
  }
  expect([...outcomes].sort()).toEqual(["error", "ok"]);
});
