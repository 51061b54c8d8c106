/** When the keeper rebuilds, and above all when it does not. */
import { describe, expect, test } from "vitest";
import { rebuiltCluster } from "../../src/keeper/observed-clusters.ts";
import { learnVolumes } from "../../src/keeper/volumes.ts";
import type { MemberFacts } from "../../src/survey/facts.ts";
import { aside, both, plan, record, remembers, rivals, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, idOf, NB, OTHER, type State } from "../rehearse/states.ts";
import {
  type Case,
  DISK,
  decisions,
  did,
  founding,
  healthy,
  idsOf,
  LAST,
  last,
  PAUSED,
  onDisks,
  seen,
  stepsOf,
  twoWiped,
  VOLUMES,
} from "./rounds.ts";

describe("a disk that may not be mounted", () => {
  const ROOT = { ...DISK, isRoot: true };
  const wiped = (state: State) => state.with("wiped", 1);

  test("keeps its id, also with a keeper that has never seen it", () => {
    expect(last(wiped)).toMatchObject({ state: "acting", key: "rejoin m1" });
    expect(last(wiped, { volumes: {} })).toMatchObject({ state: "acting", key: "rejoin m1" });
    expect(last(wiped, { m1: ROOT }).text).toContain("file system than before");
    expect(last(wiped, { m1: ROOT, volumes: {} }).text).toContain("than on the other members");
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

describe("while a host is dead", () => {
  const oneStopped = (state: State) => state.with("dead", 2).with("unreachable", 3);

  test("an intact server is started at the announced time", () => {
    const [first, , , fourth] = decisions(oneStopped);
    expect(first).toMatchObject({ state: "waiting", dueMs: healthy.observation.endedMs + 60_000 });
    expect(fourth).toMatchObject({ state: "acting", key: "start m2" });
  });

  test("no server is started if only that host can have the last commit", () => {
    const saved = last(oneStopped, { history: seen(LAST + 1) });
    expect(saved).toMatchObject({ state: "needs-person", code: "members-visible" });
    expect(JSON.stringify(saved)).toContain("a start would overwrite the newer writes on m3");
    const polled = { observed: { [CLUSTER]: rebuiltCluster(LAST + 1, 0) } };
    expect(last(oneStopped, polled).code).toBe("voters-have-last-commit");
  });

  test("the cluster that the keeper has recorded is not stopped for a larger file of another one", () => {
    const fault = (state: State) => state.cluster(OTHER, [1, 3]).with("dead", 2).with("unreachable", 3);
    const decision = last(fault, { ...rivals(), history: remembers(OTHER) });
    expect(decision).toMatchObject({ state: "needs-person", code: "known-cluster-kept" });
  });

  test("the keeper ends its own pause of ovn-northd", () => {
    const paused = {
      hosts: { ...PAUSED.hosts, northboundProbes: { m3: "nothing" } },
      actions: [did("contain m1")],
    } as const;
    expect(last((state) => state.with("unreachable", 3), paused)).toMatchObject({ state: "acting", action: "resume" });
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
    ["the survivor is stale", twoWiped, { history: seen(LAST + 1) }, `saw entry ${LAST + 1} committed`],
    ["the survivor's entries are of an older term", twoWiped, { history: seen(LAST, 8) }, "term 8 or later"],
    ["the log was cut before", twoWiped, { history: seen(LAST, 7, { cutTo: 1 }) }, "lost committed"],
    ["the keeper has no memory", twoWiped, { history: undefined }, `never seen the ${NB} cluster`],
    ["it has never seen the disks", twoWiped, { volumes: {} }, "never seen the database file on m1"],
    ["a folder is on the root now", twoWiped, { m1: { ...DISK, isRoot: true } }, "disk is mounted"],
    ["a folder's disk has another size", twoWiped, { m1: { ...DISK, sizeBytes: 2e9 } }, "disk is mounted"],
    ["a backup is ahead", twoWiped, { backups: spares({ index: LAST + 1 }) }, "only in a backup"],
    ["only a backup is left", (state) => state.with("wiped", 1, 2, 3), { backups: spares({}) }, "only in a backup"],
    [
      "a later backup has another id",
      twoWiped,
      { backups: spares({ cid: idOf(7), takenMs: 9 }) },
      "different cluster ID",
    ],
    ["a file is damaged", (state) => state.with("wiped", 1).with("damaged", 2), {}, "m2 is corrupt"],
    ["the plan needs --accept", founding, rivals(600), "cannot be merged"],
    ["an operator's plan is open", twoWiped, { hosts: { records: [record("stopped")] } }, "will not take over"],
  ])("is refused if %s", (_about, fault, given, reason) => {
    expect(last(fault, given)).toMatchObject({ state: "needs-person", text: expect.stringContaining(reason) });
  });

  test("compares the source with the commits that only the client ports or a rebuild have shown", () => {
    const databases = Object.entries(seen().databases).map(([name, known]) => [
      name,
      { ...known, committed: undefined },
    ]);
    const history = { ...seen(), databases: Object.fromEntries(databases) };
    const at = (index: number) => ({ observed: { [CLUSTER]: rebuiltCluster(index, 0) } });
    expect(last(twoWiped, at(LAST + 1)).code).toBe("source-has-last-commit");
    expect(last(twoWiped, { history }).code).toBe("source-has-last-commit");
    expect(last(twoWiped, { history, ...at(LAST) }).state).toBe("acting");
  });

  test("names ovnha restore if no member has a file", () => {
    const allWiped = (state: State) => state.with("wiped", 1, 2, 3);
    expect(last(allWiped, { backups: spares({}) }).nextCommand).toBe("restore");
    expect(last(allWiped, { may: [] }).nextCommand).toBe("restore");
    expect(last(twoWiped, { may: [] }).nextCommand).toBe("recover");
  });

  test("is not prevented by attempts that changed nothing", () => {
    const actions = [1, 2, 3, 4, 5, 6].flatMap(() => [did("contain m1", "failed"), did("rejoin m1", "refused")]);
    expect(last(twoWiped, { actions }).state).toBe("acting");
  });

  test("repairs each new wipe within the daily limit, but waits for a day after a failure", () => {
    expect(last(twoWiped, { actions: [did("rebuild")] }).state).toBe("acting");
    expect(last(twoWiped, { actions: [did("rebuild")], limits: { actionsPerDay: 1 } }).code).toBe("daily-limit");
    expect(last(twoWiped, { actions: [did("rebuild", "failed")] }).code).toBe("already-tried");
    expect(last(twoWiped, { actions: [{ ...did("rebuild", "failed"), ageMs: 86_400_001 }] }).state).toBe("acting");
  });

  test("finishes its own interrupted plan from the file that was moved, once", () => {
    const moved = (state: State) => state.with("wiped", 1, 2, 3);
    const left = { hosts: { records: [record("moved")] }, setAside: aside("old", { index: LAST, term: 7 }) };
    const first = did("rebuild", "begun");
    expect(last(moved, { ...left, actions: [first] })).toMatchObject({ state: "acting", key: "rebuild" });
    expect(last(moved, { ...left, actions: [first, did("rebuild", "begun", "0000bbbb")] }).state).toBe("stopped");
    const refused = (ageMs: number) => ["1", "2", "3"].map((id) => ({ ...did("rebuild", "refused", id), ageMs }));
    expect(last(moved, { ...left, actions: [...refused(1), first] }).code).toBe("keeps-failing");
    expect(last(moved, { ...left, actions: [...refused(60_000), first] }).state).toBe("acting");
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
    expect(last(moved, left).text).toContain("disk is mounted");
  });
});
