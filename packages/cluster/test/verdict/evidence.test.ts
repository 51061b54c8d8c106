/** Evidence has a time, and a remedy fits the cause. */
import { addressOf, AT_MS, changeRow, noAnswer, rowsOnly, SampleCluster, shortOf } from "@ovnha/testkit/sample-cluster";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assess, type Finding, type History, type Observation, parseClusterStatus, track } from "../../src/index.ts";
import { limitAfter } from "../../src/observe/patience.ts";

type Make = (built: SampleCluster, second: number) => unknown;

/** One observation each second. Returns the confirmed findings of the last one that are more than information. */
function alarms(seconds: number, make: Make, size = 3): Finding[] {
  return (
    alarmsOf(
      Array.from({ length: seconds }, (_none, second) => {
        const built = new SampleCluster(size);
        make(built, second);
        return built.observation(AT_MS + second * 1_000);
      }),
    ).at(-1) ?? []
  );
}

function alarmsOf(observations: readonly Observation[]): Finding[][] {
  let history: History | undefined;
  return observations.map((observation) => {
    const tracked = track(history, observation);
    history = tracked.history;
    return tracked.verdict.databases[0]!.findings.filter(
      ({ isConfirmed, severity }) => isConfirmed && severity !== "info",
    );
  });
}

/** As a watch delivers it: `given[i]` is the second in which member i last answered. */
function watched(second: number, given: readonly number[], make: Make): Observation {
  const members = given.map((at, index) => {
    const built = new SampleCluster();
    make(built, at);
    const { change: _change, status, server, ...rest } = built.at(index + 1);
    const atMs = AT_MS + at * 1_000;
    return { ...rest, status: { ...status!, atMs }, server: { ...server!, atMs } };
  });
  const startedMs = AT_MS + Math.min(...given) * 1_000 - 1;
  return { startedMs, endedMs: AT_MS + second * 1_000, databases: [{ database: "OVN_Southbound", members }] };
}

const codes = (findings: readonly Finding[]): string[] => findings.map(({ code }) => code);
const logged = (text: string, ...agesS: number[]): string =>
  agesS.map((age) => `${new Date(AT_MS - age * 1_000).toISOString()}|00012|${text}\n`).join("");
const syncs = (ms: number): string =>
  logged(`timeval(log_fsync1)|WARN|Unreasonably long ${ms}ms poll interval`, 9, 5, 1);
const log = (built: SampleCluster, logText: string, ...members: number[]): void => {
  for (const member of members) built.at(member).logText = logText;
};

/** All members have `last` entries, except that the third has received and acknowledged fewer. */
function written(built: SampleCluster, last: number, unreceived = 0, unacknowledged = 0): void {
  for (const member of [1, 2, 3]) {
    const own = member === 3 ? last - unreceived : last;
    built.at(member).change(() => ({ log: { start: last - 500, end: own + 1 }, unapplied: 1 }));
    changeRow(built, member, { index: own }).line(member, () => ({
      matchIndex: member === 3 ? last - unacknowledged : last,
    }));
  }
}

function cut(built: SampleCluster, from: number, to: number, directions = ["in", "out"]): void {
  built.at(from).change(({ connections = [] }) => ({
    connections: connections.map((link) =>
      link.nickname === shortOf(to) && directions.includes(link.direction) ? { ...link, isConnected: false } : link,
    ),
  }));
}

function leaderless(built: SampleCluster): void {
  for (const member of built.members) member.change(() => ({ role: "follower", leader: "unknown" }));
}

describe("answers of different ages", () => {
  it("cause no alarm about a healthy, busy cluster", async () => {
    const answers = fc.array(fc.tuple(fc.boolean(), fc.boolean(), fc.boolean()), { minLength: 4, maxLength: 12 });
    await fc.assert(
      fc.property(answers, fc.integer({ min: 1, max: 2_000 }), (steps, rate) => {
        let given = [0, 0, 0];
        const observations = steps.map((hasAnswered, second) => {
          given = given.map((at, index) => (hasAnswered[index] ? second : at));
          return watched(second, given, (built, at) => written(built, 1_000 + at * rate, 1, 1));
        });
        expect(codes(alarmsOf(observations).flat())).toEqual([]);
      }),
      { numRuns: sampleSize(50) },
    );
  });

  it("count as one sighting each", () => {
    const ahead: Make = (built, second) => built.at(3).change(() => ({ term: 7 + second }));
    const seen = [0, 1, 1, 1, 4].map((at, second) => watched(second, [second, second, at], ahead));
    expect(alarmsOf(seen).map(codes)).toEqual([[], [], [], [], ["term-ahead"]]);
  });

  it("cause no alarm in the moment of a handover", () => {
    const handover: Make = (built) => {
      built.at(1).change(() => ({ term: 8, electionWon: { agoMs: 1 } }));
      built.line(3, () => ({ lastMessageMs: 600_000, matchIndex: 0 }));
      built.at(2).change(() => ({ role: "leader", leader: "self" }));
    };
    expect(alarms(1, handover)).toEqual([]);
  });
});

