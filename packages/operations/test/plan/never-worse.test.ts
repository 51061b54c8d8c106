/** Situations in which the obvious advice loses data or a quorum: it is not given. */
import { describe, expect, it } from "vitest";
import { checkCondition, planKick, planLeave, planRollingRestart } from "../support/planned.ts";
import { isStopped, judge } from "../../src/survey/conditions.ts";
import { addressOf, SampleCluster, idOf, nameOf, shortOf, AT_MS } from "@ovnha/testkit/sample-cluster";

const SB = "OVN_Southbound";
const NB = "OVN_Northbound";
const database = SB;

describe("one database's trouble", () => {
  it("a rolling restart takes down what was asked about, and nothing else", () => {
    const [south] = new SampleCluster(3).observation().databases;
    const commandOf = (...databases: readonly string[]): unknown => {
      const observation = {
        ...new SampleCluster(3).observation(),
        databases: databases.map((name) => ({ ...south, database: name })),
      };
      const plan = planRollingRestart(observation as Parameters<typeof planRollingRestart>[0]);
      return plan.steps[0]?.do.flatMap((action) => (action.kind === "run" ? [action.command.join(" ")] : []));
    };
    const restartOf = (unit: string) => `sh -c systemctl reset-failed ${unit} 2>/dev/null; systemctl restart ${unit}`;
    expect(commandOf(NB)).toEqual([restartOf("ovn-ovsdb-server-nb.service")]);
    expect(commandOf(NB, SB)).toEqual(["nb", "sb"].map((key) => restartOf(`ovn-ovsdb-server-${key}.service`)));
  });
});

describe("a member that goes", () => {
  it("leaves only while those who stay are a majority, at that moment", () => {
    const plan = planLeave(new SampleCluster(3).observation(), nameOf(1), { database });
    expect(plan.blockers).toEqual([]);
    const before = plan.steps.find(({ kind }) => kind === "act")?.before ?? [];
    const hold = (one: SampleCluster): boolean =>
      before.every((condition) => checkCondition(condition, one.observation()).isHeld);
    expect(hold(new SampleCluster(3))).toBe(true);
    expect(hold(new SampleCluster(3).kill(3))).toBe(false);
    // It answers, and acknowledges nothing, as with a full disk.
    const full = new SampleCluster(3);
    full.line(3, () => ({ matchIndex: 1 }));
    expect(hold(full)).toBe(false);
  });
});

describe("what a step waits for", () => {
  it("is long enough for a slow timer: a server that was stopped is silent only after some of its rounds", () => {
    const slow = new SampleCluster(3);
    for (const member of slow.members) member.change(() => ({ electionTimer: { ms: 16_000 } }));
    slow.kill(3);
    slow.line(3, () => ({ lastMessageMs: 60_000 }));
    const plan = planKick(slow.observation(), idOf(3), { database });
    const act = plan.steps.find(({ kind }) => kind === "act");
    expect(act?.patienceMs).toBeGreaterThanOrEqual(3 * 16_000 + 5_000);
  });

  it("is that a server is stopped, and not that the way to it is broken", () => {
    const told = (
      message: string,
      code: "UNREACHABLE" | "TIMEOUT" = "UNREACHABLE",
      reason?: "NOT_LISTENING" | "CONTAINER_DOWN",
    ): SampleCluster => {
      const one = new SampleCluster(3).kill(3);
      const answer = {
        ok: false,
        error: { code, message, ...(reason && { reason }) },
        via: "test",
        atMs: AT_MS,
        tookMs: 1,
      } as const;
      one.at(3).server = answer;
      one.at(3).status = answer;
      return one;
    };
    const holds = (one: SampleCluster): boolean => isStopped(judge(one.observation()).get(SB)!.view.members[2]!).isHeld;
    for (const message of [
      "/run/ovn/ovnsb_db.ctl: no server is listening on this socket; start the server (ECONNREFUSED)",
    ])
      expect([message, holds(told(message))]).toEqual([message, true]);
    for (const message of [
      "ssh node3: ssh: connect to host node3 port 22: Connection refused",
      "Unable to connect to the server: dial tcp 10.0.0.9:6443: connect: connection refused",
      "error: stat /root/.kube/config: no such file or directory",
      "connect EHOSTUNREACH 10.0.0.3:6642",
    ])
      expect([message, holds(told(message))]).toEqual([message, false]);
    for (const reason of ["NOT_LISTENING", "CONTAINER_DOWN"] as const)
      expect(holds(told("any words", "UNREACHABLE", reason))).toBe(true);
    expect(holds(told("no answer within 1000 ms", "TIMEOUT"))).toBe(false);
  });

  it("is absent if no current member lists it: two removed servers list each other for ever", () => {
    const removed = new SampleCluster(5);
    for (const index of [1, 2, 3])
      removed.at(index).change((status) => {
        status.servers = (status.servers ?? []).filter(({ short }) => ![4, 5].map(shortOf).includes(short));
      });
    for (const index of [4, 5]) {
      const server = `${shortOf(index)}@${addressOf(index)}`;
      expect(checkCondition({ type: "absent", database, server }, removed.observation()).isHeld).toBe(true);
    }
    expect(
      checkCondition({ type: "absent", database, server: `${shortOf(3)}@${addressOf(3)}` }, removed.observation())
        .isHeld,
    ).toBe(false);
  });
});
