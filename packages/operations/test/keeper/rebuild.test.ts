/** When the keeper contains and rebuilds, and above all when it does not. */
import { EMPTY_DATABASE, type History, type KeeperRight } from "@ovnha/cluster/core";
import { describe, expect, test } from "vitest";
import {
  decideKeeper,
  type KeeperDecision,
  type KeeperEvidence,
  type KeeperFacts,
  type PastAction,
} from "../../src/core.ts";
import { learnVolumes } from "../../src/keeper/volumes.ts";
import type { MemberFacts } from "../../src/survey/facts.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { aside, both, type More, plan, record, rivals, site, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, idOf, NB, OTHER, SB, State } from "../rehearse/states.ts";

/** The simulated logs end here. */
const LAST = 2;
const DISK = { type: "ext4", sizeBytes: 1e9, isRoot: false };
const ALL: readonly KeeperRight[] = ["start", "remove-ids", "rejoin", "contain", "rebuild"];

const seen = (index = LAST, term = 7, more: { cutTo?: number } = {}): History => ({
  version: 1,
  databases: Object.fromEntries(
    [NB, SB].map((name) => [
      name,
      { ...EMPTY_DATABASE, clusterId: CLUSTER, committed: { index, term, atMs: 0, ...more } },
    ]),
  ),
});

function onDisks(survey: Survey, volumeOf: (member: string) => typeof DISK): Survey {
  const databases = survey.observation.databases.map((one) => ({
    ...one,
    members: one.members.map((member) =>
      member.disk?.ok === true
        ? { ...member, disk: { ...member.disk, value: { ...member.disk.value, volume: volumeOf(member.member) } } }
        : member,
    ),
  }));
  return { ...survey, observation: { ...survey.observation, databases } };
}

const healthy = onDisks(
  surveyOf((state) => state),
  () => DISK,
);
const VOLUMES = learnVolumes({}, healthy.observation, seen());

type Case = More &
  Partial<Pick<KeeperFacts, "actions" | "volumes" | "halfDone">> & { may?: readonly KeeperRight[]; m1?: typeof DISK };

/** The decisions of five rounds, 20 s apart, with 60 s of evidence. */
function decisions(fault: (state: State) => State, given: Case = {}): KeeperDecision[] {
  const { may = ALL, m1 = DISK, actions = [], volumes = VOLUMES, halfDone, ...more } = given;
  const survey = onDisks(surveyOf(fault, { history: seen(), ...more }), (name) => (name === "m1" ? m1 : DISK));
  let evidence: KeeperEvidence | undefined;
  return [0, 1, 2, 3, 4].map((round) => {
    const atMs = survey.observation.endedMs + 20_000 * round;
    const observation = { ...survey.observation, startedMs: atMs, endedMs: atMs };
    const facts = { ...survey, observation, actions, volumes, halfDone };
    const next = decideKeeper({ ...site, keeper: { may, evidenceSeconds: 60 } }, facts, evidence);
    evidence = next.evidence;
    return next.decision;
  });
}

const last = (fault: (state: State) => State, given?: Case) => decisions(fault, given).at(-1)!;
const idsOf = (steps: readonly { id: string }[]) => steps.map(({ id }) => id);
const stepsOf = (decision: KeeperDecision) => ("plan" in decision ? idsOf(decision.plan.steps) : decision.text);

const twoWiped = (state: State) => state.with("wiped", 1, 2);
const founding = (state: State) => state.cluster(OTHER, [1, 2]);
const firstAlone = (state: State) => state.cluster(OTHER, [1]).set(2, { leads: true });
const PAUSED = { hosts: { northd: { m1: "paused", m2: "paused", m3: "paused" } } } as const;
const did = (key: string, outcome: PastAction["outcome"] = "done", id = "0000aaaa") => ({ id, key, outcome, ageMs: 1 });

