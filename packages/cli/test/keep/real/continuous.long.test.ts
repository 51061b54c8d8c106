/** `ovnha recover` with a continuous backup of real servers, on a machine without saved state. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { followBackup } from "@ovnha/backup";
import { listStreams } from "@ovnha/backup/internal";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { firstRows } from "@ovnha/testkit/loopback/content";
import { describe, expect, test } from "vitest";
import { runWith } from "../../support/terminal.ts";

const SWITCHES = 30;

/** Takes an ordinary backup, stops m3, and then makes a write that only m1, m2 and the continuous backup have. */
async function backUp(lab: Loopback): Promise<void> {
  const backups = join(lab.folder, "backups");
  mkdirSync(backups);
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
  const environment = { XDG_STATE_HOME: join(lab.folder, "backup-host") };
  expect(await runWith({ environment }, "backup", "take", "--site", lab.path)).toMatchObject({ code: 0 });
  const stop = new AbortController();
  const following = followBackup({ site: lab.site, signal: stop.signal });
  try {
    await fault(lab, "dead", "m3");
    const write = await lab.write();
    const hasWrite = async () => (await listStreams(backups)).some(({ path }) => readFileSync(path).includes(write));
    await waitFor(hasWrite, { what: "the write to reach the continuous backup" });
  } finally {
    stop.abort();
    await following;
  }
}

async function bootstrap(lab: Loopback, switches: number): Promise<void> {
  for (const member of lab.members) await fault(lab, "wiped", member);
  await fault(lab, "second-bootstrap", "m1");
  await lab.server("m1").transact(firstRows("nb", switches));
}

function recover(lab: Loopback, ...flags: readonly string[]) {
  return runWith({ environment: lab.environment, variationsMax: 2 }, "recover", "--yes", "--site", lab.path, ...flags);
}

async function expectEveryWriteBack(lab: Loopback, ...flags: readonly string[]): Promise<void> {
  const recovered = await recover(lab, ...flags);
  expect(recovered, JSON.stringify(recovered)).toMatchObject({ code: 0 });
  expect(recovered.out.replace(/\s+/g, " ")).toContain("where the continuous backup ends");
  expect(await writesOn(await lab.leader())).toEqual(expect.arrayContaining(lab.acknowledged.nb));
}

describe.skipIf(realOvs() === "skip")("ovnha recover restores the continuous backup", { timeout: 400_000 }, () => {
  test.each<[string, (lab: Loopback) => Promise<unknown>]>([
    ["if all members are empty", (lab) => Promise.all(lab.members.map((member) => fault(lab, "wiped", member)))],
    ["if the survivor is behind it", (lab) => Promise.all(["m1", "m2"].map((member) => fault(lab, "wiped", member)))],
    ["over a newly bootstrapped cluster with some rows", (lab) => bootstrap(lab, 3)],
  ])("%s", async (_about, damage) => {
    await using lab = await startLoopback({ databases: ["nb"], switches: SWITCHES });
    await backUp(lab);
    await damage(lab);
    await expectEveryWriteBack(lab);
  });

  test("and not the files that an undone restore has left on the members", async () => {
    await using lab = await startLoopback({ databases: ["nb"], switches: SWITCHES });
    const [earlier, work] = [join(lab.folder, "earlier"), join(lab.folder, "work")];
    const otherMachine = { environment: { XDG_STATE_HOME: join(lab.folder, "other-machine") }, variationsMax: 2 };
    for (const command of [
      ["backup", "take", "--into", earlier],
      ["restore", earlier, "--accept", "still-alive", "--work", work, "--yes"],
      ["restore", "--undo", work, "--accept", "lose-writes", "--yes"],
    ]) {
      const result = await runWith(otherMachine, ...command, "--site", lab.path);
      expect(result, JSON.stringify(result)).toMatchObject({ code: 0 });
    }
    await backUp(lab);
    for (const server of lab.servers("nb")) {
      await server.kill();
      rmSync(server.file);
    }
    await fault(lab, "second-bootstrap", "m1");
    await expectEveryWriteBack(lab);
  });

  test("over a completely refilled cluster, which has no row of its own", async () => {
    await using lab = await startLoopback({ databases: ["nb"], switches: SWITCHES });
    await backUp(lab);
    await bootstrap(lab, SWITCHES);
    for (const member of ["m2", "m3"]) await lab.server(member).join();
    await expectEveryWriteBack(lab);
  });
});
