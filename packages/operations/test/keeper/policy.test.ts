/** What the keeper decides, and above all what it leaves alone. */
import { type History, track } from "@ovnha/cluster/core";
import type { KeeperLimits, Site } from "@ovnha/cluster/internal/core";
import { AT_MS, addressOf, changeRow, idOf, noAnswer, SampleCluster, shortOf } from "@ovnha/testkit/sample-cluster";
import { describe, expect, test } from "vitest";
import type { KeeperDecision } from "../../src/index.ts";
import type { KeeperEvidence } from "../../src/keeper/evidence.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import type { KeeperFacts } from "../../src/keeper/types.ts";
import { actsOf, leaderless, surveyed, wipe, withFile } from "../recovery/sample.ts";
import { BY_HAND, SITE, siteWith } from "../support/planned.ts";

const ALL: KeeperLimits = { may: ["start", "remove-ids", "rejoin", "hand-over"], evidenceSeconds: 30 };
/** In `SITE`, one process serves both databases. */
const APART = siteWith((member, database) => (database === "nb" ? { control: `/run/${member}-nb.ctl` } : {}));

type Case = Partial<Pick<KeeperFacts, "actions" | "otherOperation" | "unfinishedRemedy" | "rows">> & {
  readonly keeper?: KeeperLimits;
  readonly site?: Site;
  readonly size?: number;
  /** The number of members in the site file. */
  readonly wanted?: number;
  readonly seconds?: readonly number[];
};
type Fault = (cluster: SampleCluster, seconds: number) => unknown;

function decisions(fault: Fault, given: Case = {}): KeeperDecision[] {
  const { keeper = ALL, size = 3, wanted = size, seconds = [10, 20, 30, 40, 50], actions = [], otherOperation } = given;
  let history: History | undefined;
  let evidence: KeeperEvidence | undefined;
  return seconds.map((at) => {
    const cluster = new SampleCluster(size);
    fault(cluster, at);
    const [whole, facts] = surveyed(cluster.observation(AT_MS + at * 1_000), given.site ?? APART);
    const site = { ...whole, members: whole.members.slice(0, wanted), expected: undefined, keeper };
    const databases = facts.observation.databases.map((one) => ({ ...one, members: one.members.slice(0, wanted) }));
    const observation = { ...facts.observation, databases };
    const { rows, unfinishedRemedy } = given;
    const next = decideKeeper(
      site,
      { observation, history, actions, otherOperation, unfinishedRemedy, rows },
      evidence,
    );
    history = track(history, observation).history;
    evidence = next.evidence;
    return next.decision;
  });
}

const last = (fault: Fault, given?: Case): KeeperDecision => decisions(fault, given).at(-1)!;
const states = (fault: Fault, given?: Case): string =>
  decisions(fault, given)
    .map(({ state }) => state)
    .join(" ");
const stepsOf = (decision: KeeperDecision): string[] => ("plan" in decision ? actsOf(decision.plan) : []);
const keyOf = (decision: KeeperDecision): string => ("key" in decision ? decision.key : "");

const down: Fault = (cluster) => cluster.kill(3);
const wiped: Fault = (cluster) => wipe(cluster, 3);
const slow =
  (...members: number[]): Fault =>
  (cluster, seconds) => {
    const at = new Date(AT_MS + seconds * 1_000 - 500).toISOString();
    for (const member of members)
      cluster.at(member).logText =
        `${at}|00009|timeval(log_fsync1)|WARN|Unreasonably long 1500ms poll interval\n`.repeat(3);
  };

const OTHER = "99999999-aaaa-4bbb-8ccc-000000000000";

/** The member runs an empty cluster of its own. */
function rival(cluster: SampleCluster, index: number): SampleCluster {
  const [serverId, address] = [idOf(8), addressOf(index)];
  const { server, storage } = new SampleCluster(3, index).at(index);
  Object.assign(cluster.kill(index).at(index), { server, storage }).change(() => ({
    ...{ nickname: "8888", role: "leader", leader: "self", connections: [], log: { start: 2, end: 3 } },
    clusterId: { short: "9999", uuid: OTHER },
    serverId: { short: "8888", uuid: serverId },
    servers: [{ nickname: "8888", short: "8888", address, isSelf: true, nextIndex: 2, matchIndex: 2 }],
  }));
  changeRow(cluster, index, { cid: OTHER, sid: serverId, leader: true, index: 2 });
  return withFile(cluster, index, {
    clusterId: OTHER,
    serverId,
    servers: { [serverId]: address },
    lastIndex: 2,
    commitIndex: 2,
  });
}

