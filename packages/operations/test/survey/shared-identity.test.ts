/** How the records on the members change a machine's saved state, and the decisions that follow. */
import type { History, IdentityRecords, KnownCluster, Observation } from "@ovnha/cluster/core";
import { EMPTY_DATABASE } from "@ovnha/cluster/internal/core";
import { describe, expect, test } from "vitest";
import { newAcceptance, siteRecordUpdates } from "../../src/memory/member-updates.ts";
import type { Acceptance, SiteRecord } from "../../src/survey/identity-records.ts";
import { withSharedIdentity } from "../../src/survey/shared-identity.ts";
import { aside, NEXT, plan, record, remembers, rivals, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, observed, State } from "../rehearse/states.ts";

const size = (atMs: number, cells = 9_000): KnownCluster["content"] => ({ cells, atMs });
const SITE: SiteRecord = { version: 1, clusterId: CLUSTER, others: [OTHER], content: size(100) };
const ACCEPTED: Acceptance = { version: 1, clusterId: OTHER, acceptedMs: 200, replaces: [], content: size(200, 600) };
const replaced = (state = new State()): State => state.cluster(OTHER, [1, 2, 3]);
const historyOf = (known: KnownCluster): History => ({
  version: 1,
  databases: { [NB]: { ...EMPTY_DATABASE, ...known } },
});

function withRecords(state: State, identity: IdentityRecords): Observation {
  const observation = observed(state);
  const members = observation.databases[0]!.members.map((seen) =>
    seen.disk?.ok ? { ...seen, disk: { ...seen.disk, value: { ...seen.disk.value, freeBytes: 1e9, identity } } } : seen,
  );
  return { ...observation, databases: [{ database: NB, members }] };
}

function after(saved: KnownCluster, identity: IdentityRecords, state = replaced()): KnownCluster {
  return withSharedIdentity(historyOf(saved), withRecords(state, identity)).databases[NB]!;
}