describe("a line of a log", () => {
  it("counts until the member has acknowledged something", () => {
    const text = logged("raft|WARN|missing or zero cluster ID", 601, 600);
    expect(alarms(1, (built) => log(built, text, 2))).toEqual([]);
    expect(codes(alarms(1, (built) => log(built.kill(2), text, 2)))).toContain("zero-cluster-id");
  });

  it.each([
    [[10], []],
    [[20, 10], ["clients-see-stale-data"]],
    [[603, 602, 601, 600], []],
    [[2_000, 1_500, 1_000, 500], ["clients-see-stale-data"]],
  ])("about clients counts while it repeats: %j s ago", (ages, expected) => {
    expect(
      codes(
        alarms(1, (built) => log(built, logged("ovsdb_cs|WARN|clustered database server has stale data", ...ages), 2)),
      ),
    ).toEqual(expected);
  });

  it("about a failed write stays, because the gap in the file stays", () => {
    expect(codes(alarms(1, (built) => log(built, logged("ovsdb|WARN|write failed", 600), 2)))).toEqual([
      "write-errors",
    ]);
  });
});

describe("slow members", () => {
  it("one slow disk needs no timer and no new file", () => {
    const found = alarms(3, (built) =>
      log(
        built.line(3, () => ({ matchIndex: 90 })),
        syncs(1_500),
        3,
      ),
    );
    expect(found).toMatchObject([{ code: "slow-disk", members: ["node3"], remedy: { kind: "repair" } }]);
  });

  it("two slow disks are the first finding, and waiting is not the remedy", () => {
    const found = alarms(2, (built) => [leaderless(built), log(built, syncs(1_500), 2, 3)]);
    expect(found[0]).toMatchObject({
      code: "slow-disk",
      remedy: { text: expect.stringContaining("ovnha timer sb 5s") },
    });
    expect(found.filter(({ remedy }) => ["wait", "start"].includes(remedy.kind))).toEqual([]);
  });

  it("a proposed timer is longer, at most 10 s, and ends the finding", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1_000, max: 9_000 }),
        fc.integer({ min: 500, max: 12_000 }),
        fc.boolean(),
        (ms, timerMs, isDisk) => {
          const under = (timer: number): Finding[] =>
            alarms(2, (built) => {
              built.at(1).change(() => ({ electionTimer: { ms: timer } }));
              log(built, isDisk ? syncs(ms) : syncs(ms).replaceAll("(log_fsync1)", ""), 2, 3);
            });
          const proposedMs = 1_000 * Number(/timer sb (\d+)s/.exec(under(timerMs)[0]?.remedy.text ?? "")?.[1] ?? 0);
          if (proposedMs > 0)
            expect([proposedMs > timerMs, proposedMs <= 10_000, under(proposedMs)]).toEqual([true, true, []]);
        },
      ),
      { numRuns: sampleSize(100) },
    );
  });

  it.each([
    [0, 30, ["slow-disk"]],
    [15, 30, ["slow-link"]],
    [2, 4, []],
  ])("%i entries not received and %i not acknowledged, at 50 a second: %j", (unreceived, unacknowledged, expected) => {
    expect(
      codes(alarms(3, (built, second) => written(built, 1_000 + 50 * second, unreceived, unacknowledged))),
    ).toEqual(expected);
  });

  it("a joining member is not stuck while it advances or its disk is slow, and is never restarted", () => {
    const join = (more: Make): Finding[] =>
      alarms(13, (built, second) => {
        const adding = [{ nickname: shortOf(3), short: shortOf(3), address: addressOf(3), phase: "adding: catchup" }];
        built.at(1).change(() => ({ adding }));
        built.at(3).change(() => ({ state: "joining cluster", servers: [] }));
        more(built, second);
      });
    expect(join(() => {})).toMatchObject([{ code: "catchup-stuck", remedy: { kind: "inspect" } }]);
    expect(join((built, second) => built.at(3).change(() => ({ log: { start: 2, end: 101 + second } })))).toEqual([]);
    expect(codes(join((built) => log(built, syncs(3_000), 3)))).toEqual(["slow-disk"]);
  });

  it("a member that timed out gets a short limit, but the whole one every fifth time", () => {
    const limit = (timeouts: number, ...othersMs: number[]): number => {
      const own = { member: "a", asked: {}, timeouts };
      const other = new SampleCluster().at(1);
      return limitAfter(
        own,
        [own, ...othersMs.map((tookMs) => ({ ...other, status: { ...other.status!, tookMs } }))],
        5_000,
      );
    };
    expect([0, 1, 4, 5, 6].map((timeouts) => limit(timeouts, 5))).toEqual([5_000, 1_010, 1_010, 5_000, 1_010]);
    expect([limit(1, 3_000), limit(1)]).toEqual([5_000, 5_000]);
  });
});

