/**
 * Chooses the member of a cluster that a backup is read from. A member that is cut off, or behind, serves old rows without
 * reporting it, so the answers of all members are compared first.
 */
import type { ServerRow } from "@ovnha/cluster/core";
import { majorityOf } from "@ovnha/cluster/internal/core";
import { distinctServers, isRelay, type MemberAnswer, voterCount } from "./voters.ts";

export type ChooseOptions = {
  /** The id that the cluster must have. */
  readonly cid?: string | undefined;
  /** Default: `follower`, because the leader has more work. */
  readonly prefer?: "follower" | "leader" | undefined;
  /**
   * `current`: only members that provably have all committed changes. `any`: the best member that answers, with warnings, for
   * a cluster that has lost its quorum. Default: `current`.
   */
  readonly accept?: "current" | "any" | undefined;
};

export type Candidate = {
  readonly member: MemberAnswer;
  readonly row: ServerRow;
  /** The log index that the member must have applied before its rows are read. Undefined: there is none to compare with. */
  readonly leastIndex: number | undefined;
};

export type Choice = {
  /** Best first. */
  readonly candidates: readonly Candidate[];
  readonly refused: readonly { readonly remote: string; readonly reason: string }[];
  /** Members that answered and are connected to their cluster. */
  readonly answered: number;
  readonly warnings: readonly string[];
};

type Answered = { readonly member: MemberAnswer; readonly row: ServerRow };

/** Orders the members that a backup can be read from, and gives a reason for each of the others. */
export function chooseMembers(members: readonly MemberAnswer[], options: ChooseOptions = {}): Choice {
  const { accept = "current", prefer = "follower" } = options;
  const refused: { remote: string; reason: string }[] = [];
  const warnings: string[] = [];
  const answers: Answered[] = [];
  for (const member of members) {
    const reason = reasonAgainst(member, options.cid, accept);
    if (reason !== undefined) refused.push({ remote: member.remote, reason });
    else if (member.row !== undefined) answers.push({ member, row: member.row });
  }
  const size = voterCount(members);
  // A relay has no cluster id.
  const servers = answers.filter(({ row }) => row.model !== "relay");
  const connected = servers.filter(({ row }) => row.connected);
  const answered = distinctServers(connected.map(({ member }) => member)).length;
  const none = (reason: string): Choice => ({
    candidates: [],
    refused: [...refused, ...answers.map(({ member }) => ({ remote: member.remote, reason }))],
    answered,
    warnings,
  });

  const cids = [...new Set(servers.map(({ row }) => row.cid ?? "none"))];
  if (cids.length > 1)
    return none(
      `the members belong to different clusters (${cids.join(", ")}). To choose one, add cid:CLUSTER_ID to the list of remotes`,
    );
  const isClustered = answers.some(({ row }) => row.model === "clustered");
  const doubt = isClustered ? undefined : whichIsActive(servers);
  if (doubt !== undefined) return none(doubt);
  if (!isClustered) warnings.push(...standaloneWarnings(members, servers));
  if (isClustered && size > 1 && answered < majorityOf(size)) {
    const problem = `only ${answered} of ${size} members ${answered === 1 ? "is" : "are"} reachable and connected to the cluster, so another member may have newer data`;
    // Two remotes can be those of one server.
    if (accept === "current" && size > 2) return none(problem);
    warnings.push(`${problem}. Take another backup when more members are connected`);
  }
  if (isClustered && size === 1)
    warnings.push(
      "only one member was queried, so other members may have newer data. If the cluster has other members, add their addresses",
    );
  for (const { member, row } of answers)
    if (!row.connected)
      warnings.push(
        staleWarning(member.remote, `is disconnected from its ${row.model === "relay" ? "source" : "cluster"}`),
      );
  for (const { member, row } of answers)
    if (row.model === "relay") warnings.push(`${member.remote} is a relay, and may lag behind the cluster`);

  const leastIndex = isClustered ? Math.max(0, ...answers.map(({ row }) => row.index ?? 0)) : undefined;
  const rank = ({ member, row }: Answered): number =>
    (row.connected ? 0 : 4) +
    (row.model === "relay" || member.role === "standby" ? 2 : 0) +
    (row.leader === (prefer === "leader") ? 0 : 1);
  // If the active server fails while it is read, a standby must not take its place unnoticed.
  const hasActive = servers.some(({ member }) => member.role === "active");
  const isSpare = ({ member }: Answered): boolean => hasActive && member.role === "standby";
  for (const { member } of answers.filter(isSpare))
    refused.push({ remote: member.remote, reason: "the server is a standby" });
  const ordered = answers
    .filter((answer) => !isSpare(answer))
    .toSorted((a, b) => rank(a) - rank(b) || (b.row.index ?? 0) - (a.row.index ?? 0));
  return {
    candidates: ordered.flatMap(({ member, row }) =>
      member.unreadable === undefined
        ? [{ member, row, leastIndex: accept === "any" || row.model !== "clustered" ? undefined : leastIndex }]
        : [],
    ),
    refused: [
      ...refused,
      ...ordered.flatMap(({ member: { remote, unreadable } }) =>
        unreadable === undefined ? [] : [{ remote, reason: unreadable }],
      ),
    ],
    answered,
    warnings,
  };
}

