/** How a member comes back: what each plan does, in which order, and what it does not do. */
import { describe, expect, it } from "vitest";
import { type FileFacts, type History, track } from "@ovnha/cluster/core";
import { emptyHistory } from "@ovnha/cluster/internal/core";
import { renderPlan, type RecoveryPlan, renderRunbook, runbook } from "../../src/index.ts";
import { judge } from "../../src/survey/conditions.ts";
import { NB, observed, State } from "../rehearse/states.ts";
import { BY_HAND } from "../support/planned.ts";
import {
  actsOf,
  askedBy,
  guardsOf,
  joinsOf,
  kickedBy,
  recoveryOf,
  type SampleOptions,
  surveyed,
  takenBy,
  wipe,
  withFile,
} from "./sample.ts";
import {
  addressOf,
  SampleCluster,
  CLUSTER_ID,
  idOf,
  nameOf,
  shortOf,
  noAnswer,
  AT_MS,
} from "@ovnha/testkit/sample-cluster";

const database = "OVN_Southbound";

/** The acting steps of a replacement. */
const renewal = (index: number): string[] => [
  `stop.${nameOf(index)}`,
  `remove.sb.${idOf(index).slice(0, 8)}`,
  ...["move", "place", "start"].map((verb) => `${verb}.${nameOf(index)}`),
];

/** Looked at again and again, long enough for what must last. */
function recovery(make: (one: SampleCluster) => unknown, options: SampleOptions = {}, size = 3): RecoveryPlan {
  let history: History = emptyHistory();
  const look = (atMs: number): SampleCluster => {
    const one = new SampleCluster(size);
    if (atMs > AT_MS) make(one);
    return one;
  };
  for (const after of [-1, 1, 30])
    history = track(history, look(AT_MS + after * 1_000).observation(AT_MS + after * 1_000)).history;
  const atMs = AT_MS + 60_000;
  return recoveryOf(look(atMs).observation(atMs), { history, ...options });
}

const lists = (
  one: SampleCluster,
  members: readonly number[],
  edit: (short: string, address: string) => boolean,
): void => {
  for (const index of members)
    one.at(index).change((status) => ({
      servers: status.servers?.filter(({ short, address }) => edit(short, address)) ?? [],
    }));
};

/** It lost its file, has one that joins, and asks these. */
const joins =
  (index: number, remotes: readonly string[], id = `9999${idOf(index).slice(4)}`) =>
  (one: SampleCluster): void => {
    one.kill(index);
    const fresh = new SampleCluster(one.members.length).at(index);
    fresh.change((status) => {
      delete status.clusterId;
      return {
        serverId: { short: id.slice(0, 4), uuid: id },
        nickname: id.slice(0, 4),
        state: "joining cluster",
        role: "follower",
        term: 0,
        leader: "unknown",
        servers: [],
        remotesForJoining: remotes,
        connections: [{ direction: "out", nickname: "0000", isConnected: false }],
      };
    });
    delete fresh.server;
    one.members[index - 1] = fresh;
  };

describe("a member that joins and has no address of a member", () => {
  it("gets a new join file with the members as remotes, and its former id is forgotten first", () => {
    const plan = recovery(joins(3, ["tcp:10.0.0.3:6643"]));
    expect([plan.blockers, actsOf(plan)]).toEqual([[], renewal(3).toSpliced(2, 0, "remove.sb.99990000")]);
    expect(joinsOf(plan)).toMatchObject([{ address: addressOf(3), remotes: [1, 2].map(addressOf), cid: CLUSTER_ID }]);
  });

  it("has no former id to be forgotten if the leader lists none", () => {
    const plan = recovery((one) => {
      joins(3, ["tcp:10.0.0.3:6643"])(one);
      lists(one, [1, 2], (short) => short !== shortOf(3));
    });
    expect(plan).toMatchObject({ actions: ["[sb] replace node3"], blockers: [] });
    expect(kickedBy(plan)).not.toContain(idOf(3));
  });

  it("keeps its file if it asks a member, or a host name that may be one", () => {
    for (const remote of [addressOf(1), "tcp:ovn-0.ovn.svc:6643"])
      expect(takenBy(recovery(joins(3, [remote])))).toEqual([]);
  });

  it("joins through a member that is started, and then its former id is removed", () => {
    const plan = recovery((one) => joins(3, [addressOf(2)])(one.kill(2)), {}, 5);
    expect(plan).toMatchObject({
      questions: [],
      actions: [`[sb] start node2; remove stale server ID ${shortOf(3)}; wait for node3`],
    });
  });

  it("keeps its file while it is being added, unless that never ends", () => {
    const added = (one: SampleCluster): SampleCluster => {
      joins(3, ["tcp:10.0.0.77:6643"])(one);
      lists(one, [1, 2], (short) => short !== shortOf(3));
      one.at(1).change(() => ({
        adding: [{ nickname: "9999", short: "9999", address: addressOf(3), phase: "adding: catchup" }],
      }));
      return one;
    };
    expect(takenBy(recoveryOf(added(new SampleCluster(3)).observation()))).toEqual([]);
    expect(recovery(added).actions).toEqual(["[sb] replace node3"]);
  });
});

