import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member } from "../scenario/values.ts";
import { seconds, type Verb } from "./verb.ts";

export const rollback: Verb<"rollback", { readonly target: Target; readonly toMs: number }> = {
  name: "rollback",
  about: "kills a member and rolls its disk back to the time `to`, like restoring a virtual machine snapshot",
  keys: { target: keyed("rollback", member), toMs: keyed("to", duration) },
  says: ({ toMs }) => `has its disk restored as it was at ${seconds(toMs)}`,
  simulate: {
    member: (world, host, { toMs }) => {
      world.stop(host, "kill");
      const toUs = toMs * 1000 + world.trace.zeroUs;
      const mark = host.marks.findLast(({ atUs }) => atUs <= toUs);
      if (mark !== undefined) host.disk.restore(mark.mark);
    },
  },
  real: ({ target, toMs }) => ({
    type: "members",
    target,
    effects: [
      { do: "stop", how: "kill" },
      { do: "restore-disk", toMs },
    ],
  }),
  restoresMs: ({ toMs }) => toMs,
};
