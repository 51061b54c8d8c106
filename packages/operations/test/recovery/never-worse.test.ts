/** Situations in which the obvious recovery loses data or a quorum. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assess, type FileFacts, type Observation, track } from "@ovnha/cluster/core";
import { emptyHistory } from "@ovnha/cluster/internal/core";
import { addressOf, AT_MS, changeRow, idOf, noAnswer, rowsOnly, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { initialState } from "../../src/plan/progress.ts";
import { isHalfDone } from "../../src/plan/unfinished.ts";
import { renderRunbook, runbook } from "../../src/planners/recover/runbook.ts";
import { NB, SB } from "../rehearse/states.ts";
import { checkCondition, type Condition, siteWith } from "../support/planned.ts";
import {
  askedBy,
  guardsOf,
  kickedBy,
  leaderless,
  recoveryOf,
  surveyed,
  takenBy,
  wipe,
  withDisks,
  withFile,
} from "./sample.ts";

const allHold = (conditions: readonly Condition[], one: SampleCluster): boolean =>
  conditions.every((condition) => checkCondition(condition, withDisks(one.observation())).isHeld);
const TIMEOUT = { ...noAnswer, error: { code: "TIMEOUT", message: "no answer within 1000 ms" } } as const;

const OTHER = "99999999-aaaa-4bbb-8ccc-000000000000";

describe("a rebuild", () => {
  const alone = (): SampleCluster => leaderless(wipe(new SampleCluster(3), 2, 3), 1);

  it("is not planned while the members that run or can be started are a majority", () => {
    const electing = leaderless(wipe(new SampleCluster(3), 3), 1, 2);
    expect(recoveryOf(electing.observation()).actions).toEqual(["[sb] wait for a leader; replace node3"]);
    const stalled = wipe(new SampleCluster(3), 3).line(2, () => ({ lastMessageMs: 400, matchIndex: 100 }));
    stalled.at(1).change(() => ({ uncommitted: 3, log: { start: 2, end: 104 } }));
    for (const one of [stalled, new SampleCluster(3).kill(2).kill(3), wipe(new SampleCluster(3).kill(2), 3)])
      expect(recoveryOf(one.observation()).rebuilt).toEqual([]);
  });

  it("stops no server once there is a leader again", () => {
    const plan = recoveryOf(alone().observation());
    expect(plan).toMatchObject({ actions: ["[sb] rebuild the cluster from the database file on node1"], blockers: [] });
    const guards = guardsOf(plan, "stop");
    expect(allHold(guards, alone())).toBe(true);
    expect(allHold(guards, new SampleCluster(3).kill(1).kill(2).kill(3))).toBe(true);
    expect(allHold(guards, new SampleCluster(3))).toBe(false);
  });

  it("stops no server that another operator has put into a new cluster", () => {
    const damaged = (): SampleCluster => withFile(alone(), 2, { damage: "SHA-1" });
    const plan = recoveryOf(damaged().observation());
    for (const guards of [guardsOf(plan, "stop"), guardsOf(plan, "move")]) {
      expect(allHold(guards, damaged())).toBe(true);
      expect(allHold(guards, withFile(alone(), 2, { clusterId: OTHER }))).toBe(false);
    }
  });

  it("moves no file if a lost one has come back", () => {
    const guards = guardsOf(recoveryOf(alone().observation()), "move");
    expect(allHold(guards, alone().kill(1))).toBe(true);
    expect(allHold(guards, withFile(alone().kill(1), 2, { lastIndex: 101 }))).toBe(false);
  });

  it("is refused while an unknown id is listed, because the majority may work there", () => {
    const running = leaderless(new SampleCluster(5, 5), 1, 2);
    // No member answers, and only the files have the list of members.
    const dead = withFile(withFile(new SampleCluster(5).kill(1).kill(2), 1, { damage: "x" }), 2, {});
    for (const one of [running, dead]) {
      one.members.length = 2;
      const stopped = [3, 4, 5].map(addressOf);
      const blockers = stopped.map((address) => ({ code: "ADDRESS", text: expect.stringContaining(address) }));
      expect(recoveryOf(one.observation())).toMatchObject({ steps: [], blockers });
      expect(recoveryOf(one.observation(), { stopped })).toMatchObject({ rebuilt: [SB], blockers: [] });
    }
  });

  it("is refused while members only time out", () => {
    const blind = alone();
    for (const index of [2, 3]) Object.assign(blind.at(index), { server: TIMEOUT, status: TIMEOUT, disk: TIMEOUT });
    const plan = recoveryOf(blind.observation());
    expect([plan.steps, askedBy(plan)]).toEqual([[], ["MEMBER_UNREACHABLE"]]);
  });

  it.each<[string, Partial<FileFacts>]>([
    ["a lonely candidate with a high term", { term: 900 }],
    ["a shorter log", { term: 8, lastTerm: 8, lastIndex: 4_999, commitIndex: 4_000 }],
    ["a longer log of an older term", { term: 8, lastTerm: 6, lastIndex: 9_000, commitIndex: 99 }],
    ["a file with a gap", { term: 9, lastTerm: 9, lastIndex: 90, commitIndex: 120 }],
    ["a damaged file", { term: 9, lastTerm: 9, damage: "SHA-1" }],
  ])("does not begin from %s", (_name, worse) => {
    const one = withFile(wipe(new SampleCluster(5), 1, 2, 3, 4, 5), 1, worse);
    withFile(one, 2, { term: 8, lastTerm: 8, lastIndex: 5_000, commitIndex: 5_000 });
    expect(recoveryOf(one.observation()).actions).toEqual(["[sb] rebuild the cluster from the database file on node2"]);
  });

  it("is not spoiled by advice to start members that have only join files", () => {
    const one = alone();
    for (const index of [2, 3])
      one.disk(index, {
        process: "stopped",
        file: { path: "/db", format: "joining", serverId: idOf(9), address: addressOf(index) },
      });
    const { findings = [] } = assess(one.observation()).databases[0] ?? {};
    expect(findings.filter(({ code }) => code === "file-missing")).toHaveLength(2);
    const down = findings.filter(({ code }) => code === "peer-down");
    expect(down.map(({ remedy }) => remedy.kind)).toEqual(["inspect", "inspect"]);
  });

  it("names the time of the last write that it keeps, because that file may be old", () => {
    const lossesAt = (lastWriteMs: number): readonly string[] =>
      recoveryOf(withFile(alone(), 1, { modifiedMs: AT_MS, lastWriteMs }).observation()).losses;
    expect(lossesAt(86_400_000)).toEqual([
      expect.stringMatching(/^\[sb] any writes after 1970-01-02 00:00:00 UTC .*other members.*offline/),
    ]);
    expect(lossesAt(1e99)[0]).toContain("an unknown time");
  });

  it("is not half done while a member of the other database gets its new file", () => {
    const north = { ...alone().observation().databases[0]!, database: NB };
    const seen = wipe(new SampleCluster(3), 3).observation();
    const plan = recoveryOf({ ...seen, databases: [north, ...seen.databases] });
    const isHalfDoneAt = (id: string): boolean => {
      const begun = plan.steps.findIndex((step) => step.id === id);
      expect(begun).toBeGreaterThan(0);
      const steps = plan.steps.map(
        ({ id }, at) => [id, at < begun ? "done" : at > begun ? "waiting" : "begun"] as const,
      );
      return isHalfDone(plan, { ...initialState(plan), steps: new Map(steps) });
    };
    expect(["place", "start.node3"].map(isHalfDoneAt)).toEqual([true, false]);
  });

  it("copies the best file before any server stops, and moves no file if that one has grown since", () => {
    const plan = recoveryOf(withFile(alone(), 1, { lastWriteMs: 5 }).observation());
    const sent = plan.steps.findLastIndex((step) => step.do.some(({ kind }) => kind === "fetch" || kind === "put"));
    expect(sent).toBeLessThan(plan.steps.findIndex(({ phase }) => phase === "stop"));
    const guards = guardsOf(plan, "move");
    expect(allHold(guards, withFile(alone().kill(1), 1, { lastIndex: 101, lastWriteMs: 6 }))).toBe(false);
    // An election adds an entry without a transaction.
    expect(allHold(guards, withFile(alone().kill(1), 1, { lastIndex: 101, lastWriteMs: 5 }))).toBe(true);
  });

  it("never stops a cluster that works for what is left of the old one", () => {
    const cid = OTHER;
    const { history } = track(emptyHistory(), new SampleCluster(5).observation(AT_MS - 60_000));
    const half = leaderless(new SampleCluster(5), 4, 5);
    for (const index of [1, 2, 3])
      changeRow(half, index, { cid })
        .at(index)
        .change(() => ({ clusterId: { short: "9999", uuid: cid } }));
    const plan = recoveryOf(half.observation(), { history });
    expect([plan.steps, askedBy(plan)]).toEqual([[], ["SECOND_CLUSTER"]]);
    const { findings = [] } = assess(half.observation(), { history }).databases[0] ?? {};
    expect(findings.find(({ code }) => code === "cluster-id-mismatch")?.remedy.isDestructive).toBe(false);
  });
});

describe("a fault in one database", () => {
  const stuck = new SampleCluster(3);
  stuck.at(3).change(() => ({ role: "candidate", leader: "unknown", vote: "self" }));
  const north = (one: SampleCluster, south?: SampleCluster): Observation => ({
    ...one.observation(),
    databases: [{ ...one.observation().databases[0]!, database: NB }, ...(south?.observation().databases ?? [])],
  });
  const site = siteWith((pod) => ({ restart: [["delete", pod]], stop: [["stop", pod]], start: [["start", pod]] }));
  const spare = { type: "spare", database: SB, member: "node3" } as const;

  it("takes down only its own server", () => {
    const [first] = recoveryOf(north(stuck, new SampleCluster(3).kill(2))).steps;
    expect(first?.do).toMatchObject([
      { at: "node3", command: ["sh", "-c", expect.stringMatching(/; systemctl restart ovn-ovsdb-server-nb.service$/)] },
    ]);
  });

  it.each([
    ["is recovered too", new SampleCluster(3).kill(2)],
    ["was left out", undefined],
  ])("keeps the quorum of one that shares its commands and %s", (_name, south) => {
    expect(guardsOf(recoveryOf(north(stuck, south), { site }), "restart.nb")).toContainEqual(spare);
    const wiped = wipe(new SampleCluster(3), 3);
    expect(guardsOf(recoveryOf(north(wiped, south), { site }), "stop.node3")).toContainEqual(spare);
    expect(allHold([spare], new SampleCluster(3).kill(2))).toBe(false);
  });
});

describe("a recovery", () => {
  it("removes the leader's id through the others, because it does not run by then", () => {
    const plan = recoveryOf(withFile(new SampleCluster(3), 1, { damage: "SHA-1" }).observation());
    expect(plan.steps.find(({ phase }) => phase === "remove")?.do).toMatchObject([{ at: "node2" }, { at: "node3" }]);
    expect(kickedBy(plan)).toEqual([idOf(1)]);
    expect(allHold(guardsOf(plan, "remove"), new SampleCluster(3))).toBe(false);
    expect(allHold(guardsOf(plan, "remove"), new SampleCluster(3, 2).kill(1))).toBe(true);
  });

  it("does not replace a member that has joined another cluster since the plan was made", () => {
    const down = (more: Partial<FileFacts>): SampleCluster => withFile(new SampleCluster(3).kill(2), 2, more);
    const plan = recoveryOf(down({ damage: "SHA-1" }).observation());
    for (const guards of [guardsOf(plan, "stop.node2"), guardsOf(plan, "move.node2")])
      expect([down({ damage: "SHA-1" }), down({ clusterId: OTHER })].map((one) => allHold(guards, one))).toEqual([
        true,
        false,
      ]);
  });

  it("asks before it replaces the last file of another cluster, although this machine remembers the one that works", () => {
    const { history } = track(emptyHistory(), new SampleCluster(3).observation(AT_MS - 60_000));
    const plan = recoveryOf(withFile(new SampleCluster(3).kill(3), 3, { clusterId: OTHER }).observation(), { history });
    expect([plan.steps, askedBy(plan)]).toEqual([[], ["SECOND_CLUSTER"]]);
  });

  it("takes nothing from members that are only down, and is the same each time", async () => {
    await fc.assert(
      fc.property(fc.array(fc.boolean(), { minLength: 1, maxLength: 9 }), (up) => {
        const one = new SampleCluster(up.length, up.indexOf(true) + 1);
        for (const [at, isUp] of up.entries()) if (!isUp) one.kill(at + 1);
        const plan = recoveryOf(one.observation());
        expect(takenBy(plan)).toEqual([]);
        expect(plan.isDone).toBe(!up.includes(false));
        expect(plan).toEqual(recoveryOf(one.observation()));
      }),
      { numRuns: sampleSize(100) },
    );
  });

  it("plans nothing on rows of _Server alone", () => {
    const rows = rowsOnly(new SampleCluster(3));
    rows.at(3).server = noAnswer;
    for (const member of rows.members) member.disk = noAnswer;
    expect(recoveryOf(rows.observation())).toMatchObject({ steps: [], isDone: false });
  });

  it("as a runbook: reads first, is numbered through, and has three formats", () => {
    const book = runbook(...surveyed(wipe(new SampleCluster(3).kill(2), 3).observation()));
    const steps = book.sections.flatMap((section) => section.steps);
    expect(steps.map(({ number }) => number)).toEqual(steps.map((_, index) => index + 1));
    expect(book.sections[0]?.steps.every(({ phase, acts }) => phase === "look" && !acts)).toBe(true);
    expect(renderRunbook(book)).toContain("ovs-appctl -t /run/node1.ctl cluster/status OVN_Southbound");
    expect(renderRunbook(book)).toContain(`cluster/kick OVN_Southbound ${idOf(3)}`);
    expect(renderRunbook(book, "markdown")).toMatch(/^# Runbook for OVN_Southbound: critical/);
    expect(JSON.parse(renderRunbook(book, "json"))).toMatchObject({ health: "critical" });
  });
});
