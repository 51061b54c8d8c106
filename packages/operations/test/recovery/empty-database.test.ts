/** An empty database is the last resort of a recovery. `recover-empty.long.test.ts` of the command runs it on real servers. */
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { describe, expect, test } from "vitest";
import { planRecovery, type RecoveryPlan, rehearseInSurvey } from "../../src/index.ts";
import type { PlanCode } from "../../src/plan/plan.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { last } from "../keeper/rounds.ts";
import { CLUSTER, hostsOf, NB, OTHER, observed, SB, State, siteOf } from "../rehearse/states.ts";
import {
  actionsIn,
  acts,
  aside,
  harmOf,
  type More,
  NEXT,
  plan,
  record,
  remembers,
  site,
  spares,
  surveyOf,
} from "./surveys.ts";

const EMPTY: PlanCode[] = ["EMPTY_DATABASE"];
const EVERYTHING: PlanCode[] = [...EMPTY, "SOUTHBOUND_ERASED", "NEWER_FILE", "SECOND_CLUSTER"];
const KNOWN = { backups: [], history: remembers(CLUSTER) };
const wiped = (state: State): State => state.with("wiped", 1, 2, 3);
const flagsOf = ({ blockers }: RecoveryPlan): string => blockers.flatMap(({ flags = [] }) => flags).join(" ");
const emptied = ({ steps }: RecoveryPlan): string[] =>
  steps.flatMap((step) => step.do).flatMap((one) => (one.kind === "convert" && one.schema ? one.database : []));

function surveyWith(given: Site, ...states: readonly State[]): Survey {
  const observation = observed(...states);
  const northd = Object.fromEntries(given.members.map(({ name }) => [name, "cut off" as const]));
  return { observation, hosts: { ...hostsOf(given, observation), northd }, backups: [] };
}

describe("with no file and no backup", () => {
  const survey = surveyOf(wiped, KNOWN);

  test("a recovery offers an empty database, and does nothing without that consent", () => {
    const refused = plan(survey, { accept: EVERYTHING.slice(1) });
    expect([refused.steps, flagsOf(refused)]).toEqual([[], "--accept empty-database"]);
  });

  test("Northbound comes first, and ovn-northd stays paused until the operator has refilled it", async () => {
    const planned = plan(survey, { accept: EMPTY });
    expect([emptied(planned), planned.questions[0]?.flags]).toEqual([
      ["nb"],
      ["--resynchronized", "--accept", "empty-database"],
    ]);
    expect(acts(planned).indexOf("pause")).toBeLessThan(acts(planned).indexOf("start"));
    expect(acts(planned)).toContain("pause");
    expect(acts(planned)).not.toContain("resume");
    expect(await harmOf(planned, survey)).toMatch(/^none/);
  });

  test("both databases start at once if the operator gives Southbound up", () => {
    const planned = plan(survey, { accept: [...EMPTY, "SOUTHBOUND_ERASED"] });
    expect([emptied(planned), planned.questions]).toEqual([["nb", "sb"], []]);
    expect(planned.losses.join()).toContain("workload traffic");
  });

  test("the keeper only alerts, whatever it may do", () => {
    const decision = last(wiped, { backups: [], may: ["heal", "contain", "restore"] });
    expect(decision.state).toBe("needs-person");
    expect(decision.tasks?.[0]?.flags).toContain("empty-database");
  });
});

test("a lost Southbound is created beside the Northbound that has survived", () => {
  const survey = surveyWith(site, new State(3, NB), wiped(new State(3, SB)));
  const planned = plan(survey, { accept: EMPTY });
  expect([emptied(planned), planned.rebuilt, planned.blockers]).toEqual([["sb"], [SB], []]);
});

test("an empty Southbound is not created alone while no Northbound can refill it", () => {
  const refused = plan(surveyOf(wiped, { ...KNOWN, hosts: { databases: ["sb"] } }), { accept: EVERYTHING });
  expect([refused.steps, refused.blockers[0]?.remedy]).toEqual([[], "run the command without --db"]);
});

test("an empty Southbound waits for a Northbound that needs the operator", () => {
  const north = new State(3, NB).with("wiped", 2).with("damaged", 3).with("old", 1);
  const refused = plan(surveyWith(site, north, wiped(new State(3, SB))), { accept: EMPTY });
  expect(emptied(refused)).toEqual([]);
  expect(refused.blockers.map(({ remedy }) => remedy)).toContain("resolve the Northbound problem first");
  expect(refused.blockers.map(({ code }) => code)).toContain("EMPTY_DATABASE");
});

