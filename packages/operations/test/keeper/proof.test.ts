/** A sample of `npm run proof:keeper`, and the planted bugs that show that its measures find harm. */
import { diskOf, hostOf, statusOf } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { decideKeeper } from "../../src/keeper/policy.ts";
import type { KeeperFacts } from "../../src/keeper/types.ts";
import { NB } from "../rehearse/states.ts";
import { keeperAgent } from "./agent.ts";
import type { Contender } from "./play.ts";
import { CONTENDERS, compare, harmedIn, seedsFrom } from "./compare.ts";

const { keeper, count, leader } = CONTENDERS;

/** Returns a keeper whose policy gets other facts than it has found. */
function misled(change: (facts: KeeperFacts) => KeeperFacts): Contender {
  const decide: typeof decideKeeper = (site, facts, evidence) => decideKeeper(site, change(facts), evidence);
  return (schedule, witness) => [keeperAgent({ ...schedule, decide }, witness)];
}

test("the keeper contains, rebuilds, finishes an interrupted rebuild, and harms no cluster", () => {
  const tally = compare([1, 6, 8], { keeper }).keeper;
  expect(harmedIn(tally)).toEqual([]);
  expect(tally).toMatchObject({ containedWrites: [8], rebuilt: [6, 8], saved: [6, 8], finishedRebuild: [6] });
});

test.each([
  ["a member has joined from an empty mount point", 23],
  ["only the last round has shown that the survivor is stale", 85],
  ["the accidental cluster has outgrown the real one", 614],
  ["the log was cut before the outage", 1895],
  ["a member that the site file lacks is connected to the survivor", 6433],
  ["such a member was connected only before the outage", 2757],
  ["the survivors return with old disks that do not list such a member", 5694],
  ["the continuous backup has died before all members are wiped", 100_011],
  ["the continuous backup lags", 100_104],
  ["a member is still booting when another bootstraps a cluster", 100_079],
  ["a server hangs after a restore was interrupted", 300_417],
])("the keeper does no harm if %s", (_about, seed) => {
  expect(harmedIn(compare([seed], { keeper }).keeper)).toEqual([]);
});

test("the keeper stops the empty cluster of wiped members, and restores the continuous backup", () => {
  const tally = compare([100_007], { keeper }).keeper;
  expect(harmedIn(tally)).toEqual([]);
  expect(tally).toMatchObject({ contained: [100_007], restored: [100_007], saved: [100_007] });
});

test.each([
  ["rebuilds from a stale survivor", 85],
  ["restores a continuous backup that has died", 100_011],
  ["restores a continuous backup that lags", 100_104],
])("a keeper that ignores the commits that it has seen %s", (_about, seed) => {
  const planted = misled((facts) => {
    const known = facts.history?.databases[NB];
    const committed = { index: 0, term: 0, atMs: 0 };
    const clusters = Object.entries(facts.observed ?? {}).map(([id, seen]) => [id, { ...seen, commit: undefined }]);
    const observed = Object.fromEntries(clusters);
    return { ...facts, observed, history: known && { version: 1, databases: { [NB]: { ...known, committed } } } };
  });
  expect(compare([seed], { planted }).planted.wrongRebuild).toEqual([seed]);
});

test("the keeper removes three retired masters and then restores their successors, but waits for one that is only NotReady", () => {
  const tally = compare([200_418, 200_020], { keeper }).keeper;
  expect(harmedIn(tally)).toEqual([]);
  expect(tally).toMatchObject({ removedRetired: [200_418], restored: [200_418] });
});

test("a keeper that trusts a shorter member list restores over a master that returns with newer data", () => {
  const planted = misled((facts) => {
    const clusters = Object.entries(facts.observed ?? {}).map(([id, seen]) => [id, { ...seen, addresses: [] }]);
    return { ...facts, observed: Object.fromEntries(clusters) };
  });
  const tally = compare([200_049], { keeper, planted });
  expect(tally.planted.wrongRebuild).toEqual([200_049]);
  expect(harmedIn(tally.keeper)).toEqual([]);
});

test("a keeper that takes every folder for mounted rebuilds a cluster that would have come back", () => {
  const planted = misled((facts) => {
    const members = facts.observation.databases[0]?.members ?? [];
    const now = members.flatMap((seen) => (diskOf(seen) ? [[`${NB} ${seen.member}`, diskOf(seen)?.volume]] : []));
    return { ...facts, volumes: Object.fromEntries(now) };
  });
  const tally = compare([62], { keeper, planted });
  expect(tally.planted.wrongRebuild).toEqual([62]);
  expect(harmedIn(tally.keeper)).toEqual([]);
});

test("the checker of kube-ovn 6363 destroys a cluster, and loses writes", () => {
  const tally = compare([2, 12], { keeper, count });
  expect(tally.count.destroyed).not.toEqual([]);
  expect(tally.count.lostWrites).not.toEqual([]);
  expect(tally.keeper).toMatchObject({ destroyed: [], lostWrites: [] });
});

test("the checker before kube-ovn 7138 prolongs an outage", () => {
  const tally = compare([22], { keeper, leader });
  expect(tally.leader.longerOutage).not.toEqual([]);
  expect(tally.keeper.longerOutage).toEqual([]);
});

test("a keeper that takes every silent host outside its site file for retired removes a living member", () => {
  const decide: typeof decideKeeper = (site, facts, evidence) => {
    const listed = facts.observation.databases[0]?.members.flatMap((member) => statusOf(member)?.servers ?? []) ?? [];
    const retired = listed
      .filter(
        ({ address, lastMessageMs = 0 }) =>
          lastMessageMs > 5_000 && !site.members.some(({ addresses }) => addresses.nb === address),
      )
      .flatMap(({ address }) => hostOf(address) ?? []);
    return decideKeeper({ ...site, keeper: { ...site.keeper, retired } }, facts, evidence);
  };
  const planted: Contender = (schedule, witness) => [keeperAgent({ ...schedule, decide }, witness)];
  const tally = compare([91], { keeper, planted });
  expect(tally.planted.lostMember).not.toEqual([]);
  expect(tally.keeper.lostMember).toEqual([]);
});

test("an agent that wipes one follower of a whole cluster costs a member", () => {
  const wipe = { do: "wipe", target: "m2", what: "all" } as const;
  const planted: Contender = () => [{ name: "vandal", everyMs: 300_000, start: () => () => [wipe] }];
  expect(compare(seedsFrom(1, 4), { planted }).planted.lostMember).not.toEqual([]);
});
