/** Plans for a platform whose pods run both databases. `kube-ovn.long.test.ts` of the command carries such plans out. */
import type { Site, SiteMember } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { expect, test } from "vitest";
import { decideKeeper } from "../../src/keeper/policy.ts";
import { simulationKey } from "../../src/keeper/retry.ts";
import { renderRunbook, runbook } from "../../src/planners/recover/runbook.ts";
import { planRecovery, planReplace, planRestore, renderPlan } from "../../src/index.ts";
import { actionText } from "../../src/plan/text.ts";
import { hostsOf, NB, observed, outcomeOf, SB, State } from "../rehearse/states.ts";
import { spares } from "./surveys.ts";

const members = [1, 2, 3].map((n) => ({ name: `m${n}`, address: `10.0.0.${n}`, ssh: `m${n}` }));
const site = parseSite(JSON.stringify({ profile: "kube-ovn", members }), "site.yaml");
const off = (database: string): State => new State(3, database).with("power cut", 1);

async function planned(nb: State, sb: State, stopped: string[] = []) {
  const observation = observed(nb, sb);
  const plan = planRecovery(site, { observation, hosts: hostsOf(site, observation) }, { stopped });
  expect(await outcomeOf(plan, site, observation, { stopped, variationsMax: 2 })).toBe("passed");
  const starts = plan.steps.filter(({ phase }) => phase.endsWith("start")).map(({ id }) => id);
  return { plan, starts, text: plan.steps.flatMap((step) => step.do.map(actionText)).join("\n") };
}

test("a crashed pod is deleted, once for both databases", async () => {
  const { text } = await planned(off(NB), off(SB));
  expect(text.match(/kubectl delete pod/g)).toHaveLength(3);
});

test.each([
  ["NOT_RESPONDING", 3],
  ["TIMED_OUT_HERE", 0],
] as const)("after %s on all members, %i pods of running servers are deleted", (reason, count) => {
  const healthy = observed(new State(3, NB), new State(3, SB));
  const late = {
    ok: false,
    error: { code: "TIMEOUT", message: "late", reason },
    via: "pod",
    atMs: 0,
    tookMs: 1,
  } as const;
  const databases = healthy.databases.map((database) => ({
    ...database,
    members: database.members.map((member) => ({ ...member, server: late, status: late, storage: late })),
  }));
  const { steps } = planRecovery(site, { observation: { ...healthy, databases }, hosts: hostsOf(site, healthy) }, {});
  const actions = steps.flatMap((step) => step.do.map(actionText));
  expect(actions.filter((text) => text.includes("kubectl delete pod"))).toHaveLength(count);
});

test("a pod that lacks one file starts only with its new one", async () => {
  expect((await planned(off(NB), off(SB).with("wiped", 1))).starts).toEqual(["pod.m2", "pod.m3", "start.m1"]);
});

test("a member whose pod an election needs is renewed by the next run", async () => {
  const { plan, starts } = await planned(off(NB).with("wiped", 2), off(SB).with("wiped", 3));
  expect(starts.sort()).toEqual(["pod.m1", "pod.m2", "pod.m3"]);
  expect(plan.questions).toHaveLength(2);
});

test("a pod with a corrupt file gives the other database its vote only after the rejoin", async () => {
  const { plan, starts } = await planned(off(NB).with("wiped", 2), off(SB).with("damaged", 3));
  expect(starts).toEqual(["pod.m1", "pod.m2", "start.m3"]);
  expect(plan.steps.filter(({ id }) => id.startsWith("elect.")).map(({ id }) => id)).toEqual(["elect.sb"]);
  expect(plan.questions.map(({ remedy }) => remedy)).toContain("run the recovery again when this one has finished");
});

test("with --db, a corrupt file of the other database still keeps its pod down", () => {
  const observation = observed(off(NB).with("wiped", 2), off(SB).with("damaged", 3));
  const plan = planRecovery(site, { observation, hosts: { ...hostsOf(site, observation), databases: ["nb"] } }, {});
  expect(plan.steps.filter(({ id }) => id.startsWith("elect."))).toEqual([]);
  expect(plan.questions.map(({ remedy }) => remedy)).toContain("run the command without --db");
});

test.each([
  ["each lacks the vote of the other's corrupt pod", off(NB).with("damaged", 2), off(SB).with("damaged", 3)],
  ["one has two corrupt files", off(NB), off(SB).with("damaged", 2, 3)],
  ["one has two torn files", off(NB).with("torn", 2, 3), off(SB)],
])("both databases are rebuilt if %s", async (_, nb, sb) => {
  expect((await planned(nb, sb)).plan.rebuilt).toEqual([NB, SB]);
});

test("a pod with a corrupt file is not started before the rebuild that replaces that file", async () => {
  const north = new State(3, NB).set(2, { process: "stopped" });
  const { plan, starts } = await planned(north, new State(3, SB).with("wiped", 1).with("damaged", 2));
  expect([plan.rebuilt, starts]).toEqual([[SB], ["start"]]);
});

