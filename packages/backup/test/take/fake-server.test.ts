/** Backups of servers that need no Open vSwitch: what they answer is given, or they do not answer at all. */
import { temporaryFolder } from "@ovnha/testkit";
import { type FakeMember, fakeMember } from "@ovnha/testkit/fake-member";
import { namesIn } from "@ovnha/testkit/lab-database";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { startFaultyServer } from "@ovnha/testkit/faulty-server";
import { takeBackup } from "../../src/index.ts";

const NO_ROWS = [false, "00000000-0000-0000-0000-000000000000", {}];
const CID = "c1000000-0000-4000-8000-000000000000";

describe("a backup of a server", () => {
  let server: FakeMember;
  beforeAll(async () => {
    server = await fakeMember({ model: "standalone", leader: true }, NO_ROWS);
  });
  afterAll(() => server[Symbol.asyncDispose]());
  const take = (into: string, more: object = {}): ReturnType<typeof takeBackup> =>
    takeBackup({ databases: [{ database: "Lab", remote: server.remote }], into, ...more });

  test("gives two backups within one second two names", async () => {
    const into = temporaryFolder();
    vi.useFakeTimers({ toFake: ["Date"], now: Date.UTC(2026, 0, 1) });
    onTestFinished(() => void vi.useRealTimers());
    const taken = [await take(into)];
    vi.setSystemTime(Date.now() + 1);
    taken.push(await take(into));
    expect(new Set(taken.map(({ backups }) => backups[0]!.path)).size).toBe(2);
  });

  test("of two databases is both or nothing", async () => {
    const into = temporaryFolder();
    const lab = { database: "Lab", remote: server.remote };
    await expect(
      takeBackup({ databases: [lab, { database: "Other", remote: server.remote }], into }),
    ).rejects.toMatchObject({ code: "NO_SOURCE", message: expect.stringContaining("Other") });
    expect(namesIn(into)).toEqual([]);
  });

  test("says what is wrong: no server, no database, no folder, no sense", async () => {
    const into = temporaryFolder();
    const of = (database: string, remote: string, folder = into): Promise<unknown> =>
      takeBackup({ databases: [{ database, remote }], into: folder });
    await expect(of("Lab", "unix:/nowhere/db.sock")).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.stringContaining("/nowhere/db.sock"),
    });
    await expect(of("Other", server.remote)).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.stringMatching(/Other .*Lab/),
    });
    await expect(of("Lab", server.remote, "/nowhere")).rejects.toMatchObject({ code: "NOT_FOUND" });
    await expect(of("Lab", "ptcp:6641")).rejects.toMatchObject({ code: "ARGUMENT" });
    await expect(of("../Lab", server.remote)).rejects.toMatchObject({ code: "ARGUMENT" });
    expect(namesIn(into)).toEqual([]);
  });

  test("ends at once when it is given up, at whatever moment", async () => {
    const into = temporaryFolder();
    const abort = new AbortController();
    await using silent = await fakeMember({ model: "standalone", leader: true });
    const databases = [{ database: "Lab", remote: silent.remote }];
    const taking = takeBackup({ databases, into, signal: abort.signal });
    await silent.asked("monitor_cond_since");
    expect(namesIn(into).filter((name) => name.startsWith(".Lab"))).toHaveLength(1);
    abort.abort();
    await expect(taking).rejects.toMatchObject({ code: "ABORTED" });
    expect(namesIn(into)).toEqual([]);
    await expect(take(into, { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "ABORTED" });
  });

  test("gives up a server that accepts the connection and never answers, after connectMs", async () => {
    await using mute = await startFaultyServer([{ about: "_Server", effect: { kind: "mute" } }]);
    const databases = [{ database: "Lab", remote: mute.remote }];
    await expect(takeBackup({ databases, into: temporaryFolder(), connectMs: 100 })).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.not.stringMatching(/\b(5000 ms|5(\.0)? s)\b/),
    });
  });

  test("counts a server that falls silent in the middle as lost", async () => {
    const into = temporaryFolder();
    await using silent = await fakeMember({ model: "standalone", leader: true });
    const databases = [{ database: "Lab", remote: silent.remote }];
    await expect(takeBackup({ databases, into, silenceMs: 200 })).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.stringContaining(" 200 ms"),
    });
    expect(namesIn(into)).toEqual([]);
  });
});

describe("a backup of a cluster", () => {
  const take = (members: readonly FakeMember[], more = ""): ReturnType<typeof takeBackup> =>
    takeBackup({
      databases: [{ database: "Lab", remote: members.map(({ remote }) => remote).join(",") + more }],
      into: temporaryFolder(),
      catchUpMs: 100,
    });

  test("never comes from a member that is behind the others", async () => {
    await using leader = await fakeMember({ cid: CID, index: 40, leader: true }, NO_ROWS);
    await using follower = await fakeMember({ cid: CID, index: 40 }, NO_ROWS);
    await using stale = await fakeMember({ cid: CID, index: 2 }, NO_ROWS);
    const { backups } = await take([stale, follower, leader]);
    expect(backups[0]!.manifest.source).toMatchObject({ place: follower.remote, role: "follower", answered: 3 });
    expect(backups[0]!.manifest.cluster).toMatchObject({ cid: CID, index: 40 });
  });

  test("comes from one cluster only, which cid: names", async () => {
    await using ours = await fakeMember({ cid: CID, index: 40, leader: true }, NO_ROWS);
    await using other = await fakeMember({ cid: CID.replace("c1", "c2"), index: 9_000, leader: true }, NO_ROWS);
    await expect(take([other, ours])).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.stringMatching(`${CID}.*cid:`),
    });
    expect((await take([other, ours], `,cid:${CID}`)).backups[0]!.manifest.source.place).toBe(ours.remote);
  });

  test("is refused if most members are disconnected", async () => {
    const lost = { cid: CID, index: 40, connected: false };
    await using first = await fakeMember(lost, NO_ROWS);
    await using second = await fakeMember(lost, NO_ROWS);
    await using third = await fakeMember({ cid: CID, index: 40 }, NO_ROWS);
    await expect(take([first, second, third])).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.stringContaining("1 of 3"),
    });
  });
});
