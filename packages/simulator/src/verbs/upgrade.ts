import { profileOf } from "@ovnha/raft";
import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member, release } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

type Upgrade = { readonly target: Target; readonly profile: string; readonly downMs: number };

export const upgrade: Verb<"upgrade", Upgrade> = {
  name: "upgrade",
  about: "restarts a member with a different Open vSwitch version",
  keys: {
    target: keyed("upgrade", member),
    profile: keyed("profile", release, "to", "version", "release"),
    downMs: keyed("down", duration),
  },
  says: ({ profile }) => `is upgraded to ${profile}`,
  simulate: {
    member: (world, host, { profile, downMs }) =>
      world.stop(host, "exit", () => {
        host.profile = profileOf(profile);
        world.later(downMs, () => world.start(host, "same-disk"));
      }),
  },
  real: () => ({ type: "impossible", why: "upgrade needs two Open vSwitch versions on one machine" }),
};
