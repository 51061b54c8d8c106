/** The events of `ovnha watch`. */
import { assess, type Observation, track } from "@ovnha/cluster/core";
import { emptyHistory } from "@ovnha/cluster/internal/core";
import { SampleCluster, AT_MS } from "@ovnha/testkit/sample-cluster";

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type EventState, eventText, nextEvents } from "../../src/cluster/events.ts";

/** Feeds observations one after another, and returns the words of each step. */
function words(...observations: readonly Observation[]): string[][] {
  let state: EventState = {};
  let history = emptyHistory();
  return observations.map((observation) => {
    const tracked = track(history, observation);
    history = tracked.history;
    const [next, events] = nextEvents(state, observation, tracked.verdict);
    state = next;
    return events.map(eventText);
  });
}

test("begins with one line for each database", () => {
  expect(words(new SampleCluster(3).observation())[0]).toEqual([
    expect.stringMatching(/^ok, leader node\d, 3 of 3 members up$/),
  ]);
});

test("the first line of a standalone database mentions no leader or members", () => {
  const observation = new SampleCluster(1).observation();
  const verdict = assess(observation);
  const databases = verdict.databases.map((each) => ({
    ...each,
    health: "not-applicable" as const,
    quorum: { ...each.quorum, configured: 0 },
  }));
  expect(nextEvents({}, observation, { ...verdict, databases })[1].map(eventText)[0]).toBe("not clustered");
});

test("names the old and the new leader, and how long there was none", () => {
  const start = new SampleCluster(3).observation(AT_MS);
  const lead = (observation: Observation, leader: string | undefined) => {
    const verdict = assess(observation);
    const databases = verdict.databases.map((database) => ({
      ...database,
      leader: leader === undefined ? undefined : ({ member: leader } as never),
    }));
    return { ...verdict, databases };
  };
  const at = (ms: number): Observation => new SampleCluster(3).observation(AT_MS + ms);
  const steps = [
    [start, "m1"],
    [at(1_000), undefined],
    [at(1_500), undefined],
    [at(2_100), "m3"],
    [at(3_000), "m2"],
  ] as const;
  let state: EventState = {};
  const told = steps.map(([observation, leader]) => {
    const [next, events] = nextEvents(state, observation, lead(observation, leader));
    state = next;
    return events.map(eventText);
  });
  expect(told.slice(1)).toEqual([
    [expect.stringMatching(/^no leader \(was m1\)/)],
    [],
    ["leader m1 → m3, 1.1 s without writes"],
    ["leader m3 → m2"],
  ]);
});

test("a member that goes and returns, and a finding when it is certain and when it is over", () => {
  const at = (ms: number, built: SampleCluster): Observation => built.observation(AT_MS + ms);
  const told = words(
    at(0, new SampleCluster(3)),
    at(1_000, new SampleCluster(3).kill(3)),
    at(2_000, new SampleCluster(3).kill(3)),
    at(13_000, new SampleCluster(3)),
  );
  expect(told[1]?.[0]).toBe("node3 state: member → no answer");
  expect(told[1]?.join()).not.toContain("peer-down");
  expect(told[2]).toEqual([expect.stringMatching(/^warning peer-down: .* \(node3\)$/)]);
  expect(told[3]).toContain("node3 is back after 12 s");
  expect(told[3]).toContainEqual(expect.stringMatching(/^warning peer-down: .*, resolved after 11 s$/));
});

test("nothing happens twice: the same observation again gives no event", async () => {
  await fc.assert(
    fc.property(fc.subarray([2, 3]), fc.subarray([2, 3]), (down, later) => {
      const built = (dead: readonly number[]): SampleCluster =>
        dead.reduce((each, member) => each.kill(member), new SampleCluster(3));
      const [before, after] = [built(down).observation(AT_MS), built(later).observation(AT_MS + 1_000)];
      const [first] = nextEvents({}, before, assess(before));
      const [second, events] = nextEvents(first, after, assess(after));
      expect(nextEvents(second, after, assess(after))[1]).toEqual([]);
      // Each member whose state has changed is named once.
      const changed = [2, 3].filter((member) => down.includes(member) !== later.includes(member));
      const named = events.flatMap((event) => (event.type === "member" ? [event.member] : []));
      expect(named.sort()).toEqual(changed.map((member) => `node${member}`));
    }),
  );
});
