import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const write: Verb<"write", { readonly target: Target }> = {
  name: "write",
  about: "sends one write through one member, regardless of its state; the result lists the outcome under `writes`",
  keys: { target: keyed("write", member) },
  says: () => "receives a write",
  simulate: { member: (world, host) => world.clients.writeOnce(host) },
  real: ({ target }) => ({ type: "members", target, effects: [{ do: "write", count: 1, isTold: true }] }),
};
