import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import { compact as compactFile } from "../world/compaction.ts";
import type { Verb } from "./verb.ts";

export const compact: Verb<"compact", { readonly target: Target }> = {
  name: "compact",
  about: "compacts a member's database file; a leader transfers leadership first",
  keys: { target: keyed("compact", member) },
  says: () => "compacts its database file",
  simulate: { member: (world, host) => compactFile(world, host) },
  real: ({ target }) => ({
    type: "members",
    target,
    effects: [{ do: "appctl", command: ["ovsdb-server/compact", "DB"] }],
  }),
};
