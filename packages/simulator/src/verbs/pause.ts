import { keyed, optional } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const pause: Verb<"pause", { readonly target: Target; readonly forMs: number | undefined }> = {
  name: "pause",
  about: "freezes a member's process (SIGSTOP)",
  keys: { target: keyed("pause", member), forMs: optional(keyed("for", duration)) },
  says: () => "is frozen",
  saysAtEnd: () => "is no longer frozen",
  simulate: {
    member: (world, host, _params, atEnd) => {
      if (host.server !== undefined) host.server.isPaused = true;
      world.net.watchSilence();
      atEnd(() => host.server?.wake());
    },
  },
  real: ({ target }) => ({ type: "members", target, effects: [{ do: "freeze" }], atEnd: [{ do: "thaw" }] }),
};
