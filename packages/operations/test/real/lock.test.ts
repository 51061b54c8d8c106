/** The operation lock on real servers: its holder knows that it is gone before the server gives it away. */
import { join } from "node:path";
import {
  createFirstFile,
  freePort,
  ovsdbTransact,
  realOvs,
  SCHEMAS,
  startCluster,
  startProxy,
  startStandalone,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { describe, expect, it } from "vitest";
import { acquireOperationLock } from "../../src/execute/lock/edge/lock.ts";

const LONG = { timeoutMs: 20_000 };

/** By how much the holder is ahead of the server, two probes of 5 s, less what it takes to notice, in ms. */
const AHEAD_MS = 1_500;

/**
 * A holder falls silent while another client asks again and again: what happens in which order, and whether this process did
 * not run for so long meanwhile that the order says nothing.
 */
async function loseAndGive(remote: string): Promise<{ events: readonly string[]; wasAway: boolean }> {
  const events: string[] = [];
  await using proxy = await startProxy(remote);
  await using first = await acquireOperationLock({ remotes: { OVN_Northbound: [proxy.remote] } });
  first.signal.addEventListener("abort", () => events.push("lost"));
  let [lastMs, awayMs] = [performance.now(), 0];
  const look = setInterval(() => {
    const nowMs = performance.now();
    awayMs = Math.max(awayMs, nowMs - lastMs);
    lastMs = nowMs;
  }, 50);
  try {
    proxy.stall();
    await waitFor(
      async () => {
        await using second = await acquireOperationLock({ remotes: { OVN_Northbound: [remote] } });
        return second.isHeld && events.push("given");
      },
      { what: "the lock to be given away", deadlineMs: 30_000 },
    );
    await waitFor(() => events.length > 1, { what: "the loss of the lock" });
  } finally {
    clearInterval(look);
  }
  return { events, wasAway: awayMs > AHEAD_MS };
}

// Most of these tests wait for probes of 5 s.
describe.concurrent("the operation lock", () => {
  it("is lost to its holder before the server, which hears nothing of it, gives it to another one", async ({
    skip,
  }) => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
    for (let triesLeft = 2; ; triesLeft--) {
      const { events, wasAway } = await loseAndGive(server.remote);
      if (wasAway && events[0] !== "lost") {
        if (triesLeft === 0) skip("this machine was away for longer than the holder is ahead, three times");
        continue;
      }
      expect(events).toEqual(["lost", "given"]);
      return;
    }
  }, 120_000);

  it.skipIf(realOvs() === "skip")(
    "is lost when the link is cut off in silence, however slow the probes of the server are",
    async () => {
      const remotes = "--remote=db:OVN_Northbound,NB_Global,connections";
      await using server = await startStandalone({ schemas: [SCHEMAS.northbound], extraArgs: [remotes] });
      const port = await freePort();
      // The server gives nothing away while the test looks, be the machine ever so slow.
      await ovsdbTransact(server.unix, "OVN_Northbound", [
        { op: "insert", table: "NB_Global", row: { connections: ["named-uuid", "row"] } },
        {
          op: "insert",
          table: "Connection",
          row: { target: `ptcp:${port}:127.0.0.1`, inactivity_probe: 30_000 },
          "uuid-name": "row",
        },
      ]);
      await using proxy = await startProxy(`tcp:127.0.0.1:${port}`);
      // The reply to the change comes before the server listens at the new address.
      await using first = await waitFor(() => acquireOperationLock({ remotes: { OVN_Northbound: [proxy.remote] } }), {
        what: "the lock",
      });
      const taken = (): Promise<unknown> =>
        acquireOperationLock({ remotes: { OVN_Northbound: [server.remote] } }).catch(() => undefined);
      expect(await taken()).toBeUndefined();
      proxy.stall();
      await waitFor(() => first.signal.aborted, { what: "the loss of the lock", ...LONG });
      expect(first.isHeld).toBe(false);
    },
    40_000,
  );

  it("is kept while a server is busy for some seconds, and no other client gets it meanwhile", async () => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
    const remotes = { OVN_Northbound: [server.remote] };
    await using lock = await acquireOperationLock({ remotes });
    const pausedMs = performance.now();
    const sinceMs = (): number => performance.now() - pausedMs;
    server.pause();
    const other = acquireOperationLock({ remotes, timeoutMs: 15_000 }).then(
      (had) => had.release().then(() => "had it"),
      (error: unknown) => (error as { code?: unknown }).code,
    );
    await waitFor(() => sinceMs() > 5_200, { what: "the time to pass" });
    server.resume();
    const outcome = await other;
    // On a machine that was away itself for as long as a grant counts, the lock is rightly lost.
    const wasAway = sinceMs() > 7_000;
    expect(wasAway || [outcome, lock.isHeld]).toEqual(wasAway || ["LOCKED", true]);
    await waitFor(() => sinceMs() > 9_500 || lock.signal.aborted, { what: "a life to pass" });
    expect(lock.isHeld || wasAway).toBe(true);
  }, 40_000);

  it("counts a member once that is named twice, and does not take itself for another client", async () => {
    await using cluster = await startCluster({ members: 3, schema: SCHEMAS.northbound });
    const [one, two] = cluster.members;
    if (one === undefined || two === undefined) throw new Error("no members");
    const database = "OVN_Northbound";
    const acquire = (...remotes: readonly string[]): ReturnType<typeof acquireOperationLock> =>
      acquireOperationLock({ remotes: { [database]: remotes }, voters: { [database]: 3 } });
    await expect(acquire(one.remote, one.unix)).rejects.toMatchObject({
      code: "UNREACHABLE",
      message: expect.stringContaining("already listed server"),
    });
    // Two of three are a majority, though four names were given and one of the servers is dead.
    await cluster.member(2).kill("SIGKILL");
    await using lock = await acquire(one.remote, one.unix, two.remote, cluster.member(2).remote);
    expect([lock.isHeld, lock.granted.length]).toEqual([true, 2]);
    await expect(acquire(one.unix, two.unix)).rejects.toMatchObject({ code: "LOCKED" });
    // Nor where all that answer are taken.
    await lock.release();
    const all = { [database]: [one.remote, one.unix, two.remote] };
    await using left = await acquireOperationLock({ remotes: all, needs: "reachable" });
    expect([left.isHeld, left.granted.length]).toEqual([true, 2]);
  }, 60_000);

  it("is lost when the server freezes; both databases of one process take it once", async () => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
    await using lock = await acquireOperationLock({ remotes: { A: [server.remote], B: [server.remote] } });
    expect([lock.isHeld, lock.granted]).toEqual([true, [server.remote]]);
    server.pause();
    await waitFor(() => lock.signal.aborted, { what: "the loss of the lock", ...LONG });
    expect([lock.isHeld, lock.granted]).toEqual([false, []]);
    server.resume();
  }, 30_000);

  it("is free as soon as it is released, and no refused client stays in the queue", async () => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
    const options = { remotes: { A: [server.remote] } };
    for (let turn = 0; turn < 25; turn++) {
      const lock = await acquireOperationLock(options);
      await expect(acquireOperationLock(options)).rejects.toMatchObject({ code: "LOCKED" });
      await lock.release();
    }
  }, 30_000);

  it.skipIf(realOvs() === "skip")(
    "is granted for both databases of one process, though each is named by an address of its own",
    async () => {
      const dir = temporaryFolder();
      const databaseFiles = ["northbound", "southbound"].map((name) => join(dir, `${name}.db`));
      for (const [index, schema] of [SCHEMAS.northbound, SCHEMAS.southbound].entries()) {
        const file = databaseFiles[index] ?? "";
        await createFirstFile(file, schema, `unix:${file}.raft`);
      }
      await using server = (await startStandalone({ dir, databaseFiles })).ownFolder();
      const acquire = (northbound: string, southbound: string): ReturnType<typeof acquireOperationLock> =>
        acquireOperationLock({
          remotes: { OVN_Northbound: [northbound], OVN_Southbound: [southbound] },
          voters: { OVN_Northbound: 1, OVN_Southbound: 1 },
        });
      await using lock = await acquire(server.remote, server.unix);
      expect([lock.isHeld, lock.granted.length]).toEqual([true, 1]);
      await expect(acquire(server.unix, server.remote)).rejects.toMatchObject({ code: "LOCKED" });
      for (const [database, remote] of [
        ["OVN_Northbound", server.unix],
        ["OVN_Southbound", server.remote],
      ] as const)
        await expect(acquireOperationLock({ remotes: { [database]: [remote] } })).rejects.toMatchObject({
          code: "LOCKED",
        });
      await lock.release();
      await using next = await acquire(server.unix, server.remote);
      expect(next.isHeld).toBe(true);
    },
    60_000,
  );

  it("is refused where those who are named can be no majority of the voters", async () => {
    await expect(acquireOperationLock({ remotes: { A: ["tcp:127.0.0.1:1"] }, voters: { A: 3 } })).rejects.toMatchObject(
      { code: "INVALID_CONFIG" },
    );
  });
});
