/** The cause that is derived from a trace agrees with the state of the world that wrote the trace. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Cause, causeAt, causesOf, outageCauses } from "../src/run/cause.ts";
import { prepareWorld } from "../src/run/run.ts";
import { findScenario, parseScenario, type Scenario, simulate } from "../src/index.ts";
import { usableLeader } from "../src/world/conditions.ts";
import type { Host } from "../src/world/host.ts";
import type { Server } from "../src/world/server.ts";
import type { World } from "../src/world/world.ts";

const scenarioOf = (members: number, steps: readonly object[], to = "any"): Scenario =>
  parseScenario(
    JSON.stringify({
      version: 1,
      name: "cause",
      cluster: { members },
      clients: [{ kind: "writer", rate: "2/s", to }],
      schedule: steps,
      run: { for: "30s" },
    }),
  );

const canVote = ({ server }: Host<Server>): boolean =>
  server !== undefined && !server.isPaused && !server.isMuted && !server.node.failed;

function votesOf({ hosts, net }: World, from: Host<Server>): { reachable: number; needed: number; ghosts: number } {
  const sids = Object.keys(from.server?.node.configuration ?? {});
  const isLinked = (to: Host<Server>): boolean =>
    !net.isBlocked(from.index, to.index) && !net.isBlocked(to.index, from.index);
  return {
    reachable: hosts.filter((to) => canVote(to) && isLinked(to) && sids.includes(to.server?.node.sid ?? "")).length,
    needed: Math.floor(sids.length / 2) + 1,
    ghosts: sids.filter((sid) => hosts.every(({ disk }) => disk.header?.server_id !== sid)).length,
  };
}

const member = fc.constantFrom("m1", "m2", "m3", "leader");
const time = fc.integer({ min: 1, max: 12 }).map((seconds) => `${seconds}s`);
const fault = fc.oneof(
  fc.record({ restart: member, down: time, how: fc.constantFrom("kill", "exit", "powerloss") }),
  fc.record({ restart: member, down: time, wipe: fc.constant("all"), kick: fc.boolean() }),
  fc.record({ pause: member, for: time }),
  fc.record({ mute: member, for: time }),
  fc.record({ isolate: member, for: time }),
  fc.record({ cut: fc.constantFrom(["m1", "m2"], ["m3", "m1"]), "one-way": fc.boolean() }),
  fc.record({ partition: fc.constantFrom([["m1", "m2"]], [["leader"], ["m3"]]), for: time }),
  fc.record({ wipe: member }),
  fc.record({ leave: member }),
  fc.constant({ heal: "all" }),
);

test("at every moment, the numbers and the leader are those of the world", async () => {
  const seen = { short: 0, ghosts: 0, electing: 0 };
  await fc.assert(
    fc.property(fc.integer({ min: 3, max: 5 }), fc.array(fault, { minLength: 2, maxLength: 6 }), (members, faults) => {
      const steps = faults.map((each, i) => ({ at: `${1 + 3 * i}s`, ...each }));
      const world = prepareWorld(scenarioOf(members, steps));
      for (let atUs = 0; atUs < 30e6; atUs += 370_000) {
        world.run(world.trace.zeroUs + atUs);
        const { reachable, needed, ghosts, leader, seenBy } = causeAt({ trace: world.trace.events }, atUs);
        const able = world.hosts.filter((host) => canVote(host) && votesOf(world, host).reachable > 0);
        const from = world.hosts.find(({ name }) => name === seenBy);
        if (from === undefined) expect(able).toEqual([]);
        else expect({ reachable, needed, ghosts }).toEqual(votesOf(world, from));
        const usable = usableLeader(world);
        expect(leader).toBe(usable !== undefined && canVote(usable) ? usable.name : undefined);
        if (reachable < needed)
          expect(able.map((host) => votesOf(world, host)).filter((each) => each.reachable >= each.needed)).toEqual([]);
        if (reachable < needed) seen.short++;
        else if (leader === undefined) seen.electing++;
        if (ghosts > 0) seen.ghosts++;
      }
    }),
    { seed: 27, numRuns: sampleSize(100, 40) },
  );
  for (const count of Object.values(seen)) expect(count).toBeGreaterThan(0);
});

const anyFault = fc.oneof(
  { arbitrary: fault, weight: 3 },
  fc.record({ "slow-disk": member, fsync: fc.constant("700ms"), for: time }),
  fc.record({ "fill-disk": member, for: time }),
  fc.record({ kick: member }),
);

const IS: Readonly<Record<string, (host: Host<Server>) => boolean>> = {
  down: ({ server }) => server === undefined,
  frozen: ({ server }) => server?.isPaused === true,
  muted: ({ server }) => server?.isMuted === true,
  "in a failed state": ({ server }) => server?.node.failed === true,
};

/** Checks each claim of a sentence in the world. Returns the kind of the cause. */
function checkSentence(world: World, { text, seenBy }: Cause): string {
  const hostOf = (name = ""): Host<Server> => world.hosts.find((host) => host.name === name) as Host<Server>;
  const named = (list = ""): Host<Server>[] => (list.match(/m\d/g) ?? []).map(hostOf);
  const [, reachable, needed] = (/(\d+) voters? \w+ reachable and (\d+)/.exec(text) ?? []).map(Number);
  if (seenBy === undefined) expect(reachable).toBe(0);
  else expect(votesOf(world, hostOf(seenBy)), text).toMatchObject({ reachable, needed });
  const claims = /((?:m\d(?:, | and )?)+) (?:is|are) (down|frozen|muted|in a failed state|cut off from (m\d))/g;
  for (const [, list, state = "", from] of text.matchAll(claims))
    for (const host of named(list)) {
      const [a, b] = [host.index, hostOf(from ?? host.name).index];
      expect(IS[state]?.(host) ?? (world.net.isBlocked(a, b) || world.net.isBlocked(b, a)), text).toBe(true);
    }
  const [, oldIds = /the stale server ID/.test(text) ? 1 : 0] = /(\d+) stale server IDs/.exec(text) ?? [];
  const usable = usableLeader(world);
  const [, leader] = /^(m\d) is the leader/.exec(text) ?? [];
  expect(leader, text).toBe(usable !== undefined && canVote(usable) ? usable.name : undefined);
  const isElecting = text.includes(", but ");
  if (seenBy !== undefined && !isElecting) expect(Number(oldIds), text).toBe(votesOf(world, hostOf(seenBy)).ghosts);
  if (leader === undefined) {
    expect(isElecting, text).toBe(Number(reachable) >= Number(needed));
    return isElecting ? "election" : "votes";
  }
  const session = world.clients.list[0]?.session?.host.name;
  expect(text.includes("no writer is connected"), text).toBe(session === undefined);
  const [, waitedFor] = /still waiting for (m\d)/.exec(text) ?? [];
  if (waitedFor !== undefined) expect(session, text).toBe(waitedFor);
  return session === undefined ? "no session" : waitedFor === undefined ? "slow" : "stranded";
}

