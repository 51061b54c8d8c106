import { keyed, number } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

type Clock = {
  readonly target: Target;
  /** Microseconds that the clock gains in a second. */
  readonly ppm: number;
};

export const clock: Verb<"clock", Clock> = {
  name: "clock",
  about: "makes a member's clock run fast, or slow with a negative `ppm`",
  keys: { target: keyed("clock", member), ppm: number(-500_000, 500_000) },
  says: ({ ppm }) => `has a clock that is ${Math.abs(ppm)} ppm too ${ppm < 0 ? "slow" : "fast"}`,
  simulate: {
    member: (world, host, { ppm }) => {
      host.setClock(ppm, world.nowUs);
      host.server?.after();
    },
  },
  real: () => ({ type: "impossible", why: "all processes of a machine share its clock" }),
};
