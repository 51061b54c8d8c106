import { plural } from "@ovnha/client/util/plural";
import { count, flag, keyed, object, optional } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import type { Checkpoint } from "../run/trace.ts";
import { holds, leaderOf, usableLeader } from "../world/conditions.ts";
import type { World } from "../world/world.ts";
import type { Verb } from "./verb.ts";

/** What must be true at this time. Absent properties are not checked. */
type Expected = {
  readonly leader?: boolean | undefined;
  readonly configured?: number | undefined;
  readonly connected?: Target | undefined;
  readonly clusters?: number | undefined;
};

export const expect: Verb<"expect", { readonly state: Expected }> = {
  name: "expect",
  about: "checks the cluster at this time: `leader`, `configured`, `connected`, `clusters`",
  keys: {
    state: keyed(
      "expect",
      object<Expected>({
        leader: optional(flag),
        configured: optional(count),
        connected: optional(member),
        clusters: optional(count),
      }),
    ),
  },
  says: () => "is checked",
  simulate: {
    world: (world, { state }, { line }) => {
      world.checkpoints.push(checkpoint(world, state, line));
      return [];
    },
  },
  real: () => ({ type: "observe" }),
};

function checkpoint(world: World, expected: Expected, line: number | undefined): Checkpoint {
  const leader = usableLeader(world);
  const configured = (leader ?? leaderOf(world))?.server?.node.servers.length ?? 0;
  const clusters = world.clustersNow().size;
  const failed: string[] = [];
  if (expected.leader !== undefined && expected.leader !== (leader !== undefined))
    failed.push(leader === undefined ? "there is no leader" : "there is a leader, expected none");
  if (expected.configured !== undefined && expected.configured !== configured)
    failed.push(`${plural(configured, "server is", "servers are")} configured, expected ${expected.configured}`);
  if (expected.clusters !== undefined && expected.clusters !== clusters)
    failed.push(`found ${plural(clusters, "cluster")}, expected ${expected.clusters}`);
  if (expected.connected !== undefined && !holds(world, { is: "connected", target: expected.connected }))
    failed.push(`${expected.connected} is not connected`);
  return {
    atUs: world.nowUs - world.trace.zeroUs,
    leader: leader?.name,
    configured,
    clusters,
    alive: world.hosts.filter(({ server }) => server !== undefined).length,
    failed,
    line,
  };
}
