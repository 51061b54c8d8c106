import { keyed, text } from "../scenario/fields.ts";
import type { Verb } from "./verb.ts";

export const mark: Verb<"mark", { readonly text: string }> = {
  name: "mark",
  about: "adds a note to the run's event list (`--story`)",
  keys: { text: keyed("mark", text(undefined, "a text of at most 200 characters", 200)) },
  says: ({ text: note }) => note,
  simulate: {
    world: (world, { text: note }) => {
      world.trace.add({ type: "mark", text: note });
      return [];
    },
  },
  real: () => ({ type: "nothing" }),
};
