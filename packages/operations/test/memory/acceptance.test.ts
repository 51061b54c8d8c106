/** Which cluster an acceptance selects, and what a recovery does afterwards. */
import type { RememberedFile } from "@ovnha/backup/internal";
import type { FileFacts, IdentityRecords } from "@ovnha/cluster/core";
import { describe, expect, test } from "vitest";
import { selectClusters } from "../../src/memory/acceptance.ts";
import { guardRefusal } from "../../src/survey/guard.ts";
import type { Acceptance } from "../../src/survey/identity-records.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { plan, rivals, site, surveyOf } from "../recovery/surveys.ts";
import { addressOf, CLUSTER, idOf, NB, OTHER, observed, State } from "../rehearse/states.ts";

describe("the selection", () => {
  const split = (): State => new State().cluster(OTHER, [1, 2]);
  const selected = (state: State, ...prefixes: string[]): (string | undefined)[] =>
    selectClusters(site, observed(state), prefixes).selected.map(({ kept }) => kept.clusterId);

  test.each<[string, State]>([
    ["all servers are down", new State().with("dead", 1, 2, 3)],
    ["two members are wiped", new State().with("wiped", 2, 3)],
    ["one of its members is unreachable", new State().with("unreachable", 3)],
  ])("takes the only cluster if %s", (_what, state) => {
    expect(selected(state)).toEqual([CLUSTER]);
  });

  test.each<[string, State]>([
    ["a stopped member has another cluster", split().with("dead", 3)],
    ["an unreachable member has never joined it", split().with("unreachable", 3)],
  ])("needs an ID if %s, and prints a command that works", (_what, state) => {
    const { selected: none, refusals } = selectClusters(site, observed(state), []);
    expect(none).toEqual([]);
    const prefixes = refusals.flatMap(({ advice = [] }) => advice.flatMap(({ command }) => command?.args ?? []));
    expect(prefixes.flatMap((prefix) => selected(state, prefix))).toContain(OTHER);
  });

  test.each([[["f"]], [["a"]], [[""]], [[CLUSTER, OTHER]]])("refuses the IDs %j", (prefixes) => {
    expect(selectClusters(site, observed(split()), prefixes)).toMatchObject({ selected: [], refusals: [{}] });
  });
});

describe("a recovery after one side of a split brain was accepted", () => {
  const acceptedMs = 1_000_000;
  const accepted: Acceptance = { version: 1, clusterId: OTHER, acceptedMs, replaces: [CLUSTER], discards: [CLUSTER] };

  function blockersAfter(identity: IdentityRecords, lastWriteMs = 0): string[] {
    const survey: Survey = surveyOf((state) => state.cluster(OTHER, [1, 2]).with("dead", 3), rivals(800));
    const databases = survey.observation.databases.map(({ database, members }) => ({
      database,
      members: members.map((seen) => {
        if (seen.disk?.ok !== true || seen.disk.value.file === undefined) return seen;
        const file = { ...seen.disk.value.file, lastWriteMs };
        return { ...seen, disk: { ...seen.disk, value: { ...seen.disk.value, file, identity } } };
      }),
    }));
    return plan({ ...survey, observation: { ...survey.observation, databases } }).blockers.map(({ code }) => code);
  }

  test("discards the other side without a flag, even if a keeper had recorded that side as the site's", () => {
    expect(blockersAfter({ accepted })).toEqual([]);
    expect(blockersAfter({ accepted, site: { version: 1, clusterId: CLUSTER, others: [OTHER] } })).toEqual([]);
  });

  test("asks about a cluster that the operator was not shown, or that clients have used since", () => {
    expect(blockersAfter({ accepted: { ...accepted, discards: [] } })).toContain("SECOND_CLUSTER");
    expect(blockersAfter({ accepted }, acceptedMs + 3_600_000)).toContain("SECOND_CLUSTER");
  });
});

describe("the disk guard", () => {
  const ids = { cid: CLUSTER, sid: idOf(1), address: addressOf(1) };
  const stat = { path: "/nb.db", sizeBytes: 1, modifiedMs: 0, inode: "1", fileSystem: "ext4" };
  const saved: RememberedFile = { database: NB, model: "clustered", ...ids, term: 5, lastIndex: 90, ...stat };
  const fileAt = (term: number, lastIndex: number, clusterId = CLUSTER): FileFacts => ({
    path: stat.path,
    format: "clustered",
    clusterId,
    serverId: ids.sid,
    address: ids.address,
    term,
    lastTerm: term,
    lastIndex,
  });

  test.each<[string, FileFacts, (FileFacts | undefined)[], boolean | undefined]>([
    ["its own file", fileAt(6, 95), [], undefined],
    ["another cluster's file", fileAt(1, 2, OTHER), [undefined], false],
    ["a rollback of all members", fileAt(5, 60), [fileAt(5, 61), fileAt(4, 50)], false],
    ["a rollback that a member has missed", fileAt(5, 60), [fileAt(5, 61), fileAt(5, 90)], true],
    ["a rollback beside an unreachable member", fileAt(5, 60), [fileAt(5, 61), undefined], true],
  ])("and %s", (_what, file, others, isOutdated) => {
    expect(guardRefusal(saved, file, others)?.isOutdated).toBe(isOutdated);
  });
});
