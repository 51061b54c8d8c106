import { keyed, optional } from "../scenario/fields.ts";
import type { Target } from "../scenario/types.ts";
import { duration, member } from "../scenario/values.ts";
import type { Verb } from "./verb.ts";

export const fillDisk: Verb<"fill-disk", { readonly target: Target; readonly forMs: number | undefined }> = {
  name: "fill-disk",
  about: "fills a member's disk",
  keys: { target: keyed("fill-disk", member), forMs: optional(keyed("for", duration)) },
  says: () => "has a full disk",
  saysAtEnd: () => "has free space on its disk again",
  simulate: {
    member: (_world, host, _params, atEnd) => {
      host.disk.isFull = true;
      host.server?.stepWith({ type: "disk", writable: false });
      atEnd(() => {
        host.disk.isFull = false;
        host.server?.stepWith({ type: "disk", writable: true });
      });
    },
  },
  real: () => ({ type: "impossible", why: "fill-disk needs a disk of its own" }),
};