test("a rebuild leaves no file to the start script, and does not wait for the pod of a lost node", async () => {
  const lost = (database: string): State => off(database).with("unreachable", 1).with("wiped", 2);
  const { text } = await planned(lost(NB), lost(SB), ["m1"]);
  expect(text.match(/one of 2 in cluster/g)).toHaveLength(4);
  expect(text).not.toContain("kubectl wait");
});

const lostSouth = (): State => new State(3, SB).with("wiped", 2, 3);

test("a rebuild of one database checks, declares and announces the restart of the other", async () => {
  const { plan } = await planned(new State(3, NB), lostSouth());
  const [stop, start] = ["stop", "start"].map((name) => plan.steps.find(({ id }) => id === name));
  for (const { name: member } of members) {
    const condition = expect.objectContaining({ type: "has-file", database: NB, member });
    expect(stop?.before).toContainEqual(expect.objectContaining({ condition }));
    expect(stop?.effects).toContainEqual({ type: "stop", database: NB, member });
    expect(start?.effects).toContainEqual({ type: "start", database: NB, member });
  }
  expect(plan.actions.join()).toContain("[nb] restart all servers");
});

test("a rebuild follows the renewal of a member of the other database", async () => {
  const { plan } = await planned(off(NB).with("wiped", 1), off(SB).with("wiped", 1, 2));
  expect(plan.rebuilt).toEqual([SB]);
});

test.each([
  ["is not observed", [], "ALSO_DOWN"],
  ["has a full disk", [new State(3, NB).with("full", 2)], "ALSO_DOWN"],
  ["has a second cluster", [new State(3, NB).with("bootstrap", 3)], "SECOND_CLUSTER"],
])("no rebuild while the other database %s", (_, others, expected) => {
  const observation = observed(...others, lostSouth());
  const plan = planRecovery(site, { observation, hosts: hostsOf(site, observation) });
  expect([...new Set(plan.blockers.map(({ code }) => code))]).toEqual([expected]);
});

test("the files on the volumes of a StatefulSet are left to the operator", () => {
  const pods = members.map(({ name, address }, index) => ({ name, address, pod: `ovn-central-${index}` }));
  const hosted = parseSite(JSON.stringify({ profile: "kube-ovn-hcp", members: pods }), "site.yaml");
  const observation = observed(off(NB).with("wiped", 1), off(SB).with("wiped", 1));
  const { blockers } = planRecovery(hosted, { observation, hosts: hostsOf(hosted, observation) });
  expect(blockers.map(({ code }) => code)).toContain("NO_COMMANDS");
});

test.each([
  ["a hung server", new State(3, NB).set(3, { process: "frozen" })],
  ["a stopped server", new State(3, NB).set(3, { process: "stopped" })],
  ["stopped servers without a leader", off(NB)],
  ["a wiped member", new State(3, NB).with("wiped", 3)],
])("on openstack-helm, no pod is deleted for %s", (_, state) => {
  const pods = members.map(({ name, address }, index) => ({ name, address, pod: `ovn-ovsdb-nb-${index}` }));
  const helm = parseSite(JSON.stringify({ profile: "openstack-helm", members: pods }), "site.yaml");
  const observation = observed(state);
  const facts = { observation, hosts: hostsOf(helm, observation) };
  const { blockers } = planRecovery(helm, facts);
  expect(renderRunbook(runbook(helm, facts))).not.toContain("kubectl delete");
  expect(blockers).toMatchObject([{ code: "NO_COMMANDS", remedy: expect.stringContaining("can only monitor") }]);
});

test("on openstack-helm, a restore and a replacement show their refusal, and nothing else", () => {
  const pods = members.map(({ name, address }, index) => ({ name, address, pod: `ovn-ovsdb-nb-${index}` }));
  const helm = parseSite(JSON.stringify({ profile: "openstack-helm", members: pods }), "site.yaml");
  const observation = observed(new State(3, NB));
  const hosts = hostsOf(helm, observation);
  const restore = planRestore(helm, { ...hosts, sources: spares({}).filter(({ database }) => database === "nb") });
  for (const plan of [restore, planReplace(helm, observation, hosts, "m2")]) {
    expect(plan).toMatchObject({ blockers: [{ remedy: expect.stringContaining("can only monitor") }], steps: [] });
    expect(renderPlan(plan)).not.toMatch(/--accept|ovnha replace|warning|loses/);
  }
});

/** As `withWorkloads` returns it. */
function withHolds(held: string[], isFrozen = false): Site {
  const layouts = ({ name, databases }: SiteMember) => {
    const own = { keepAway: [["keep-away", name]], beforeJoin: [["before-join"]], start: [["release", name]] } as const;
    return { nb: { ...databases.nb, ...own }, sb: { ...databases.sb, ...own } };
  };
  const fitted = site.members.map((member) => ({ ...member, databases: layouts(member) }));
  return {
    ...site,
    members: fitted,
    platform: { held, isFrozen, unlabelled: [], scaleUp: [], scaleUpController: [["scale-up"]] },
  };
}

