import { changeElectionTimer } from "@ovnha/raft";
import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const changeTimer: Verb<"change-timer", { readonly target: Target; readonly toMs: number }> = {
  name: "change-timer",
  about: "asks a member to change the election timer; only the leader accepts, and only up to twice the current value",
  keys: { target: keyed("change-timer", member), toMs: keyed("to", duration) },
  says: ({ toMs }) => `receives the command to change the election timer to ${toMs} ms`,
  simulate: {
    member: (world, host, { toMs }) =>
      world.command(host, (server) => [changeElectionTimer(server.node, server.nowMs, toMs, server)]),
  },
  real: ({ target, toMs }) => ({
    type: "members",
    target,
    effects: [{ do: "appctl", command: ["cluster/change-election-timer", "DB", String(toMs)] }],
  }),
};