describe("a member that made a cluster of its own", () => {
  const OTHER = "99999999-aaaa-4bbb-8ccc-000000000000";
  const alone =
    (...indexes: readonly number[]) =>
    (one: SampleCluster): void => {
      for (const index of indexes) {
        one.kill(index);
        const own = new SampleCluster(one.members.length).at(index);
        const id = `9${index}99${idOf(index).slice(4)}`;
        own.change(() => ({
          clusterId: { short: OTHER.slice(0, 4), uuid: OTHER },
          serverId: { short: id.slice(0, 4), uuid: id },
          nickname: id.slice(0, 4),
          role: "leader",
          leader: "self",
          servers: [{ nickname: id.slice(0, 4), short: id.slice(0, 4), address: addressOf(index), isSelf: true }],
          connections: [],
        }));
        delete own.server;
        one.members[index - 1] = own;
      }
    };

  const rows = { sb: { [OTHER]: 0 } };

  it("is stopped first; its former id goes, and it joins the old cluster", () => {
    const plan = recovery(alone(3), { rows });
    expect([plan.blockers, actsOf(plan)]).toEqual([[], ["stop-accidental", ...renewal(3)]]);
    const taking = plan.steps.filter(({ isDestructive }) => isDestructive);
    expect(taking.map(({ undo }) => undo.kind)).toEqual(["actions", "nothing", "impossible", "actions"]);
    const text = renderPlan(plan);
    expect(text).toMatch(/Stop .*node3.* {2}\(disruptive\)/);
    expect(text).toMatch(/Remove stale server ID 3333.* {2}\(cannot be undone\)/);
    expect(renderPlan(plan, { format: "markdown" })).toContain("**(cannot be undone)**");
  });

  it("is one of two: one after the other", () => {
    expect(actsOf(recovery(alone(4, 5), { rows }, 5))).toEqual(["stop-accidental", ...[4, 5].flatMap(renewal)]);
  });

  it("is not stopped unless its database is known to be empty", () => {
    for (const make of [alone(3), (one: SampleCluster) => alone(3)(one.kill(2))]) {
      const plan = recovery(make);
      expect([takenBy(plan), askedBy(plan)]).toEqual([[], ["SECOND_CLUSTER"]]);
    }
  });
});

describe("a member whose file can't be used", () => {
  const damaged = { damage: "record 7: SHA-1" };
  const old = { lastIndex: 60, commitIndex: 60 };
  const twoDown = (more: Partial<FileFacts>): RecoveryPlan => recovery((one) => withFile(one.kill(2).kill(3), 3, more));

  it.each([damaged, old])("joins again while the others have a quorum, also without a history: %j", (bad) => {
    const plan = recoveryOf(withFile(new SampleCluster(3).kill(3), 3, bad).observation());
    expect([plan.blockers, actsOf(plan)]).toEqual([[], renewal(3)]);
  });

  it("is never started for its vote if its file is damaged", () => {
    expect(actsOf(twoDown(damaged))).toEqual(["start.sb.node2", ...renewal(3)]);
    expect(actsOf(twoDown({}))).toEqual(["start.sb.node2", "start.sb.node3"]);
  });

  it("is not started with a file that is known to have lost entries, if the others are a majority", () => {
    expect(actsOf(twoDown(old))).toEqual(["start.sb.node2", ...renewal(3)]);
  });

  it("gives its vote with such a file only where it is needed, and the newest log must win", () => {
    expect(recovery((one) => withFile(wipe(one, 2, 3), 3, old)).actions).toEqual(["[sb] start node3; replace node2"]);
    const both = recovery((one) => withFile(withFile(wipe(one.kill(1), 2, 3), 2, old), 3, old));
    expect(both.actions).toEqual([expect.stringContaining("[sb] start node1, node2; wait for a leader; ")]);
  });

  it.each([damaged, { hasLeft: true }])("is stopped only if the others can do without its server: %j", (bad) => {
    const plan = recovery((one) => withFile(one, 3, bad));
    expect(guardsOf(plan, "stop")).toContainEqual({ type: "spare", database, member: nameOf(3) });
    const needed = recovery((one) => Object.assign(withFile(one, 3, bad).kill(2).at(2), { disk: noAnswer }));
    expect([takenBy(needed), askedBy(needed)]).toEqual([[], ["MEMBER_UNREACHABLE", "NO_TOLERANCE"]]);
  });
});

