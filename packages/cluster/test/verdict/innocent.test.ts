/** Evidence that must not condemn a healthy member. */
import { AT_MS, idOf, SampleCluster, shortOf } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import type { NoAnswerReason } from "../../src/error.ts";
import { emptyHistory } from "../../src/history/history.ts";
import { assess, track } from "../../src/index.ts";

const findingsOf = (built: SampleCluster) => assess(built.observation()).databases[0]?.findings ?? [];

/** The third member is behind and silent, and `other` has no link to it. */
function cutFrom(other: number): SampleCluster {
  const built = new SampleCluster(3).line(3, () => ({ matchIndex: 1, lastMessageMs: 9_000 }));
  built.at(other).change(({ connections = [] }) => ({
    connections: connections.flatMap((link) => {
      if (link.nickname !== shortOf(3)) return [link];
      return link.direction === "out" ? [{ ...link, isConnected: false }] : [];
    }),
  }));
  return built;
}

test("a follower that still names the leader behind a broken link has no fault of its disk", () => {
  const codes = findingsOf(cutFrom(1)).map(({ code }) => code);
  expect(codes).not.toEqual([]);
  expect(codes).not.toContain("peer-not-replicating");
});

test("a broken link to another follower is no second witness that a member does not replicate", () => {
  const finding = findingsOf(cutFrom(2)).find(({ code }) => code === "peer-not-replicating");
  const witnesses = finding?.evidence.map(({ member }) => member);
  expect(witnesses).toContain("node1");
  expect(witnesses).not.toContain("node2");
});

test("lines of two leaders about write errors do not remove a member that works again", () => {
  const built = new SampleCluster(3);
  const logText = `${new Date(AT_MS - 5_000).toISOString()}|00012|raft|INFO|${shortOf(3)} reported I/O error\n`;
  for (const index of [1, 2]) Object.assign(built.at(index), { logText });
  expect(findingsOf(built).filter(({ remedy }) => remedy.isDestructive)).toEqual([]);
});

test("entries that only the leader has are not remembered as acknowledged, because the next leader may remove them", () => {
  const built = new SampleCluster(3).line(1, () => ({ matchIndex: 105 }));
  built.at(1).change(() => ({ log: { start: 2, end: 106 }, uncommitted: 5, unapplied: 5 }));
  const { history } = track(emptyHistory(), built.observation());
  expect(history.databases["OVN_Southbound"]?.reached[idOf(1)]).toMatchObject({ acknowledged: 100 });
});

const lostOnTheWay = (reason: NoAnswerReason) =>
  ({
    ok: false,
    error: { code: "TIMEOUT", message: "kubectl was killed", reason },
    via: "pod",
    atMs: AT_MS,
    tookMs: 15_000,
  }) as const;

test.each(["TIMED_OUT_HERE", "TRANSPORT_FAILED"] as const)("%s shows nothing about a server", (reason) => {
  const oneQuestion = new SampleCluster(3);
  oneQuestion.at(2).server = lostOnTheWay(reason);
  expect(findingsOf(oneQuestion)).toEqual([]);
  // Without the leader's status, no member reports on the second follower.
  const twoPods = new SampleCluster(3).line(3, () => ({ lastMessageMs: 900_000 }), 2);
  for (const index of [1, 3])
    Object.assign(twoPods.at(index), {
      server: lostOnTheWay(reason),
      status: lostOnTheWay(reason),
      storage: undefined,
    });
  expect(findingsOf(twoPods).map(({ code }) => code)).not.toContain("peer-hung");
});
