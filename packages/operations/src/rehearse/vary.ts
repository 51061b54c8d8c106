/** One way in which the things may be that an observation leaves open. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import { withLog } from "./files.ts";
import type { KnownMember } from "./known.ts";

/** Returns a whole number from 0 to `range - 1`. */
export type Draw = (range: number) => number;

export interface Varied {
  readonly members: readonly KnownMember[];
  /** What was assumed, for people. */
  readonly assumed: readonly string[];
}

/** For servers whose release is not known: one without pre-votes, and the default. */
const RELEASES = ["3.1.0", undefined];

/** Decides which silent servers run behind a cut, and what the logs hold that were not read. */
export function vary(known: readonly KnownMember[], draw: Draw): Varied {
  // All or none are the cases that matter most, and single draws would rarely give them.
  const share = draw(3);
  const version = RELEASES[draw(RELEASES.length)];
  const present = known.map((member): KnownMember => ({ ...member, version: member.version ?? version }));
  const alive = present.filter(({ mayRun, file }) => mayRun === true && file !== undefined && draw(2) < share);
  const cutFrom = present.filter((member) => !alive.includes(member)).map(({ name }) => name);
  const ahead = draw(2) === 0 ? present.filter((member) => mayBeAhead(member, present)) : [];
  const members = present.map((member): KnownMember => {
    const placed: KnownMember = alive.includes(member) ? { ...member, process: "running", cutFrom } : member;
    const log = member.file?.log;
    if (log === undefined || !isUnread(member)) return placed;
    if (ahead.includes(member))
      return withLog(placed, { lastIndex: log.lastIndex + 1, commitIndex: log.lastIndex + 1 });
    // It lacks committed entries only if a majority has them without it.
    const holders = present.filter(
      (other) => !isUnread(other) && isVoterWith(other, member) && (other.file?.log?.lastIndex ?? 0) >= log.commitIndex,
    );
    const mayLag = holders.length >= majorityOf(Object.keys(log.servers).length);
    const lastIndex = draw(2) === 0 ? log.lastIndex : log.commitIndex - Number(mayLag);
    const isBehindOlderTerm = present.some(
      ({ file }) => file?.log !== undefined && file.log.lastTerm < log.lastTerm && file.log.lastIndex >= lastIndex,
    );
    return isBehindOlderTerm
      ? placed
      : withLog(placed, { lastIndex, commitIndex: Math.min(lastIndex, log.commitIndex) });
  });
  const assumed = [
    ...alive.map(({ name }) => `${name} is still running behind a network partition`),
    ...ahead.map(({ name }) => `${name} has newer Raft log entries`),
  ];
  return { members, assumed };
}

function isUnread(member: KnownMember): boolean {
  return member.isLogGuessed === true && member.process === "stopped";
}

/** Whether a member has a usable log, and a vote in the cluster of another member. */
function isVoterWith({ file }: KnownMember, other: KnownMember): boolean {
  return file?.log !== undefined && file.isRefused !== true && file.serverId in (other.file?.log?.servers ?? {});
}

/** Entries can have been committed unseen if the servers whose logs were not read are a majority. */
function mayBeAhead(member: KnownMember, all: readonly KnownMember[]): boolean {
  const servers = member.file?.log?.servers;
  if (servers === undefined || !isUnread(member) || member.isGivenUp === true) return false;
  const size = Object.keys(servers).length;
  const read = all.filter((other) => !isUnread(other) && isVoterWith(other, member));
  return size - read.length >= majorityOf(size);
}