/** The first three members do not list this one. */
function unlist(cluster: SampleCluster, index: number): SampleCluster {
  for (const other of [1, 2, 3].filter((one) => cluster.at(one).status?.ok === true)) {
    cluster.at(other).change(({ servers = [], connections = [] }) => ({
      servers: servers.filter(({ short }) => short !== shortOf(index)),
      connections: connections.filter(({ nickname }) => nickname !== shortOf(index)),
    }));
    withFile(cluster, other, { servers: Object.fromEntries([1, 2, 3].map((one) => [idOf(one), addressOf(one)])) });
  }
  return cluster;
}

describe("each action needs its own right", () => {
  test.each([
    ["start", down, {}, ["start.sb.node3"]],
    ["rejoin", wiped, {}, ["stop.node3", "remove.sb.33330000", "move.node3", "place.node3", "start.node3"]],
    ["remove-ids", down, { wanted: 2 }, ["remove.sb.33330000"]],
    ["hand-over", slow(1), {}, ["hand-over.OVN_Southbound"]],
  ] as const)("%s", (right, fault, given, steps) => {
    const retired = right === "remove-ids" ? { retired: ["10.0.0.3"] } : {};
    const others = ALL.may?.filter((other) => other !== right);
    const acting = last(fault, { ...given, keeper: { ...ALL, ...retired, may: [right] } });
    expect([acting.state, stepsOf(acting)]).toEqual(["acting", steps]);
    expect(last(fault, { ...given, keeper: { ...ALL, ...retired, may: others } })).toMatchObject({
      state: "proposing",
      right,
    });
  });

  test("and by default there is none", () => {
    expect(last(wiped, { keeper: { evidenceSeconds: 30 } }).state).toBe("proposing");
    expect(states(() => {})).toBe("idle idle idle idle idle");
  });
});

describe("evidence", () => {
  test("is the same need in every observation for the whole time", () => {
    expect(states(down)).toBe("waiting waiting waiting acting acting");
    expect(states((cluster, at) => at !== 30 && cluster.kill(3))).toBe("waiting waiting idle waiting waiting");
    expect(last((cluster, at) => (at < 30 ? cluster.kill(3) : wipe(cluster, 3))).state).toBe("waiting");
  });

  test("is more than two observations, and not the time in which the keeper slept", () => {
    expect(states(down, { seconds: [10, 50] })).toBe("waiting waiting");
    expect(states(down, { seconds: [10, 20, 1_000, 1_010] })).toBe("waiting waiting waiting waiting");
  });

  test("that never suffices ends with a call for a person", () => {
    const seconds = Array.from({ length: 24 }, (_, at) => 70 * at);
    expect(states(down, { seconds })).toMatch(/^(waiting ){20,}(needs-person ?)+$/);
  });

  test("of a long outage causes no new alert when an operator starts to repair it", () => {
    const [site, facts] = surveyed(new SampleCluster(3).kill(3).observation(AT_MS), APART);
    const { evidence } = decideKeeper(site, { ...facts, actions: [] });
    const during = { ...facts, actions: [], otherOperation: "a recovery" };
    expect(decideKeeper(site, during, { ...evidence, wrongMs: 3_600_000 }).decision.state).toBe("waiting");
  });

  test("is not collected while an operator holds the gate", () => {
    expect(last(down, { otherOperation: "the gate is held" })).toMatchObject({
      state: "waiting",
      text: "the gate is held",
    });
  });

  test("an abandoned operation has a code of its own, and the keeper names the command that ends it", () => {
    expect(last(down, { otherOperation: "files were moved", unfinishedRemedy: "run `ovnha recover`" })).toMatchObject({
      state: "waiting",
      code: "plan-unfinished",
      text: expect.stringContaining("ovnha recover"),
    });
  });

  test("announces a time only for a repair that will follow", () => {
    const first = (given: Case): KeeperDecision | undefined =>
      decisions(down, given).find(({ code, state }) => state === "waiting" && code === undefined);
    expect(first({})).toMatchObject({ dueMs: expect.any(Number) });
    const actions = [
      { key: "start m9", outcome: "done", ageMs: 1_000 },
      { key: "rejoin m9", outcome: "done", ageMs: 1_000 },
    ] as const;
    for (const given of [{ keeper: { may: [] } }, { keeper: { ...ALL, actionsPerDay: 1 }, actions }]) {
      expect(first(given)).toMatchObject({ obstacle: expect.any(String) });
      expect(first(given)).not.toHaveProperty("dueMs");
    }
  });
});

