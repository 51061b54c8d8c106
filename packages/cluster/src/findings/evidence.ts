/** Evidence as text, in the words of the server's own output. */
import type { Quorum } from "../quorum/types.ts";
import type { DatabaseView, MemberView } from "../quorum/view.ts";
import type { Evidence } from "./types.ts";

/** Returns evidence from the `cluster/status` of a member. */
export function inStatus(member: string, text: string): Evidence {
  return { source: "status", member, text };
}

/** Returns evidence from the row of `_Server` of a member. */
export function inServerRow(member: string, text: string): Evidence {
  return { source: "server", member, text };
}

/** Returns evidence from a question that got no answer. */
export function unanswered(text: string): Evidence {
  return { source: "observer", text };
}

/** Returns the links of a member as `cluster/status` prints them: `->a508 (<-ddd2)`. */
export function printLinks({ status }: Pick<MemberView, "status">): string {
  return (status?.connections ?? [])
    .map(({ direction, nickname, isConnected }) => {
      const arrow = `${direction === "out" ? "->" : "<-"}${nickname}`;
      return isConnected ? arrow : `(${arrow})`;
    })
    .join(" ");
}

/** Returns a number of Raft log entries: `1 entry`, `2 entries`. */
export function printEntries(count: number): string {
  return `${count} ${count === 1 ? "entry" : "entries"}`;
}

/** Returns the numbers that decide about the quorum. */
export function printQuorum({ configured, needed, live, voters }: Quorum): string {
  const silent = voters
    .filter(({ liveness }) => liveness === "silent")
    .map(({ short, address }) => `${short} at ${address}`);
  const rest = silent.length === 0 ? "" : `; no contact with ${silent.join(", ")}`;
  return `${live} of ${configured} ${configured === 1 ? "server" : "servers"} confirmed up, ${needed} needed for a quorum${rest}`;
}

/** Returns the role that each member reports, with the numbers of the quorum. */
export function rolesOf({ voices }: DatabaseView, quorum: Quorum): Evidence[] {
  return voices.map(({ member, status: { role, leader, term } = {} }) =>
    inStatus(
      member,
      `${role ?? "role not reported"}, leader ${leader ?? "not reported"}, term ${term ?? "not reported"}; ${printQuorum(quorum)}`,
    ),
  );
}

/** Returns the cluster id that a member reports, with the size of its cluster. */
export function clusterIdOf({ member, clusterId, status }: MemberView): Evidence {
  const { servers, log } = status ?? {};
  const size = servers === undefined ? "" : `, cluster size ${servers.length}, log [${log?.start}, ${log?.end}]`;
  return { source: status === undefined ? "server" : "status", member, text: `cluster ID ${clusterId}${size}` };
}
