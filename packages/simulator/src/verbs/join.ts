import { keyed, list, optional, text } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import { hostsOf } from "../world/conditions.ts";
import type { Verb } from "./verb.ts";

type Join = { readonly name: string; readonly via?: readonly Target[] | undefined };

export const join: Verb<"join", Join> = {
  name: "join",
  about: "adds a new member; `via` lists the members to join through (default: all)",
  keys: {
    name: keyed("join", text(/^m\d+$/, "the name of the next member, such as m4")),
    via: optional(list(member, 1, 16)),
  },
  says: () => "joins the cluster",
  simulate: {
    world: (world, params, { tell }) => {
      const host = world.addHost();
      tell(join.says(params), [host]);
      world.start(
        host,
        "join",
        params.via?.flatMap((each) => hostsOf(world, each)),
      );
      return [host];
    },
  },
  real: ({ via }) => ({ type: "join", via }),
};
