/** A resumed plan passes the permission again, and a restore asks before it discards the writes of an unrelated cluster. */
import { describe, expect, test } from "vitest";
import type { Plan } from "../../src/plan/plan.ts";
import { initialState, type PlanState } from "../../src/plan/progress.ts";
import { recordOf } from "../../src/plan/record.ts";
import { planRestore } from "../../src/planners/restore/plan.ts";
import { resumeBlockers } from "../../src/planners/resume.ts";
import { rehearseInSurvey } from "../../src/index.ts";
import { contestedClusters } from "../../src/survey/contested.ts";
import { situationsOf } from "../../src/survey/situation.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { CLUSTER, NB, OTHER, SB, type State } from "../rehearse/states.ts";
import { withLastWrites } from "./last-writes.ts";
import { DAY_MS, plan, rivals, site, spares, surveyOf } from "./surveys.ts";

const HOUR_MS = 3_600_000;

function doneUntil(planned: Plan, last: string): PlanState {
  const initial = initialState(planned);
  const done = planned.steps.slice(0, planned.steps.findIndex(({ id }) => id === last) + 1);
  expect(done).not.toEqual([]);
  return { ...initial, steps: new Map([...initial.steps, ...done.map(({ id }) => [id, "done"] as const)]) };
}

async function refusalsOf(planned: Plan, last: string, now: Survey): Promise<string[]> {
  const state = doneUntil(planned, last);
  const records = [recordOf(planned, site, state)!];
  const survey = { ...now, hosts: { ...now.hosts, records } };
  const { blockers } = await rehearseInSurvey(planned, site, survey, { state, variationsMax: 1 });
  return blockers.filter(({ code }) => code === "NEWER_FILE").map(({ text }) => text);
}

describe("a resumed restore", () => {
  const stopped = surveyOf((state) => state.with("power cut", 1));
  const restore = planRestore(site, { ...stopped.hosts, sources: spares({}) });
  const writtenAt = (ms: number): Survey => {
    const survey = withLastWrites(stopped, { [CLUSTER]: ms });
    return { ...survey, observation: { ...survey.observation, endedMs: Math.max(ms, 0) + HOUR_MS } };
  };

  test("goes on if the old cluster has had no write since it was stopped", async () => {
    expect(await refusalsOf(restore, "stop", writtenAt(0))).toEqual([]);
  });

  test("is refused if the old cluster has served clients again", async () => {
    const refusals = await refusalsOf(restore, "stop", writtenAt(HOUR_MS));
    expect(refusals).toEqual([expect.stringContaining("OVN_Northbound"), expect.stringContaining("OVN_Southbound")]);
  });

  test("that has stopped nothing yet keeps its consent for a day", async () => {
    expect(await refusalsOf(restore, "convert.sb", writtenAt(HOUR_MS))).toEqual([]);
    expect(await refusalsOf(restore, "convert.sb", writtenAt(2 * DAY_MS))).toHaveLength(2);
  });
});

test("a resumed restore does not discard an empty cluster that a controller has refilled meanwhile", async () => {
  const wiped = (rows: number) =>
    withLastWrites(
      surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), rivals(rows, { lastWriteMs: HOUR_MS })),
      { [OTHER]: HOUR_MS },
    );
  const known = { clusterIds: { [NB]: CLUSTER, [SB]: CLUSTER }, accidental: [OTHER] };
  const restore = planRestore(site, { ...wiped(0).hosts, ...known, sources: spares({}) });
  expect(await refusalsOf(restore, "convert.sb", wiped(20))).toEqual([]);
  expect(await refusalsOf(restore, "convert.sb", wiped(800))).toEqual([expect.stringContaining("OVN_Northbound")]);
});

test("a resumed recovery does not discard a wipe bootstrap that a controller has refilled meanwhile", async () => {
  const split = (rows: number) =>
    withLastWrites(
      surveyOf((state: State) => state.cluster(OTHER, [1, 2]), rivals(rows, { lastWriteMs: HOUR_MS })),
      { [OTHER]: HOUR_MS },
    );
  const recovery = plan(split(2));
  expect(await refusalsOf(recovery, "stop", split(20))).toEqual([]);
  expect(await refusalsOf(recovery, "stop", split(800))).toEqual([expect.stringContaining("OVN_Northbound")]);
});

test("a restore asks before it discards the last file of a manually restored cluster", () => {
  const sources = spares({ isOwn: true });
  const survey = surveyOf((state) => state.cluster(OTHER, [1, 2, 3]).with("wiped", 1, 2), {
    ...rivals(900, { began: "with rows" }),
    backups: sources,
  });
  const contested = contestedClusters(situationsOf(site, survey.observation, survey), sources, 0);
  const facts = { ...survey.hosts, sources, contested };
  expect(planRestore(site, facts).blockers.map(({ code }) => code)).toEqual(["SECOND_CLUSTER", "SECOND_CLUSTER"]);
  expect(planRestore(site, facts, { accept: ["SECOND_CLUSTER"] }).blockers).toEqual([]);
});

test("a stored plan does not create a cluster beside the standalone database of Kube-OVN's only master", () => {
  const survey = surveyOf((state) => state.with("power cut", 1));
  const restore = planRestore(site, { ...survey.hosts, sources: spares({}).slice(0, 1) });
  const file = { path: "sb.db", sizeBytes: 1, modifiedMs: 0, format: "standalone", database: SB } as const;
  const databases = survey.observation.databases.map(({ members, ...database }) => ({
    ...database,
    members: members.slice(0, 1).map((seen) => {
      const disk = seen.disk?.ok === true ? { ...seen.disk, value: { ...seen.disk.value, file } } : undefined;
      return database.database === SB && disk !== undefined ? { ...seen, disk } : seen;
    }),
  }));
  const now = { ...survey, observation: { ...survey.observation, databases } };
  const codesOn = (name: string): string[] => {
    const alone = { ...site, members: site.members.slice(0, 1), profile: { ...site.profile, name } };
    return resumeBlockers(restore, alone, doneUntil(restore, "stop"), now).map(({ code }) => code);
  };
  expect(codesOn("kube-ovn")).toContain("NOT_CLUSTERED");
  expect(codesOn("debian")).not.toContain("NOT_CLUSTERED");
});
