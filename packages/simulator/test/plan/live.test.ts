/** What members report becomes a question for the planner; a member that does not take part blocks every plan. */
import { type ClusterStatus, type Observation, parseClusterStatus } from "@ovnha/cluster/core";
import { describe, expect, test } from "vitest";
import { liveCluster, planWait, ScenarioError } from "../../src/index.ts";
import { isBlocked } from "../../src/plan/live.ts";

type Id = "aaaa" | "bbbb" | "cccc" | "dddd";
const HOSTS: Readonly<Record<Id, number>> = { aaaa: 1, bbbb: 2, cccc: 3, dddd: 3 };

/** What a server prints. Without changes `aaaa` leads four configured servers. */
function text(id: Id, changes: readonly (readonly [string | RegExp, string])[] = []): string {
  const role = id === "aaaa" ? "leader" : "follower";
  const servers = (Object.keys(HOSTS) as Id[]).map((each) => `    ${each} (${each} at tcp:10.0.0.${HOSTS[each]}:6643)`);
  const usual = `${id}
Name: OVN_Northbound
Cluster ID: d8b5 (d8b5a1d6-0000-4000-8000-000000000000)
Server ID: ${id} (${id}0000-0000-4000-8000-000000000000)
Address: tcp:10.0.0.${HOSTS[id]}:6643
Status: cluster member
Role: ${role}
Term: 7
Leader: ${role === "leader" ? "self" : "aaaa"}
Vote: aaaa

Election timer: 5000
Log: [2, 30]
Entries not yet committed: 0
Connections: ${role === "leader" ? "->bbbb <-bbbb" : "->aaaa <-aaaa"}
Servers:
${servers.join("\n")}
`;
  return changes.reduce((all, [from, to]) => all.replace(from, to), usual);
}

const status = (...args: Parameters<typeof text>): ClusterStatus => parseClusterStatus(text(...args));

test("members that answer, ghosts that do not, the timer and the leader", () => {
  expect(liveCluster([status("aaaa"), status("bbbb"), status("dddd")])).toMatchObject({
    ...{ members: 3, ghosts: 1, ghostIds: ["cccc"], electionTimerMs: 5000, leader: "m1" },
    labels: { m1: "m1 (aaaa at tcp:10.0.0.1:6643)" },
  });
});

describe("a member without a status", () => {
  const three = (changes: readonly (readonly [string | RegExp, string])[]): ClusterStatus =>
    status("bbbb", [[/ {4}dddd.*\n/, ""], ["10.0.0.1:6643)\n", "10.0.0.1:6643) last msg 120 ms ago\n"], ...changes]);

  test("is alive if a member with a status hears it", () => {
    const heard = liveCluster([three([[/Connections: .*/, "Connections: ->aaaa (->cccc)"]])]);
    expect(heard).toMatchObject({ members: 2, ghosts: 1, ids: { m1: "aaaa", m2: "bbbb" } });
    expect(heard.withoutStatus).toMatchObject([
      { id: "aaaa", isAlive: true, why: "bbbb recently received a message from it" },
      { id: "cccc", isAlive: false },
    ]);
    const linked = liveCluster([three([[/Connections: .*/, "Connections: ->aaaa <-aaaa ->cccc <-cccc"]])]);
    expect(linked).toMatchObject({ members: 3, ghosts: 0 });
    expect(linked.withoutStatus).toContainEqual({ id: "cccc", isAlive: true, why: "no member reports it as down" });
  });

  test("blocks every plan if it is the leader and has long been silent", () => {
    const reached = three([
      [/Connections: .*/, "Connections: ->aaaa ->cccc"],
      ["120 ms", "90000 ms"],
    ]);
    expect(liveCluster([reached])).toMatchObject({ blockers: [expect.stringContaining("leader")], ghostIds: [] });
  });
});

test("the leader is the one that a follower names, and a leader of an older term blocks every plan", () => {
  const changes = [
    ["Leader: aaaa", "Leader: dddd"],
    [/Connections: .*/, "Connections: ->aaaa <-aaaa ->dddd <-dddd"],
  ] as const;
  const expected = { leader: "m1", ids: { m1: "dddd", m2: "aaaa", m3: "bbbb" } };
  expect(liveCluster([status("bbbb", changes)])).toMatchObject(expected);
  expect(isBlocked(liveCluster([status("aaaa", [["Term: 7", "Term: 6"]]), status("bbbb", changes)]))).toBe(true);
});

describe("a member that runs is inactive", () => {
  test.each([
    ["as a candidate", "Role: follower", "Role: candidate", "it is a candidate"],
    ["without a leader", "Leader: aaaa", "Leader: unknown", "it has no leader"],
    [
      "while it is cut off",
      "Status: cluster member",
      "Status: disconnected from the cluster (election timeout)",
      'it reports the status "disconnected from the cluster (election timeout)"',
    ],
    ["while it joins", "Status: cluster member", "Status: joining cluster", 'it reports the status "joining cluster"'],
    ["in an older term", "Term: 7", "Term: 6", "it is in term 6"],
  ])("%s", (_what, from, to, why) => {
    const { inactive } = liveCluster([status("aaaa"), status("bbbb"), status("dddd", [[from, to]])]);
    expect(inactive).toMatchObject([{ id: "dddd", why: expect.stringContaining(why) as unknown }]);
  });

  test("after an election timer without a message to the leader, whatever its own status is", () => {
    const inactive = (ms: number): string[] => {
      const leader = status("aaaa", [
        ["10.0.0.2:6643)", `10.0.0.2:6643) last msg ${ms} ms ago`],
        ["dddd at tcp:10.0.0.3:6643)", "dddd at tcp:10.0.0.3:6643) last msg 100 ms ago"],
      ]);
      return liveCluster([leader, status("bbbb"), status("dddd")]).inactive.map(({ id }) => id);
    };
    expect(inactive(5000)).toEqual([]);
    expect(inactive(5001)).toEqual(["bbbb"]);
  });

  test("and blocks every plan, without commands", async () => {
    const statuses = [status("aaaa"), status("bbbb"), status("dddd", [["Role: follower", "Role: candidate"]])];
    const advice = await planWait(liveCluster(statuses));
    expect(advice).toMatchObject({ asked: { word: "blocked" }, meetsTarget: false, instead: undefined, steps: [] });
    expect(advice.asked.outageMs.max).toBe(Number.POSITIVE_INFINITY);
    expect(advice.why).toContain(
      "m3 (dddd at tcp:10.0.0.3:6643) is not participating in the cluster: it is a candidate",
    );
    expect(advice.why).not.toContain("tolerates");
  });
});

