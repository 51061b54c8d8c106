/** Why members that run have no leader. */
import { ovnha } from "../advice/advice.ts";
import { isElectedAfter, type Line, undecidedElections } from "../observe/log-lines.ts";
import { splitByPreVote } from "../observe/releases.ts";
import { diskOf } from "../observe/types.ts";
import { blockingGuardOf } from "../quorum/blocked.ts";
import { followsLeader } from "../quorum/quorum.ts";
import type { Quorum } from "../quorum/types.ts";
import { isKnownByLogOnly, linkState, type MemberView } from "../quorum/view.ts";
import { advice, type Context, type Subject } from "./definition.ts";
import { slowDisks } from "./delays.ts";
import { hasEnded } from "./expiry.ts";

export const ASK_OTHERS =
  "First run cluster/status on the other members, which may have a quorum of their own. If they are down, start them with their existing database files. Do not delete any files.";

/**
 * Returns whether every member's host has reported that its server is not running. Without a file or a known cluster, the paths
 * may be the defaults for servers that run elsewhere.
 */
export function areAllStopped({ view: { members }, known, expected }: Context): boolean {
  const isInUse =
    (known.clusterId ?? expected.clusterId) !== undefined ||
    members.some((member) => (diskOf(member.seen)?.file ?? blockingGuardOf(member)) !== undefined);
  const isStopped = (member: MemberView): boolean =>
    member.isUnreachable && (diskOf(member.seen)?.process === "stopped" || blockingGuardOf(member) !== undefined);
  return members.length > 0 && isInUse && members.every(isStopped);
}

/** A tied vote is repeated once or twice. */
export const LOST_ELECTIONS_LEAST = 5;

/** Returns whether the cluster works without the member of this name, which explains the elections that the member keeps losing. */
export function isCutOff(name: string, { state, voters }: Quorum): boolean {
  const voter = voters.find(({ member, short, address }) => name === (member ?? `${short} (${address})`));
  return state === "yes" && voter?.liveness === "silent" && !voter.isGhost;
}

/** Returns the elections that a server without a status keeps losing, unless a leader has been elected since. */
export function electionsWithoutWinner(context: Context, own: MemberView): Line[] {
  if (!isKnownByLogOnly(own) || isCutOff(own.member, context.quorum)) return [];
  const lost = undecidedElections(context.logs.find(({ member }) => member === own.member)?.lines ?? []);
  if (lost.length < LOST_ELECTIONS_LEAST || hasEnded(context, own.member, lost, "while repeated")) return [];
  return isElectedAfter(context.view.leader?.status?.term, lost) ? [] : lost;
}

/** Returns the members that run, if they would be a majority but broken links keep them apart. */
export function splitMembers({ view, quorum }: Context): MemberView[] {
  const running = view.configured.filter((server) => server.view !== undefined && view.voices.includes(server.view));
  if (quorum.state !== "no" || view.leader !== undefined || running.length < quorum.needed) return [];
  const members = running.flatMap((server) => server.view ?? []);
  const isCut = members.some((one) =>
    running.some((server) => server.view !== one && linkState(one, server) === "down"),
  );
  return isCut ? members : [];
}

/** Returns the members that run, if they would be a majority but their releases let none of them win. */
export function deadlockOf({ view, quorum }: Context): readonly MemberView[] {
  const running = view.voices.filter(({ status }) => status?.log !== undefined);
  const split = view.leader === undefined ? splitByPreVote(running, quorum.needed) : undefined;
  if (split === undefined || running.some((voice) => followsLeader(view, voice))) return [];
  const endOf = ({ status }: MemberView): number => status?.log?.end ?? 0;
  const longest = Math.max(...split.older.map(endOf));
  return running.filter((voice) => endOf(voice) <= longest).length < quorum.needed ? running : [];
}

/** Returns the remedy for a missing leader or quorum, if its cause is known and neither a start nor waiting ends it. */
export function remedyOfCause(context: Context): Pick<Subject, "remedy"> {
  const { view, quorum } = context;
  if (deadlockOf(context).length > 0)
    return {
      remedy: advice("start", [
        "Mixed Open vSwitch versions are blocking the election (see the election-deadlock finding).",
        { text: "Run {command}.", command: ovnha("recover") },
      ]),
    };
  if (splitMembers(context).length > 0)
    return { remedy: advice("repair", "Repair the network between the members (see the network-split finding).") };
  const slow = new Set(slowDisks(context).map(({ member }) => member));
  if (view.voices.length === quorum.configured && quorum.configured - slow.size < quorum.needed && slow.size > 0)
    return {
      remedy: advice("repair", `Fix the slow storage on ${[...slow].join(", ")} (see the slow-disk finding).`),
    };
  return {};
}
