/** Identity before destruction: whether it is certain which server a member is, and that it belongs to the judged cluster. */
import { comparable } from "../address.ts";
import { diskOf } from "../observe/types.ts";
import { type DatabaseView, isSameId, type MemberView } from "../quorum/view.ts";
import type { Context } from "./definition.ts";

/** Returns the id of the running server of a member, or else the id in its file. */
export function serverIdOf({ serverId, seen }: MemberView): string | undefined {
  return serverId ?? diskOf(seen)?.file?.serverId;
}

/** Returns whether two members have this server id. */
export function isCloned({ members }: DatabaseView, serverId: string | undefined): boolean {
  return serverId !== undefined && members.filter((member) => serverIdOf(member) === serverId).length > 1;
}

/** Returns whether the client address and the control socket of a member lead to different servers. */
export function hasTwoServers({ status, row }: MemberView): boolean {
  const controlled = status?.serverId?.uuid;
  if (controlled === undefined || row === undefined) return false;
  return row.sid === undefined ? row.model === "standalone" : !isSameId(controlled, row.sid);
}

/** Returns whether a destructive remedy may concern these members. */
export function isIdentityCertain(context: Context, names: readonly string[]): boolean {
  const { view, expected, known } = context;
  const wanted = expected.clusterId ?? known.clusterId;
  if (wanted !== undefined && view.clusterId !== undefined && !isSameId(wanted, view.clusterId)) return false;
  // Two witnesses may then be one server, and a remedy may reach another server than the evidence came from.
  if (view.members.some((member) => hasTwoServers(member) || isCloned(view, member.serverId))) return false;
  return view.members
    .filter(({ member }) => names.includes(member))
    .every((member) => {
      const clusterId = member.clusterId ?? diskOf(member.seen)?.file?.clusterId;
      const judged = view.clusterId ?? wanted;
      return clusterId === undefined || judged === undefined || isSameId(clusterId, judged) || isStray(context, member);
    });
}

/**
 * Whether a server of another cluster is a former member that started alone after it lost its file. A cluster of several
 * servers may have a majority that is not observed. Logs of two clusters cannot be compared, so the sizes are.
 */
function isStray({ view, history }: Context, member: MemberView): boolean {
  const { address, status } = member;
  if (address === undefined || status?.servers?.length !== 1) return false;
  const keys = [...view.configured.map(({ key }) => key), ...Object.keys(history?.serverIds ?? {})];
  const hasBelonged = keys.some((key) => comparable(key.slice(key.indexOf("@") + 1)) === comparable(address));
  const cellsOf = (of: MemberView | undefined): number | undefined =>
    of?.seen.memory?.ok === true ? of.seen.memory.value["cells"] : undefined;
  return hasBelonged && (cellsOf(member) ?? 0) <= (cellsOf(view.leader) ?? Number.POSITIVE_INFINITY);
}