describe("links", () => {
  it("may be one-way while a server waits to connect again", () => {
    expect(alarms(9, (built) => cut(built, 2, 3, ["out"]))).toEqual([]);
    expect(codes(alarms(11, (built) => cut(built, 2, 3, ["out"])))).toEqual(["one-way-link"]);
  });

  it("that split the members 2:2 are repaired; nothing is started or waited for", () => {
    const split: Make = (built) => {
      leaderless(built);
      for (const one of [1, 2, 3, 4]) for (const other of one < 3 ? [3, 4] : [1, 2]) cut(built, one, other);
    };
    const found = alarms(2, split, 4);
    expect(found[0]?.code).toBe("network-split");
    expect(found.filter(({ remedy }) => ["wait", "start"].includes(remedy.kind))).toEqual([]);
  });

  it("are listed after a wrong certificate, and before the term that follows from them", () => {
    const found = alarms(2, (built) => {
      built.at(3).change(() => ({ term: 9, role: "candidate", leader: "unknown" }));
      cut(built, 1, 3);
      log(built, logged("ssl|WARN|certificate verify failed", 9, 1), 3);
    });
    expect(codes(found)).toEqual(["tls-error", "peer-link-down", "term-ahead", "no-fault-tolerance"]);
  });

  it("that flap are blamed on the member that keeps crashing, until that ends", () => {
    const crashing: Make = (built, second) => {
      for (const member of [1, 2]) built.at(member).change(() => ({ disconnections: Math.min(second, 8) }));
      if (second < 8 && second % 2 === 1) built.kill(3);
    };
    expect(alarms(9, crashing)).toMatchObject([{ code: "link-flapping", members: ["node3"] }]);
    expect(alarms(90, crashing)).toEqual([]);
  });
});

describe("partial views", () => {
  it("never call a healthy cluster critical, whichever client ports are given or filtered", async () => {
    const ways = fc.array(fc.constantFrom("asked", "filtered", "not given"), { minLength: 3, maxLength: 5 });
    await fc.assert(
      fc.property(ways, fc.boolean(), (way, isExpected) => {
        const built = rowsOnly(new SampleCluster(way.length));
        for (const [index, member] of built.members.entries()) if (way[index] === "filtered") member.server = noAnswer;
        built.members.splice(0, 5, ...built.members.filter((_one, index) => way[index] !== "not given"));
        const { health } = assess(built.observation(), isExpected ? { expected: { members: way.length } } : {});
        expect(health).not.toBe("critical");
        if (way[0] !== "asked" || built.members.length < (isExpected ? way.length : 3)) expect(health).toBe("unknown");
      }),
      { numRuns: sampleSize(100) },
    );
  });

  it("do not count a relay as a member", () => {
    const built = new SampleCluster();
    built.members.push(
      changeRow(rowsOnly(new SampleCluster(4)), 4, { model: "relay", cid: undefined, sid: undefined }).at(4),
    );
    const findings = [{ code: "not-judged", severity: "info" }];
    expect(assess(built.observation()).databases).toMatchObject([{ health: "ok", asked: 3, findings }]);
  });
});

it("a leader that has stepped down to leave is no quorum, even if a follower still names it", () => {
  const built = changeRow(new SampleCluster().kill(3), 1, { leader: false, connected: false });
  built.at(1).change(() => ({ state: "leaving cluster", role: "follower", leader: "unknown" }));
  const [verdict] = assess(built.observation()).databases;
  expect(verdict).toMatchObject({ health: "critical", leader: undefined });
  expect(verdict?.quorum.state).not.toBe("yes");
});

it("a leader that has become a candidate is no quorum, even if a joining server still names it", () => {
  const built = changeRow(new SampleCluster().kill(3), 1, { leader: false, connected: false });
  built.at(1).change(() => ({ role: "candidate", leader: "unknown" }));
  built.at(2).change(() => ({ state: "joining cluster" }));
  const [verdict] = assess(built.observation()).databases;
  expect(verdict?.leader).toBeUndefined();
  expect(verdict?.quorum.state).not.toBe("yes");
});

it("a missing leader is confirmed while the candidates take turns", () => {
  const found = alarms(3, (built, second) => {
    leaderless(built);
    built.at(second + 1).change(() => ({ role: "candidate", term: 8 + second }));
  });
  expect(codes(found)).toContain("no-leader");
});

it.each(["9c20 <- the old one", "9c20   # m1", "9c20 (m1)"])(
  "a remark is not part of the leader's name: %s",
  (text) => {
    expect(parseClusterStatus(`Role: follower\nLeader: ${text}\n`).leader).toBe("9c20");
  },
);
