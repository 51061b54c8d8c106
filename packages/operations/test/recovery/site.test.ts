import { EMPTY_DATABASE } from "@ovnha/cluster/internal/core";
import { describe, expect, it } from "vitest";
import { planRecovery, type RecoveryPlan } from "../../src/index.ts";
import { initialState } from "../../src/plan/progress.ts";
import { recordOf } from "../../src/plan/record.ts";
import type { MemberFacts, NorthdState } from "../../src/survey/facts.ts";
import type { ClusterBackups } from "../../src/survey/survey.ts";
import { addressOf, CLUSTER, hostsOf, NB, OTHER, observed, SB, State } from "../rehearse/states.ts";
import {
  site,
  both,
  DAY_MS,
  NEXT,
  RUNNING,
  type More,
  surveyOf,
  plan,
  acts,
  actionsIn,
  remembers,
  harmOf,
  rivals,
  spares,
  record,
} from "./surveys.ts";

describe("a cluster that was born from wiped disks", () => {
  it.each<[string, number[], string | undefined]>([
    ["one member", [1], undefined],
    ["two members", [1, 2], undefined],
    ["two members, whose id this machine has learned", [1, 2], OTHER],
    ["all members", [1, 2, 3], CLUSTER],
    ["all members, whose id this machine has learned", [1, 2, 3], OTHER],
  ])("on %s is given up without a flag, and without a pause of ovn-northd", async (_what, members, known) => {
    const history = known === undefined ? undefined : remembers(known);
    const backups = members.length === 3 ? spares({}) : [];
    const survey = surveyOf((state) => state.cluster(OTHER, members), { ...rivals(), history, backups });
    const planned = plan(survey);
    expect([planned.blockers, planned.questions]).toEqual([[], []]);
    expect(planned.clusterIds).toEqual({ [NB]: CLUSTER, [SB]: CLUSTER });
    expect(acts(planned)[0]).toBe(members.length === 1 ? "stop-northbound" : "stop-accidental");
    expect(acts(planned)).not.toContain("pause");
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
    expect(planned.choice?.answers.map(({ keep }) => keep[0])).toEqual([CLUSTER, OTHER].map((id) => id.slice(0, 8)));
  });

  it("has the same number of rows in the table, the question and the losses", () => {
    const survey = surveyOf(
      (state) => state.cluster(OTHER, [1, 2]),
      rivals(9, { totalRows: 1_572, began: "with rows" }),
    );
    const { comparison = [], losses } = plan(survey, { accept: ["SECOND_CLUSTER"] });
    const lastOf = (lines: readonly string[], key: string) => lines.findLast((line) => line.startsWith(`[${key}]`));
    const north = [lastOf(comparison, "nb"), plan(survey).questions[0]?.text, lastOf(losses, "nb")];
    expect(north).toEqual(Array(3).fill(expect.stringContaining(" 9 ")));
    // Clients store few of Southbound's rows, so all of them count.
    const south = [lastOf(comparison, "sb"), lastOf(losses, "sb")];
    expect(south).toEqual(Array(2).fill(expect.stringContaining(" 1572 ")));
  });

  it.each([CLUSTER, OTHER, undefined])("does not replace a young site that it has outgrown (known: %s)", (known) => {
    const young = { totalRows: 40, bornMs: -60_000, began: "empty", lastWriteMs: 0, written: [] } as const;
    const rows = { [CLUSTER]: 40, [OTHER]: 900 };
    const clusters = { [CLUSTER]: young, [OTHER]: { ...young, totalRows: 900, bornMs: 0 } };
    // m3 had joined the accident, until its disk was mounted.
    const mounted = (state: State) => state.cluster(OTHER, [1, 2, 3]).set(3, new State(3, state.database).members[2]!);
    const more = { rows: { nb: rows, sb: rows }, clusters: { nb: clusters, sb: clusters } };
    const planned = plan(surveyOf(mounted, { ...more, history: known === undefined ? undefined : remembers(known) }));
    expect([planned.accidental, planned.losses]).toEqual([undefined, []]);
    expect(planned.questions[0]?.code).toBe("SECOND_CLUSTER");
  });

  it("is recognized on a site without recent writes, if this machine has seen the original working", () => {
    const { rows, clusters } = rivals();
    const quiet = both({ ...clusters?.nb, [CLUSTER]: { ...clusters!.nb![CLUSTER]!, lastWriteMs: -40 * DAY_MS } });
    // m3 had joined the new cluster, until its disk was mounted.
    const mounted = (state: State) => state.cluster(OTHER, [1, 2, 3]).set(3, new State(3, state.database).members[2]!);
    const known = { ...EMPTY_DATABASE, clusterId: CLUSTER, content: { cells: 9_000, atMs: -60_000 } };
    const history = { version: 1, databases: { [NB]: known, [SB]: known } } as const;
    expect(plan(surveyOf(mounted, { rows, clusters: quiet, history })).rebuilt).toEqual([NB, SB]);
    expect(plan(surveyOf(mounted, { rows, clusters: quiet })).questions[0]?.code).toBe("SECOND_CLUSTER");
  });

  it("is recognized after the original's first backup, if the original's file does not show its age", () => {
    const copied = { clusterId: CLUSTER, path: "/b/emergency.db", firstMs: 10_000, lastMs: 10_000 } as ClusterBackups;
    const mounted = (state: State) => state.cluster(OTHER, [1, 2, 3]).set(3, new State(3, state.database).members[2]!);
    const survey = surveyOf(mounted, { ...rivals(), clusterBackups: both([copied]), history: remembers(CLUSTER) });
    expect(plan(survey)).toMatchObject({ rebuilt: [NB, SB], clusterIds: { [NB]: CLUSTER } });
  });

  it("is not assumed where the other cluster was backed up after its birth", () => {
    const all = (takenMs: number) =>
      plan(surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), { ...rivals(), backups: spares({ takenMs }) }));
    expect(all(-60_000).accidental).toContain(OTHER);
    expect([all(60_000).accidental, all(60_000).steps]).toEqual([undefined, []]);
  });

  it("keeps Southbound as it is while Northbound is open, also if only Southbound is asked for", () => {
    const observation = observed(new State(3, NB).cluster(OTHER, [1]), new State(3, SB).with("wiped", 1, 2));
    const hosts = { ...hostsOf(site, observation), northd: RUNNING };
    expect(plan({ observation, hosts, ...rivals(400) }).steps).toEqual([]);
    const alone = plan({ observation, hosts: { ...hosts, databases: ["sb"] }, ...rivals() });
    expect([alone.steps, alone.questions[0]?.remedy]).toEqual([[], expect.stringContaining("without --db")]);
  });

  it.each([
    { where: "beside a working original", wiped: [1], isRefused: true },
    { where: "beside an original without a quorum", wiped: [1, 2], isRefused: false },
    { where: "nowhere", wiped: [], isRefused: false },
  ])("with --db nb and a second Southbound $where, refused: $isRefused", ({ wiped, isRefused }) => {
    const observation = observed(new State(3, NB).cluster(OTHER, [1]), new State(3, SB).cluster(OTHER, wiped));
    const hosts = { ...hostsOf(site, observation), northd: RUNNING, databases: ["nb"] as const };
    const { steps, blockers } = plan({ observation, hosts, ...rivals() });
    expect(steps.length === 0).toBe(isRefused);
    expect(blockers.map(({ remedy }) => remedy)).toEqual(isRefused ? ["run the command without --db"] : []);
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

  it("stays given up after a plan that was undone early, but not once an operator has put its files back", () => {
    const planned = plan(surveyOf((state) => state.cluster(OTHER, [1, 2]), rivals()));
    const after = (last: string, more: More = {}): readonly string[] => {
      const begun = planned.steps.slice(0, planned.steps.findIndex(({ id }) => id === last) + 1);
      const initial = initialState(planned);
      const steps = new Map([...initial.steps, ...begun.map(({ id }) => [id, "undone"] as const)]);
      const undone = recordOf(planned, site, { ...initial, steps, undoing: true, closed: "undone" });
      const hosts = { records: undone && [undone] };
      return plan(surveyOf((state) => state.cluster(OTHER, [1, 2]), { ...rivals(800), hosts, ...more })).rebuilt;
    };
    expect([after("stop"), after("move"), after("stop", { accepted: [OTHER] })]).toEqual([[NB, SB], [], []]);
  });

  it("needs its flag again if a plan that had it was broken off before any change", () => {
    const survey = surveyOf((state) => state.cluster(OTHER, [1, 2]), rivals(400));
    const planned = plan(survey, { accept: ["SECOND_CLUSTER"] });
    const prepared = recordOf(planned, site, initialState(planned));
    const again = plan({ ...survey, hosts: { ...survey.hosts, records: prepared && [prepared] } });
    expect([planned.rebuilt, again.rebuilt]).toEqual([[NB, SB], []]);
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

  it.each<[number, NorthdState, string[]]>([
    [1e6, "stopped", ["start-northd m1,m2,m3", "prove.northd "]],
    [80e6, "stopped", ["start-northd m1,m2", "prove.northd ", "start-standby m3"]],
    [80e6, "cut off", ["start-northd m2", "prove.northd ", "start-standby m3"]],
  ])("is started after a rebuild of %i bytes, while it is %s on m1", async (contentBytes, m1, expected) => {
    const hosts = { northd: { ...all("stopped").northd, m1 } };
    const more = { hosts, backups: spares({ contentBytes }), history: remembers(CLUSTER) };
    const survey = surveyOf((state) => state.with("wiped", 1, 2, 3), more);
    const planned = plan(survey);
    const steps = planned.steps.filter(({ id }) => /northd|standby/.test(id));
    expect(steps.map(({ id, effects = [] }) => `${id} ${effects.map(({ member }) => member)}`)).toEqual(expected);
    expect(await harmOf(planned, survey)).toBe("none in 12");
  });

  it.each([
    ["placed", ["start-northd"]],
    ["done", []],
  ] as const)("is started beside an active instance only if a rebuild was interrupted: %s", (stage, expected) => {
    const hosts = { northd: { ...RUNNING, m3: "stopped" as const }, records: [record(stage)] };
    expect(acts(plan(surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), { hosts })))).toEqual(expected);
  });

  it("is reset without the other clients unless the examination has seen a refusal", () => {
    const clients = ["ovn-northd", "agents"].map((who) => ({
      who,
      command: ["reset"] as const,
      note: "",
      at: "here" as const,
    }));
    const resetIn = (...codes: string[]) => {
      const notices = codes.map((code) => ({ code })) as unknown as More["notices"];
      const survey = surveyOf((healthy) => healthy, { hosts: all("cut off"), hadNorthd: true, notices });
      const planned = planRecovery({ ...site, profile: { ...site.profile, clients } }, survey, { resetClients: true });
      return actionsIn(planned).flatMap((action) => (action.kind === "reset" ? action.who : []));
    };
    expect([resetIn(), resetIn("northd-stale")]).toEqual([["ovn-northd"], ["ovn-northd", "agents"]]);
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

  it("a running member at a new address may catch up while the others start, and is stopped once they can spare it", () => {
    const survey = surveyOf((state) => state.with("dead", 1, 2), { member: has({ m3: "10.1.0.3" }) });
    const stop = planRecovery(movedSite(["m3"]), survey).steps.find(({ id }) => id === "stop.m3");
    const conditions = stop?.before.flatMap((check) => (check.kind === "observed" ? check.condition : []));
    expect(conditions?.filter(({ type }) => type !== "same-cluster")).toEqual(
      [NB, SB].map((database) => ({ type: "spare", database, member: "m3" })),
    );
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
