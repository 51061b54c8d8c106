/** Why a server is silent, and which links between members are broken. */
import { formatDuration } from "@ovnha/client/util/quantities";
import {
  arrivalsOf,
  type ConfiguredServer,
  type DatabaseView,
  keyOf,
  lineOf,
  linkState,
  type MemberView,
  nameOf,
} from "../quorum/view.ts";
import type { Context, Subject } from "./definition.ts";
import { inStatus, printLinks, unanswered } from "./evidence.ts";
import type { Evidence } from "./types.ts";

export type Silence = "down" | "hung" | "disconnected" | "not replicating";

/** Returns every silent server for which the given reason is the most likely. */
export function silentServers({ view, quorum }: Context, reason: Silence): Subject[] {
  return view.configured.flatMap((server, index) => {
    const voter = quorum.voters[index];
    if (voter === undefined || voter.isGhost || voter.liveness !== "silent") return [];
    if (reasonOf(view, server) !== reason) return [];
    const subject = { members: [nameOf(server)], servers: [server.key], evidence: evidenceOf(view, server, reason) };
    return [isLoginDenied(server.view) ? { ...subject, title: DENIED_TITLE } : subject];
  });
}

const DENIED_TITLE = "a member is not responding, and its host refuses ovnha's login";

function isLoginDenied(view: MemberView | undefined): boolean {
  const status = view?.seen.status;
  return view?.isUnreachable === true && status?.ok === false && status.error.isDenied === true;
}

function reasonOf(view: DatabaseView, server: ConfiguredServer): Silence {
  const hub = view.leader ?? view.voices.find((voice) => voice !== server.view);
  const link = hub === undefined ? "unknown" : linkState(hub, server);
  const own = server.view?.status;
  if (server.view?.hasAnswered === true && own !== undefined) {
    const hearsLeader = own.role === "follower" && own.leader !== undefined && own.leader !== "unknown";
    // A follower names its leader until its election timer expires, also when their link is broken.
    if (hearsLeader && link !== "down") return "not replicating";
    return link !== "up" || own.role === "candidate" ? "disconnected" : "hung";
  }
  const disk = server.view?.seen.disk;
  const runs = server.view?.isUnreachable === true && disk?.ok === true && disk.value.process === "running";
  if (runs || isFrozen(server.view)) return "hung";
  // A connection outlives a host that was reinstalled, so it does not show that the process exists.
  if (isLoginDenied(server.view)) return "down";
  if (link === "down" || (view.leader === undefined && link !== "up")) return "down";
  const isUnreachable = server.view?.isUnreachable === true;
  const line = view.leader === undefined ? undefined : lineOf(view.leader, server);
  const last = (view.leader?.status?.log?.end ?? 0) - 1;
  if (!isUnreachable && line?.matchIndex !== undefined && line.matchIndex < last) return "not replicating";
  return link === "unknown" && isUnreachable ? "down" : "hung";
}

/** Part of the stored format: observations without `reason` have only these words. */
const LEGACY_NOT_RESPONDING = "the server is busy, frozen or stopped";

/**
 * Whether a process exists that does not answer: the kernel accepts connections to its control socket, but the server does
 * not reply.
 */
export function isFrozen(view: MemberView | undefined): boolean {
  const status = view?.seen.status;
  if (status?.ok !== false || status.error.code !== "TIMEOUT") return false;
  // Through a runner, the connection to the host can time out too.
  if (status.error.reason !== undefined) return status.error.reason === "NOT_RESPONDING";
  // Stored and simulated observations have no reason.
  return view?.seen.asked.control === status.via || status.error.message.endsWith(LEGACY_NOT_RESPONDING);
}

/** What each member reports about a silent server, the leader first. */
function evidenceOf(view: DatabaseView, server: ConfiguredServer, reason: Silence): Evidence[] {
  const evidence: Evidence[] = [];
  const voices = [...view.voices].sort((one, other) => Number(other === view.leader) - Number(one === view.leader));
  for (const voice of voices) {
    if (voice === server.view) continue;
    const line = lineOf(voice, server);
    const link = linkState(voice, server);
    const isWitness = voice === view.leader || (link === "down" && reason !== "not replicating");
    if (line === undefined || !isWitness) continue;
    // While there is a leader, followers send each other nothing, so only their links count.
    const isListener = view.leader === undefined || voice === view.leader;
    const heard =
      line.lastMessageMs === undefined ? "no message yet" : `last message ${formatDuration(line.lastMessageMs)} ago`;
    const age = isListener ? `${heard}, ` : "";
    const match =
      line.matchIndex === undefined || line.matchIndex === 0
        ? ""
        : `acknowledged entry ${line.matchIndex} of ${(voice.status?.log?.end ?? 0) - 1}, `;
    evidence.push(
      inStatus(
        voice.member,
        `server ${server.short}: ${age}${match}connection ${link}; election timer ${view.timerMs} ms`,
      ),
    );
  }
  const { view: own } = server;
  if (own?.isUnreachable === true) evidence.push(unanswered(`${own.member}: ${own.failure ?? "no answer"}`));
  if (reason === "disconnected" && own !== undefined)
    evidence.push(
      inStatus(own.member, `${own.status?.role}, leader ${own.status?.leader}, connections ${printLinks(own)}`),
    );
  return evidence;
}

export type BrokenLink = "down" | "unexplained" | "one-way";

/**
 * Returns the broken links to servers that are not silent. `"unexplained"`: the link is down and no member has heard the
 * server, so the server may be down.
 */
export function brokenLinks({ view, quorum }: Context, kind: BrokenLink): Subject[] {
  const arrivals = arrivalsOf(view.voices);
  const isArriving = ({ short = "", address = "" }: MemberView): boolean => arrivals.has(keyOf({ short, address }));
  return view.configured.flatMap((server, index) => {
    const voter = quorum.voters[index];
    if (voter === undefined || voter.isGhost || voter.liveness === "silent") return [];
    // The links of a server that is being added are only just made.
    if (arrivals.has(server.key)) return [];
    return view.voices.flatMap((voice) => {
      // All links of a silent member are down, which is one finding about that member.
      const own = quorum.voters.find(({ member }) => member === voice.member);
      if (isArriving(voice) || voice === server.view || own?.liveness === "silent") return [];
      const broken = brokenLink(voice, server);
      const found = broken === "down" && voter.liveness !== "live" ? "unexplained" : broken;
      if (found !== kind) return [];
      const members = kind === "unexplained" ? [nameOf(server)] : [voice.member, nameOf(server)];
      return [
        { members, servers: [server.key], evidence: [inStatus(voice.member, `connections ${printLinks(voice)}`)] },
      ];
    });
  });
}

function brokenLink(voice: MemberView, server: ConfiguredServer): "down" | "one-way" | undefined {
  const nickname = lineOf(voice, server)?.nickname;
  const links = voice.status?.connections;
  if (nickname === undefined || links === undefined) return undefined;
  if (linkState(voice, server) === "down") return "down";
  const own = links.filter((link) => link.nickname === nickname);
  const isBroken = own.some(({ direction, isConnected }) => direction === "out" && !isConnected);
  const comesIn = own.some(({ direction, isConnected }) => direction === "in" && isConnected);
  return isBroken && comesIn ? "one-way" : undefined;
}