test("members with unix: addresses are known by the names of their sockets", () => {
  const unix = parseClusterStatus(`s1
Name: OVN_Northbound
Cluster ID: d8b5 (d8b5a1d6-0000-4000-8000-000000000000)
Server ID: aaaa (aaaa0000-0000-4000-8000-000000000000)
Address: unix:/run/s1.raft
Status: cluster member
Role: follower
Term: 3
Leader: s2
Vote: s2

Election timer: 1000
Log: [2, 8]
Connections: ->s2 <-s2 (->s3)
Servers:
    s1 (aaaa at unix:/run/s1.raft) (self)
    s2 (bbbb at unix:/run/s2.raft) last msg 120 ms ago
    s3 (cccc at unix:/run/s3.raft)
`);
  expect(liveCluster([unix])).toMatchObject({ leader: "m1", ids: { m1: "bbbb", m2: "aaaa" }, members: 2, ghosts: 1 });
});

test("statuses that do not belong together are refused", () => {
  const [one, other] = [status("aaaa"), status("bbbb", [[/d8b5/g, "e9c6"]])];
  expect(() => liveCluster([one, one])).toThrow("aaaa appears twice");
  expect(() => liveCluster([one, other])).toThrow("d8b5, e9c6");
  const southbound = status("bbbb", [["OVN_Northbound", "OVN_Southbound"]]);
  expect(() => liveCluster([one, southbound])).toThrow("OVN_Northbound, OVN_Southbound");
  expect(() => liveCluster([])).toThrow(ScenarioError);
  const servers = one.servers?.map((server) => ({ ...server, isSelf: false })) ?? [];
  const outsider = { ...one, serverId: { short: "eeee", uuid: "eeee0000" }, servers };
  expect(() => liveCluster([outsider])).toThrow("outside the Raft configuration");
});

describe("an observation", () => {
  const times = { via: "unix:/run/ovn/ovnnb_db.ctl", atMs: 1, tookMs: 1 };
  const changes = [
    [/ {4}cccc.*\n/, ""],
    [/6643\)$/gm, "6643) last msg 100 ms ago"],
  ] as const;
  const answered = (member: string, id: Id): Observation["databases"][number]["members"][number] => ({
    member,
    asked: {},
    status: { ok: true, value: { type: "status", status: status(id, changes) }, ...times },
  });
  const row = (connected: boolean): Observation["databases"][number]["members"][number] => ({
    member: "node3",
    asked: {},
    status: { ok: false, error: { code: "UNREACHABLE", message: "no such file" }, ...times },
    server: {
      ok: true,
      value: {
        ...{ name: "OVN_Northbound", model: "clustered", connected, leader: false, hasSchema: true },
        sid: "dddd0000-0000-4000-8000-000000000000",
      },
      ...times,
    },
  });
  const observation = (connected: boolean): Observation => ({
    startedMs: 0,
    endedMs: 1,
    databases: [
      { database: "OVN_Southbound", members: [] },
      { database: "OVN_Northbound", members: [answered("node1", "aaaa"), answered("node2", "bbbb"), row(connected)] },
    ],
  });

  test("is a question for the planner", async () => {
    const live = liveCluster(observation(true));
    expect(live).toMatchObject({ database: "OVN_Northbound", members: 3, ghosts: 0, inactive: [] });
    expect(live.withoutStatus).toEqual([
      { id: "dddd", isAlive: true, why: expect.stringMatching(/^node1, node2 .* message/) },
    ]);
    const advice = await planWait({ ...live, seeds: 3, downMs: 1000, how: "exit", findsWait: false });
    expect(advice.meetsTarget).toBe(true);
    expect(advice.steps.map(({ member }) => member)).toEqual(["m2", "m3", "m1"]);
    expect(advice.steps.flatMap(({ ovnha }) => ovnha)).toEqual(
      ["node2", "node3", "node1"].map((name) => `ovnha restart ${name}`),
    );
    expect(advice.steps[0]?.commands[0]).toContain("on m2 (bbbb at tcp:10.0.0.2:6643): ovs-appctl -t /var/run/ovn/");
  });

  test("in which a server reports to clients that it is not connected has an inactive member", () => {
    expect(liveCluster(observation(false)).inactive).toMatchObject([{ id: "dddd", member: "m3" }]);
  });

  test("is refused if one of its databases is down on every member", () => {
    const { server: _, ...down } = row(true);
    const databases = [...observation(true).databases.slice(1), { database: "OVN_Southbound", members: [down] }];
    expect(() => liveCluster({ ...observation(true), databases })).toThrow("of OVN_Southbound from any member");
  });

  test("names its databases if the requested one is missing", () => {
    expect(() => liveCluster(observation(true), "OVN_North")).toThrow("OVN_Southbound, OVN_Northbound");
    expect(() => liveCluster(observation(true), "OVN_Southbound")).toThrow(ScenarioError);
  });
});
