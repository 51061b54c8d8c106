/** Decisions that need the whole site: both databases, ovn-northd, files that no server uses, and what the members remember. */
import { EMPTY_DATABASE, type History } from "@ovnha/cluster/core";
import { describe, expect, it } from "vitest";
import { planRecovery, type RecoveryPlan } from "../../src/index.ts";
import { initialState } from "../../src/plan/progress.ts";
import { type PlanRecord, recordOf, unfinishedRecords } from "../../src/plan/record.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import type { RecoveryOptions } from "../../src/planners/recover/plan.ts";
import { rehearseInSurvey } from "../../src/site.ts";
import type { MemberFacts, NorthdState, RestoreFacts, SourceFacts } from "../../src/survey/facts.ts";
import type { ClusterFacts, Survey } from "../../src/survey/survey.ts";
import { addressOf, CLUSTER, hostsOf, idOf, NB, OTHER, observed, SB, State, siteOf } from "../rehearse/states.ts";
import { SOURCE } from "../support/scene.ts";

const site = siteOf(3);
const NEXT = idOf(400);
const DAY_MS = 86_400_000;
const RUNNING = { m1: "standby", m2: "active", m3: "standby" } as const;

type More = Partial<Omit<Survey, "hosts">> & {
  hosts?: Partial<RestoreFacts>;
  member?: (facts: MemberFacts) => MemberFacts;
};

function surveyOf(change: (state: State) => State, { hosts, member = (facts) => facts, ...more }: More = {}): Survey {
  const observation = observed(change(new State(3, NB)), change(new State(3, SB)));
  const found = hostsOf(site, observation);
  return { observation, hosts: { ...found, members: found.members.map(member), northd: RUNNING, ...hosts }, ...more };
}

const plan = (survey: Survey, options?: RecoveryOptions): RecoveryPlan => planRecovery(site, survey, options);
const acts = ({ steps }: RecoveryPlan): string[] => steps.filter(({ acts }) => acts).map(({ id }) => id);
const actionsIn = ({ steps }: RecoveryPlan) => steps.flatMap((step) => step.do);
const remembers = (clusterId: string): History => ({
  version: 1,
  databases: Object.fromEntries([NB, SB].map((database) => [database, { ...EMPTY_DATABASE, clusterId }])),
});
const both = <T>(value: T) => ({ nb: value, sb: value });

async function harmOf(planned: RecoveryPlan, survey: Survey): Promise<string> {
  const { blockers, rehearsal } = await rehearseInSurvey(planned, site, survey, {
    budgetMs: Infinity,
    variationsMax: 12,
  });
  return blockers[0]?.text ?? `none in ${rehearsal?.variations}`;
}

/** The real cluster has 900 rows. The other one was born empty a moment ago, and clients have written some rows to it. */
function rivals(rows = 2, facts: Partial<ClusterFacts> = {}): Pick<Survey, "rows" | "clusters"> {
  const other: ClusterFacts = {
    totalRows: rows,
    bornMs: 0,
    began: "empty",
    lastWriteMs: 0,
    written: ["Address_Set stray"],
    ...facts,
  };
  const real: ClusterFacts = { totalRows: 900, bornMs: undefined, began: "unknown", lastWriteMs: 0, written: [] };
  return { rows: both({ [CLUSTER]: 900, [OTHER]: rows }), clusters: both({ [CLUSTER]: real, [OTHER]: other }) };
}

function spares(more: Partial<SourceFacts>): SourceFacts[] {
  return (["nb", "sb"] as const).map((database) => {
    const databaseName = database === "nb" ? NB : SB;
    const addresses = [1, 2, 3].map((n) => addressOf(n, databaseName));
    return { ...SOURCE, database, databaseName, path: `/backup/${database}.db`, cid: CLUSTER, addresses, ...more };
  });
}

const aside = (folder: string, more: Partial<SourceFacts>): SourceFacts[] =>
  spares({
    at: "m1",
    path: `/db/ovnha-restore-0000aaaa/${folder}/db`,
    kind: "clustered file",
    sha256: undefined,
    ...more,
  });

function record(stage: PlanRecord["stage"], more: Partial<PlanRecord> = {}): PlanRecord {
  const source = { name: "m1:db", clusterId: CLUSTER, index: 5_000_000_000 };
  const successions = (["nb", "sb"] as const).map((database) => ({
    database,
    from: [CLUSTER],
    to: NEXT,
    index: 9e12,
    source,
  }));
  const flags = { isPaused: false, isFrozen: false };
  return {
    version: 1,
    plan: "0000aaaa",
    kind: "recovery",
    atMs: 0,
    stage,
    successions,
    ran: [],
    supersedes: [],
    ...flags,
    ...more,
  };
}

