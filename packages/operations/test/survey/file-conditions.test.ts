/** When a member may be started beside a server that calls itself the leader. */
import { viewDatabase } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { fileFailure } from "../../src/survey/file-conditions.ts";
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
    fileFailure({ type: "has-file", database: NB, member: "m1", serverId }, { ...view, members, leader: stale });
  const follower = view.members.find(({ member }) => member !== "m1" && member !== stale.member)!;
  expect(failure([stopped!, stale, follower])).toBeUndefined();
  expect(failure([stopped!, stale, { ...follower, status: { ...follower.status!, term: 1 } }])).toContain("overwrite");
});
