import { keyed, optional } from "../scenario/fields.ts";
import type { Delay, Target } from "../scenario/types.ts";
import { delay, duration, member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

type SlowDisk = { readonly target: Target; readonly fsync: Delay; readonly forMs: number | undefined };

export const slowDisk: Verb<"slow-disk", SlowDisk> = {
  name: "slow-disk",
  about: "changes the `fsync` latency of a member's disk",
  keys: { target: keyed("slow-disk", member), fsync: delay, forMs: optional(keyed("for", duration)) },
  says: () => "has a slow disk",
  saysAtEnd: () => "has normal disk speed again",
  simulate: {
    member: (world, host, { fsync }, atEnd) => {
      host.fsync = fsync;
      atEnd(() => {
        host.fsync = world.scenario.models.fsync;
      });
    },
  },
  real: () => ({ type: "impossible", why: "slow-disk needs a disk whose speed can be changed" }),
};
