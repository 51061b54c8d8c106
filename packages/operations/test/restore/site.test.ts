/** A restore on a site that earlier plans have changed. */
import { findProfile } from "@ovnha/cluster/internal/core";
import { describe, expect, test } from "vitest";
import { type PlanCode, planRestore, type RestorePlan } from "../../src/index.ts";
import { provedCluster } from "../../src/plan/places.ts";
import { initialState } from "../../src/plan/progress.ts";
import { type PlanRecord, recordOf, recordSchema, type Succession } from "../../src/plan/record.ts";
import { Lineage } from "../../src/survey/lineage.ts";
import type { MemberDatabaseFacts, RestoreFacts, RowReference, SourceFacts } from "../../src/survey/facts.ts";
import { CID, DOWN, makeFacts, makeSite, SOURCE, up } from "../support/scene.ts";

const NEXT = "b0000000-0000-4000-8000-000000000000";
const SB: SourceFacts = { ...SOURCE, database: "sb", databaseName: "OVN_Southbound", path: "/backup/sb.db" };
const WIPED: MemberDatabaseFacts = { ...DOWN, file: undefined };
const REBUILD: Succession = {
  database: "nb",
  from: [CID],
  to: NEXT,
  index: 1e12,
  source: { name: "n1", clusterId: CID, index: 99 },
};

const record = (more: Partial<PlanRecord>): PlanRecord => ({
  ...{ version: 1, plan: "aaaaaaaa", kind: "recovery", atMs: 1, stage: "done", isPaused: false, isFrozen: false },
  ...{ ran: [], supersedes: [], successions: [], ...more },
});
const running = (name: string, cid: string): MemberDatabaseFacts => {
  const { server, ...facts } = up(name);
  return { ...facts, fileCid: cid, server: server && { ...server, cid } };
};

describe("the first stage of a point-in-time restore", () => {
  const atMs = SOURCE.takenMs;
  const firstStage = (southbound: SourceFacts): RestorePlan =>
    planRestore(
      makeSite(),
      makeFacts(() => WIPED, [SOURCE, southbound]),
      { northboundFirst: true },
    );

  test("names the original file and the time for the second, because the cut file is temporary", () => {
    const { next } = firstStage({ ...SB, path: "/tmp/cut.db", requested: { path: SB.path, atMs } });
    expect(next?.flags).toEqual(["restore", SB.path, "--at", new Date(atMs).toISOString(), "--resynchronized"]);
  });

  test("is refused if the source of the second ends early", () => {
    const { blockers } = firstStage({ ...SB, endsEarly: { endMs: atMs - 1, atMs } });
    expect(blockers.map(({ code }) => code)).toContain("SOURCE_ENDS_EARLY");
  });
});