describe("contain", () => {
  test("acts at the first sighting, moves no file, and leaves ovn-northd paused while Northbound is down", () => {
    expect(stepsOf(decisions(founding, rivals())[0]!)).toEqual(["pause", "stop-accidental"]);
  });

  test("resumes ovn-northd at once if the real Northbound works", () => {
    expect(stepsOf(decisions(firstAlone, rivals())[0]!)).toEqual(["pause", "stop-accidental", "resume"]);
  });

  test.each([
    ["has many rows", rivals(600)],
    ["began with rows", rivals(2, { began: "with rows" })],
    ["was accepted by a person", { ...rivals(), accepted: [OTHER] }],
  ])("spares a second cluster that %s", (_about, more) => {
    expect(last(founding, more).state).toBe("needs-person");
  });

  test("spares a young site whose accidental cluster has outgrown it", () => {
    const young = { totalRows: 40, bornMs: -60_000, began: "empty", lastWriteMs: 0, written: [] } as const;
    const outgrown = {
      rows: both({ [CLUSTER]: 40, [OTHER]: 900 }),
      clusters: both({ [CLUSTER]: young, [OTHER]: { ...young, totalRows: 900, bornMs: 0 } }),
    };
    // m3 had joined the accident, until its disk was mounted.
    const mounted = (state: State) => state.cluster(OTHER, [1, 2, 3]).set(3, new State(3, state.database).members[2]!);
    const unborn = both({ ...outgrown.clusters.nb, [OTHER]: { ...young, totalRows: 900, bornMs: undefined } });
    expect(last(mounted, { ...outgrown, clusters: unborn }).text).toContain("as the site's own");
    for (const more of [outgrown, { ...outgrown, history: undefined }])
      expect(last(mounted, more).state).toBe("needs-person");
  });

  test("changes nothing while a host cannot be reached", () => {
    expect(last((state) => firstAlone(state).with("unreachable", 3), rivals()).state).toBe("needs-person");
  });

  test("is needed for giving up rows without a rebuild", () => {
    const stopped = (state: State) => firstAlone(state).with("dead", 1);
    expect(last(stopped, rivals())).toMatchObject({ state: "acting", key: "rejoin m1" });
    expect(last(stopped, { ...rivals(), may: ["rejoin", "rebuild"] }).state).toBe("needs-person");
    expect(last(stopped, { ...rivals(), m1: { ...DISK, isRoot: true } }).text).toContain("may not be mounted");
  });

  test("gives up after three tries", () => {
    const actions = [1, 2, 3].map(() => did("contain m1"));
    expect(decisions(firstAlone, { ...rivals(), may: ["contain"], actions })[0]?.state).toBe("waiting");
  });

  test("ends its own pause when the real cluster is back, and no other pause", () => {
    expect(stepsOf(last((state) => state, { ...PAUSED, actions: [did("contain m1")] }))).toEqual(["resume"]);
    expect(last((state) => state, PAUSED).state).toBe("idle");
    const earlier = { ...did("contain m1"), ageMs: 1_000 };
    const operators = { ...PAUSED.hosts, records: [record("prepared", { plan: "0000bbbb", isPaused: true })] };
    for (const more of [
      { ...PAUSED, actions: [earlier, did("resume ovn-northd")] },
      { ...PAUSED, actions: [{ ...earlier, ageMs: 60 * 86_400_000 }] },
      { hosts: operators, actions: [earlier] },
    ])
      expect(last((state) => state, more).state).toBe("idle");
  });

  test("calls a person if it cannot end its pause", () => {
    const actions = [did("contain m1"), ...[1, 2, 3].map(() => did("resume ovn-northd", "failed"))];
    expect(last((state) => state, { ...PAUSED, actions }).state).toBe("needs-person");
  });

  test("ends its pause also when the actions of the day are used up", () => {
    const actions = [1, 2, 3, 4, 5, 6].map((n) => did(`contain m${n}`));
    expect(last((state) => state, { ...PAUSED, actions })).toMatchObject({ state: "acting", key: "resume ovn-northd" });
  });
});

describe("a disk that may not be mounted", () => {
  const ROOT = { ...DISK, isRoot: true };
  const wiped = (state: State) => state.with("wiped", 1);

  test("keeps its id, also with a keeper that has never seen it", () => {
    expect(last(wiped)).toMatchObject({ state: "acting", key: "rejoin m1" });
    expect(last(wiped, { volumes: {} })).toMatchObject({ state: "acting", key: "rejoin m1" });
    expect(last(wiped, { m1: ROOT }).text).toContain("than before, so its disk may not be mounted");
    expect(last(wiped, { m1: ROOT, volumes: {} }).text).toContain("than that of other members");
  });

  test("is remembered for as long as its id is listed, whatever has joined from the empty folder", () => {
    const name = `${NB} m1`;
    const { observation } = onDisks(healthy, () => ROOT);
    const after = (serverId: string | undefined) =>
      learnVolumes({ [name]: { ...DISK, serverId } }, observation, seen());
    expect(after(VOLUMES[`${NB} m2`]?.serverId)[name]).toMatchObject(DISK);
    expect(after(idOf(77))[name]).toMatchObject(ROOT);
    expect(after(VOLUMES[name]?.serverId)[name]).toMatchObject(ROOT);
  });
});

