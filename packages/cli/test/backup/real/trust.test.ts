/** Backups that cannot be relied on: those of a doubtful cluster, and those in RAM. */
import { createWriteStream, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { followBackup, type FollowEvent, listBackups, takeArchive, takeBackup, verifyBackup } from "@ovnha/backup";
import { writeClusterNotes } from "@ovnha/backup/internal";
import { Keeper, type KeeperEvent } from "@ovnha/operations";
import { temporaryFolder, waitFor } from "@ovnha/testkit";
import { type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { run, runWith } from "../../support/terminal.ts";

let lab: Loopback;
beforeAll(async () => {
  lab = await startLoopback({ databases: ["nb"] });
}, 60_000);
afterAll(() => lab[Symbol.asyncDispose]());

async function marks(directory: string): Promise<boolean[]> {
  return (await listBackups(directory)).backups.map(({ verified }) => verified !== undefined);
}

describe("a doubt about the cluster", { timeout: 60_000 }, () => {
  const isSiteCluster = async (): Promise<boolean> => false;

  test("withholds the mark until the operator accepts the cluster", async () => {
    const options = { site: lab.site, into: temporaryFolder(), isSiteCluster };
    const { path } = (await takeBackup(options)).backups[0]!;
    expect(await verifyBackup(path, { record: true })).toMatchObject({ ok: false, problems: [{ code: "LOSS" }] });
    for (const command of ["verify", "rehearse"]) expect(await run("backup", command, path)).toMatchObject({ code: 1 });
    expect(await marks(options.into)).toEqual([false]);
    expect(await run("backup", "verify", path, "--accept", "rows-lost")).toMatchObject({ code: 0 });
    expect((await takeBackup(options)).warnings).toEqual([]);
    expect(await run("backup", "verify", options.into)).toMatchObject({ code: 0 });
    expect(await marks(options.into)).toEqual([true, true]);
  });

  test("is stored in an archive", async () => {
    const path = join(temporaryFolder(), "backup.tar");
    const output = createWriteStream(path);
    await takeArchive(output, { site: lab.site, isSiteCluster }).finally(() => output.end());
    expect(await run("backup", "verify", path)).toMatchObject({ code: 1 });
    expect(await run("backup", "verify", path, "--accept", "rows-lost")).toMatchObject({ code: 0 });
  });

  test("reaches a backup without host access through the keeper's notes, as the election timer does", async () => {
    const into = temporaryFolder();
    const server = lab.server("m1");
    const clusterId = String((await server.row())?.cid);
    await writeClusterNotes(into, [{ clusterId, electionTimerMs: 7_000, isUnaccepted: false }]);
    await writeClusterNotes(into, [{ clusterId, isUnaccepted: true }]);
    const { backups } = await takeBackup({ into, databases: [{ database: server.database, remote: server.remote }] });
    expect(backups[0]?.manifest).toMatchObject({ doubt: expect.any(String), cluster: { electionTimerMs: 7_000 } });
  });
});

test("a manifest has the global row and the election timer, from a server and from a file", async () => {
  const server = lab.server("m1");
  const { database, file } = server;
  const rows = await server.transact([{ op: "select", table: "NB_Global", where: [], columns: ["_uuid"] }]);
  for (const source of [{ site: lab.site }, { databases: [{ database, file }] }]) {
    const { manifest } = (await takeBackup({ ...source, into: temporaryFolder() })).backups[0]!;
    expect(rows).toEqual([{ rows: [{ _uuid: ["uuid", manifest.globalRow] }] }]);
    expect(await server.status()).toContain(`Election timer: ${manifest.cluster?.electionTimerMs}\n`);
  }
});

test("a backup that cannot ask for the election timer repeats that of the previous backup", async () => {
  const { database, remote } = lab.server("m1");
  const into = temporaryFolder();
  const timers: unknown[] = [];
  const clientPort = { databases: [{ database, remote }] };
  for (const source of [clientPort, { site: lab.site }, clientPort])
    timers.push((await takeBackup({ ...source, into })).backups[0]?.manifest.cluster?.electionTimerMs);
  expect(timers).toEqual([undefined, expect.any(Number), timers[1]]);
});

test.skipIf(!existsSync("/dev/shm"))(
  "storage in RAM gets a warning, and keeps the exit code",
  async () => {
    const ram = mkdtempSync("/dev/shm/ovnha-");
    onTestFinished(() => rmSync(ram, { recursive: true }));
    const path = join(temporaryFolder(), "site.yaml");
    const written = { ...JSON.parse(lab.site.text ?? ""), backups: ram, identity: join(ram, "identity.json") };
    writeFileSync(path, JSON.stringify(written), { mode: 0o600 });
    for (const command of ["backup take", "backup check-dirs", "doctor --samples 1"]) {
      const { code, out } = await runWith(
        { environment: lab.environment },
        ...command.split(" "),
        "--json",
        "--site",
        path,
      );
      expect({ command, code, out }).toEqual({ command, code: 0, out: expect.stringContaining("is in RAM") });
    }

    const stop = new AbortController();
    const onEvent = ({ type }: FollowEvent): void => stop.abort(type);
    await followBackup({ site: lab.site, into: ram, signal: stop.signal, onEvent });
    expect(stop.signal.reason).toBe("warning");

    const events: KeeperEvent[] = [];
    const keeper = new Keeper({
      stateFolder: join(ram, "state"),
      workFolder: ram,
      onEvent: (event) => void events.push(event),
    });
    for (const _round of [1, 2]) await keeper.round({ ...lab.site, backups: ram });
    expect(events.filter(({ event }) => event === "warning")).toHaveLength(2);
    await waitFor(() => existsSync(join(ram, ".clusters.json")), { what: "the keeper's notes" });
  },
  60_000,
);
