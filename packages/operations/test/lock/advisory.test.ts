/** The operation lock of a site whose hosts no command reaches. */
import { siteOfRemotes } from "@ovnha/cluster";
import { SCHEMAS, startStandalone } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { acquireOperationLock } from "../../src/execute/lock/edge/lock.ts";
import { protect } from "../../src/execute/lock/edge/protect.ts";

test("is advisory, and a chassis on Southbound cannot take it", async () => {
  await using nb = await startStandalone({ schemas: [SCHEMAS.northbound] });
  await using sb = await startStandalone({ schemas: [SCHEMAS.southbound] });
  await using _chassis = await acquireOperationLock({ remotes: { OVN_Southbound: [sb.remote] } });
  const site = siteOfRemotes(nb.remote, sb.remote);
  const notes: string[] = [];
  const options = { isRescue: false, voters: { OVN_Northbound: 1 }, onNote: (text: string) => notes.push(text) };
  await using lock = await protect(site, { kind: "kick" }, options);
  await expect(protect(site, { kind: "kick" }, options)).rejects.toMatchObject({ code: "LOCKED" });
  expect([await lock.isHeld(), notes]).toEqual([true, [expect.stringContaining("only advisory")]]);
});