describe("rebuild", () => {
  test("waits for its evidence, and then has the steps of recover", () => {
    const all = decisions(twoWiped);
    expect(all.map(({ state }) => state).join(" ")).toBe("waiting waiting waiting acting acting");
    expect(stepsOf(all[4]!)).toEqual(idsOf(plan(surveyOf(twoWiped, { history: seen() })).steps));
  });

  test("is left to a person without the right", () => {
    expect(last(twoWiped, { may: ["start", "rejoin", "contain"] }).state).toBe("needs-person");
  });

  test.each<[string, (state: State) => State, Case, string]>([
    ["a host is unreachable", (state) => state.with("wiped", 1).with("unreachable", 2), {}, "cannot read"],
    ["the survivor is stale", twoWiped, { history: seen(LAST + 1) }, `seen entry ${LAST + 1} committed`],
    ["the survivor's entries are of an older term", twoWiped, { history: seen(LAST, 8) }, "in term 8"],
    ["the log was cut before", twoWiped, { history: seen(LAST, 7, { cutTo: 1 }) }, "lost committed entries before"],
    ["the keeper has no memory", twoWiped, { history: undefined }, "never observed a working"],
    ["it has never seen the disks", twoWiped, { volumes: {} }, "never seen the file of m1"],
    ["a folder is on the root now", twoWiped, { m1: { ...DISK, isRoot: true } }, "may not be mounted"],
    ["a folder's disk has another size", twoWiped, { m1: { ...DISK, sizeBytes: 2e9 } }, "may not be mounted"],
    ["a backup is ahead", twoWiped, { backups: spares({ index: LAST + 1 }) }, "only in a backup"],
    ["only a backup is left", (state) => state.with("wiped", 1, 2, 3), { backups: spares({}) }, "only in a backup"],
    [
      "a later backup has another id",
      twoWiped,
      { backups: spares({ cid: idOf(7), takenMs: 9 }) },
      "another cluster ID",
    ],
    ["a file is damaged", (state) => state.with("wiped", 1).with("damaged", 2), {}, "m2 is damaged"],
    ["the plan needs --accept", founding, rivals(600), "cannot be merged"],
    ["an operator's plan is open", twoWiped, { hosts: { records: [record("stopped")] } }, "of an operator"],
  ])("is refused if %s", (_about, fault, given, reason) => {
    expect(last(fault, given)).toMatchObject({ state: "needs-person", text: expect.stringContaining(reason) });
  });

  test("happens once a day", () => {
    expect(last(twoWiped, { actions: [did("rebuild")] }).state).toBe("stopped");
    expect(last(twoWiped, { actions: [{ ...did("rebuild"), ageMs: 86_400_001 }] }).state).toBe("acting");
  });

  test("finishes its own interrupted plan from the file that was moved, once", () => {
    const moved = (state: State) => state.with("wiped", 1, 2, 3);
    const left = { hosts: { records: [record("moved")] }, setAside: aside("old", { index: LAST, term: 7 }) };
    const first = did("rebuild", "begun");
    expect(last(moved, { ...left, actions: [first] })).toMatchObject({ state: "acting", key: "rebuild" });
    expect(last(moved, { ...left, actions: [first, did("rebuild", "begun", "0000bbbb")] }).state).toBe("stopped");
    const refused = (count: number) => ["1", "2", "3"].slice(0, count).map((id) => did("rebuild", "refused", id));
    expect(last(moved, { ...left, actions: [...refused(1), first] }).state).toBe("acting");
    expect(last(moved, { ...left, actions: [...refused(3), first] }).state).toBe("stopped");
    expect(last(moved, left).state).toBe("needs-person");
    expect(last(moved, { ...left, actions: [did("rebuild", "failed")] }).state).toBe("acting");
    expect(last(twoWiped, { actions: [did("rebuild", "failed")] }).state).toBe("stopped");
  });

  test("is finished by a keeper without a memory, if each folder has files of the first try", () => {
    const file = { plan: "0000aaaa", state: "ready", path: "/db/ready/db", sizeBytes: 1, modifiedMs: 0 } as const;
    const withFiles = (facts: MemberFacts): MemberFacts =>
      facts.reachable ? { ...facts, databases: both({ ...facts.databases.nb!, aside: [file] }) } : facts;
    const moved = (state: State) => state.with("wiped", 1, 2, 3);
    const left = {
      hosts: { records: [record("moved")] },
      setAside: aside("old", { index: LAST, term: 7 }),
      actions: [did("rebuild", "begun")],
      history: undefined,
      volumes: {},
    };
    expect(last(moved, { ...left, member: withFiles })).toMatchObject({ state: "acting", key: "rebuild" });
    expect(last(moved, left).text).toContain("may not be mounted");
  });
});
