import { describe, expect, it } from "vitest";
import type { RecoveryPlan } from "../../src/index.ts";
import { initialState } from "../../src/plan/progress.ts";
import { recordOf, unfinishedRecords } from "../../src/plan/record.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import type { MemberFacts } from "../../src/survey/facts.ts";
import { addressOf, CLUSTER, hostsOf, NB, OTHER, observed, SB, State } from "../rehearse/states.ts";
import {
  site,
  NEXT,
  RUNNING,
  type More,
  surveyOf,
  plan,
  acts,
  actionsIn,
  remembers,
  spares,
  aside,
  record,
  withOldFile,
} from "./surveys.ts";

describe("after an interrupted rebuild", () => {
  const wiped = (state: State): State => state.with("wiped", 1, 2, 3);
  const sourceOf = (planned: RecoveryPlan) => actionsIn(planned).find((action) => action.kind === "fetch")?.from;

  it("any machine takes the files that were moved away, and not an older backup", () => {
    const setAside = [
      ...aside("ready", { cid: NEXT, index: 9e12, term: 1 }),
      ...aside("old", { index: 5_000_000_000, term: 7 }),
    ];
    for (const history of [undefined, remembers(CLUSTER), remembers(NEXT)]) {
      const planned = plan(
        surveyOf(wiped, { history, setAside, backups: spares({}), hosts: { records: [record("moved")] } }),
      );
      expect(sourceOf(planned)).toContain("/old/");
      expect(planned.supersedes).toEqual(["0000aaaa"]);
      for (const action of actionsIn(planned))
        if (action.kind === "create-cluster") expect(action.finished?.index).toBeGreaterThan(9e12);
    }
  });

  it("a file that could not be copied is not passed over without a flag", () => {
    const unread = [{ database: "nb", at: "m1", path: "/db/old/db", plan: "0000aaaa" }] as const;
    const survey = surveyOf(wiped, { unread, backups: spares({}), hosts: { records: [record("moved")] } });
    expect([plan(survey).steps, plan(survey).questions[0]?.flags]).toEqual([[], ["--accept", "newer-file"]]);
    expect(plan(survey, { accept: ["NEWER_FILE"] }).losses[0]).toContain("m1:/db/old/db");
  });

  it("a restore is finished with its own files, and not with the newer ones that it was to replace", () => {
    const setAside = [...aside("ready", { cid: NEXT, index: 9e12, term: 1 }), ...aside("old", { index: 6e9, term: 7 })];
    const hosts = { records: [record("moved", { kind: "restore" })] };
    const planned = plan(surveyOf(wiped, { setAside, hosts, member: withOldFile }));
    expect(sourceOf(planned)).toContain("/ready/");
    expect(planned.losses[0]).toMatch(/0000aaaa.*`ovnha recover --undo`/);
  });

  it("of two restores of one backup, the second counts, whichever cluster a machine remembers", () => {
    const again = record("done").successions.map((one) => ({
      ...one,
      from: [NEXT, CLUSTER],
      to: OTHER,
      index: 9.1e12,
    }));
    const records = [record("done", { plan: "0000bbbb", atMs: 1, successions: again }), record("done")];
    const more = { setAside: aside("old", { cid: NEXT, index: 9e12 + 5, term: 2 }), hosts: { records } };
    for (const known of [CLUSTER, NEXT, OTHER]) {
      const backups = spares({ cid: OTHER, index: 9.1e12 + 1 });
      expect(plan(surveyOf(wiped, { ...more, backups, history: remembers(known) })).actions[0]).toContain("restore");
    }
  });

  it("a plan for one database does not end it", () => {
    const records = [record("moved", { isPaused: true })];
    const observation = observed(new State(3, NB).with("dead", 1), wiped(new State(3, SB)));
    const partial = plan({ observation, hosts: { ...hostsOf(site, observation), databases: ["nb"], records } });
    const done = recordOf(partial, site, { ...initialState(partial), closed: "done" });
    expect(unfinishedRecords([...(done ? [done] : []), ...records])).toEqual(records);
    expect(done?.supersedes).toEqual(["0000aaaa"]);
  });

  it("an undo from another machine goes by the files, and starts no server without one", () => {
    const stale = record("moved", { ran: [1, 2].map((n) => addressOf(n)) });
    const member = (facts: MemberFacts): MemberFacts => {
      if (!facts.reachable || facts.name !== "m1" || facts.databases.nb === undefined) return facts;
      const old = { plan: stale.plan, state: "old", path: "/db/old/db", sizeBytes: 9, modifiedMs: 9 } as const;
      return { ...facts, databases: { ...facts.databases, nb: { ...facts.databases.nb, aside: [old] } } };
    };
    const survey = surveyOf((state) => state.cluster(NEXT, [1, 2, 3], 9e12), { member, hosts: { records: [stale] } });
    expect(planTakeBack(site, survey, stale, false).blockers.map(({ code }) => code)).toEqual(["STILL_ALIVE"]);
    const start = planTakeBack(site, survey, stale, true).steps.find(({ id }) => id === "start");
    expect(start?.title).toMatch(/^Start OVN_Northbound on m1 with the old/);
  });

  it("a prepared file counts as much as its source, whatever its own index is", () => {
    const more = {
      setAside: aside("ready", { cid: NEXT, index: 9e12, term: 1 }),
      hosts: { records: [record("moved")] },
    };
    expect(sourceOf(plan(surveyOf(wiped, { ...more, backups: spares({ index: 40 }) })))).toContain("/ready/");
    expect(plan(surveyOf(wiped, { ...more, backups: spares({ index: 5_000_000_001 }) })).actions[0]).toContain(
      "restore",
    );
  });

  it("a backup of the new cluster counts before any file of the old one", () => {
    const more = { history: remembers(CLUSTER), setAside: aside("old", { index: 5_000_000_000, term: 7 }) };
    const backups = spares({ cid: NEXT, index: 3 });
    expect(plan(surveyOf(wiped, { ...more, backups, hosts: { records: [record("done")] } })).actions[0]).toContain(
      "restore",
    );
  });

  it("ovn-northd and the controllers go on, also if the databases need nothing", () => {
    const records = [record("placed", { isPaused: true, isFrozen: true })];
    const northd = { m1: "paused", m2: "active", m3: "standby" } as const;
    expect(acts(plan(surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), { hosts: { records, northd } })))).toEqual([
      "thaw",
      "resume",
    ]);
  });
});

