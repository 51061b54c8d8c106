import { keyed } from "../scenario/fields.ts";
import { duration } from "../scenario/values.ts";
import type { Host } from "../world/host.ts";
import type { Server } from "../world/server.ts";
import { cutOff } from "./isolate.ts";
import type { Verb } from "./verb.ts";

/** FoundationDB calls this swizzle-clogging. It finds errors that a single cut does not. */
export const swizzle: Verb<"swizzle", { readonly everyMs: number }> = {
  name: "swizzle",
  about: "isolates random members one by one, then reconnects them in a different order",
  only: "all",
  keys: { everyMs: keyed("every", duration) },
  says: () => "is cut off in turn",
  simulate: {
    world: (world, { everyMs }, { tell }) => {
      const shuffled = (): Host<Server>[] => {
        const list = world.hosts.filter(({ isMember }) => isMember);
        for (let i = list.length - 1; i > 0; i--) {
          const j = world.targets.below(i + 1);
          [list[i], list[j]] = [list[j]!, list[i]!];
        }
        return list;
      };
      const chosen = shuffled().slice(0, 1 + world.targets.below(world.hosts.length));
      const healed = shuffled().filter((host) => chosen.includes(host));
      tell("is cut off in turn", chosen);
      const ends = new Map<Host<Server>, () => void>();
      chosen.forEach((host, i) => void world.later(i * everyMs, () => ends.set(host, cutOff(world, host))));
      healed.forEach(
        (host, i) =>
          void world.later((chosen.length + i) * everyMs, () => {
            ends.get(host)?.();
            world.faultEnds("is no longer cut off", [host.name]);
          }),
      );
      return [];
    },
  },
  real: () => ({ type: "impossible", why: "swizzle chooses its members at random" }),
};
