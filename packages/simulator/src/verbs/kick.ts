import { clusterKick } from "@ovnha/raft";
import { choice, keyed, optional } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import { hostsOf, leaderOf } from "../world/conditions.ts";
import type { World } from "../world/world.ts";
import type { Tell, Verb } from "./verb.ts";

type Kick = {
  /** `ghosts`: every configured server id that no running server has. */
  readonly target: Target | "ghosts";
  /** `earlier`: the ids that the member had before its present one. Default: the present one. */
  readonly id?: "current" | "earlier" | undefined;
};

export const kick: Verb<"kick", Kick> = {
  name: "kick",
  about: "removes a member, its `earlier` server IDs, or all stale server IDs (`ghosts`) from the Raft configuration",
  keys: {
    target: { ...keyed("kick", member), targets: (value) => (value === "ghosts" ? [] : [value]) },
    id: optional(choice(["current", "earlier"])),
  },
  says: ({ target, id }) =>
    target === "ghosts"
      ? "removes the stale server IDs"
      : `removes ${id === "earlier" ? `the old server IDs of ${target}` : target}`,
  simulate: {
    world: (world, { target, id }, { tell }) => {
      kickIds(world, target, id, tell);
      return [];
    },
  },
  real: ({ target, id = "current" }) =>
    target === "ghosts"
      ? { type: "members", target: "leader", effects: [{ do: "kick-ghosts" }] }
      : { type: "members", target, effects: [{ do: "kick", id }] },
};

/** The leader removes server ids from the configuration. */
export function kickIds(
  world: World,
  target: Kick["target"],
  id: Kick["id"] = "current",
  tell: Tell = (text, hosts = []) =>
    world.fault(
      text,
      hosts.map(({ name }) => name),
      undefined,
    ),
): void {
  const leader = leaderOf(world);
  const configured = leader?.server?.node.configuration ?? {};
  const sids =
    target === "ghosts"
      ? world.ghostsNow()
      : hostsOf(world, target).flatMap(({ disk, sids: all }) => {
          const current = disk.header?.server_id ?? "";
          return id === "earlier" ? all.filter((sid) => sid !== current && sid in configured) : [current];
        });
  tell(kick.says({ target, id }), leader === undefined ? [] : [leader]);
  if (leader?.server === undefined) return tell("cannot remove a server ID, because there is no leader");
  world.command(leader, (server) => sids.map((sid) => clusterKick(server.node, server.nowMs, sid, server)));
}
