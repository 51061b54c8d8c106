/** The faults of the cluster. Each begins on a healthy cluster, and repairs what it has broken. */
import type { ClusterMember } from "../../src/index.ts";
import type { Link } from "./link.ts";
import { Northbound } from "./model.ts";
import { fileOf, type RaftLog } from "./raft-log.ts";
import { pause, type Stage, untilCaughtUp } from "./stage.ts";

export type Scene = Stage & {
  readonly leader: ClusterMember;
  readonly log: RaftLog;
  readonly links: readonly Link[];
  /** Resolves when every client has finished the calls that it has started. */
  readonly untilCallsEnd: () => Promise<void>;
};

export const FAULTS: Readonly<Record<string, (scene: Scene) => Promise<unknown>>> = {
  async "killed leader"(scene) {
    await scene.leader.kill();
    await endure(scene);
    await scene.leader.start();
  },

  async "frozen leader"(scene) {
    scene.leader.pause();
    await endure(scene);
    scene.leader.resume();
  },

  async "partitioned leader"(scene) {
    const { cluster, leader, random } = scene;
    const isOneWay = random.pick([false, true]);
    cluster.cut(cluster.members.indexOf(leader), followersOf(scene), isOneWay);
    await endure(scene);
    cluster.heal();
  },

  /** The leader has a request in its log, gives up on it, and runs it again when the followers are back. */
  async "frozen followers"(scene) {
    const followers = followersOf(scene).map((at) => scene.cluster.member(at));
    for (const follower of followers) follower.pause();
    await endure(scene);
    for (const follower of followers) follower.resume();
  },

  /** One member at a time, so that the others still have the entries that it removes. */
  async compaction({ cluster, log }) {
    for (const member of cluster.members) {
      await member.appctl("ovsdb-server/compact");
      await untilCaughtUp(cluster);
      log.collect(cluster.members);
    }
  },

  /** What a follower forwards reaches the leader after its clients have left, and have sent their writes again. */
  async "delayed forwarding"(scene) {
    const { cluster, leader, links, random } = scene;
    const follower = random.pick(followersOf(scene));
    cluster.cut(follower, [cluster.members.indexOf(leader)], true);
    await pause(scene.clock, 300);
    for (const link of links) link.disconnect(cluster.member(follower).remote);
    await pause(scene.clock, random.between(0, 1_000));
    cluster.heal();
  },

  async "slow network"(scene) {
    scene.cluster.delay(scene.random.between(50, 400));
    await endure(scene);
    scene.cluster.delay(scene.delayMs);
  },

  "leadership transfer": ({ leader }) => leader.appctl("cluster/failure-test", "transfer-leadership"),

  /** The clients must finish without any sign of the old leader. Only then does a new server take its place. */
  async "leader that never returns"({ cluster, leader, links, untilCallsEnd }) {
    const serverId = fileOf(leader).header.server_id;
    for (const link of links) link.silence(leader.remote);
    await leader.wipe();
    await untilCallsEnd();
    const next = await cluster.untilLed({ not: leader });
    await next.appctl("cluster/kick", Northbound.name, serverId);
    await untilCallsEnd();
    await leader.start();
  },
};

/** Some faults end before the election timer of 1 s, and others after the clients' probes have failed. */
function endure({ clock, random }: Scene): Promise<void> {
  return pause(clock, random.between(200, 3_500));
}

function followersOf({ cluster, leader }: Scene): number[] {
  return [...cluster.members.keys()].filter((at) => cluster.member(at) !== leader);
}