describe("it leaves to a person", () => {
  const hide = (cluster: SampleCluster, member: number): void => {
    Object.assign(cluster.at(member), { status: noAnswer, server: noAnswer, storage: noAnswer, disk: noAnswer });
  };
  const shared = siteWith((member) => ({ start: [["up", member]], stop: [["down", member]] }));
  test.each<[string, Fault, Case, RegExp]>([
    ["a rebuild", (one) => leaderless(wipe(one, 1, 2), 3), {}, /only by rebuilding/],
    ["a rejoin while a member is hidden", (one) => hide(wipe(one, 5), 2), { size: 5 }, /cannot read .* node2/],
    [
      "a start while an unreadable host refuses connections",
      (one) => {
        hide(one.kill(5).kill(2), 2);
        Object.assign(one.at(2), {
          server: { ...noAnswer, error: { code: "UNREACHABLE", connectError: "ECONNREFUSED", message: "" } },
        });
      },
      { size: 5 },
      /node2, although the host is running/,
    ],
    ["a silent host that is not retired", down, { wanted: 2 }, new RegExp(addressOf(3))],
    [
      "a retired host that still runs",
      () => {},
      { wanted: 2, keeper: { ...ALL, retired: ["10.0.0.3"] } },
      /keeper\.retired/,
    ],
    [
      "a start beside a second cluster",
      (one) => leaderless(rival(one, 3).kill(2), 1),
      { rows: { sb: { [OTHER]: 0 } } },
      /second cluster is running on node3/,
    ],
    ["a fourth member", (one) => wipe(unlist(one, 4), 4), { size: 4 }, /increase the quorum/],
    [
      "a member that has left",
      (one) => withFile(one.kill(3), 3, { hasLeft: true }),
      {},
      /replace the database file on node3/,
    ],
    [
      "a damaged file",
      (one) => withFile(one.kill(3), 3, { damage: "bad hash" }),
      {},
      /replace the database file on node3/,
    ],
    [
      "a server that votes, but has lost its file",
      (one) => one.disk(3, { process: "running", freeBytes: 2 ** 40 }),
      {},
      /replace the database file on node3/,
    ],
    ["a command that also stops the other database", wiped, { site: shared }, /would stop OVN_Northbound on node3/],
    ["a start that has no command", down, { site: BY_HAND }, /no command/],
  ])("%s", (_name, fault, given, reason) => {
    expect(last(fault, given)).toMatchObject({ state: "needs-person", text: expect.stringMatching(reason) });
  });

  test("a slow leader whose successor may be slow too, and a slow follower", () => {
    expect([last(slow(1, 2)).state, last(slow(2)).state]).toEqual(["idle", "idle"]);
  });

  test("a slow leader whose process also serves the other database", () => {
    expect(last(slow(1), { site: SITE }).state).toBe("idle");
  });
});

describe("it stops", () => {
  const key = keyOf(last(down));
  const after = (...actions: Partial<KeeperFacts["actions"][number]>[]): string =>
    last(down, { actions: actions.map((one) => ({ key, outcome: "done", ageMs: 60_000, ...one })) }).state;

  test("when an action did not help, until a day has passed", () => {
    expect([after({}), after({ outcome: "failed" }), after({ ageMs: 86_400_000 })]).toEqual([
      "stopped",
      "stopped",
      "acting",
    ]);
  });

  test("after the second interruption, but not for a refusal", () => {
    const begun = { outcome: "begun" } as const;
    expect([after(begun), after(begun, begun), after({ outcome: "refused" })]).toEqual(["acting", "stopped", "acting"]);
  });

  test("but first finishes an interrupted rejoin, whatever the budget and the size", () => {
    const actions = [{ key: "rejoin node4", outcome: "begun", ageMs: 60_000 }] as const;
    const given = { size: 4, actions, keeper: { ...ALL, actionsPerDay: 1 } };
    expect(last((one) => wipe(unlist(one, 4), 4), given).state).toBe("acting");
  });

  test("when the actions of the day are used up", () => {
    const others = (count: number) => Array.from({ length: count }, () => ({ key: "other" }));
    expect([after(...others(5)), after(...others(6))]).toEqual(["acting", "stopped"]);
  });
});