/** Returns why none of several standalone servers can be chosen. */
function whichIsActive(servers: readonly Answered[]): string | undefined {
  const possible = servers.map(({ member }) => member).filter(({ role }) => role !== "standby");
  if (new Set(possible.map(({ processId, remote }) => processId ?? remote)).size < 2) return undefined;
  const what = possible.every(({ role }) => role === "active") ? "accept writes" : "may accept writes";
  return `cannot tell which server is active: ${possible.map(({ remote }) => remote).join(" and ")} ${what}, and their data may differ. Back up each server separately, using its own address`;
}

function standaloneWarnings(members: readonly MemberAnswer[], servers: readonly Answered[]): string[] {
  const isSilent = (member: MemberAnswer): boolean => member.row === undefined && !member.isAbsent && !isRelay(member);
  const silent = servers.length === 0 ? [] : members.filter(isSilent);
  const hasActive = servers.some(({ member }) => member.role === "active");
  return [
    ...silent.map(({ remote }) => `${remote} did not respond. If it is an active server, it may have newer data`),
    ...servers.flatMap(({ member: { remote, role } }) => {
      if (role === "unknown")
        return [
          `cannot tell whether ${remote} is active or a standby. If it is a standby, take another backup from the active server`,
        ];
      return role === "standby" && !hasActive ? [staleWarning(remote, "is a standby")] : [];
    }),
  ];
}

/**
 * Returns the one member whose log index no other member has, if the others are a majority. Other members reach a true index
 * within moments, since it was committed by a majority. A member that goes on alone is broken: its index must not make all
 * healthy members look stale.
 */
export function memberFarAhead(members: readonly MemberAnswer[], cid: string | undefined): Answered | undefined {
  const answers = distinctServers(members).flatMap((member): Answered[] =>
    member.row?.model === "clustered" && member.row.connected && (cid ?? member.row.cid) === member.row.cid
      ? [{ member, row: member.row }]
      : [],
  );
  const [first, second] = answers.toSorted((a, b) => (b.row.index ?? 0) - (a.row.index ?? 0));
  if (first === undefined || second === undefined || first.row.index === second.row.index) return undefined;
  if (answers.some(({ row }) => row.cid !== first.row.cid)) return undefined;
  const size = voterCount(members);
  return answers.length - 1 >= majorityOf(size) ? first : undefined;
}

function reasonAgainst(
  { row, problem, role }: MemberAnswer,
  cid: string | undefined,
  accept: "current" | "any",
): string | undefined {
  if (row === undefined) return problem ?? "the server did not report the database's state";
  if (!row.hasSchema)
    return row.model === "relay"
      ? "the server is a relay that has never reached its source, so it has no data. Use a cluster member's address"
      : "the server has not joined its cluster yet. Use another member's address";
  if (cid !== undefined && row.cid !== cid) return `the server belongs to cluster ${row.cid ?? "(none)"}, not ${cid}`;
  if (accept === "any") return undefined;
  if (row.model === "relay")
    return "the server is a relay, and may lag behind the cluster. Use a cluster member's address";
  if (role === "standby")
    return "the server is read-only (probably a standby), so its rows may be old. Use the active server's address";
  if (!row.connected) return "the server is disconnected from its cluster, so its rows may be old";
  return undefined;
}

/** Returns a reason that starts with its remote. The errors of a connection already do. */
export function withRemote(remote: string, reason: string): string {
  return reason.startsWith(remote) ? reason : `${remote}: ${reason}`;
}

function staleWarning(place: string, cause: string): string {
  return `${place} ${cause}, so its rows may be old`;
}