describe("a member that was told to leave", () => {
  const leaving = (one: SampleCluster): unknown => one.at(3).change(() => ({ state: "leaving cluster" }));

  it("is restarted before any other one starts, where there is no leader: else it would leave, and take the majority along", () => {
    const plan = recovery((one) => {
      leaving(one);
      one.kill(1).kill(2);
      one.at(3).change(() => ({ leader: "unknown", role: "follower" }));
    });
    expect(actsOf(plan)).toEqual(["restart.sb.node3", "start.sb.node1", "start.sb.node2"]);
    expect(takenBy(plan)).toEqual([]);
    expect(plan.steps[0]?.after).toMatchObject([{ condition: { type: "staying", database, member: nameOf(3) } }]);
  });

  it("is no sign of a quorum if the leader that it names has become a candidate", () => {
    const state = new State(3, NB, "3.3.0").with("leaving", 1).with("isolated", 3);
    expect(judge(observed(state)).get(NB)?.verdict.quorum.state).toBe("no");
  });

  it("is one of two: both are restarted first", () => {
    const plan = recovery((one) => {
      one.kill(1);
      for (const index of [2, 3])
        one.at(index).change(() => ({ leader: "unknown", role: "follower", state: "leaving cluster" }));
    });
    expect(actsOf(plan)).toEqual(["restart.sb.node2", "restart.sb.node3", "start.sb.node1"]);
  });
});

describe("a member whose file is gone for good", () => {
  it("waits for those who are left: they must be a majority of what remains", () => {
    const two = recovery((one) => wipe(one.kill(3), 4, 5), {}, 5);
    expect([two.blockers, actsOf(two)]).toEqual([[], ["start.sb.node3", ...[4, 5].flatMap(renewal)]]);
    // The second removal is judged by who is left after the first.
    for (const id of ["remove.sb.4444", "remove.sb.5555"])
      expect(guardsOf(two, id).map(({ type }) => type)).toEqual(
        expect.arrayContaining(["one-leader", "unheard", "quorum-without"]),
      );
    expect(actsOf(recovery((one) => wipe(one.kill(2), 3)))).toEqual(["start.sb.node2", ...renewal(3)]);
    expect(actsOf(recovery((one) => wipe(one, 3)))).toEqual(renewal(3));
  });

  it("is left alone if it lives after all", () => {
    expect(actsOf(recovery((one) => one.kill(3), { stopped: [nameOf(2)] }))).toEqual(["start.sb.node3"]);
  });

  it("is removed by its whole id, from any file or from the history, and never by half of it", () => {
    const unread = (one: SampleCluster, ...members: readonly number[]): SampleCluster => {
      for (const index of members) one.at(index).disk = noAnswer;
      return wipe(one, 3);
    };
    expect(kickedBy(recoveryOf(unread(new SampleCluster(3), 1).observation()))).toEqual([idOf(3)]);
    expect(kickedBy(recovery((one) => unread(one, 1, 2)))).toEqual([idOf(3)]);
    const plan = recoveryOf(unread(new SampleCluster(3), 1, 2).observation());
    expect([takenBy(plan), askedBy(plan)]).toEqual([[], ["FULL_ID_UNKNOWN"]]);
  });
});

describe("a site from which no server can be started", () => {
  const site = BY_HAND;
  const manualStep = (verb: string): string =>
    `manual step: on node3, ${verb} the server with database file /var/lib/ovn/ovnsb_db.db (control socket /run/node3.ctl)`;

  it("says what a person does, where, and with which file", () => {
    const text = renderPlan(recovery((one) => one.kill(3), { site }));
    expect(text).toContain(manualStep("start"));
    expect(text).not.toContain("systemctl");
    const stuck = recovery((one) => one.at(3).change(() => ({ role: "candidate", leader: "unknown" })), { site });
    expect(renderPlan(stuck)).toContain("files in place");
  });

  it("has a runbook for a replacement", () => {
    const text = renderRunbook(runbook(...surveyed(wipe(new SampleCluster(3), 3).observation(), site)));
    for (const line of [
      manualStep("stop"),
      "ovs-appctl -t /run/node1.ctl cluster/kick OVN_Southbound",
      manualStep("start"),
    ])
      expect(text).toContain(line);
  });
});

describe("elections again and again", () => {
  const term = (value: number): ((one: SampleCluster) => void) => {
    return (one) => one.members.forEach((member) => void member.change(() => ({ term: value })));
  };
  const flapping = (): RecoveryPlan => {
    let history: History = emptyHistory();
    const look = (value: number): SampleCluster => {
      const one = new SampleCluster(3);
      term(value)(one);
      return one;
    };
    for (let value = 1; value <= 7; value++)
      history = track(history, look(value).observation(AT_MS + value * 60_000)).history;
    return recoveryOf(look(8).observation(AT_MS + 480_000), { history });
  };

  it("are no reason to change a member", () => {
    expect(flapping().steps).toEqual([]);
  });
});

describe("a server that is stuck", () => {
  it("is named and left alone if its host is not known or cannot be reached", () => {
    const adding = (one: SampleCluster): unknown =>
      one.at(1).change(() => ({
        adding: [{ nickname: "4444", short: "4444", address: addressOf(4), phase: "adding: catchup" }],
      }));
    const unknown = recovery(adding);
    expect(unknown).toMatchObject({
      steps: [],
      warnings: [{ text: expect.stringContaining("4444 (tcp:10.0.0.4:6643)") }],
    });
    const asked = recovery((one) => {
      adding(one);
      const spare = new SampleCluster(4).at(4);
      Object.assign(spare, { status: noAnswer, server: noAnswer, disk: noAnswer });
      one.members.push(spare);
    });
    expect(asked.steps.some(({ isDestructive }) => isDestructive)).toBe(false);
  });
});
