import { keyed, optional } from "../scenario/fields.ts";
import type { Delay, Target } from "../scenario/types.ts";
import { bandwidth, delay, duration, member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

type Degrade = {
  readonly target: Target;
  readonly latency: Delay | undefined;
  /** Bytes per second. */
  readonly bandwidth: number | undefined;
  readonly forMs: number | undefined;
};

export const degrade: Verb<"degrade", Degrade> = {
  name: "degrade",
  about: "changes the latency, the bandwidth or both on all of a member's network links",
  keys: {
    target: keyed("degrade", member),
    latency: optional(delay),
    bandwidth: optional(bandwidth),
    forMs: optional(keyed("for", duration)),
  },
  problemOf: ({ latency, bandwidth: bytes }) =>
    latency === undefined && bytes === undefined ? "degrade needs latency, bandwidth, or both" : undefined,
  says: () => "has a slow network",
  saysAtEnd: () => "has normal network speed again",
  simulate: {
    member: (world, host, params, atEnd) => {
      world.net.degraded.set(host.index, params);
      atEnd(() => void world.net.degraded.delete(host.index));
    },
  },
  real: () => ({ type: "impossible", why: "degrade needs a network whose speed can be changed" }),
};
