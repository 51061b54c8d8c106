/** Counts the voters of a cluster from the answers at its addresses. Every majority of a backup is derived from this count. */
import type { ServerRole, ServerRow } from "@ovnha/cluster/core";

/** What one member reports about a database, or why it does not. */
export type MemberAnswer = {
  /** Where its clients connect. */
  readonly remote: string;
  readonly row?: ServerRow | undefined;
  /** The Raft term, if its control socket was asked. */
  readonly term?: number | undefined;
  /** The election timer, if its control socket was asked. */
  readonly electionTimerMs?: number | undefined;
  /** The number of servers in its Raft configuration, if its control socket was asked. */
  readonly clusterSize?: number | undefined;
  /** Of a standalone server or a relay. */
  readonly role?: ServerRole | undefined;
  /** The same for all remotes of one standalone server. */
  readonly processId?: string | undefined;
  /** Why there is no row. */
  readonly problem?: string | undefined;
  /** True if the server answers and does not serve this database. */
  readonly isAbsent?: boolean | undefined;
  /** Why rows cannot be read from it, although it answers. */
  readonly unreadable?: string | undefined;
};

/** The smallest cluster that tolerates a failure. */
export const USUAL_SIZE = 3;

/**
 * Counts the servers that may have a vote, whether or not they answer. A relay never counts, and a server with several addresses
 * counts once. Three or more addresses stand for at least three voters, so that a server that was listed repeatedly by mistake
 * does not become a majority on its own.
 */
export function voterCount(answers: readonly MemberAnswer[]): number {
  const possible = answers.filter((answer) => !isRelay(answer));
  return Math.max(distinctServers(possible).length, possible.length >= USUAL_SIZE ? USUAL_SIZE : 0);
}

/** Returns whether a server reports that it is a relay, or is known as one while it does not answer. */
export function isRelay({ row, role }: MemberAnswer): boolean {
  return row?.model === "relay" || role === "relay";
}

/** Keeps the first answer of each server. Two addresses can reach one server, such as its own and a virtual one. */
export function distinctServers<Answer extends MemberAnswer>(answers: readonly Answer[]): Answer[] {
  return answers.filter((answer, index) => !answers.slice(0, index).some((other) => isSameServer(answer, other)));
}

/** Returns whether two answers have the same Raft server ID. */
export function isSameServer(one: MemberAnswer, other: MemberAnswer): boolean {
  return one.row?.sid !== undefined && one.row.sid === other.row?.sid;
}
