import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import { addressOf } from "../world/host.ts";
import type { Verb } from "./verb.ts";

export const moveAddress: Verb<"move-address", { readonly target: Target }> = {
  name: "move-address",
  about: "changes a member's address",
  keys: { target: keyed("move-address", member) },
  says: () => "gets a new address",
  simulate: {
    member: (world, host) => {
      host.address = addressOf(host.index, ++world.moves);
    },
  },
  real: ({ target }) => ({ type: "members", target, effects: [{ do: "move-address" }] }),
};