test("every outage has a cause, and each claim of it is true of the world during that outage", async () => {
  const kinds = new Set<string>();
  const faults = fc.array(anyFault, { minLength: 2, maxLength: 6 });
  await fc.assert(
    fc.property(fc.integer({ min: 3, max: 5 }), faults, fc.constantFrom("any", "leader", "m2"), (members, some, to) => {
      const steps = some.map((each, i) => ({ at: `${1 + 3 * i}s`, ...each }));
      const scenario = scenarioOf(members, steps, to);
      const run = simulate(scenario);
      const world = prepareWorld(scenario, { trace: "none" });
      for (const [i, cause] of outageCauses(run).entries()) {
        if (cause === undefined) expect.unreachable("an outage has no cause");
        const { fromUs, toUs } = run.outages[i]!;
        expect(cause.fromUs).toBeLessThanOrEqual(toUs);
        world.run(world.trace.zeroUs + Math.max(fromUs, cause.fromUs));
        kinds.add(checkSentence(world, cause));
      }
    }),
    { seed: 27, numRuns: sampleSize(300, 100) },
  );
  expect([...kinds].sort()).toEqual(["election", "no session", "slow", "stranded", "votes"]);
});

test.each([
  [
    [{ at: "1s", pause: "m1" }],
    "m2 is the leader: 2 voters are reachable and 2 are needed; m1 is frozen; a writer is still waiting for m1",
  ],
  [[{ at: "1s", stop: "followers" }], "1 voter is reachable and 2 are needed, because m2 and m3 are down"],
  [
    [{ at: "1s", stop: "m1" }],
    "2 voters are reachable and 2 are needed, but they have not replaced the leader yet: m1 is down",
  ],
  [
    [
      { at: "1s", restart: "m3", down: "1s", wipe: "all" },
      { at: "15s", pause: "m2" },
    ],
    "2 voters are reachable and 3 are needed, because m2 is frozen, and the stale server ID of m3 still counts toward the quorum",
  ],
])("an outage has a cause: %j", (steps, text) => {
  expect(outageCauses(simulate(scenarioOf(3, steps))).at(-1)?.text).toBe(text);
});

test("with groups, the cause is that of the group that is worst off", () => {
  const run = simulate(findScenario("s21"));
  expect(run.outages.length).toBeGreaterThan(0);
  for (const cause of outageCauses(run)) expect(cause?.text).toMatch(/(nb|sb)-m\d/);
  for (const { voters } of causesOf(run)) expect(voters).toHaveLength(3);
});

test("a run without a trace has no causes", () => {
  const run = simulate(scenarioOf(3, [{ at: "1s", stop: "all" }]), { trace: "none" });
  expect(outageCauses(run)).toEqual([undefined]);
});
