import { rawCall, waitFor } from "@ovnha/testkit";
import { pace } from "@ovnha/testkit/pace";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { type ServiceCommands, startServiceCommands } from "@ovnha/testkit/service-commands";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { otherOperation } from "../support/other-operation.ts";
import { writeSite } from "../support/site-file.ts";
import { type FakeOptions, type Ran, runWith } from "../support/terminal.ts";

const [NB, SB] = ["OVN_Northbound", "OVN_Southbound"];
/** For a plan that is rehearsed at length when it is carried out. */
const BRIEF = { variationsMax: 1 };

describe("commands that change a cluster", () => {
  let both: OvnClusters;
  let hands: ServiceCommands;
  let file: string;

  beforeAll(async () => {
    // Rehearsals compute in this process. Members in it would elect meanwhile, and the next plan would be refused.
    both = await startOvnClusters({ asProcesses: true });
    hands = await startServiceCommands(both.nb.dir, { [NB]: both.nb, [SB]: both.sb });
  });
  afterAll(async () => {
    await hands?.[Symbol.asyncDispose]();
    await both?.[Symbol.asyncDispose]();
  });

  /** Each test is about one database, and has the files of that one examined. */
  const examine = (key: "nb" | "sb"): void => {
    file = writeSite(both, { hands, files: [key] });
  };
  const run = (args: readonly string[], options: FakeOptions = {}): Promise<Ran> =>
    runWith(options, ...args, "--site", file);

  it("restart: every member once, leaders last, and no acknowledged write is lost", async () => {
    examine("sb");
    const acknowledged: string[] = [];
    // Writes are dense while a server goes down and comes back, because that is when one could be lost.
    let denseWrites = 0;
    hands.before = async ({ database }) => {
      if (database !== SB) return;
      const wanted = acknowledged.length + 7;
      denseWrites = 60;
      await waitFor(() => acknowledged.length >= wanted, { what: "writes before the restart" });
    };
    const stop = new AbortController();
    const writing = (async () => {
      for (let number = 0; !stop.signal.aborted && (await pace(denseWrites-- > 0 ? 10 : 250)); number++) {
        const row = { name: `w${number}` };
        const { unix } = both.sb.member(number % 3);
        const insert = { op: "insert", table: "RBAC_Role", row };
        const reply = await rawCall(unix, "transact", [SB, insert], 1_000).catch(() => undefined);
        const isDone =
          Array.isArray(reply) && reply.every((one) => (one as { error?: string } | null)?.error === undefined);
        if (isDone) acknowledged.push(row.name);
      }
    })();
    const { code, err } = await run(["restart", "--settle", "1s", "--yes"]);
    hands.before = undefined;
    stop.abort();
    await writing;
    expect({ code, err }).toMatchObject({ code: 0 });
    const restarts = [0, 1, 2].flatMap((member) => [NB, SB].map((database) => `restart node${member} ${database}`));
    expect([...hands.calls].sort()).toEqual(restarts);
    const { unix } = both.sb.member(await both.sb.waitForLeader());
    const select = { op: "select", table: "RBAC_Role", where: [], columns: ["name"] };
    const [result] = (await rawCall(unix, "transact", [SB, select])) as unknown as [{ rows: { name: string }[] }];
    const names = new Set(result.rows.map(({ name }) => name));
    expect(acknowledged.length).toBeGreaterThan(20);
    expect(acknowledged.filter((name) => !names.has(name))).toEqual([]);
  }, 60_000);

  it("asks once; without a yes, without a terminal, or while another operation runs, nothing is done", async () => {
    examine("nb");
    hands.calls.length = 0;
    const asked: string[] = [];
    const restart = ["restart", "--settle", "1s"];
    const declined = await run(restart, { ...BRIEF, answer: (question) => asked.push(question) === 0 });
    expect(declined).toMatchObject({ code: 1, err: expect.stringContaining("Nothing was changed.") });
    expect(declined.out).toContain("node0");
    expect(asked).toEqual(["Run this plan?"]);
    using _other = otherOperation(both.nb.file(0));
    const [silent, dry, locked] = await Promise.all([
      run(restart, BRIEF),
      run([...restart, "--dry-run", "--yes"], BRIEF),
      run([...restart, "--yes"], BRIEF),
    ]);
    expect(silent).toMatchObject({ code: 1, err: expect.stringContaining("Add --yes") });
    expect(dry).toMatchObject({ code: 0, err: "" });
    expect(locked).toMatchObject({ code: 1, err: expect.stringMatching(/another operation .*ann@elsewhere/) });
    expect(hands.calls).toEqual([]);
  }, 60_000);

  it("kick and leave: done step by step", async () => {
    examine("nb");
    const [dead = 0, other = 0] = await both.nb.followers();
    const sid = await both.nb.sid(dead);
    await both.nb.member(dead).kill("SIGKILL");
    const quiet = async (): Promise<boolean> =>
      (await run(["kick", "nb", `node${dead}`, "--dry-run"], BRIEF)).code === 0;
    await waitFor(quiet, { what: "all members to miss it", deadlineMs: 30_000 });
    const kick = await run(["kick", "nb", `node${dead}`, "--yes"]);
    expect({ code: kick.code, err: kick.err, out: kick.out }).toMatchObject({ code: 0 });
    expect(kick.out).toContain(sid);
    expect(kick.out).toMatch(/simulated runs|simulation/);
    expect(await both.nb.status(await both.nb.waitForLeader())).not.toContain(sid.slice(0, 4));

    const leave = await run(["leave", "nb", `node${other}`, "--yes"]);
    expect({ code: leave.code, err: leave.err }).toMatchObject({ code: 0 });
    expect(await both.nb.status(await both.nb.waitForLeader())).not.toContain((await both.nb.sid(other)).slice(0, 4));
  }, 60_000);

  it("recovery without a quorum: the dead are started", async () => {
    examine("sb");
    hands.calls.length = 0;
    const [one = 0, two = 0] = await both.sb.followers();
    await Promise.all([both.sb.member(one).kill("SIGKILL"), both.sb.member(two).kill("SIGKILL")]);
    const down = async (): Promise<boolean> => (await run(["status", "--db", "sb"])).code === 2;
    await waitFor(down, { what: "a critical verdict" });
    const { code, err, out } = await run(["recover", "--db", "sb", "--yes"]);
    expect({ code, err, out }).toMatchObject({ code: 0 });
    expect([...hands.calls].sort()).toEqual([one, two].sort().map((index) => `start node${index} ${SB}`));
    await both.sb.waitConnected();
  }, 120_000);
});
