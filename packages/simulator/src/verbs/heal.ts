import { keyed } from "../scenario/fields.ts";
import { member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

/** The name of a step whose effect ends. Default: all links are healed. */
type Heal = { readonly what?: string | undefined };

export const heal: Verb<"heal", Heal> = {
  name: "heal",
  about: "restores `all` network links, or ends the fault that the named step started",
  keys: {
    what: keyed<string | undefined>("heal", {
      read: (value, path, complain) => (value === "all" ? undefined : member.read(value, path, complain)),
      write: (value) => value ?? "all",
      schema: member.schema,
      targets: (value) => (value === undefined ? [] : [value]),
    }),
  },
  says: ({ what }) => (what === undefined ? "all links are healed" : `${what} ends`),
  simulate: {
    world: (world, params, { tell }) => {
      if (params.what !== undefined) world.named.get(params.what)?.end();
      else {
        tell(heal.says(params));
        world.net.healAll();
      }
      return [];
    },
  },
  real: ({ what }) =>
    what === undefined
      ? { type: "members", target: "all", effects: [{ do: "reconnect" }] }
      : { type: "end", step: what },
};
