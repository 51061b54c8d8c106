/** Decides which members can get a new database file without endangering the quorum, and in which order. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import { tooFewServers } from "../../plan/obstacles.ts";
import { commandText } from "../../plan/text.ts";
import type { Question, Rejoin } from "../../steps/decision.ts";
import { isListedAs, type Listed, type Server } from "../../survey/server.ts";
import { idsAt, isHeard, isListed, type Situation } from "../../survey/situation.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { isVoting } from "./member-repair.ts";
import { askAboutNeededVoter } from "./needed-voter.ts";
import { isRiskyToGrow } from "./new-voter.ts";
import { ask, isBlockedBy, type MemberRepair } from "./repair.ts";

interface Rejoins {
  readonly rejoins: readonly Rejoin[];
  /** Why the other members cannot rejoin now. */
  readonly questions: readonly Question[];
}

/** Members that do not vote come first. A voting member is stopped only if the others have a quorum by then. */
export function chooseRejoins(
  situation: Situation,
  repairs: readonly MemberRepair[],
  voters: readonly Server[],
  staleIds: readonly Listed[],
): Rejoins {
  const size = situation.listed.length - staleIds.length;
  // A member with a full disk keeps the leader elected, but cannot commit a membership change.
  const hasFullDisk = repairs.some((repair) => isBlockedBy(repair, "SPACE"));
  if (hasFullDisk && voters.length < majorityOf(size)) return { rejoins: [], questions: [] };

  const wanted = repairs.filter(({ kind }) => kind === "rejoin").map((repair) => rejoinOf(situation, repair));
  const voting = wanted.filter((rejoin) => rejoin.isVoting);
  const notVoting = wanted.filter((rejoin) => !rejoin.isVoting);
  const { rejoins, questions } = limitGrowth(situation, notVoting, voters, staleIds);

  const sizeAfter = rejoins.reduce((sum, { server }) => sum + 1 - idsAt(situation, server).length, size);
  const votesAfter = voters.length + rejoins.length;
  if (votesAfter - 1 >= majorityOf(sizeAfter)) return { rejoins: [...rejoins, ...voting], questions };
  const hasAbsentMembers = votesAfter < Math.max(sizeAfter, situation.servers.length);
  const needed = voting.map(({ server }) => askAboutNeededVoter(situation, server, hasAbsentMembers));
  return { rejoins, questions: [...questions, ...needed] };
}

function rejoinOf(situation: Situation, repair: MemberRepair): Rejoin {
  const { server } = repair;
  const { id, address, isJoining, state } = server;
  // The leader may add a joining server in the moment before the plan stops it.
  const mayBeAdded = isJoining && state !== "stopped" && !isListed(situation, server);
  const own = mayBeAdded && id !== undefined && address !== undefined ? [{ id, address }] : [];
  return { server, ids: [...idsAt(situation, server), ...own], isVoting: isVoting(situation, repair) };
}

/** Members that replace their own old IDs come first. The others enlarge the cluster, which can be unsafe while a voter is down. */
function limitGrowth(
  situation: Situation,
  rejoins: readonly Rejoin[],
  voters: readonly Server[],
  staleIds: readonly Listed[],
): Rejoins {
  const returning = rejoins.filter(({ server }) => idsAt(situation, server).length > 0);
  const added = rejoins.filter((rejoin) => !returning.includes(rejoin));
  const removed = [...staleIds, ...returning.flatMap(({ ids }) => ids)];
  const kept = situation.listed.filter((line) => !removed.includes(line));
  const dead = kept.filter((line) => !isHeard(situation, line) && !voters.some((voter) => isListedAs(voter, line)));
  const size = kept.length + returning.length;
  const first = added.findIndex((_rejoin, index) => isRiskyToGrow(size + index - dead.length, size + index));
  const waiting = first === -1 ? [] : added.splice(first);
  const address = dead[0]?.address ?? "";
  const detail =
    `cannot join safely while the server at ${address} is down, ` +
    "because a failed join would still count toward the quorum";
  const remedy =
    "first bring back the server that is down. If it is permanently gone, remove it: " +
    `\`${commandText(["ovnha", "kick", situation.key, address])}\``;
  return {
    rejoins: [...returning, ...added],
    questions: waiting.map(({ server }) => ask(server, detail, "QUORUM_AFTER", remedy).question),
  };
}

/** Returns the removals after which the cluster still lists enough servers for Kube-OVN's leader checker. */
export function limitRemovals(
  { listed, leaderChecker }: Diagnosis,
  staleIds: readonly Listed[],
  rejoins: readonly Rejoin[],
): Rejoins & { readonly staleIds: readonly Listed[] } {
  if (leaderChecker === undefined) return { staleIds, rejoins, questions: [] };
  const questions: Question[] = [];
  let size = listed.length;
  const allows = (change: string, ids: readonly Listed[], joins: number): boolean => {
    const left = size - listed.filter((line) => ids.some(({ id }) => id === line.id)).length;
    const isSafe = left === size || left >= leaderChecker.serversMin;
    if (isSafe) size = left + joins;
    else questions.push(tooFewServers(leaderChecker, change, left));
    return isSafe;
  };
  return {
    staleIds: staleIds.filter((line) => allows(`removing server ${line.id.slice(0, 4)}`, [line], 0)),
    rejoins: rejoins.filter(({ server, ids }) => allows(`replacing ${server.name}`, ids, 1)),
    questions,
  };
}
