import { keyed, list, optional } from "../scenario/fields.ts";
import type { BootPolicy, Target } from "../scenario/types.ts";
import { bootPolicy, member } from "../scenario/values.ts";
import { hostsOf } from "../world/conditions.ts";
import type { Verb } from "./verb.ts";

type Start = {
  readonly target: Target;
  readonly boot: BootPolicy | undefined;
  /** The members that a server without a file asks to let it join. Default: all. */
  readonly via?: readonly Target[] | undefined;
};

export const start: Verb<"start", Start> = {
  name: "start",
  about: "starts a member; `via` lists the members to join through if the server has no database file",
  keys: {
    target: keyed("start", member),
    boot: optional(bootPolicy),
    via: optional(list(member, 1, 16)),
  },
  says: () => "starts",
  simulate: {
    member: (world, host, { boot, via }) =>
      world.start(
        host,
        boot ?? host.boot,
        via?.flatMap((each) => hostsOf(world, each)),
      ),
  },
  real: ({ target, boot = "join", via }) => ({ type: "members", target, effects: [{ do: "start", boot, via }] }),
};
