import { plural } from "@ovnha/client/util/plural";
import { keyed, number } from "../scenario/fields.ts";
import type { Verb } from "./verb.ts";

export const burst: Verb<"burst", { readonly count: number }> = {
  name: "burst",
  about: "sends the given number of writes at once",
  keys: { count: keyed("burst", number(1, 100_000, "integer")) },
  says: ({ count }) => `${plural(count, "write")} at once`,
  simulate: {
    world: (world, params, { tell }) => {
      tell(burst.says(params));
      const client = world.clients.list.find(({ spec }) => spec.kind === "writer");
      for (let i = 0; client !== undefined && i < params.count; i++) world.clients.invoke(client);
      return [];
    },
  },
  real: ({ count }) => ({ type: "members", target: "leader", effects: [{ do: "write", count, isTold: false }] }),
};
