/** A trial in which a file of one database keeps both servers of its pod from starting. */
import { truncateSync } from "node:fs";
import type { Key } from "../lab/server.ts";
import { boot } from "./damage.ts";
import type { Trial } from "./trial.ts";

/** Each database has two intact files, but only master1's pod can start. */
const EMPTIED: Readonly<Record<string, Key>> = { master2: "nb", master3: "sb" };

export const EMPTY_FILES: Trial = {
  about: "after a power cut, Northbound's file on master2 and Southbound's on master3 have 0 bytes",
  async damage(lab) {
    await Promise.all(lab.nodes.map((node) => node.powerOff()));
    for (const [name, key] of Object.entries(EMPTIED))
      truncateSync(lab.node(name).path(`${lab.hostFolder}/ovn${key}_db.db`));
    await boot(lab);
  },
};
