/** A restore in several transactions that something disturbs, on a real server with ovn-northd. */
import { writeFileSync } from "node:fs";
import { readSite } from "@ovnha/cluster";
import { planUndelete, undelete } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { clear, column, since } from "./mass.ts";
import { compact, rowsOf, startSite, undeleted, write } from "./site.ts";

const numbers = (length: number): number[] => Array.from({ length }, (_, number) => number);

/** Deletes a switch and a port group whose return needs three transactions. */
async function deleteNetwork(members = 1) {
  const site = await startSite(members);
  const ports = numbers(520).map((number) => `p${number}`);
  await write(site, "ls-add net", ...ports.map((port) => `lsp-add net ${port}`), `pg-add all ${ports.join(" ")}`);
  await write(site, "acl-add all to-lport 1 outport==@all drop");
  const before = await rowsOf(site);
  const sinceMs = Date.now();
  await write(site, "ls-del net", "pg-del all");
  const own = await readSite(site.path);
  const plan = await planUndelete(own, { sinceMs });
  expect(plan.transactions).toHaveLength(3);
  return { site, own, plan, before, sinceMs, period: `--since ${new Date(sinceMs).toISOString()}` };
}

describe.skipIf(realOvs() === "skip")("a large undelete", { timeout: 300_000 }, () => {
  test("removes its marker when it is interrupted, and the same command finishes it", async () => {
    const { site, own, plan, before, period } = await deleteNetwork();
    const abort = new AbortController();
    const restore = undelete(own, plan, { signal: abort.signal, onProgress: () => abort.abort() });
    await expect(restore).rejects.toMatchObject({ code: "INCONSISTENT" });
    expect(await column(site, "Address_Set")).toEqual([]);
    await undeleted(site, period);
    expect(await rowsOf(site)).toEqual(before);
  });

  test.each([1, 3])("with %i members can be finished after a compaction, without any backup", async (members) => {
    const { site, own, plan, before, sinceMs } = await deleteNetwork(members);
    const abort = new AbortController();
    const restore = undelete(own, plan, { signal: abort.signal, onProgress: () => abort.abort() });
    await expect(restore).rejects.toMatchObject({ code: "INCONSISTENT" });
    await compact(site);
    await undelete(own, await planUndelete(own, { sinceMs, client: "ovn-nbctl" }));
    expect(await rowsOf(site)).toEqual(before);
  });

  test("of some tables keeps the history of the others", async () => {
    const { site, before, period } = await deleteNetwork();
    const router = since();
    await write(site, "lr-add r");
    await write(site, "lr-del r");
    expect(await undeleted(site, `${period} --tables Logical_Switch,Port_Group`)).toContain("copied to");
    expect(await rowsOf(site)).toEqual(before);
    const afterCopy = since();
    await compact(site);
    expect(await undeleted(site, router)).toContain("lacks the newest writes");
    expect(await column(site, "Logical_Router")).toEqual(["r"]);
    // The copy ends before the compaction, so it does not prove that nothing else was deleted.
    const { out } = await site.ovnha("undelete", ...afterCopy.split(" "), "--dry-run");
    expect(out).toContain("the history begins at");
  });

  test("writes nothing if it cannot copy the log", async () => {
    const { site, own, sinceMs } = await deleteNetwork();
    const stateFolder = site.at("m1", "not-a-directory");
    writeFileSync(stateFolder, "");
    const plan = await planUndelete(own, { sinceMs, stateFolder });
    await expect(undelete(own, plan)).rejects.toMatchObject({ code: "REFUSED" });
    expect(await column(site, "Port_Group")).toEqual([]);
  });

  test("is not continued without the drop rules that were cleared again", async () => {
    const { site, own, plan, before, period } = await deleteNetwork();
    const selection = `${period} --until ${new Date().toISOString()}`;
    const abort = new AbortController();
    await undelete(own, plan, { signal: abort.signal, onProgress: () => abort.abort() }).catch(() => undefined);
    await clear(site, "all");
    const ports = await column(site, "Logical_Switch_Port");
    const { out } = await site.ovnha("undelete", ...selection.split(" "), "--skip-conflicts", "--yes");
    expect(out.replace(/\s+/g, " ")).toContain("would return without the drop rules of Port_Group all");
    expect(await column(site, "Logical_Switch_Port")).toEqual(ports);
    await undeleted(site, selection);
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