describe("a cluster that was born from wiped disks", () => {
  it.each<[string, number[], string | undefined]>([
    ["one member", [1], undefined],
    ["two members", [1, 2], undefined],
    ["two members, whose id this machine has learned", [1, 2], OTHER],
    ["all members", [1, 2, 3], CLUSTER],
    ["all members, whose id this machine has learned", [1, 2, 3], OTHER],
  ])("on %s is given up without a flag, with ovn-northd paused", async (_what, members, known) => {
    const history = known === undefined ? undefined : remembers(known);
    const backups = members.length === 3 ? spares({}) : [];
    const survey = surveyOf((state) => state.cluster(OTHER, members), { ...rivals(), history, backups });
    const planned = plan(survey);
    expect([planned.blockers, planned.questions]).toEqual([[], []]);
    expect(planned.clusterIds).toEqual({ [NB]: CLUSTER, [SB]: CLUSTER });
    expect(acts(planned).slice(0, 2)).toEqual(["pause", "stop-accidental"]);
    if (members.length > 1) expect(acts(planned).slice(-2)).toEqual(["start", "resume"]);
    expect(planned.losses[0]).toContain("Address_Set stray");
    expect(planned.comparison).toHaveLength(5);
    expect(await harmOf(planned, survey)).toBe("none in 12");
  });

  it.each<[string, More]>([
    ["it has many rows", rivals(400)],
    ["it was made from a file", rivals(2, { began: "with rows" })],
    ["it has been the only one for weeks", rivals(2, { bornMs: -20 * DAY_MS })],
    ["an operator has confirmed it", { ...rivals(), accepted: [OTHER] }],
  ])("is left to a person if %s, and so is Southbound", (_why, more) => {
    const planned = plan(surveyOf((state) => state.cluster(OTHER, [1, 2]), more));
    expect(planned.steps).toEqual([]);
    expect(planned.questions.map(({ text }) => text.slice(0, 4))).toEqual(["[nb]", "[sb]"]);
    expect(planned.questions[0]?.flags).toEqual(["--accept", "second-cluster"]);
  });

  it("keeps Southbound as it is while Northbound is open, also if only Southbound is asked for", () => {
    const observation = observed(new State(3, NB).cluster(OTHER, [1]), new State(3, SB).with("wiped", 1, 2));
    const hosts = { ...hostsOf(site, observation), northd: RUNNING };
    expect(plan({ observation, hosts, ...rivals(400) }).steps).toEqual([]);
    const alone = plan({ observation, hosts: { ...hosts, databases: ["sb"] }, ...rivals() });
    expect([alone.steps, alone.questions[0]?.remedy]).toEqual([[], "leave out --db"]);
  });

  it("is not replaced by the old backup of an earlier installation, or because a clock is far behind", () => {
    const all = (state: State): State => state.cluster(OTHER, [1, 2, 3]);
    expect(plan(surveyOf(all, { ...rivals(), backups: spares({ takenMs: -DAY_MS }) })).rebuilt).toEqual([NB, SB]);
    expect(plan(surveyOf(all, { ...rivals(), backups: spares({ takenMs: -400 * DAY_MS }) })).rebuilt).toEqual([]);
    const backups = spares({ takenMs: 400 * DAY_MS });
    expect(plan(surveyOf(all, { ...rivals(2, { bornMs: 400 * DAY_MS }), backups })).rebuilt).toEqual([]);
  });

  it("may have grown since an interrupted plan has begun to give it up, but not for days", () => {
    const successions = record("stopped").successions.map((one) => ({ ...one, from: [CLUSTER, OTHER] }));
    const after = (atMs: number): RecoveryPlan => {
      const hosts = { records: [record("stopped", { successions, atMs, isPaused: true })] };
      return plan(surveyOf((state) => state.cluster(OTHER, [1, 2]), { ...rivals(800), hosts }));
    };
    expect([after(0).rebuilt, after(-2 * DAY_MS).rebuilt]).toEqual([[NB, SB], []]);
  });

  it("pauses an ovn-northd whose state is not known", () => {
    const hosts = { northd: { ...RUNNING, m1: "unknown" } } as const;
    expect(plan(surveyOf((state) => state.cluster(OTHER, [1]), { ...rivals(), hosts })).steps[0]?.title).toBe(
      "Pause ovn-northd on m1, m2, m3",
    );
  });

  it("keeps stopped controllers stopped while a person has to decide", () => {
    const hosts = { records: [record("stopped", { successions: [], isFrozen: true })] };
    expect(plan(surveyOf((state) => state.cluster(OTHER, [1, 2]), { ...rivals(400), hosts })).steps).toEqual([]);
  });

  it("is not replaced by a backup of another site", () => {
    const backups = spares({ addresses: [addressOf(7)] });
    expect(plan(surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), { ...rivals(), backups })).rebuilt).toEqual([]);
  });
});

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
    expect(plan(survey, { accept: ["NEWER_FILE"] }).losses[0]).toContain("any newer writes in m1:/db/old/db");
  });

  it("a restore is finished with its own files, and not with the newer ones that it was to replace", () => {
    const setAside = [...aside("ready", { cid: NEXT, index: 9e12, term: 1 }), ...aside("old", { index: 6e9, term: 7 })];
    const planned = plan(surveyOf(wiped, { setAside, hosts: { records: [record("moved", { kind: "restore" })] } }));
    expect(sourceOf(planned)).toContain("/ready/");
    expect(planned.losses[0]).toContain("the interrupted restore 0000aaaa");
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
    expect(start?.title).toMatch(/^Start OVN_Northbound on m1 again/);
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
      "resume",
      "thaw",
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

  it("a member that was away joins, unless its file has more than the new cluster was made from", () => {
    const back = (state: State): State => state.cluster(NEXT, [1, 2], 9e12).with("dead", 3);
    expect(plan(surveyOf(back, more)).actions).toContain("[nb, sb] replace m3");
    const successions = record("done").successions.map((one) => ({
      ...one,
      source: { name: "", clusterId: CLUSTER, index: 1 },
    }));
    const { questions } = plan(surveyOf(back, { ...more, hosts: { records: [record("done", { successions })] } }));
    expect(questions.map(({ code }) => code)).toEqual(["SECOND_CLUSTER"]);
    expect(questions[0]?.remedy).toContain("ovnha restore FILE");
  });

  it("no flag is offered that puts a backup in its place, even if the members remember nothing", () => {
    const { steps, questions } = plan(surveyOf(rebuilt, { ...more, hosts: {} }));
    expect([steps, questions.flatMap(({ flags = [] }) => flags)]).toEqual([[], []]);
  });
});

