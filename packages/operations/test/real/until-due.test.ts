/** What the keeper watches after it has prepared a new cluster's files early, on real servers. */
import { renameSync } from "node:fs";
import { observe } from "@ovnha/cluster";
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { lastsUntilDue } from "../../src/keeper/edge/until-due.ts";

const HOUR_MS = 3_600_000;

test("a wipe lasts until the repair is due, unless a file comes back", async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  for (const server of lab.servers("nb")) await server.kill();
  for (const { file } of lab.servers("nb")) renameSync(file, `${file}.unmounted`);
  const planned = await observe(lab.site, { extras: ["disk"] });
  expect(await lastsUntilDue(lab.site, planned, Date.now(), undefined)).toBe(true);

  const lasts = lastsUntilDue(lab.site, planned, Date.now() + HOUR_MS, undefined);
  const { file } = lab.server("m2");
  renameSync(`${file}.unmounted`, file);
  expect(await lasts).toBe(false);
});
