/** What an examination has not seen of the members that answered. */
import type { MemberObservation, Observation } from "@ovnha/cluster/core";
import { diskOf, serverRowOf } from "@ovnha/cluster/internal/core";

/** One kind of evidence that is missing for some members. Faults that only this evidence shows cannot have been found. */
export interface Unchecked {
  /** `status` is the output of `cluster/status`, `log` the server log, and `file` the database file with its disk. */
  readonly what: "status" | "log" | "file";
  readonly members: readonly string[];
}

const IS_MISSING: Readonly<Record<Unchecked["what"], (seen: MemberObservation) => boolean>> = {
  status: (seen) => serverRowOf(seen)?.model === "clustered" && seen.status?.ok !== true,
  log: ({ logText }) => logText === undefined,
  file: (seen) => serverRowOf(seen)?.model !== "relay" && diskOf(seen)?.file === undefined,
};

/** Returns the evidence that a full examination lacks. A member that did not answer has a finding instead. */
export function findUnchecked({ databases }: Observation): Unchecked[] {
  const answering = databases.flatMap(({ members }) => members.filter((seen) => serverRowOf(seen) !== undefined));
  return (["status", "log", "file"] as const).flatMap((what) => {
    const members = [...new Set(answering.filter(IS_MISSING[what]).map(({ member }) => member))];
    return members.length === 0 ? [] : [{ what, members }];
  });
}
