/** When a member may be started beside a server that calls itself the leader. */
import { diskOf, viewDatabase } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { fileFailure, flawOf } from "../../src/survey/file-conditions.ts";
import { NB, observed, State } from "../rehearse/states.ts";

test("a leader of a past term, as on a full disk, does not keep a newer file from starting", () => {
  const [seen] = observed(new State(3, NB).with("dead", 1)).databases;
  const view = viewDatabase(seen!, {});
  const { status, ...leader } = view.leader!;
  const stale = { ...leader, status: { ...status!, term: 1, log: { ...status!.log!, end: 2 } } };
  const [stopped] = view.members;
  const disk = stopped!.seen.disk;
  const serverId = disk?.ok ? (disk.value.file?.serverId ?? "") : "";
  const failure = (members: typeof view.members) =>
    fileFailure({ type: "has-file", database: NB, member: "m1", serverId }, { ...view, members, leader: stale })?.why;
  const follower = view.members.find(({ member }) => member !== "m1" && member !== stale.member)!;
  expect(failure([stopped!, stale, follower])).toBeUndefined();
  expect(failure([stopped!, stale, { ...follower, status: { ...follower.status!, term: 1 } }])).toContain("overwrite");
});

test("a file that has changed makes the plan outdated, and an unreadable disk does not", () => {
  const view = viewDatabase(observed(new State(3, NB)).databases[0]!, {});
  const planned = { database: NB, member: "m1", clusterId: view.leader!.clusterId! };
  expect(fileFailure({ type: "same-cluster", ...planned }, view)).toBeUndefined();
  expect(fileFailure({ type: "same-cluster", ...planned, clusterId: "another" }, view)?.isOutdated).toBe(true);
  expect(fileFailure({ type: "no-newer-file", ...planned, index: 0 }, view)?.isOutdated).toBe(true);
  expect(fileFailure({ type: "same-cluster", ...planned, member: "absent" }, view)).toEqual({
    why: expect.any(String),
  });
});

test("a file of 0 bytes is called empty, not corrupt", () => {
  const disk = diskOf(observed(new State(3, NB).with("dead", 1)).databases[0]!.members[0]!)!;
  const flawAt = (sizeBytes: number) => flawOf({ ...disk, file: { ...disk.file!, sizeBytes, damage: "no record" } });
  expect([0, 10].map(flawAt)).toEqual(["empty database file", "corrupt database file"]);
});
