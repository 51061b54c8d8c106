/** Proposals that did harm when they were carried out on real servers. */
import { assess, type History, type Observation } from "@ovnha/cluster/core";
import { EMPTY_DATABASE } from "@ovnha/cluster/internal/core";
import { describe, expect, it } from "vitest";
import { checkCondition } from "../../src/survey/conditions.ts";
import { planKick } from "../../src/planners/kick.ts";
import {
  planRecovery,
  type RecoveryFacts,
  type RecoveryOptions,
  type RecoveryPlan,
} from "../../src/planners/recover/plan.ts";
import { addressOf, CLUSTER, hostsOf, idOf, NB, OTHER, observed, SB, State, siteOf } from "../rehearse/states.ts";
import { SOURCE } from "../support/scene.ts";

const history: History = { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, clusterId: CLUSTER } } };

function plan(
  seen: State | Observation,
  options: RecoveryOptions = {},
  facts: Partial<RecoveryFacts> = {},
): RecoveryPlan {
  const observation = seen instanceof State ? observed(seen) : seen;
  const site = siteOf(observation.databases[0]?.members.length ?? 0);
  return planRecovery(site, { observation, hosts: hostsOf(site, observation), ...facts }, options);
}

const codes = ({ blockers }: RecoveryPlan): string[] => [...new Set(blockers.map(({ code }) => code))];

/** The reasons why the step would not begin in another state than the one that it was planned for. */
function objections({ steps }: RecoveryPlan, id: string, now: State): string[] {
  const found = steps.find((step) => step.id === id);
  if (found === undefined) throw new Error(`the plan has no step ${id}`);
  const seen = observed(now);
  return found.before
    .flatMap((check) => (check.kind === "observed" ? checkCondition(check.condition, seen) : []))
    .flatMap(({ isHeld, why }) => (isHeld ? [] : why));
}

describe("another cluster", () => {
  it("is never changed if its hosts are in the site file by mistake", () => {
    const two = new State(6).cluster(CLUSTER, [1, 2, 3]).cluster(OTHER, [4, 5, 6]);
    expect(codes(plan(two))).toEqual(["AMBIGUOUS"]);
    expect(codes(plan(two, { accept: ["SECOND_CLUSTER"] }, { history }))).toEqual(["NOT_THE_MEMBER"]);
    expect(plan(two.with("dead", 2), {}, { history }).actions).toEqual(["[nb] start m2"]);
  });

  it("keeps its rows until the operator gives them up, whichever side is remembered", () => {
    const split = new State().cluster(OTHER, [3]);
    const rows = { nb: { [CLUSTER]: 500, [OTHER]: 400 } };
    const other: History = { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, clusterId: OTHER } } };
    for (const known of [undefined, history, other])
      expect(codes(plan(split, {}, { history: known, rows }))).toEqual(["SECOND_CLUSTER"]);
    expect(plan(split, { accept: ["SECOND_CLUSTER"] }, { rows })).toMatchObject({
      actions: ["stop the conflicting cluster on m3", "[nb] replace m3"],
      losses: [`[nb] 400 rows of cluster ${OTHER}`],
    });
  });

  it("does not displace the last old file because clients have written to it", () => {
    const wiped = new State().cluster(OTHER, [1, 2]).with("dead", 3);
    expect(codes(plan(wiped, {}, { rows: { nb: { [CLUSTER]: 500, [OTHER]: 3 } } }))).toEqual(["SECOND_CLUSTER"]);
  });

  it("gives way to the one old file if it is empty, although it has more members", () => {
    const wiped = new State().cluster(OTHER, [1, 2]);
    const { actions } = plan(wiped, {}, { rows: { nb: { [CLUSTER]: 500, [OTHER]: 0 } } });
    expect(actions).toEqual([
      "stop the conflicting cluster on m1, m2",
      "[nb] rebuild the cluster from the database file on m3",
    ]);
  });
});