describe("after a colleague's rebuild", () => {
  const more: More = { history: remembers(CLUSTER), backups: spares({}), hosts: { records: [record("done")] } };
  const rebuilt = (state: State): State => state.cluster(NEXT, [1, 2, 3], 9e12);

  it("the new cluster is the site's own, also with a member down", () => {
    expect(plan(surveyOf(rebuilt, more)).isDone).toBe(true);
    expect(plan(surveyOf((state) => rebuilt(state).with("dead", 2), more)).actions).toEqual(["[nb, sb] start m2"]);
  });

  it("an ovn-northd that the plan has left paused is resumed", () => {
    const hosts = { ...more.hosts, northd: { ...RUNNING, m3: "paused" } } as const;
    expect(acts(plan(surveyOf(rebuilt, { ...more, hosts })))).toEqual(["resume"]);
  });

  it("after an undo, an ovn-northd that stays paused is reset first", () => {
    const hosts = { records: [record("undone")], northd: { ...RUNNING, m3: "paused" } } as const;
    expect(
      acts(
        plan(
          surveyOf((state) => state, { hosts }),
          { resetClients: true },
        ),
      ),
    ).toEqual(["reset", "resume"]);
  });

  it("a member that was away joins, unless its file has more than the new cluster was made from", () => {
    const back = (state: State): State => state.cluster(NEXT, [1, 2], 9e12).with("dead", 3);
    expect(plan(surveyOf(back, more)).actions).toContain("[nb, sb] replace m3");
    const successions = record("done").successions.map((one) => ({
      ...one,
      source: { name: "", clusterId: CLUSTER, index: 1 },
    }));
    const { questions } = plan(surveyOf(back, { ...more, hosts: { records: [record("done", { successions })] } }));
    expect(questions.map(({ code }) => code)).toEqual(["SECOND_CLUSTER"]);
    expect(questions[0]?.remedy).toContain(`ovnha recover --keep ${CLUSTER.slice(0, 8)}`);
  });

  it("two members that were away join, unless a later leader has written other entries than the source has", () => {
    const back = (state: State): State => state.cluster(NEXT, [1], 9e12).with("dead", 2, 3);
    const after = (term: number | undefined): RecoveryPlan => {
      const successions = record("done").successions.map((one) => ({
        ...one,
        source: { name: "", clusterId: CLUSTER, index: 5_000_000_000, term },
      }));
      return plan(surveyOf(back, { ...more, hosts: { records: [record("done", { successions })] } }));
    };
    expect([after(1_000).actions.at(-1), after(1_000).questions]).toEqual(["[nb, sb] replace m2, m3", []]);
    // A record of an earlier release has no term.
    expect(after(undefined).steps).toEqual([]);
    expect([after(0).steps, after(0).questions[0]?.remedy]).toEqual([
      [],
      expect.stringMatching(/^to keep cluster \w+, in service on m1/),
    ]);
  });

  it("no flag is offered that puts a backup in its place, even if the members remember nothing", () => {
    const { steps, questions } = plan(surveyOf(rebuilt, { ...more, hosts: {} }));
    expect([steps, questions.flatMap(({ flags = [] }) => flags)]).toEqual([[], []]);
  });
});
