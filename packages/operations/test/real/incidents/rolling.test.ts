import { rawCall, waitFor } from "@ovnha/testkit";
import { pace } from "@ovnha/testkit/pace";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { acquireOperationLock } from "../../../src/execute/lock/edge/lock.ts";
import { gate } from "../../../src/execute/gate/gate.ts";
import { compareContent } from "../../../src/execute/probe/edge/content.ts";
import { probeWrite } from "../../../src/execute/probe/edge/write.ts";
import { planRollingRestart } from "../../support/planned.ts";
import { type Lab, NB, SB, startLab } from "./lab.ts";

/** Leaves the processor to the servers. */
const GAP_MS = 20;

/** Writes through all members, one write after another, and keeps what was acknowledged. */
class Writer {
  readonly acknowledged: string[] = [];
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(lab: Lab, tag: string) {
    this.#done = this.#run(lab, tag);
  }

  async #run(lab: Lab, tag: string): Promise<void> {
    for (let number = 0; !this.#isStopped; number++) {
      await pace(GAP_MS);
      const name = `${tag}-${number}`;
      // Each write goes to the next member, with a guard that makes a second application impossible.
      const server = lab.cluster().member(number % lab.size);
      const guard = {
        op: "wait",
        table: "RBAC_Role",
        timeout: 0,
        columns: ["name"],
        until: "==",
        where: [["name", "==", name]],
        rows: [],
      };
      const insert = { op: "insert", table: "RBAC_Role", row: { name } };
      const reply = await rawCall(server.unix, "transact", [SB, guard, insert] as never, 800).catch(() => undefined);
      const isDone =
        Array.isArray(reply) && reply.every((one) => (one as { error?: string } | null)?.error === undefined);
      if (!isDone) continue;
      this.acknowledged.push(name);
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
  }
}

async function namesIn(lab: Lab): Promise<string[]> {
  const leader = await lab.cluster().waitForLeader();
  const select = { op: "select", table: "RBAC_Role", where: [], columns: ["name"] };
  const [result] = (await rawCall(lab.cluster().member(leader).unix, "transact", [SB, select] as never)) as unknown as [
    { rows: { name: string }[] },
  ];
  return result.rows.map(({ name }) => name);
}

describe("a rolling restart of a loaded cluster", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab();
  }, 60_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());

  it("through the gate: no acknowledged write is lost", async () => {
    const writer = new Writer(lab, "gated");
    // With what was seen before: under load one look may show entries that are under way a moment longer than usual.
    const plan = planRollingRestart(await lab.look(), {
      expected: lab.expected,
      history: lab.history,
      site: lab.site,
    });
    expect(plan.blockers).toEqual([]);
    const leaders = await Promise.all([lab.cluster(NB).waitForLeader(), lab.cluster(SB).waitForLeader()]);
    expect(leaders.map((leader) => lab.name(leader))).toContain(plan.order.at(-1)?.member);
    const result = await lab.execute(plan, { settleMs: 500, pollMs: 150 });
    await writer.stop();
    expect(result).toMatchObject({ outcome: "done" });
    expect([...result.state.steps.values()]).toEqual(["done", "done", "done"]);
    const names = await namesIn(lab);
    expect(writer.acknowledged.filter((name) => !names.includes(name))).toEqual([]);
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  }, 90_000);

  it("the members hold the same, at one transaction", async () => {
    await lab.untilWell();
    const remotes = lab.cluster().members.map(({ remote }) => remote);
    const same = await compareContent(remotes, { database: SB });
    expect(same.type).toBe("equal");
    expect(new Set(same.members.map((one) => one.ok && one.sha256)).size).toBe(1);
  });

  it("a test write is committed through each member", async () => {
    const { unix, remote } = lab.cluster(NB).member(await lab.cluster(NB).waitForLeader());
    expect(await probeWrite(remote, { database: NB })).toMatchObject({ type: "impossible" });
    await rawCall(unix, "transact", [NB, { op: "insert", table: "Logical_Switch", row: { name: "sw" } }] as never);
    for (const member of lab.cluster(NB).members) {
      const probe = await probeWrite(member.remote, { database: NB });
      expect(probe).toMatchObject({ type: "committed" });
      if (probe.type !== "committed") continue;
      expect(probe.indexAfter).toBe(probe.indexBefore + 1);
      expect(probe.latencyMs).toBeGreaterThan(0);
    }
  });

  it("two operators can't both have the lock, and it ends with its holder", async () => {
    const remotes = { [SB]: lab.cluster().members.map(({ remote }) => remote) };
    {
      await using mine = await acquireOperationLock({ remotes });
      await expect(acquireOperationLock({ remotes })).rejects.toMatchObject({ code: "LOCKED" });
      // A member that restarts forgets the lock; the majority keeps it, and it is asked again.
      await lab.cluster().restartMember(0);
      expect(mine.isHeld).toBe(true);
      await expect(acquireOperationLock({ remotes })).rejects.toMatchObject({ code: "LOCKED" });
    }
    await using next = await acquireOperationLock({ remotes });
    expect(next.isHeld).toBe(true);
  });

  it("the gate stays shut while one is down, and says so", async () => {
    const [down = 0, other = 1] = await lab.cluster().followers();
    await lab.cluster().member(down).kill("SIGTERM");
    const previous = await lab.look();
    const verdict = gate(await lab.look(), { member: lab.name(other), previous, settleMs: 0, expected: lab.expected });
    expect(verdict.isOpen).toBe(false);
    expect(verdict.reasons.map(({ code }) => code)).toEqual(expect.arrayContaining(["MEMBER_SILENT", "QUORUM_AFTER"]));
    await lab.cluster().member(down).start();
    await lab.untilWell();
  });

  it("without the gate the same restart stops the writers", async () => {
    const writer = new Writer(lab, "hasty");
    await waitFor(() => writer.acknowledged.length > 20, { what: "the writer to write" });
    // As machines that boot slowly: the second goes down before the first is back.
    const order = [...(await lab.cluster().followers()), await lab.cluster().waitForLeader()];
    for (const [place, index] of order.entries()) {
      // The leader's turn comes when a majority is away already.
      await lab.cluster().member(index).kill("SIGTERM");
      const before = order[place - 1];
      if (before === undefined) continue;
      // Both are down for as long as a leader without a majority takes to give up.
      const alive = order.find((one) => lab.cluster().member(one).isRunning);
      if (alive !== undefined) await lab.until("no-quorum");
      await lab.cluster().member(before).start();
    }
    await lab.cluster().startAll();
    const written = writer.acknowledged.length;
    await waitFor(() => writer.acknowledged.length > written + 20, { what: "the writer to write again" });
    await writer.stop();
    const names = await namesIn(lab);
    expect(writer.acknowledged.filter((name) => !names.includes(name))).toEqual([]);
    await lab.forget();
  }, 60_000);
});