describe("a start", () => {
  it("lets no majority of old files meet before the newest one leads", () => {
    const { actions } = plan(new State().with("old", 1, 2).with("dead", 3));
    expect(actions).toEqual(["[nb] start m3, m1; wait for a leader; start m2"]);
  });

  it("is refused if the old files have already elected a leader, which would overwrite the newest one", () => {
    const state = new State().with("old", 1, 2).with("dead", 3);
    for (const n of [1, 2]) state.set(n, { process: "running", leads: false }).log(n, { term: 7 });
    expect(codes(plan(state))).toEqual(["NEWER_FILE"]);
    const earlier = plan(new State().with("old", 1, 2).with("dead", 3));
    expect(objections(earlier, "start.nb.m3", state)).toEqual([expect.stringContaining("would overwrite")]);
    expect(plan(state, { accept: ["NEWER_FILE"] }).losses).toEqual([expect.stringContaining("that only m3 has")]);
  });

  it("has succeeded when a majority has a leader, although another member is cut off, and it is never undone", () => {
    const after = observed(new State().with("isolated", 3));
    expect(checkCondition({ type: "one-leader", database: NB }, after).isHeld).toBe(true);
    const { steps, actions } = plan(new State().with("isolated", 3).with("dead", 2));
    expect(actions).toEqual(["[nb] start m2"]);
    expect(steps.filter(({ undo }) => undo.kind !== "nothing")).toEqual([]);
  });

  it("never happens with the copy of another member's file", () => {
    const seen = observed(new State().with("dead", 1, 3));
    const [m1, m2, m3] = seen.databases[0]!.members;
    const [unread] = observed(new State().with("unreachable", 1)).databases[0]!.members;
    const members = [unread!, m2!, { ...m3!, disk: m1!.disk! }];
    expect(codes(plan({ ...seen, databases: [{ database: NB, members }] }))).toEqual([
      "MEMBER_UNREACHABLE",
      "AMBIGUOUS",
    ]);
  });

  it("is all that a torn last record needs", () => {
    expect(plan(new State().with("torn", 3)).actions).toEqual(["[nb] start m3"]);
    expect(plan(new State().with("torn", 1, 2, 3)).actions).toEqual(["[nb] start m1, m2, m3"]);
  });

  it("does not happen if the file has disappeared since the plan was made", () => {
    const planned = plan(new State().with("dead", 3));
    expect(objections(planned, "start.nb.m3", new State().with("dead", 3))).toEqual([]);
    expect(objections(planned, "start.nb.m3", new State().with("wiped", 3))).toEqual(["m3: no database file"]);
  });
});

describe("a member that is cut off", () => {
  const seen = observed(new State().with("isolated", 3));

  it("is not kicked", () => {
    const { blockers } = planKick(siteOf(3), seen, idOf(3), { database: NB });
    expect(blockers).toEqual([{ code: "NOT_SILENT", text: expect.stringContaining("m3 is running but cut off") }]);
  });

  it.each([
    'db.db: parse error at offset 9 in header line "OVSDB CLU"',
    "I/O error: db.db: error reading 212 bytes starting at offset 9 (End of file)",
  ])("keeps its file although its log reports a torn record: %s", (line) => {
    const logText = `${new Date(seen.endedMs).toISOString()}|00002|raft|WARN|${line}\n`;
    const members = seen.databases[0]!.members.map((one) => (one.member === "m3" ? { ...one, logText } : one));
    const logged = { ...seen, databases: [{ database: NB, members }] };
    expect(
      assess(logged)
        .databases[0]?.findings.map(({ code }) => code)
        .join(),
    ).not.toMatch(/file-damaged|write-errors/);
    expect(plan(logged).steps).toEqual([]);
  });
});

describe("a status request that timed out locally", () => {
  const error = { code: "TIMEOUT", message: "late", reason: "TIMED_OUT_HERE" } as const;
  const late = { ok: false, error, via: "ssh", atMs: 0, tookMs: 1 } as const;

  it.each([
    { unanswered: { server: late, status: late }, suspectsHost: false },
    { unanswered: { server: late, status: late, disk: late }, suspectsHost: true },
  ])("restarts nothing, and suspects the host only if its disk was unreadable too (%#)", (one) => {
    const healthy = observed(new State());
    const databases = healthy.databases.map((database) => ({
      ...database,
      members: database.members.map((seen) => (seen.member === "m3" ? { ...seen, ...one.unanswered } : seen)),
    }));
    const { steps, questions } = plan({ ...healthy, databases });
    expect(steps).toEqual([]);
    expect(questions).toMatchObject([{ code: "MEMBER_UNREACHABLE" }]);
    expect(questions[0]?.remedy?.includes("site file")).toBe(one.suspectsHost);
  });
});

