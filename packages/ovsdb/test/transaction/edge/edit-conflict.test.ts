import { expect, test } from "vitest";
import { Stage } from "../../support/stage.ts";

test.each([
  [{ attempts: 1 }, /attempts: 1\).*raise attempts/],
  [{ attempts: 9, timeoutMs: 200 }, /attempts: 2\).*raise timeoutMs/],
])("an edit that always conflicts names the limit that ended it: %j", async (options, message) => {
  const stage = new Stage();
  const host = stage.server.insert("Host", { name: "a" });
  await using db = await stage.open();
  const replica = await db.replicate({ Host: ["name"] });
  stage.server.onTransact = (operations) => operations.map((_, at) => (at === 0 ? { error: "timed out" } : null));
  const failure = db
    .edit(
      replica,
      (tx) => {
        const row = tx.read(replica.Host, host);
        if (row !== undefined) tx.update(row, { name: `${row.name}b` });
      },
      options,
    )
    .catch((error: unknown) => error);
  await stage.clock.advance(1000);
  expect(await failure).toMatchObject({ code: "CONFLICT", message: expect.stringMatching(message) });
});