test("a directory that may lack its disk needs a consent of its own", () => {
  const survey = surveyOf(wiped, KNOWN);
  for (const { member, disk } of survey.observation.databases.flatMap(({ members }) => members))
    if (disk?.ok === true)
      Object.assign(disk.value, { volume: { type: "ext4", sizeBytes: 1e9, isRoot: member === "m3" } });
  const refused = plan(survey, { accept: EMPTY });
  expect([refused.steps, flagsOf(refused)]).toEqual([[], "--accept newer-file"]);
  expect(refused.blockers[0]?.remedy).toContain("mount the data disk on m3");
  expect(emptied(plan(survey, { accept: [...EMPTY, "NEWER_FILE"] }))).toEqual(["nb"]);
});

test("a corrupt file with readable rows needs a consent of its own", () => {
  const survey = surveyOf((state) => wiped(state).cluster(CLUSTER, [3]).with("damaged", 3), KNOWN);
  const refused = plan(survey, { accept: EMPTY });
  expect([refused.steps, flagsOf(refused)]).toEqual([[], "--accept newer-file"]);
  expect(refused.blockers[0]?.remedy).toContain("ovnha restore FILE --accept source-damaged");
  expect(emptied(plan(survey, { accept: [...EMPTY, "NEWER_FILE"] }))).toEqual(["nb"]);
});

const unread = [{ database: "nb", at: "here", path: "s3://ovn", plan: "", reason: "denied" }] as const;
const summary = {
  clusterId: CLUSTER,
  globalRow: undefined,
  path: "/b",
  firstMs: 0,
  lastMs: 0,
  clientRows: 9,
  totalRows: 9,
};

test.each<[string, (state: State) => State, More]>([
  ["a member has a file", (state) => state.with("wiped", 1, 2), {}],
  ["a server has the deleted file open", (state) => state.with("wiped", 1, 2).with("deleted", 3), {}],
  ["a member cannot be read", (state) => state.with("wiped", 1, 2).with("unreachable", 3), {}],
  ["another cluster runs", (state) => wiped(state).cluster(OTHER, [3]).set(3, { process: "running" }), {}],
  ["there is a backup", wiped, { backups: spares({}) }],
  ["there is a backup of another cluster", wiped, { backups: spares({ cid: OTHER }) }],
  ["there is a backup that was not chosen", wiped, { clusterBackups: { nb: [summary] } }],
  ["there is a backup without a manifest", wiped, { handMade: [{ database: "nb", path: "/b", modifiedMs: 0 }] }],
  ["a plan has set a file aside", wiped, { setAside: aside("old", {}) }],
  ["the backups were not searched", wiped, { backups: undefined }],
  ["the backup directory cannot be read", wiped, { backupFailure: "denied" }],
  ["the bucket cannot be read", wiped, { unread }],
])("no empty Northbound is offered or created if %s", (_name, fault, more) => {
  const survey = surveyOf(fault, { ...KNOWN, ...more });
  expect(flagsOf(plan(survey))).not.toContain("empty-database");
  expect(emptied(plan(survey, { accept: EVERYTHING, stopped: ["m3"] }))).not.toContain("nb");
});

test.each([
  ["keeper-host", ["nb"]],
  ["laptop", []],
])("the backups that a keeper has recorded count as read on %s: %j", (machine, expected) => {
  const survey = surveyOf(wiped, { ...KNOWN, hosts: { machine } });
  const recorded = { version: 1, clusterId: CLUSTER, others: [], backups: { host: "keeper-host", directory: "/b" } };
  for (const { disk } of survey.observation.databases.flatMap(({ members }) => members))
    if (disk?.ok === true) Object.assign(disk.value, { identity: { site: recorded } });
  expect(emptied(planRecovery({ ...site, backups: "/b" }, survey, { accept: EMPTY }))).toEqual(expected);
});