describe("a rebuild", () => {
  const away = new State().with("unreachable", 2, 3);

  it("needs every member that only times out confirmed by name", () => {
    expect(codes(plan(away))).toEqual(["MEMBER_UNREACHABLE"]);
    expect(plan(away, { stopped: ["m2"] }).blockers).toMatchObject([
      { remedy: expect.stringContaining("--stopped m3") },
    ]);
    const confirmed = plan(away, { stopped: ["m2", "m3"] });
    expect(confirmed.actions).toEqual(["[nb] rebuild the cluster from the database file on m1"]);
    expect(confirmed.losses).toEqual([expect.stringContaining("m2, m3")]);
  });

  it.each(["isDenied", "isToolMissing"])("does not offer to call a member stopped after an error with %s", (cause) => {
    const refuse = (answer: unknown): unknown =>
      typeof answer === "object" && answer !== null && "message" in answer ? { ...answer, [cause]: true } : answer;
    const refused = JSON.parse(JSON.stringify(observed(away)), (_key, value) => refuse(value)) as Observation;
    const { blockers } = plan(refused);
    expect(codes(plan(refused))).toEqual(["MEMBER_UNREACHABLE"]);
    expect(JSON.stringify(blockers)).not.toMatch(/--stopped|bring it back/);
  });

  it("is not chosen for members that answer, whatever the operator confirms", () => {
    expect(plan(new State().with("isolated", 1, 2, 3), { stopped: ["m2", "m3"] }).steps).toEqual([]);
  });

  it("stops if a leader or a newer file has appeared since the plan was made", () => {
    const planned = plan(new State().with("old", 1).with("wiped", 2, 3));
    expect(objections(planned, "move", new State().with("old", 1).with("wiped", 2, 3))).toEqual([]);
    expect(objections(planned, "move", new State().with("old", 1).with("dead", 2).with("wiped", 3))).toHaveLength(1);
    expect(objections(planned, "stop", new State())).toContain("m1 is the leader");
  });

  it("stops if a member that was confirmed as stopped answers again", () => {
    const planned = plan(away, { stopped: ["m2", "m3"] });
    const back = new State().with("isolated", 2).with("unreachable", 3);
    for (const id of ["stop", "move"])
      expect(objections(planned, id, back)).toEqual([expect.stringContaining("m2 should be stopped")]);
  });

  it("does without a stopped member whose disk cannot be repaired, but never without the best file", () => {
    const state = new State().with("wiped", 2).with("dead", 1).with("old", 3).with("full", 3);
    expect(codes(plan(state))).toEqual(["SPACE"]);
    expect(plan(state, { stopped: ["m3", "m1"] })).toMatchObject({
      actions: ["[nb] rebuild the cluster from the database file on m1"],
      losses: [expect.stringContaining("reached only other members")],
    });
  });

  it("does not promise that a damaged file has nothing newer", () => {
    expect(plan(new State().with("damaged", 1).with("wiped", 2)).losses).toEqual([expect.stringContaining("corrupt")]);
  });

  it("never stops the server that has the last copy in its memory", () => {
    expect(codes(plan(new State().with("deleted", 1).with("wiped", 2, 3)))).toEqual(["NEWER_FILE"]);
  });

  it("removes any number of ghosts that outvote the members, once their addresses are confirmed", () => {
    const state = new State();
    const servers = Object.fromEntries([1, 2, 3, 4, 5, 6, 7].map((n) => [idOf(n), addressOf(n)]));
    for (const n of [1, 2, 3]) state.log(n, { servers });
    expect(codes(plan(state))).toEqual(["ADDRESS"]);
    expect(plan(state, { stopped: [4, 5, 6, 7].map((n) => addressOf(n)) }).rebuilt).toEqual([NB]);
  });

  it("takes a backup only if it is of this cluster and newer than every file", () => {
    const backups = [{ ...SOURCE, cid: CLUSTER, index: 1 }];
    const none = new State().with("wiped", 1, 2, 3);
    const takenMs = SOURCE.takenMs + 1;
    const later = { clusterId: "later", globalRow: "later", path: "/later.db", firstMs: takenMs, lastMs: takenMs };
    const clusterBackups = { nb: [{ ...later, clientRows: 900, totalRows: 900 }] };
    expect(codes(plan(none, {}, { history, backups, clusterBackups }))).toEqual(["NEWER_FILE"]);
    expect(plan(none, {}, { history, backups: [{ ...SOURCE, cid: "earlier" }] })).toMatchObject({
      steps: [],
      blockers: [{ remedy: expect.stringContaining(`ovnha restore ${SOURCE.path}`) }],
    });
    expect(plan(none, {}, { history, backups })).toMatchObject({
      actions: ["[nb] restore nb.db"],
      losses: [expect.stringMatching(/19:59:00 UTC .*\b2 rows/), expect.stringContaining("newer ports")],
    });
    expect(codes(plan(none, {}, { history, backups: [SOURCE] }))).toEqual(["NO_FILE"]);
    const handMade = [{ database: "nb", path: "/backups/by-hand.gz", modifiedMs: SOURCE.takenMs + 1 }] as const;
    const withHandMade = plan(none, {}, { history, backups, handMade });
    expect(withHandMade.actions).toEqual(["[nb] restore nb.db"]);
    expect(withHandMade.losses.join()).toContain("/backups/by-hand.gz");
    expect(plan(new State().with("wiped", 1, 2), {}, { backups }).actions).toEqual([
      "[nb] rebuild the cluster from the database file on m3",
    ]);
  });

  it("does not restart the other database with it unless that one can come back", () => {
    const site = siteOf(3, true);
    const planned = (...others: State[]): RecoveryPlan => {
      const observation = observed(new State().with("wiped", 1, 2), ...others);
      return planRecovery(site, { observation, hosts: hostsOf(site, observation) });
    };
    expect(codes(planned(new State(3, SB)))).toEqual([]);
    expect(codes(planned())).toEqual(["ALSO_DOWN"]);
    expect(codes(planned(new State(3, SB).with("deleted", 3).with("wiped", 1, 2)))).toEqual(["ALSO_DOWN"]);
  });

  it("that stopped late leaves the reset of clients to the next plan", () => {
    const { steps } = plan(new State(), { hasStaleClients: true, resetClients: true });
    expect(steps.map(({ id }) => id)).toContain("reset");
  });

  it("of one database goes together with the repair of the other", () => {
    const { actions } = plan(observed(new State().with("wiped", 1, 2), new State(3, SB).with("hung", 3)));
    expect(actions).toEqual(["[nb] rebuild the cluster from the database file on m3", "[sb] restart m3"]);
  });
});
