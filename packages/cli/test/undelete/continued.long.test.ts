/** A large restore that is continued later, also after it has made the members compact their logs. */
import { existsSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { planUndelete, undelete } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { clear, column, deleteNetwork, interrupt, since } from "./mass.ts";
import { compact, flat, refused, rowsOf, undeleted, write } from "./site.ts";

/** Runs a command that the logs cannot answer, and returns the option that it offers. */
async function offer(site: OvnSite, words: string): Promise<string> {
  const { out } = await site.ovnha("undelete", ...words.split(" "), "--dry-run");
  const offers = flat(out).match(/(?<=To continue from that copy, add )--from \S+/g) ?? [];
  expect(offers, out).not.toEqual([]);
  return offers[0]!;
}

describe.skipIf(realOvs() === "skip")("a large undelete", { timeout: 300_000 }, () => {
  test.each([1, 3])("with %i members can be finished after a compaction, without any backup", async (members) => {
    const { site, own, plan, before, period } = await deleteNetwork(members);
    await interrupt(own, plan);
    await compact(site);
    await undeleted(site, `${period} --client ovn-nbctl ${await offer(site, period)}`);
    expect(await rowsOf(site)).toEqual(before);
  });

  test("copies another log if the first was compacted before the confirmation", async () => {
    const { site, own, plan, before, period } = await deleteNetwork(3);
    await compact(site, plan.logCopies!.members.slice(0, 1));
    await interrupt(own, plan);
    await compact(site);
    await undeleted(site, `${period} ${await offer(site, period)}`);
    expect(await rowsOf(site)).toEqual(before);
  });

  test("of some tables keeps the history of the others", async () => {
    const { site, before, period } = await deleteNetwork();
    await write(site, "lr-add named", "lr-add other");
    await write(site, "lr-del named", "lr-del other");
    expect(await undeleted(site, `${period} --tables Logical_Switch,Port_Group`)).toContain("copied to");
    expect(await rowsOf(site)).toEqual(before);
    const afterCopy = since();
    await compact(site);
    await undeleted(site, `Logical_Router named ${await offer(site, "Logical_Router named")}`);
    await undeleted(site, `${period} ${await offer(site, period)}`);
    expect(await column(site, "Logical_Router")).toEqual(["named", "other"]);
    expect(await refused(site, afterCopy, "NOT_FOUND")).not.toContain("that copy");
  });

  test("adds no ports without the drop rules that were cleared again", async () => {
    const { site, own, plan, before, period } = await deleteNetwork();
    const selection = `${period} --until ${new Date().toISOString()}`;
    await interrupt(own, plan);
    await clear(site, "all");
    const ports = await column(site, "Logical_Switch_Port");
    const { out } = await site.ovnha("undelete", ...selection.split(" "), "--skip-conflicts", "--yes");
    expect(flat(out)).toContain("would return without the drop rules of Port_Group all");
    expect(await column(site, "Logical_Switch_Port")).toEqual(ports);
    await undeleted(site, selection);
    expect(await rowsOf(site)).toEqual(before);
  });

  test("from the copy restores the drop rules that were cleared again", async () => {
    const { site, own, plan, before, period } = await deleteNetwork();
    const selection = `${period} --until ${new Date().toISOString()} --skip-conflicts`;
    await interrupt(own, plan);
    await compact(site);
    await clear(site, "all");
    await undeleted(site, `${selection} ${await offer(site, selection)}`);
    expect(await rowsOf(site)).toEqual(before);
  });

  test("deletes copies that are over a week old", async () => {
    const { own, plan } = await deleteNetwork();
    await interrupt(own, plan);
    const [old, recent] = ["old", "recent"].map((name) => join(plan.logCopies!.folder, `undelete-log-${name}.db`));
    for (const path of [old!, recent!]) writeFileSync(path, "");
    utimesSync(old!, 0, new Date(Date.now() - 8 * 86_400_000));
    await expect(undelete(own, plan)).rejects.toMatchObject({ code: "REFUSED" });
    expect([existsSync(old!), existsSync(recent!)]).toEqual([false, true]);
  });

  test("writes nothing if it cannot copy the log", async () => {
    const { site, own, sinceMs } = await deleteNetwork();
    const stateFolder = site.at("m1", "not-a-directory");
    writeFileSync(stateFolder, "");
    const plan = await planUndelete(own, { sinceMs, stateFolder });
    await expect(undelete(own, plan)).rejects.toMatchObject({ code: "REFUSED" });
    expect(await column(site, "Port_Group")).toEqual([]);
  });
});
