/** Preconditions about hosts that the keeper cannot read. They forbid most actions, but not those that keep every file and vote. */
import { type Decision, type Question, votersOf } from "../../steps/decision.ts";
import { isSameAddress, type Server } from "../../survey/server.ts";
import { knownOf } from "../last-commit.ts";
import { aboutMembers, type Precondition } from "./precondition.ts";

/** A server counts as alive if another has heard from it within this many election timers. */
const SILENT_TIMERS = 2;

/** Returns the members whose server state or disk is unknown. */
export function unreadServers({ servers }: Decision): Server[] {
  return servers.filter(({ state, disk }) => state === "unknown" || disk === undefined);
}

export const membersVisible: Precondition<unknown> = {
  code: "members-visible",
  rule: "The keeper has read the server state and the disk of every member. An unreachable host may still be running, and may have the newest data.",
  violations: ({ repairs }) =>
    aboutMembers(
      repairs.flatMap(unreadServers),
      (names) => `the keeper cannot repair safely, because it cannot read the server state or the disk on ${names}`,
    ),
};

export const liveMembersVisible: Precondition<unknown> = {
  code: "members-visible",
  rule: "The keeper has read every member that answers it or another member. Such a host may run a second cluster. A completely silent host is no obstacle, unless [it could mislead ovn-northd](../safety.md#protecting-southbound).",
  violations: ({ repairs }) =>
    aboutMembers(
      repairs.flatMap((decision) => unreadServers(decision).filter((server) => isAlive(decision, server))),
      (names) => `the keeper cannot read the server state or the disk on ${names}, although the host is running`,
    ),
};

function isAlive({ servers, timerMs }: Decision, server: Server): boolean {
  if (server.view.hasAnswered || server.disk !== undefined) return true;
  // A host that refuses connections is up, and ovn-northd may run there. In a pod, it would have ended with the servers.
  const { server: answer } = server.view.seen;
  if (server.member.tools.kind !== "pod" && answer?.ok === false && answer.error.connectError === "ECONNREFUSED")
    return true;
  return servers
    .flatMap(({ view }) => view.status?.servers ?? [])
    .filter(({ address }) => isSameAddress(address, server.address))
    .some(({ lastMessageMs = Infinity }) => lastMessageMs <= SILENT_TIMERS * timerMs);
}

export const onlyAbsentHostsOpen: Precondition<unknown> = {
  code: "no-open-question",
  rule: "Nothing needs manual action, except for hosts that are down or no longer part of the site.",
  violations: ({ repairs }) =>
    repairs
      .flatMap(({ outcome }) => outcome.questions)
      .filter((question) => !isAboutAbsentHost(question))
      .map(({ text }) => text),
};

function isAboutAbsentHost({ code, flags = [] }: Question): boolean {
  return code === "MEMBER_UNREACHABLE" || code === "QUORUM_AFTER" || flags.includes("--stopped");
}

export const votersHaveLastCommit: Precondition = {
  code: "voters-have-last-commit",
  rule: "If the quorum returns without some of the servers, one of the others has the last commit that the keeper observed. Otherwise a disk has lost entries, and the new leader would overwrite them on the absent server too.",
  violations: (context, { decisions }) =>
    decisions.flatMap((decision) => {
      const voters = votersOf(decision);
      if (decision.works || voters.every(({ listed }) => listed.length <= voters.length)) return [];
      const { clusterId, committed } = knownOf(decision, context);
      if (clusterId !== decision.clusterId || committed === undefined) return [];
      if (voters.some(({ log }) => log.index >= committed.index)) return [];
      return `a start could lose writes: the keeper saw Raft log entry ${committed.index} of ${decision.database} committed, but none of the available servers has it`;
    }),
};
