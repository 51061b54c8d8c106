/** Real clusters get their election timers back after all members are wiped. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { followBackup, type FollowOptions } from "@ovnha/backup";
import { listStreams } from "@ovnha/backup/internal";
import { realOvs, temporaryFolder, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { runWith } from "../../support/terminal.ts";
import { startKeeper } from "../support.ts";

const TIMERS = { nb: 3_100, sb: 3_700 };

/** Runs a command on a machine without saved state. */
async function ovnha(lab: Loopback, command: string): Promise<void> {
  const machine = { environment: { XDG_STATE_HOME: temporaryFolder() }, variationsMax: 2 };
  const ran = await runWith(machine, ...command.split(" "), "--site", lab.path);
  expect(ran.code, ran.out + ran.err).toBe(0);
}

/** Adds a backup directory and the keeper's settings to the site file. */
function configure(lab: Loopback): string {
  const backups = join(lab.folder, "backups");
  mkdirSync(backups);
  const keeper = { may: ["start", "contain", "rebuild", "restore"], evidenceSeconds: 5 };
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups, keeper }));
  return backups;
}

/** Changes the timers under a running continuous backup, and waits until it has recorded them. */
async function changeTimers(lab: Loopback, backups: string): Promise<void> {
  await waitFor(async () => (await listStreams(backups)).length >= lab.keys.length, { what: "the first files" });
  for (const key of lab.keys) await ovnha(lab, `timer ${key} ${TIMERS[key]}ms --yes`);
  const isRecorded = async (): Promise<boolean> => {
    const recorded = (await listStreams(backups)).map(({ electionTimerMs }) => electionTimerMs);
    return lab.keys.every((key) => recorded.includes(TIMERS[key]));
  };
  await waitFor(isRecorded, { what: "the new timers in the state files", deadlineMs: 90_000 });
}

async function wipe(lab: Loopback): Promise<void> {
  await fault(lab, "power-cut");
  for (const { file } of lab.keys.flatMap((key) => lab.servers(key))) rmSync(file);
}

async function expectTimers(lab: Loopback): Promise<void> {
  for (const key of lab.keys)
    expect(await (await lab.leader(key)).status()).toContain(`Election timer: ${TIMERS[key]}\n`);
}

/** Starts a continuous backup, and returns the function that stops it. */
function follow(options: FollowOptions): () => Promise<void> {
  const controller = new AbortController();
  const following = followBackup({ ...options, signal: controller.signal });
  const stop = (): Promise<void> => {
    controller.abort();
    return following;
  };
  onTestFinished(stop);
  return stop;
}

describe.skipIf(realOvs() === "skip")("the election timers survive", { timeout: 400_000 }, () => {
  test("recover, restore --at, and restore from a periodic backup", async () => {
    await using lab = await startLoopback();
    const [backups, periodic] = [configure(lab), join(lab.folder, "periodic")];
    const stop = follow({ site: lab.site });
    await changeTimers(lab, backups);
    await ovnha(lab, `backup take --into ${periodic}`);
    await stop();
    const at = new Date(Math.min(...(await listStreams(backups)).map(({ endMs }) => endMs))).toISOString();
    const restore = (source: string): string => `restore ${source} --work ${join(temporaryFolder(), "work")}`;
    for (const command of ["recover", restore(`${backups} --at ${at}`), restore(periodic)]) {
      await wipe(lab);
      await ovnha(lab, `${command} --yes`);
      await expectTimers(lab);
    }
  });

  test("the keeper's restore, if the backup reaches only the client ports, as in the chart", async () => {
    await using lab = await startLoopback();
    const backups = configure(lab);
    const databases = lab.keys.map((key) => ({
      database: lab.server("m1", key).database,
      remote: lab
        .servers(key)
        .map(({ remote }) => remote)
        .join(","),
    }));
    const stop = follow({ databases, into: backups });
    await using keeper = startKeeper(lab.path, lab.environment);
    await keeper.until("idle");
    await changeTimers(lab, backups);
    await wipe(lab);
    await keeper.until("done");
    await stop();
    await expectTimers(lab);
  });
});
