/** What an examination has not seen of the members that answered. */
import type { MemberObservation, NoticeFacts, Observation, RecentChanges } from "@ovnha/cluster/core";
import { DATABASE_OF, diskOf, serverRowOf } from "@ovnha/cluster/internal/core";

/** One kind of evidence that is missing for some members. Faults that only this evidence shows cannot have been found. */
export interface Unchecked {
  /**
   * `status` is the output of `cluster/status`, `log` the server log, and `file` the database file with its disk. `deletions` means
   * that a readable Northbound file was not fully searched for mass deletions, because that would have taken too long.
   * `history` means that the Northbound log was compacted, and that this machine has no continuous backup to search instead.
   * `directories` are those of `ovnha backup check-dirs` that could not be read, such as a node's directories that its pod does not
   * see. `pods` means that the pods of a restarted node, for which the gate waits, could not be listed.
   */
  readonly what: "status" | "log" | "file" | "deletions" | "history" | "directories" | "pods";
  readonly members: readonly string[];
  /** Only `directories` has this. */
  readonly paths?: readonly string[];
}

/** What was read besides the observation. */
type Read = Pick<NoticeFacts, "directories"> & {
  readonly changes: RecentChanges;
  readonly unreadNodes?: readonly string[] | undefined;
};

const IS_MISSING: Readonly<Record<"status" | "log" | "file", (seen: MemberObservation) => boolean>> = {
  status: (seen) => serverRowOf(seen)?.model === "clustered" && seen.status?.ok !== true,
  log: ({ logText }) => logText === undefined,
  file: (seen) => serverRowOf(seen)?.model !== "relay" && diskOf(seen)?.file === undefined,
};

/** Returns the evidence that a full examination lacks. A member that did not answer has a finding instead. */
export function findUnchecked(
  { databases }: Observation,
  { changes, directories = [], unreadNodes = [] }: Read,
): Unchecked[] {
  const answering = databases.flatMap(({ members }) => members.filter((seen) => serverRowOf(seen) !== undefined));
  const missing = (["status", "log", "file"] as const).map((what) => ({
    what,
    members: [...new Set(answering.filter(IS_MISSING[what]).map(({ member }) => member))],
  }));
  const northbound = databases.find(({ database }) => database === DATABASE_OF.nb)?.members ?? [];
  const deletions = { what: "deletions", members: unsearched(northbound, changes) } as const;
  const history = { what: "history", members: withoutHistory(changes) } as const;
  // For a member whose host cannot be read at all, `file` says so.
  const isReadable = (name: string): boolean =>
    answering.some((seen) => seen.member === name && !IS_MISSING.file(seen));
  const unread = directories.filter(({ member, isUnread }) => isUnread === true && isReadable(member));
  const ofDirectories = {
    what: "directories",
    members: [...new Set(unread.map(({ member }) => member))],
    paths: [...new Set(unread.map(({ path }) => path))],
  } as const;
  const pods = { what: "pods", members: unreadNodes } as const;
  return [...missing, deletions, history, ofDirectories, pods].filter(({ members }) => members.length > 0);
}

function unsearched(members: readonly MemberObservation[], changes: RecentChanges): string[] {
  const searched = changes.searched.filter(({ database }) => database === DATABASE_OF.nb);
  if (searched.length > 0) return searched.filter(({ isCut }) => isCut).map(({ place }) => place);
  const readable = members.filter((seen) => serverRowOf(seen)?.connected === true && diskOf(seen)?.file !== undefined);
  return readable.map(({ member }) => member);
}

function withoutHistory(changes: RecentChanges): string[] {
  const [log, continuous] = changes.searched.filter(({ database }) => database === DATABASE_OF.nb);
  return log?.isCompacted === true && !log.isCut && continuous === undefined ? [log.place] : [];
}