describe("a source that is behind", () => {
  const aside = (cid: string, index: number): RowReference[] => [
    { database: "nb", what: "n1's old file", rows: {}, cid, index, isSetAside: true },
  ];
  const records = [record({ successions: [REBUILD] })];
  const refusals = (facts: RestoreFacts, ...accept: PlanCode[]): PlanCode[] =>
    planRestore(makeSite(), facts, { accept }).blockers.map(({ code }) => code);
  const rebuiltAndDown: RestoreFacts = { ...makeFacts(() => ({ ...DOWN, fileCid: NEXT })), records };
  const wiped = makeFacts(() => WIPED);

  test.each<[string, RestoreFacts]>([
    ["the files of a later cluster", rebuiltAndDown],
    ["a file of a later cluster that was set aside", { ...wiped, records, references: aside(NEXT, 3) }],
    ["a file of its own cluster that was set aside", { ...wiped, references: aside(CID, 41) }],
    [
      "a file that was prepared from a newer one",
      { ...wiped, records: [record({ stage: "moved", successions: [REBUILD] })], references: aside(NEXT, 1e12) },
    ],
  ])("%s is refused until that is accepted", (_what, facts) => {
    expect(planRestore(makeSite(), facts).blockers).toMatchObject([
      { code: "SOURCE_BEHIND", remedy: expect.stringContaining("ovnha recover"), flags: ["--accept", "source-behind"] },
    ]);
    expect(refusals(facts, "SOURCE_BEHIND")).toEqual([]);
  });

  test("is not refused for files that are older, of an earlier cluster, or of an unrelated one", () => {
    expect(refusals({ ...wiped, references: [...aside(CID, 40), ...aside(NEXT, 900)] })).toEqual([]);
    const sources = [{ ...SOURCE, cid: NEXT }];
    expect(refusals({ ...rebuiltAndDown, sources, references: aside(CID, 900) })).toEqual([]);
  });

  test("needs no new flag for a step back in time, also after a rebuild", () => {
    const references = aside(CID, 99);
    expect(refusals({ ...makeFacts((name) => running(name, CID)), references }, "STILL_ALIVE")).toEqual([]);
    const rebuilt = { ...makeFacts((name) => running(name, NEXT)), references };
    for (const known of [records, []])
      expect(refusals({ ...rebuilt, records: known }, "STILL_ALIVE", "SOURCE_CLUSTER")).toEqual([]);
    expect(refusals({ ...rebuiltAndDown, references }, "SOURCE_CLUSTER")).toEqual([]);
  });

  test("the flag for a working Southbound does not accept the loss of Northbound's newer entries", () => {
    const survivor = (name: string): MemberDatabaseFacts => (name === "n1" ? running(name, CID) : WIPED);
    const facts = (sources: SourceFacts[]): RestoreFacts =>
      makeFacts((name, key) => (key === "sb" ? running(name, CID) : survivor(name)), sources);
    expect(refusals(facts([SOURCE, SB]), "STILL_ALIVE")).toEqual(["SOURCE_BEHIND"]);
    expect(refusals(facts([SOURCE]), "STILL_ALIVE")).toEqual([]);
  });

  test("the flag for another cluster in place does not accept the loss of a file that was set aside", () => {
    const facts = { ...rebuiltAndDown, records: [], references: aside(CID, 99) };
    expect(refusals(facts, "SOURCE_CLUSTER")).toEqual(["SOURCE_BEHIND"]);
  });
});

describe("after an interrupted recovery", () => {
  const northd = { n1: "paused", n2: "paused", n3: "paused" } as const;
  const records = [record({ stage: "moved", isPaused: true, successions: [REBUILD] })];
  const planned = (source: SourceFacts, other: (name: string) => MemberDatabaseFacts, more = {}): RestorePlan => {
    const facts = makeFacts((name, key) => (key === source.database ? WIPED : other(name)), [source]);
    return planRestore(makeSite(), { ...facts, northd, records, ...more });
  };
  const ids = ({ steps }: RestorePlan): string[] => steps.map(({ id }) => id);

  test.each([SOURCE, SB])("a restore of $database resumes ovn-northd, proves it, and ends that plan", (source) => {
    const plan = planned(source, (name) => running(name, CID));
    expect(plan.blockers).toEqual([]);
    expect(ids(plan).filter((id) => /^(start|resume|prove.northd)$/.test(id))).toEqual([
      "start",
      "resume",
      "prove.northd",
    ]);
    expect(plan.supersedes).toEqual(["aaaaaaaa"]);
  });

  test.each<[string, SourceFacts, (name: string) => MemberDatabaseFacts]>([
    ["the other database is down", SOURCE, () => DOWN],
    ["Northbound is not the one that the plan was about", SB, (name) => running(name, CID.replace("c", "e"))],
  ])("it leaves all that to a recovery if %s", (_what, source, other) => {
    const plan = planned(source, other);
    expect(ids(plan)).not.toContain("resume");
    expect(plan.supersedes).toBeUndefined();
    expect(plan.warnings.map(({ remedy }) => remedy)).toContainEqual(expect.stringContaining("ovnha recover"));
  });

  test("a restore of both databases ends the pause of a keeper's containment, and one of Southbound does not", () => {
    const contained = { northd, records: [record({ kind: "keeper", stage: "done", isPaused: true })] };
    const both = planRestore(makeSite(), { ...makeFacts(() => WIPED, [SOURCE, SB]), ...contained });
    expect(ids(both)).toEqual(expect.arrayContaining(["resume", "prove.northd"]));
    expect(ids(planned(SB, () => WIPED, contained))).not.toContain("resume");
  });

  test("a restore also ends a rollback that has left ovn-northd stopped", () => {
    const rolledBack = { records: [record({ stage: "undone", isPaused: true })] };
    expect(planned(SOURCE, (name) => running(name, CID), rolledBack).supersedes).toEqual(["aaaaaaaa"]);
  });

  test("an instance that no plan has paused stays paused", () => {
    const plan = planned(SB, (name) => running(name, CID), { records: [], northd: { ...northd, n1: "active" } });
    expect(ids(plan)).not.toContain("resume");
  });

  test("controllers that the plan has left stopped are started once", () => {
    const facts = { ...makeFacts(undefined, [SOURCE, SB]), records: [record({ stage: "stopped", isFrozen: true })] };
    for (const freeze of [true, false])
      expect(
        ids(planRestore(makeSite(findProfile("kube-ovn")), facts, { freeze })).filter((id) => id === "thaw"),
      ).toEqual(["thaw"]);
  });
});