describe("ovn-northd", () => {
  const all = (state: NorthdState) => ({ northd: { m1: state, m2: state, m3: state } });

  it.each<[NorthdState, string[]]>([
    ["stopped", ["start-northd"]],
    ["paused", ["resume"]],
    ["cut off", ["reset"]],
    ["silent", []],
    ["standby", []],
  ])("is %s on all members", (state, expected) => {
    const planned = plan(
      surveyOf((healthy) => healthy, { hosts: all(state), hadNorthd: true }),
      { resetClients: true },
    );
    expect([acts(planned), planned.isDone]).toEqual([expected, expected.length === 0]);
  });

  it("is not started for databases that it has never served, and is started with the servers of a host", () => {
    expect(plan(surveyOf((healthy) => healthy, { hosts: all("stopped"), hadNorthd: false })).isDone).toBe(true);
    const planned = plan(
      surveyOf((state) => state.with("dead", 3), { hosts: { northd: { ...RUNNING, m3: "stopped" } } }),
    );
    expect(planned.actions).toEqual(["[nb, sb] start m3", "start ovn-northd on m3"]);
  });

  it("is not reset while a member that may have another cluster cannot be seen", () => {
    const planned = plan(
      surveyOf((state) => state.with("unreachable", 3), { hosts: all("cut off") }),
      { resetClients: true },
    );
    expect(acts(planned)).toEqual([]);
  });
});

describe("the machines", () => {
  const has = (addresses: Record<string, string>) => (facts: MemberFacts) =>
    facts.reachable ? { ...facts, ipAddresses: [addresses[facts.name] ?? `10.0.0.${facts.name[1]}`] } : facts;
  const movedSite = (names: string[]) => ({
    ...site,
    members: site.members.map((member) =>
      names.includes(member.name)
        ? { ...member, addresses: { nb: `tcp:10.1.0.${member.name[1]}:6643`, sb: `tcp:10.1.0.${member.name[1]}:6644` } }
        : member,
    ),
  });
  const addressesIn = (planned: RecoveryPlan) =>
    actionsIn(planned).flatMap((action) => ("address" in action ? action.address : []));

  it("a member joins at its new address, but only if its host has that one", () => {
    const moved = planRecovery(
      movedSite(["m3"]),
      surveyOf((state) => state, { member: has({ m3: "10.1.0.3" }) }),
    );
    expect(addressesIn(moved)).toEqual(["tcp:10.1.0.3:6643", "tcp:10.1.0.3:6644"]);
    expect(
      planRecovery(
        movedSite(["m3"]),
        surveyOf((state) => state, { member: has({}) }),
      ).steps,
    ).toEqual([]);
  });

  it("the cluster is rebuilt if all addresses have changed", () => {
    const member = has({ m1: "10.1.0.1", m2: "10.1.0.2", m3: "10.1.0.3" });
    const planned = planRecovery(
      movedSite(["m1", "m2", "m3"]),
      surveyOf((state) => state.with("isolated", 1, 2, 3), { member }),
    );
    expect(addressesIn(planned).filter((address) => address.startsWith("tcp:10.1."))).toHaveLength(6);
  });

  it("no rebuild begins if two members are one machine", () => {
    const member = (facts: MemberFacts): MemberFacts => {
      if (!facts.reachable || facts.name === "m1") return facts;
      const { nb, sb } = facts.databases;
      return nb && sb
        ? { ...facts, databases: { nb: { ...nb, place: "one nb" }, sb: { ...sb, place: "one sb" } } }
        : facts;
    };
    const { steps, questions } = plan(surveyOf((state) => state.with("wiped", 2, 3), { member }));
    expect([steps, questions.map(({ text }) => text)]).toEqual([
      [],
      [expect.stringMatching(/^\[nb, sb\] m2, m3: .* same machine/)],
    ]);
  });
});
