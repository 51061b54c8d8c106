/** The keeper after every real server was wiped while the continuous backup was down. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { followBackup, listBackups } from "@ovnha/backup";
import { listStreams } from "@ovnha/backup/internal";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { startKeeper } from "../support.ts";

function configure(lab: Loopback, keeper: object): void {
  const backups = join(lab.folder, "backups");
  mkdirSync(backups, { recursive: true });
  const site = { ...JSON.parse(readFileSync(lab.path, "utf8")), backups, keeper: { evidenceSeconds: 5, ...keeper } };
  writeFileSync(`${lab.path}.new`, JSON.stringify(site), { mode: 0o600 });
  renameSync(`${lab.path}.new`, lab.path);
}

/** Runs the continuous backup until it has every write so far. */
async function backUp(lab: Loopback): Promise<void> {
  const stop = new AbortController();
  const following = followBackup({ site: lab.site, signal: stop.signal });
  try {
    await waitFor(async () => (await listStreams(join(lab.folder, "backups"))).length > 0, { what: "the first file" });
  } finally {
    stop.abort();
    await following;
  }
}

describe.skipIf(realOvs() === "skip")("a continuous backup that lacks the last writes", { timeout: 400_000 }, () => {
  test("is proposed by default, and restored only within restoreMaxLostEntries", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    configure(lab, {});
    await backUp(lab);
    const backedUp = [...lab.acknowledged.nb];
    for (let count = 0; count < 3; count++) await lab.writeToAll();
    {
      await using before = startKeeper(lab.path, lab.environment);
      await before.until("idle");
    }
    // The keeper is down, so it takes no emergency backup.
    for (const member of lab.members) await fault(lab, "wiped", member);

    await using keeper = startKeeper(lab.path, lab.environment);
    expect(await keeper.until("needs-person")).toMatch(/restore the continuous backup.*ovnha recover/);
    configure(lab, { may: ["restore"], restoreMaxLostEntries: 2 });
    expect(await keeper.until("needs-person", 2)).toContain("keeper.restoreMaxLostEntries is 2");
    configure(lab, { may: ["restore"], restoreMaxLostEntries: 100 });
    expect(await keeper.until("done")).toMatch(/Lost: \[nb\] at least \d+ committed Raft log entries/);
    expect(await writesOn(await lab.leader())).toEqual(expect.arrayContaining(backedUp));
    await keeper.until("backed-up");
    expect((await listBackups(join(lab.folder, "backups"))).backups).toMatchObject([
      { verified: { level: "verified" } },
    ]);
  });
});
