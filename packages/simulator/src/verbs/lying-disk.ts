import { keyed } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const lyingDisk: Verb<"lying-disk", { readonly target: Target }> = {
  name: "lying-disk",
  about: "makes a member's disk report unsynced data as synced",
  keys: { target: keyed("lying-disk", member) },
  says: () => "has a disk that reports unsynced data as synced",
  simulate: {
    member: (_world, host) => {
      host.disk.isLying = true;
    },
  },
  real: () => ({ type: "impossible", why: "lying-disk needs a disk that loses data" }),
};
