/** The replacement of one member. */
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { planReplace, type RestorePlan } from "../../src/index.ts";
import type { ReplaceOptions } from "../../src/planners/restore/options.ts";
import type { RestoreFacts } from "../../src/survey/facts.ts";
import { CLUSTER, hostsOf, idOf, NB, observed, outcomeOf, SB, State, siteOf } from "../rehearse/states.ts";

type Options = ReplaceOptions & {
  site?: Site;
  name?: string;
  databases?: DatabaseKey[];
  hosts?: (facts: RestoreFacts) => RestoreFacts;
};

function planned(
  states: State[],
  { site = siteOf(3), name = "m3", databases = ["nb"], hosts, ...options }: Options = {},
) {
  const seen = observed(...states);
  const facts = { ...hostsOf(site, seen), databases };
  return planReplace(site, seen, hosts?.(facts) ?? facts, name, options);
}

const codes = ({ blockers, warnings }: RestorePlan): string[] => [
  ...blockers.map(({ code }) => `refuse ${code}`),
  ...warnings.map(({ code }) => `warn ${code}`),
];
const dead = (database = NB) => new State(3, database).with("dead", 3);
const stepOf = ({ steps }: RestorePlan, phase: string) => steps.find((step) => step.phase === phase);
const readdressed = (addresses: Record<string, string>): Site => ({
  ...siteOf(3),
  members: siteOf(3).members.map((member) => ({
    ...member,
    addresses: { nb: addresses[member.name] ?? member.addresses.nb ?? "" },
  })),
});

test("removes the full id through the other members, and cannot be undone from there on", () => {
  const plan = planned([dead()]);
  expect(codes(plan)).toEqual(["warn POINT_OF_NO_RETURN"]);
  expect(plan.steps.map(({ id }) => id).join(" ")).toBe(
    "preflight join.m3 send.m3 stop.m3 remove.nb.a0031234 move.m3 place.m3 start.m3 verify.nb backup prove.nb",
  );
  expect(stepOf(plan, "remove")).toMatchObject({
    undo: { kind: "impossible" },
    do: ["m1", "m2"].map((at) => ({ at, command: expect.arrayContaining(["cluster/kick", idOf(3)]) })),
  });
});

test.each(["m1", "m3"])(
  "replaces the healthy member %s if that is accepted, once the others have all entries",
  async (name) => {
    expect(codes(planned([new State()], { name }))).toContain("refuse STILL_ALIVE");
    const plan = planned([new State()], { name, accept: ["STILL_ALIVE"] });
    expect(plan.blockers).toEqual([]);
    expect(stepOf(plan, "stop")?.before).toContainEqual({
      kind: "observed",
      condition: { type: "spare", database: NB, member: name },
    });
    expect(await outcomeOf(plan, siteOf(3), observed(new State()))).toBe("passed");
  },
);

test("is refused if two members are one machine, whatever is accepted", () => {
  const hosts = (facts: RestoreFacts): RestoreFacts => ({
    ...facts,
    members: facts.members.map((member) =>
      member.reachable && member.databases.nb
        ? { ...member, databases: { nb: { ...member.databases.nb, place: member.name === "m1" ? "one" : "two" } } }
        : member,
    ),
  });
  expect(codes(planned([new State()], { hosts, accept: ["STILL_ALIVE"] }))).toContain("refuse AMBIGUOUS");
});

test("never removes a server that works, if the addresses of two members are exchanged", () => {
  const site = readdressed({ m2: "tcp:10.0.0.3:6643", m3: "tcp:10.0.0.2:6643" });
  expect(codes(planned([dead()], { site }))).toContain("refuse ADDRESS");
});

