import { keyed, optional } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const mute: Verb<"mute", { readonly target: Target; readonly forMs: number | undefined }> = {
  name: "mute",
  about: "blocks a member's Raft messages, as `cluster/failure-test stop-raft-rpc` does",
  keys: { target: keyed("mute", member), forMs: optional(keyed("for", duration)) },
  says: () => "stops sending and receiving Raft messages",
  saysAtEnd: () => "is no longer muted",
  simulate: {
    member: (world, host, _params, atEnd) => {
      if (host.server !== undefined) host.server.isMuted = true;
      world.net.watchSilence();
      atEnd(() => host.server?.wake());
    },
  },
  real: ({ target }) => ({
    type: "members",
    target,
    effects: [{ do: "appctl", command: ["cluster/failure-test", "stop-raft-rpc"], since: "2.16" }],
    atEnd: [{ do: "appctl", command: ["cluster/failure-test", "clear"] }],
  }),
};
