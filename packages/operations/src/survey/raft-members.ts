/** The observed servers that can have a file, a cluster ID and a vote. */
import type { DatabaseObservation, MemberObservation } from "@ovnha/cluster/core";
import { viewDatabase } from "@ovnha/cluster/internal/core";

/** Returns the observed servers without the relays, which would never meet a condition on "every member". */
export function raftMembersOf(database: DatabaseObservation): MemberObservation[] {
  return viewDatabase(database).members.map(({ seen }) => seen);
}