test("at a new address, removes the id of the member's own file; without that file, the dead server must go first", () => {
  const site = readdressed({ m3: "tcp:10.0.0.33:6643" });
  const moved = planned([dead()], { site });
  expect(moved.blockers).toEqual([]);
  expect(moved.steps.flatMap((step) => step.do)).toContainEqual(
    expect.objectContaining({ kind: "join-cluster", address: "tcp:10.0.0.33:6643" }),
  );
  const wiped = planned([new State().with("wiped", 3)], { site });
  expect(codes(wiped)).toEqual(["refuse QUORUM_AFTER", "warn OWNER_UNKNOWN", "warn ADDRESS", "warn MEMBER_COUNT"]);
  expect(wiped.blockers[0]?.remedy).toContain("ovnha kick nb tcp:10.0.0.3:6643");
});

test.each<[string, State]>([
  ["no member leads", new State().with("dead", 1, 3)],
  ["too few would be left", new State().with("dead", 2)],
  ["the others are of two clusters", new State().with("bootstrap", 2).with("dead", 3)],
])("is refused if %s", (_what, state) => {
  expect(codes(planned([state], { accept: ["STILL_ALIVE"] }))).toContain("refuse NO_QUORUM");
});

test("stops a pod only if its other database keeps its quorum", () => {
  const south = new State(3, SB).with("dead", 2);
  expect(codes(planned([dead(), south], { site: siteOf(3, true) }))).toContain("refuse NO_QUORUM");
  expect(codes(planned([dead(), south]))).not.toContain("refuse NO_QUORUM");
  const plan = planned([dead(), new State(3, SB)], { site: siteOf(3, true) });
  expect(plan.blockers).toEqual([]);
  expect(stepOf(plan, "stop")?.before).toContainEqual({
    kind: "observed",
    condition: { type: "spare", database: SB, member: "m3" },
  });
});

test("names the other database if only that one is broken", () => {
  const { blockers } = planned([new State(), dead(SB)], { databases: ["nb", "sb"] });
  expect(blockers.find(({ code }) => code === "STILL_ALIVE")?.remedy).toContain("--db sb");
});

test("gives a pod both new files before it starts, and stops it once", () => {
  const plan = planned([dead(), dead(SB)], { site: siteOf(3, true), databases: ["nb", "sb"] });
  expect(plan.steps.map(({ id }) => id).filter((id) => /^(stop|place|start)/.test(id))).toEqual([
    "stop.m3",
    "place.m3",
    "start.m3",
  ]);
  expect(stepOf(plan, "stop")?.do).toHaveLength(2);
});

test("adds a member without waiting for the next one, and never takes its vote away by an undo", () => {
  const plan = planned([new State().cluster(CLUSTER, [1]).with("wiped", 2, 3)], { name: "m2", isNew: true });
  expect(plan.blockers).toEqual([]);
  expect(stepOf(plan, "start")?.undo.kind).toBe("impossible");
  expect(stepOf(plan, "verify")?.after).toMatchObject([{ servers: [{ member: "m1" }, { member: "m2" }] }]);
});

test("a join lists what remains: the expected size, ovn-northd and the disk guard", () => {
  const tasks = (members: number, m2: "stopped" | "standby"): string[] => {
    const site = { ...siteOf(3), expected: { members } };
    const hosts = (facts: RestoreFacts): RestoreFacts => ({ ...facts, northd: { m1: "active", m2 } });
    const state = new State().cluster(CLUSTER, [1]).with("wiped", 2, 3);
    const { warnings } = planned([state], { site, hosts, name: "m2", isNew: true });
    return warnings.filter(({ code }) => code === "AFTER_JOIN").map(({ text, remedy }) => `${text} ${remedy}`);
  };
  expect(tasks(1, "stopped").join()).toMatch(/expected\.members.*2.*ovn-northd.*ovnha protect/);
  expect(tasks(3, "standby")).toEqual([expect.stringContaining("ovnha protect")]);
});

test("does not add a member that the cluster has, or replace one that the site does not have", () => {
  expect(codes(planned([dead()], { isNew: true }))).toContain("refuse ADDRESS");
  expect(() => planned([dead()], { name: "m9" })).toThrow(/"m9".* m1, m2, m3/);
});