describe("a keeper's record", () => {
  test.each<[string, KnownCluster, string]>([
    ["no saved state", {}, CLUSTER],
    ["the empty cluster", { clusterId: OTHER, content: size(150) }, CLUSTER],
    ["an earlier cluster", { clusterId: NEXT, content: size(50) }, CLUSTER],
    ["a later cluster", { clusterId: NEXT, content: size(150) }, NEXT],
    ["a cluster that was rebuilt from the keeper's", { clusterId: NEXT, ancestors: [CLUSTER] }, NEXT],
  ])("on a machine with %s", (_what, saved, expected) => {
    expect(after(saved, { site: SITE }).clusterId).toBe(expected);
  });

  test("adds the location of the backups to the remedy for lost data, before the refill", () => {
    const site = { ...SITE, backups: { host: "admin", directory: "/srv/ovn" } };
    const observation = withRecords(new State().with("wiped", 1, 2, 3), { site });
    const { blockers } = plan({ ...surveyOf((state) => state.with("wiped", 1, 2, 3)), observation });
    expect(blockers.find(({ code }) => code === "NO_FILE")?.remedy).toMatch(
      /ovnha restore.*\/srv\/ovn on admin \(.*no backup, refill.*keep every ovn-northd stopped/,
    );
  });

  test("expires when the members get a cluster that it does not list", () => {
    expect(after({}, { site: SITE }, new State().cluster(NEXT, [1, 2, 3])).clusterId).toBeUndefined();
  });

  test("is written once after a loss, removed after the repair, and never written otherwise", () => {
    const updates = (state: State, identity: IdentityRecords) =>
      siteRecordUpdates(withRecords(state, identity).databases[0]!, { clusterId: CLUSTER }, undefined).map(
        ({ record }) => (record as SiteRecord | undefined)?.others,
      );
    expect(updates(new State(), {})).toEqual([]);
    expect(updates(new State().with("power cut", 1).with("wiped", 1), {})).toEqual([]);
    expect(updates(new State().with("wiped", 1, 2, 3), {})).toEqual([[], [], []]);
    expect(updates(new State().cluster(OTHER, [1, 2]), {})).toEqual([[OTHER], [OTHER]]);
    expect(updates(replaced(), { site: SITE })).toEqual([]);
    expect(updates(new State(), { site: SITE })).toEqual([undefined, undefined, undefined]);
  });
});

describe("an acceptance", () => {
  test("overrides the keeper, even if the operator's clock is behind", () => {
    const seen = withRecords(replaced(), { site: SITE }).databases[0]!;
    const accepted = newAcceptance(seen, { clusterId: OTHER }, undefined, 1);
    for (const saved of [{}, SITE]) expect(after(saved, { site: SITE, accepted }).clusterId).toBe(OTHER);
  });

  test("does not revive a cluster that was replaced later", () => {
    expect(after({ clusterId: NEXT, content: size(300) }, { accepted: ACCEPTED }).clusterId).toBe(NEXT);
    expect(after({}, { accepted: ACCEPTED, site: { ...SITE, content: size(300) } }).clusterId).toBe(CLUSTER);
  });

  test("covers a deletion and a truncated log once", () => {
    const loss = { clusterId: OTHER, content: size(100), committed: { index: 9, term: 1, atMs: 100, cutTo: 2 } };
    const known = after(loss, { accepted: ACCEPTED });
    expect([known.content?.cells, known.committed]).toEqual([600, undefined]);
    expect(after({ ...known, ...loss }, { accepted: ACCEPTED })).toMatchObject(loss);
  });
});

describe("recover", () => {
  const successions = (["nb", "sb"] as const).map((database) => ({ database, from: [OTHER], to: CLUSTER }));
  const hosts = { records: [record("done", { successions, accidental: [OTHER] })] };

  test.each([
    ["runs", replaced],
    ["is stopped", (state: State) => replaced(state).with("power cut", 1)],
  ])("refuses a cluster that a plan has recorded as accidental, if it %s", (_how, change) => {
    const planned = plan(surveyOf(change, { ...rivals(), hosts }));
    expect([planned.steps, planned.isDone]).toEqual([[], false]);
    expect(planned.blockers[0]?.remedy).toMatch(/^do not start or accept.*ovnha restore.*no backup, refill/);
    expect(plan(surveyOf(change, { ...rivals(), hosts, accepted: [OTHER] })).blockers).toEqual([]);
  });

  test("offers no flag that discards a manually restored cluster in favour of files from before a rebuild", () => {
    const evidence = { history: remembers(NEXT), setAside: aside("old", {}), hosts: { records: [record("done")] } };
    const { blockers, choice } = plan(surveyOf(replaced, { ...rivals(900, { began: "with rows" }), ...evidence }));
    expect(choice?.answers[0]?.place).toContain("in service on m1, m2, m3");
    expect(blockers.flatMap(({ flags = [] }) => flags)).toEqual([]);
  });
});

test("a machine or keeper that has followed a restore also follows its undo", () => {
  const plans = [record("undone", { kind: "restore", atMs: 200 })];
  const midway: SiteRecord = { version: 1, clusterId: NEXT, others: [CLUSTER], content: size(150) };
  const known = (saved: KnownCluster, identity: IdentityRecords) =>
    withSharedIdentity(historyOf(saved), withRecords(new State(), identity), plans).databases[NB]?.clusterId;
  expect([known(midway, {}), known(midway, { site: midway }), known({}, { site: midway })]).toEqual([
    CLUSTER,
    CLUSTER,
    CLUSTER,
  ]);
});

test("a restore is followed even if its record lacks the known cluster, unless it is older than that cluster", () => {
  const [saved, restored] = [
    historyOf({ clusterId: OTHER, content: size(100) }),
    observed(new State().cluster(NEXT, [1, 2, 3])),
  ];
  const known = (atMs: number) => withSharedIdentity(saved, restored, [record("done", { atMs })]).databases[NB];
  expect(known(200)).toMatchObject({ clusterId: NEXT, ancestors: [CLUSTER] });
  expect(known(50)?.clusterId).toBe(OTHER);
});
