/** Pasted text often names a port, but not its database. */
import { DATABASE_OF } from "../site/targets.ts";

/** The client and Raft ports that OVN uses by default. */
export const DATABASE_OF_PORT: Readonly<Record<string, string>> = {
  6641: DATABASE_OF.nb,
  6642: DATABASE_OF.sb,
  6643: DATABASE_OF.nb,
  6644: DATABASE_OF.sb,
};
