import { keyed, list, optional } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member } from "../scenario/values.ts";
import { hostsOf } from "../world/conditions.ts";
import { cutLinks } from "./cut.ts";
import type { Verb } from "./verb.ts";

type Partition = { readonly sides: readonly (readonly Target[])[]; readonly forMs: number | undefined };

export const partition: Verb<"partition", Partition> = {
  name: "partition",
  about: "creates a network partition: `partition: [[m1, m2], [m3]]`; unlisted members form one more side",
  keys: { sides: keyed("partition", list(list(member, 1, 16), 1, 16)), forMs: optional(keyed("for", duration)) },
  problemOf: ({ sides }) => {
    const twice = sides.flat().find((name, i, all) => name !== "random" && all.indexOf(name) !== i);
    return twice === undefined ? undefined : `the partition names ${twice} twice; put each member on one side`;
  },
  says: ({ sides }) => `the network is split: ${sides.map((side) => side.join(", ")).join(" | ")}`,
  saysAtEnd: () => "the partition is healed",
  simulate: {
    world: (world, params, { tell, atEnd }) => {
      const named = params.sides.map((side) => side.flatMap((target) => hostsOf(world, target)));
      const sides = sidesOf(named, world.hosts);
      tell(partition.says({ ...params, sides: sides.map((side) => side.map(({ name }) => name)) }));
      for (const [i, side] of sides.entries()) atEnd(cutLinks(world, side, sides.slice(i + 1).flat()));
      return [...new Set(named.flat())];
    },
  },
  real: ({ sides }) => ({ type: "partition", sides }),
};

/** Adds the side of all others. A member that two targets stand for, such as `leader` and m1, is on the first side. */
export function sidesOf<Member>(named: readonly (readonly Member[])[], all: readonly Member[]): Member[][] {
  const left = new Set(all);
  return [...named, all].map((side) => side.filter((each) => left.delete(each))).filter((side) => side.length > 0);
}
