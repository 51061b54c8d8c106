/** A restore in several transactions that something disturbs, on a real server with ovn-northd. */
import { readSite } from "@ovnha/cluster";
import { planUndelete, undelete } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { clear, column, deleteNetwork, interrupt, numbers, since } from "./mass.ts";
import { rowsOf, startSite, undeleted, write } from "./site.ts";

describe.skipIf(realOvs() === "skip")("a large undelete", { timeout: 300_000 }, () => {
  test("removes its marker when it is interrupted, and the same command finishes it", async () => {
    const { site, own, plan, before, period } = await deleteNetwork();
    await interrupt(own, plan);
    expect(await column(site, "Address_Set")).toEqual([]);
    await undeleted(site, period);
    expect(await rowsOf(site)).toEqual(before);
  });

  test("adds no more ports to a group whose drop rules were cleared again", async () => {
    const { site, own, plan } = await deleteNetwork();
    const cleared: Promise<unknown>[] = [];
    // The next transaction waits for ovn-northd, so the rules are gone before it.
    await site.stop("m1 northd");
    const onProgress = (): void => void cleared.push(clear(site, "all").then(() => site.startNorthd("m1")));
    const outcome = await undelete(own, plan, { onProgress }).catch((error: unknown) => error);
    await Promise.all(cleared);
    expect(outcome).toMatchObject({ code: "INCONSISTENT" });
    expect(cleared).toHaveLength(1);
    expect(await column(site, "Address_Set")).toEqual([]);
  });

  test("restores a user's address set whose name resembles the marker", async () => {
    const site = await startSite(1);
    await write(site, "create Address_Set name=ovnha_hosts", "create Address_Set name=ovnha_undelete");
    const period = since();
    await write(site, "--all destroy Address_Set");
    expect(await undeleted(site, period)).toContain("1 row restored");
    expect(await column(site, "Address_Set")).toEqual(["ovnha_hosts"]);
  });

  test("connects a router only after its routes are back", async () => {
    const site = await startSite(1);
    const routes = numbers(600).map((number) => `lr-route-add r fd00:${number}::/64 discard`);
    await write(site, "lr-add r", "lrp-add r uplink 02:00:00:00:00:01 fd01::1/64", ...routes);
    const sinceMs = Date.now();
    await write(site, "lr-del r");
    const { operations, transactions } = await planUndelete(await readSite(site.path), { sinceMs });
    expect(transactions).toHaveLength(2);
    expect(operations.findIndex(({ table }) => table === "Logical_Router_Port")).toBeGreaterThan(transactions[0]!);
  });

  test("ends without ovn-northd, although Southbound has the marker of a restore that was killed", async () => {
    const { site, own, plan, before } = await deleteNetwork();
    await write(site, "create Address_Set name=ovnha_undelete addresses=0.1.2.3");
    await site.stop("m1 northd");
    await undelete(own, plan);
    expect(await rowsOf(site)).toEqual(before);
  });
});
