import { flag, keyed, optional, withDefault } from "../scenario/fields.ts";
import type { BootPolicy, StopHow, Target, WipeWhat } from "../scenario/types.ts";
import { bootPolicy, duration, member, stopHow, wipeWhat } from "../scenario/values.ts";
import { kickIds } from "./kick.ts";
import { stopOf, stopWords } from "./stop.ts";
import { type MemberEffect, seconds, type Verb } from "./verb.ts";

type Restart = {
  readonly target: Target;
  readonly how: StopHow;
  readonly downMs: number;
  /** What the member loses while it is down. */
  readonly wipe: WipeWhat | undefined;
  /** How the member starts. */
  readonly boot: BootPolicy | undefined;
  /** Removes the old server id when the member is back. */
  readonly kick: boolean;
};

export const restart: Verb<"restart", Restart> = {
  name: "restart",
  about: "stops a member and starts it after `down`; `wipe` removes its database, and `kick` removes its old server ID",
  keys: {
    target: keyed("restart", member),
    how: withDefault(stopHow, "kill"),
    downMs: keyed("down", duration),
    wipe: optional(wipeWhat),
    boot: optional(bootPolicy),
    kick: withDefault(flag, false),
  },
  says: ({ how, downMs, wipe }) =>
    `${stopWords(how)}, ${wipe === undefined ? "" : "loses its database, "}and starts after ${seconds(downMs)}`,
  simulate: {
    member: (world, host, { how, downMs, wipe, boot, kick }) =>
      world.stop(host, how, () => {
        if (wipe !== undefined) host.disk.wipe(wipe);
        world.later(downMs, () => {
          world.start(host, boot ?? (wipe === undefined ? "same-disk" : host.boot));
          if (kick) world.whenJoined(host, () => kickIds(world, "ghosts"));
        });
      }),
  },
  real: ({ target, how, downMs, wipe, boot, kick }) => {
    const back: readonly MemberEffect[] = [
      { do: "wait", ms: downMs },
      { do: "start", boot: boot ?? (wipe === undefined ? "same-disk" : "join") },
      ...(kick ? ([{ do: "wait-connected" }, { do: "kick-ghosts" }] as const) : []),
    ];
    return stopOf(target, how, [...(wipe === undefined ? [] : [{ do: "wipe", what: wipe } as const]), ...back]);
  },
};