function commandsOf(live: Site, nb: State, sb: State, stopped: string[] = []): string[] {
  const observation = observed(nb, sb);
  const { steps } = planRecovery(live, { observation, hosts: hostsOf(live, observation) }, { stopped });
  return steps.flatMap(({ id, do: actions }) => actions.map((action) => `${id}: ${actionText(action)}`));
}

test("holds that an interrupted plan has left are removed, also from a healthy cluster", () => {
  const [nb, sb] = [new State(3, NB), new State(3, SB)];
  expect(commandsOf(withHolds([]), nb, sb)).toEqual([]);
  const lines = commandsOf(withHolds(["m2"], true), nb, sb);
  expect(lines.filter((line) => line.startsWith("release"))).toEqual(["release: $ release m2"]);
  expect(lines.some((line) => line.startsWith("thaw"))).toBe(true);
});

test("a node that is left out of a rebuild gets a hold, and keeps the one that it has", () => {
  const lost = (database: string): State => off(database).with("unreachable", 1).with("wiped", 2);
  const lines = commandsOf(withHolds(["m1"]), lost(NB), lost(SB), ["m1"]);
  expect(lines).toContain("keep-away: $ keep-away m1");
  expect(lines.filter((line) => line.includes("release m1") || line.includes("before-join"))).toEqual([]);
});

test("where a pod needs the DNS names of all others, no plan starts one beside a hold", () => {
  const refusals = (held: string[], nb: State, sb: State, stopped: string[] = []): string => {
    const live = withHolds(held);
    const hosted = { ...live, platform: live.platform && { ...live.platform, needsAllPods: true } };
    const observation = observed(nb, sb);
    const { blockers } = planRecovery(hosted, { observation, hosts: hostsOf(hosted, observation) }, { stopped });
    return blockers.map(({ text }) => text).join();
  };
  const lost = (database: string): State => off(database).with("unreachable", 1).with("wiped", 2);
  expect(refusals([], lost(NB), lost(SB), ["m1"])).toContain("blocked on m1");
  expect(refusals(["m2"], new State(3, NB), new State(3, SB))).toBe("");
  const wiped = (database: string): State => off(database).with("wiped", 1).with("wiped", 2);
  expect(refusals(["m1"], wiped(NB), wiped(SB))).toBe("");
});

test("a file that joins is prepared for the start script, and no name of ours is visible beside it", () => {
  const lines = commandsOf(withHolds([]), off(NB), off(SB).with("wiped", 1));
  expect(lines).toContain("place.m1: [m1] $ before-join");
  expect(lines.join()).toContain("/.ovnha-restore-");
  expect(lines.join()).not.toContain("/ovnha-restore-");
});

test("a controller is scaled up only if an earlier plan has scaled it down", () => {
  const observation = observed(new State(3, NB), new State(3, SB));
  const scales = (live: Site, thaw: boolean): boolean =>
    JSON.stringify(planRecovery(live, { observation, hosts: hostsOf(live, observation) }, { thaw })).includes(
      "scale-up",
    );
  expect([scales(withHolds([]), true), scales(withHolds([], true), false)]).toEqual([true, false]);
});

test.each([
  [{}, "acting"],
  [{ scaleUp: [["scale-up"] as const] }, "needs-person"],
  [{ unlabelled: ["m1"] }, "needs-person"],
])("the keeper takes back nothing that a person may have done for maintenance: %j", (done, expected) => {
  const held = withHolds([]);
  const live: Site = {
    ...held,
    platform: { ...held.platform!, ...done },
    keeper: { may: ["start"], evidenceSeconds: 0 },
  };
  const facts = { observation: observed(off(NB), off(SB)), actions: [] };
  let { decision, evidence } = decideKeeper(live, facts);
  for (let round = 0; round < 3; round++) ({ decision, evidence } = decideKeeper(live, facts, evidence));
  expect(decision.state).toBe(expected);
});

test("the undo of a rebuild restarts a survivor whose container came up during the survey", async () => {
  const lost = (database: string): State => new State(3, database).with("wiped", 1, 2);
  const hosts = hostsOf(site, observed(lost(NB).with("dead", 3), lost(SB).with("dead", 3)));
  const observation = observed(lost(NB), lost(SB));
  const plan = planRecovery(site, { observation, hosts });
  expect(await outcomeOf(plan, site, observation, { variationsMax: 8 })).toBe("passed");
});

test("the keeper's refusal of a rebuild covers a repeated plan, but not one with a different undo", () => {
  const keyOf = (id: string, survivor: (state: State) => State): string => {
    const observation = observed(...[NB, SB].map((database) => survivor(new State(3, database).with("wiped", 1, 2))));
    const plan = planRecovery(site, { observation, hosts: { ...hostsOf(site, observation), id } });
    return simulationKey({ key: "rebuild", plan });
  };
  const running = keyOf("aaaaaaaa", (state) => state);
  expect(keyOf("bbbbbbbb", (state) => state)).toBe(running);
  expect(keyOf("aaaaaaaa", (state) => state.with("dead", 3))).not.toBe(running);
});
