import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const resume: Verb<"resume", { readonly target: Target }> = {
  name: "resume",
  about: "resumes a frozen process (SIGCONT)",
  keys: { target: keyed("resume", member) },
  says: () => "runs again",
  simulate: { member: (_world, host) => host.server?.wake() },
  real: ({ target }) => ({ type: "members", target, effects: [{ do: "thaw" }] }),
};