describe("after such a plan", () => {
  const source = { name: "/usr/share/ovn/ovn-nb.ovsschema", isEmpty: true };
  const successions = [{ database: "nb", from: [CLUSTER], to: NEXT, index: 9e12, source, isChosen: true }] as const;

  test("its unused files are no reason to refuse the next one", () => {
    const hosts = { records: [record("prepared", { successions })] };
    const survey = surveyOf(wiped, { ...KNOWN, hosts, setAside: aside("ready", { cid: NEXT }).slice(0, 1) });
    expect(flagsOf(plan(survey))).toBe("--accept empty-database");
  });

  test("any machine finishes it once it has moved the old files, and keeps ovn-northd paused", () => {
    const northd = { m1: "paused", m2: "paused", m3: "paused" } as const;
    const hosts = { northd, records: [record("moved", { successions, awaitsResync: true, isPaused: true })] };
    const planned = plan(surveyOf(wiped, { ...KNOWN, hosts, setAside: aside("ready", { cid: NEXT }).slice(0, 1) }));
    expect([planned.rebuilt, planned.blockers, planned.questions[0]?.flags]).toEqual([[NB], [], ["--resynchronized"]]);
    expect(acts(planned)).not.toContain("resume");
  });

  test("a disk that turns up with the old data is not discarded without a question", () => {
    const hosts = { records: [record("done", { successions, awaitsResync: true })] };
    const rows = { nb: { [CLUSTER]: 900, [NEXT]: 0 } };
    const returned = (state: State): State =>
      state.database === NB ? state.with("dead", 3).cluster(NEXT, [1, 2], 9e12) : state;
    const planned = plan(surveyOf(returned, { ...KNOWN, hosts, rows }));
    expect(acts(planned).filter((id) => id.startsWith("move"))).toEqual([]);
    expect(planned.questions.map(({ code }) => code)).toContain("SECOND_CLUSTER");
  });
});

describe("where ovn-northd cannot be paused", () => {
  const both: PlanCode[] = [...EMPTY, "SOUTHBOUND_ERASED"];

  test("a Southbound in the same pods is erased only with the operator's permission", async () => {
    const pods = siteOf(3, true);
    const survey = surveyWith(pods, wiped(new State(3, NB)), new State(3, SB));
    const refused = planRecovery(pods, survey, { accept: EMPTY });
    expect([refused.steps, flagsOf(refused)]).toEqual([[], "--accept southbound-erased"]);

    const planned = planRecovery(pods, survey, { accept: both });
    expect(acts(planned)).toEqual(expect.arrayContaining(["freeze", "stop", "place", "start", "thaw"]));
    const limits = { budgetMs: Infinity, variationsMax: 4 };
    expect([emptied(planned), (await rehearseInSurvey(planned, pods, survey, limits)).blockers]).toEqual([["nb"], []]);
  });

  test("a site with one member stays standalone", () => {
    const single = parseSite("{ profile: debian, members: [{ name: m1, address: 10.0.0.1, ssh: m1 }] }", "site.yaml");
    const survey = surveyWith(single, ...[NB, SB].map((database) => new State(1, database).with("wiped", 1)));
    expect(planRecovery(single, survey, { accept: both })).toMatchObject({ standalone: [NB, SB], blockers: [] });
  });
});

describe("the election timer of an empty Northbound", () => {
  const timerOf = (more: Partial<Survey>): unknown => {
    const survey = surveyWith(site, wiped(new State(3, NB)), new State(3, SB));
    const observation = JSON.parse(JSON.stringify(survey.observation), (name, value) =>
      name === "electionTimer" ? { ...value, ms: 3_000 } : value,
    );
    const planned = plan({ ...survey, observation, ...more }, { accept: EMPTY });
    return actionsIn(planned).find((action) => action.kind === "create-cluster")?.electionTimerMs;
  };

  test("is the one that the keeper has noted", () => {
    expect(timerOf({ history: remembers(CLUSTER), notedTimers: { [CLUSTER]: 5_000 } })).toBe(5_000);
  });

  test("is otherwise that of Southbound", () => {
    expect(timerOf({})).toBe(3_000);
  });
});

describe("the words for an empty Northbound", () => {
  const survey = surveyWith(site, wiped(new State(3, NB)), new State(3, SB));

  test("no step speaks of restored or lost rows, and the second stage needs no consent", () => {
    const { steps, questions } = plan(survey, { accept: EMPTY });
    const titles = steps.map(({ title }) => title).join("\n");
    expect(titles).toContain("have loaded the empty database");
    expect(titles).not.toMatch(/restored data|has not lost/);
    expect(questions.map(({ flags }) => flags)).toEqual([["--resynchronized"]]);
  });

  test("only a site without a backup directory is told to set one", () => {
    const remedyFor = (backups: string | undefined) => planRecovery({ ...site, backups }, survey).blockers[0]?.remedy;
    expect(remedyFor(undefined)).toContain('set "backups"');
    expect(remedyFor("/backups")).toMatch(/^if you have a backup outside/);
  });
});
