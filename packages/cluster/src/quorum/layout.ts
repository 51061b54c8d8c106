/** How the servers of one database work together: as a cluster, alone, as an active server with standbys, or as relays. */
import { roleOf, type ServerRole } from "../observe/standalone.ts";
import type { DatabaseView, MemberView } from "./view.ts";

export type Layout = {
  /** `"relays"`: only relays have the database, and no other server is down. `"unknown"`: no server answered that stores it. */
  readonly kind: "cluster" | "standalone" | "active-standby" | "relays" | "unknown";
  /** By member, for the servers that answered and are no members of a cluster. */
  readonly roles: Readonly<Record<string, ServerRole>>;
};

/** Returns the layout that the answers show. */
export function layoutOf(view: DatabaseView): Layout {
  const servers = serversOf(view);
  const pairs = servers.flatMap((server) => {
    const role = roleIn(view, server);
    return role === undefined ? [] : [[server.member, role] as const];
  });
  const roles = Object.fromEntries(pairs);
  const has = (wanted: ServerRole): boolean => pairs.some(([, role]) => role === wanted);
  if (servers.some(isOfCluster)) return { kind: "cluster", roles };
  if (has("standby")) return { kind: "active-standby", roles };
  if (has("active") || has("unknown")) return { kind: "standalone", roles };
  const isSourceDown = servers.some(({ member, hasAnswered }) => roles[member] !== "relay" && !hasAnswered);
  return { kind: has("relay") && !isSourceDown ? "relays" : "unknown", roles };
}

/** A member that is down still shows its cluster in its file. */
function isOfCluster({ status, row, seen: { disk }, hasAnswered }: MemberView): boolean {
  const format = disk?.ok === true && !hasAnswered ? disk.value.file?.format : undefined;
  return status !== undefined || row?.model === "clustered" || format === "clustered" || format === "joining";
}

/** Returns the members and the relays. */
function serversOf({ members, relays }: DatabaseView): MemberView[] {
  return [...new Set([...members, ...relays])];
}

/** An address that is only for reading is no standby if another address of the same process takes writes. */
function roleIn({ members }: DatabaseView, { seen }: MemberView): ServerRole | undefined {
  const id = seen.standalone?.processId;
  const same = id === undefined ? [] : members.filter((other) => other.seen.standalone?.processId === id);
  return same.some((other) => roleOf(other.seen) === "active") ? "active" : roleOf(seen);
}

/** Returns the servers with a role. A server that several addresses lead to, such as a virtual one, is returned once. */
export function serversWith(view: DatabaseView, role: ServerRole): MemberView[] {
  const found = serversOf(view).filter((server) => roleIn(view, server) === role);
  const idOf = ({ seen, member }: MemberView): string => seen.standalone?.processId ?? member;
  return found.filter((server, index) => found.findIndex((other) => idOf(other) === idOf(server)) === index);
}

/** Returns whether no server is known that takes writes, and the observed ones need not include it. */
export function isSourceUnseen(view: DatabaseView): boolean {
  const { kind } = layoutOf(view);
  if (kind === "cluster" || kind === "unknown") return false;
  const unknown = serversWith(view, "unknown");
  if (unknown.length > 0) return view.members.length > 1 || unknown.some(({ seen }) => seen.standalone !== undefined);
  return kind === "relays" || (kind === "active-standby" && view.members.length === 1);
}
