/** Running services pick up what changes around them, without a restart. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type FollowEvent, followBackup } from "@ovnha/backup";
import { readSite } from "@ovnha/cluster";
import { SiteSource } from "@ovnha/cluster/internal";
import { passGate, SiteMemory } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, startLoopback } from "@ovnha/testkit/loopback";
import { firstRows } from "@ovnha/testkit/loopback/content";
import { describe, expect, test } from "vitest";
import { startKeeper } from "../support.ts";

describe.skipIf(realOvs() === "skip")("with real servers", { timeout: 240_000 }, () => {
  test("a waiting gate opens when the site file lists the current members", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const file = JSON.parse(readFileSync(lab.path, "utf8"));
    writeFileSync(lab.path, JSON.stringify({ ...file, members: file.members.slice(0, 1) }));
    const source = new SiteSource(await readSite(lab.path));
    const { isOpen } = await passGate(await source.read(), {
      keepsMemory: true,
      waitMs: 60_000,
      currentSite: () => source.read(),
      onWaiting: () => writeFileSync(lab.path, JSON.stringify(file)),
    });
    expect([isOpen, (await source.read()).members.length]).toEqual([true, 3]);
  });

  test("an acceptance on another machine reaches, through the keeper, a backup that reads no disks", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const backups = join(lab.folder, "backups");
    mkdirSync(backups);
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    const site = await readSite(lab.path);
    const events: FollowEvent[] = [];
    const stop = new AbortController();
    const ended = followBackup({ site, signal: stop.signal, onEvent: (event) => events.push(event) });
    const until = (what: string, matches: (event: FollowEvent) => boolean) =>
      waitFor(() => events.some(matches), { what, deadlineMs: 90_000 });
    try {
      await using keeper = startKeeper(lab.path, { ...lab.environment });
      await Promise.all([keeper.until("idle"), until("the first file", ({ type }) => type === "file")]);
      for (const member of lab.members) await fault(lab, "wiped", member);
      await fault(lab, "second-bootstrap", "m1");
      await lab.server("m1").transact(firstRows("nb", 1));
      for (const member of ["m2", "m3"]) await lab.server(member).join();
      await until("the refusal", (event) => event.type === "problem" && event.error.code === "REFUSED");
      expect(await new SiteMemory(site, join(lab.folder, "laptop")).acceptClusters()).toEqual([]);
      await until("the next file", (event) => event.type === "file" && event.reason === "new-cluster");
    } finally {
      stop.abort();
      await ended;
    }
  });
});