test.each([
  ["the members have the old files", { ...DOWN, fileCid: CID }, {}],
  ["only this machine remembers the old clusters", WIPED, { OVN_Southbound: CID }],
])("other machines follow the clusters that a start script has made, if %s", (_what, found, clusterIds) => {
  const site = makeSite(findProfile("kube-ovn"));
  const plan = planRestore(
    site,
    makeFacts(() => found),
    { rebuildSouthbound: true, clusterIds },
  );
  const made = { OVN_Northbound: NEXT, OVN_Southbound: NEXT.replace("b", "e") };
  const facts = new Map(Object.entries(made).map(([database, id]) => [provedCluster(database).fact, id]));
  const records = [recordSchema.parse(recordOf(plan, site, { ...initialState(plan), facts, closed: "done" }))];
  const present = new Set(Object.values(made));
  expect((["nb", "sb"] as const).map((key) => new Lineage(records, key).follow(CID, present))).toEqual([...present]);
  expect(new Lineage(records, "nb").generations(CID)).toEqual([CID, NEXT]);
});

test.each([
  ["both databases on wiped members", WIPED, [SOURCE, SB]],
  ["Northbound on stopped members", DOWN, [SOURCE]],
])("on Kube-OVN, a restore of %s refills the CNI directory and checks the network", (_what, found, sources) => {
  const { steps } = planRestore(
    makeSite(findProfile("kube-ovn")),
    makeFacts(() => found, sources),
  );
  expect(steps.map(({ id }) => id)).toEqual(
    expect.arrayContaining(["refill", "prove.northd", "prove.pods.app=ovn-central", "prove.ping"]),
  );
});

test("the second stage counts the ports that Northbound lacks, and needs consent if that is most of them", () => {
  const secondStage = (missing: number, accept: PlanCode[] = []): RestorePlan => {
    const records = [record({ awaitsResync: true })];
    const facts = { ...makeFacts(() => WIPED, [SB]), records, boundPorts: { total: 10, missing } };
    return planRestore(makeSite(), facts, { resynchronized: true, accept });
  };
  const asks = ({ blockers }: RestorePlan): boolean => blockers.some(({ code }) => code === "SOUTHBOUND_ERASED");
  expect([secondStage(5), secondStage(6), secondStage(6, ["SOUTHBOUND_ERASED"])].map(asks)).toEqual([
    false,
    true,
    false,
  ]);
  expect(secondStage(5).losses?.join()).toContain("5 of 10 ports");
});
