/** When the keeper restores the continuous backup, and when it does not. */
import { expect, test } from "vitest";
import { learnClusters, type ObservedCluster } from "../../src/keeper/observed-clusters.ts";
import type { SourceFacts } from "../../src/survey/facts.ts";
import { aside, DAY_MS, NEXT, record, rivals, spares } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, SB, type State } from "../rehearse/states.ts";
import { type Case, DISK, did, healthy, LAST, last, seen, twoWiped } from "./rounds.ts";

type Fault = (state: State) => State;

const allWiped: Fault = (state) => state.with("wiped", 1, 2, 3);
const bootstrapped: Fault = (state) => state.cluster(OTHER, [1, 2, 3]);
const BOTH: Case = { may: ["rebuild", "restore"] };

function continuous(more: Partial<SourceFacts> = {}): SourceFacts[] {
  const path = "/backup/continuous/file.db";
  return spares({ kind: "standalone file", isContinuous: true, path, index: LAST, term: undefined, ...more });
}

/** Both simulated databases have the same cluster ID, so they cannot have different saved addresses. */
function observing(more: Partial<ObservedCluster> = {}): Case {
  return { observed: { [CLUSTER]: { applied: {}, memberServers: [], unknownServers: [], addresses: [], ...more } } };
}

const decide = (fault: Fault, given: Case = {}) =>
  last(fault, { may: ["restore"], backups: continuous(), ...observing(), ...given });

test.each<[string, Fault, Case]>([
  ["all members are empty", allWiped, {}],
  ["they are wiped again after today's restore", allWiped, { actions: [did("rebuild")] }],
  ["they run a new cluster", bootstrapped, rivals()],
  [
    "that cluster was stopped",
    (state) => bootstrapped(state).with("dead", 1, 2, 3),
    { ...rivals(), may: ["contain", "restore"] },
  ],
  [
    "it was bootstrapped before the last wipe",
    bootstrapped,
    { ...rivals(), backups: continuous({ startMs: -9, takenMs: 9 }) },
  ],
  ["the emergency backup is one entry ahead", allWiped, { backups: [...continuous(), ...spares({ index: LAST + 1 })] }],
  ["a survivor is behind, and a rebuild is allowed", twoWiped, { ...BOTH, backups: continuous({ index: LAST + 1 }) }],
])("restores if %s", (_about, fault, given) => {
  expect(decide(fault, given)).toMatchObject({ state: "acting", action: "restore" });
});

test.each<[string, Fault, Case, string]>([
  ["only rebuild is allowed", allWiped, { may: ["rebuild"] }, "source-is-member-file"],
  ["a host is unreachable", (state) => twoWiped(state).with("unreachable", 3), {}, "members-visible"],
  ["a volume may be unmounted", allWiped, { m1: { ...DISK, isRoot: true } }, "same-file-systems"],
  ["a member has a file", twoWiped, { backups: continuous({ index: LAST + 1 }) }, "no-member-has-data"],
  ["there is only a nightly backup", allWiped, { backups: spares({ index: LAST }) }, "has-continuous-backup"],
  ["only Northbound is followed", allWiped, { backups: [continuous()[0]!, spares({})[1]!] }, "has-continuous-backup"],
  ["Southbound has no backup at all", allWiped, { backups: continuous().slice(0, 1) }, "plan-is-automatic"],
  ["the backup is of another cluster", allWiped, { backups: continuous({ cid: NEXT }) }, "no-open-question"],
  ["the backup had stopped", allWiped, { history: seen(LAST + 1) }, "backup-has-last-commit"],
  ["only a poll showed that", allWiped, observing({ commit: { index: LAST + 1, atMs: 0 } }), "backup-has-last-commit"],
  ["the keeper has no saved state", allWiped, { history: undefined }, "backup-has-last-commit"],
  [
    "keeper and backup were down for a day",
    allWiped,
    { backups: continuous({ takenMs: -DAY_MS }) },
    "backup-is-recent",
  ],
  ["the site file omits a member", allWiped, observing({ addresses: ["tcp:10.0.0.9:6643"] }), "all-members-in-site"],
  ["the saved state has no addresses", allWiped, observing({ addresses: undefined }), "all-members-in-site"],
  ["an unknown server was connected", allWiped, observing({ unknownServers: ["abcd"] }), "no-unknown-server"],
  ["the new cluster is large", bootstrapped, rivals(600), "no-open-question"],
  ["a restore has failed today", allWiped, { actions: [did("rebuild", "failed")] }, "already-tried"],
])("does not restore if %s", (_about, fault, given, code) => {
  expect(decide(fault, given).code).toBe(code);
});

test.each<[string, Case]>([
  ["is not allowed", { may: ["rebuild"] }],
  ["fails a precondition", { ...BOTH, ...observing({ addresses: undefined }) }],
])("rebuilds from a survivor that is one entry behind if a restore %s, and names the entry", (_about, given) => {
  expect(decide(twoWiped, { backups: continuous({ index: LAST + 1 }), ...given })).toMatchObject({
    state: "acting",
    action: "rebuild",
    losses: [expect.stringMatching(new RegExp(`/backup/continuous/file\\.db .* ${LAST + 1}\\b`))],
  });
});

const BOUNDED: Case = { history: seen(LAST + 8), limits: { restoreMaxLostEntries: 8, retired: ["10.0.0.9"] } };

test("accepts a known loss up to restoreMaxLostEntries, and reports it", () => {
  const losses = expect.arrayContaining([expect.stringContaining("[nb] at least 8 ")]);
  expect(decide(allWiped, BOUNDED)).toMatchObject({ state: "acting", action: "restore", losses });
});

test.each<[string, Fault, Case, string]>([
  ["it is one entry larger", allWiped, { history: seen(LAST + 9) }, "backup-has-last-commit"],
  ["a host is unreachable", (state) => twoWiped(state).with("unreachable", 3), {}, "members-visible"],
  ["a volume may be unmounted", allWiped, { m1: { ...DISK, isRoot: true } }, "same-file-systems"],
  [
    "a retired host is still a voter",
    allWiped,
    observing({ addresses: ["tcp:10.0.0.9:6643"] }),
    "backup-has-last-commit",
  ],
])("accepts no known loss if %s", (_about, fault, given, code) => {
  expect(decide(fault, { ...BOUNDED, ...given }).code).toBe(code);
});

test.each<[string, Fault, Case]>([
  ["empty", allWiped, {}],
  ["in a new cluster", bootstrapped, rivals()],
])("proposes the restore without any allowed action if all members are %s", (_about, fault, given) => {
  const text = expect.stringContaining("restore the continuous backup");
  expect(decide(fault, { ...given, may: [] })).toMatchObject({ state: "needs-person", nextCommand: "recover", text });
});

test("finishes an interrupted restore without being allowed to rebuild", () => {
  const left = { hosts: { records: [record("moved")] }, setAside: aside("ready", { cid: NEXT, index: 9e12, term: 1 }) };
  const decision = decide(allWiped, { ...left, actions: [did("rebuild", "begun")] });
  expect(decision).toMatchObject({ state: "acting", action: "restore" });
});

test("keeps the addresses of the cluster when no member answers", () => {
  const before = learnClusters({}, healthy.observation, seen());
  const silent = { ...healthy.observation, databases: [NB, SB].map((database) => ({ database, members: [] })) };
  expect(learnClusters(before, silent, seen())[CLUSTER]?.addresses).toHaveLength(3);
});
