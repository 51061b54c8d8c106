/** A sample of `npm run proof:keeper`, and the planted bugs that show that its measures find harm. */
import { hostOf, statusOf } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { decideKeeper } from "../../src/keeper/policy.ts";
import { keeperAgent } from "./agent.ts";
import { CONTENDERS, type Contender, compare, seedsFrom } from "./compare.ts";

const { keeper, count, leader } = CONTENDERS;

test("the keeper saves clusters, and harms none", () => {
  const tally = compare(seedsFrom(1, 3), { keeper }).keeper;
  expect(tally).toMatchObject({ destroyed: [], lostWrites: [], lostMember: [] });
  expect(tally.saved).not.toEqual([]);
});

test("the checker of kube-ovn 6363 destroys a cluster, and loses writes", () => {
  const tally = compare([5, 9], { keeper, count });
  expect(tally.count.destroyed).not.toEqual([]);
  expect(tally.count.lostWrites).not.toEqual([]);
  expect(tally.keeper).toMatchObject({ destroyed: [], lostWrites: [] });
});

test("the checker before kube-ovn 7138 prolongs an outage", () => {
  const tally = compare([25], { keeper, leader });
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
  const planted: Contender = (schedule) => [keeperAgent({ ...schedule, decide })];
  const tally = compare([34], { keeper, planted });
  expect(tally.planted.lostMember).not.toEqual([]);
  expect(tally.keeper.lostMember).toEqual([]);
});

test("an agent that wipes one follower of a whole cluster costs a member", () => {
  const wipe = { do: "wipe", target: "m2", what: "all" } as const;
  const planted: Contender = () => [{ name: "vandal", everyMs: 300_000, start: () => () => [wipe] }];
  expect(compare(seedsFrom(1, 4), { planted }).planted.lostMember).not.toEqual([]);
});
