/** Preconditions for repairs that keep the cluster. Most of them look at the whole recovery, and not only at one part of it. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import { restoredBackup } from "../../planners/recover/continuous.ts";
import { summarize } from "../../planners/recover/summary.ts";
import {
  changesOf,
  type Decision,
  discardOf,
  isRebuilt,
  needsElection,
  type Rejoin,
  startedBy,
  votersOf,
} from "../../steps/decision.ts";
import type { Server } from "../../survey/server.ts";
import { isInterrupted } from "../attempts.ts";
import { mayDo } from "../limits.ts";
import { hasPlace, isAccidental, servesOtherCluster } from "../repair-parts.ts";
import { changedVolume, unmountedId } from "../volumes.ts";
import { serverEffects } from "./common.ts";
import { aboutMembers, type Precondition } from "./precondition.ts";

export const majorityHasFiles: Precondition<unknown> = {
  code: "majority-has-files",
  rule: "A majority of the members still have their database files. Otherwise the cluster needs a rebuild.",
  violations({ site, recovery, repairs }) {
    const rebuilt = [recovery, repairs].find((decisions) => decisions.some(isRebuilt));
    if (rebuilt === undefined) return [];
    const right = rebuilt.some((decision) => restoredBackup(decision) !== undefined) ? "restore" : "rebuild";
    const reason = mayDo(site, right) ? "" : `, and keeper.may does not list "${right}"`;
    const proposal = summarize(rebuilt).actions.join("; ");
    return [`the quorum can be restored only by rebuilding the cluster${reason}. Proposed repair: ${proposal}`];
  },
};

const noOpenQuestion: Precondition<unknown> = {
  code: "no-open-question",
  rule: "Nothing needs manual action, such as a full disk or a choice between two clusters.",
  violations: ({ repairs }) => repairs.flatMap(({ outcome }) => outcome.questions.map(({ text }) => text)),
};

export const noSplitBrain: Precondition<unknown> = {
  code: "no-split-brain",
  rule: "A cluster without a quorum is not started while another cluster is serving its clients. The clients would have two databases to write to.",
  violations: ({ repairs }) =>
    aboutMembers(
      repairs
        .filter(needsElection)
        .flatMap((decision) => decision.servers.filter((server) => servesOtherCluster(decision, server))),
      (names) =>
        `a second cluster is running on ${names} (split brain), and must be stopped before the original cluster starts`,
    ),
};

export const noRestart: Precondition<unknown> = {
  code: "no-restart",
  rule: "No running server needs a restart. A server that seems to hang may be loading a large file, and would have to start over.",
  violations: ({ repairs }) =>
    aboutMembers(
      repairs.flatMap(startedBy).filter(({ state }) => state !== "stopped"),
      (names) => `${names} would need a restart, and the keeper does not restart running servers`,
    ),
};

const noDataReplaced: Precondition<unknown> = {
  code: "no-data-replaced",
  rule: "A member gets a new file only if it has no data or, with `contain`, only a newly bootstrapped cluster. Any other file may hold the only copy of some rows, or belong to a member that was removed on purpose.",
  violations: ({ repairs }) =>
    aboutMembers(
      repairs.flatMap((decision) => replacedWithData(decision).filter((server) => !isAccidental(decision, server))),
      (names) =>
        `the repair would replace the database file on ${names}, which may contain data that exists nowhere else`,
    ),
};

const noUnmountedDisk: Precondition<unknown> = {
  code: "no-unmounted-disk",
  rule: "The data directory of a member that loses its server ID has not moved to another file system. An unmounted volume looks like a wiped disk.",
  violations: ({ repairs, facts: { volumes = {} } }) =>
    repairs.flatMap(
      (decision) =>
        changedVolume(decision, replacedWithData(decision), volumes) ?? unmountedId(decision, volumes) ?? [],
    ),
};

const quorumNotRaised: Precondition<unknown> = {
  code: "quorum-not-raised",
  rule: "No new member raises the number of votes that a quorum needs, unless the keeper is finishing an interrupted rejoin.",
  violations: ({ repairs, attempts }) =>
    aboutMembers(
      repairs
        .flatMap((decision) => changesOf(decision).rejoins.filter((rejoin) => raisesQuorum(decision, rejoin)))
        .map(({ server }) => server)
        .filter(({ name }) => !isInterrupted(`rejoin ${name}`, attempts)),
      (names) => `the keeper will not add ${names} to the cluster, because that would increase the quorum size`,
    ),
};

const retiredHostsGone: Precondition<unknown> = {
  code: "retired-hosts-gone",
  rule: "No host in `keeper.retired` is still an active member. The entry may be a mistake, and the host's next reboot would remove it.",
  violations: ({ repairs, retired }) =>
    repairs.flatMap((decision) =>
      (decision.servers.find(({ view }) => view.status?.role === "leader")?.listed ?? [])
        .filter(
          ({ id, address }) =>
            retired.includes(address) && !changesOf(decision).staleIds.some((stale) => stale.id.startsWith(id)),
        )
        .map(
          ({ address }) =>
            `${address} is listed in keeper.retired, but may still be running. If the host is retired, remove it from the cluster. Otherwise correct keeper.retired in the site file`,
        ),
    ),
};

/** What must be true of the site before the keeper changes its members or its leader. */
export const REPAIRABLE: readonly Precondition<unknown>[] = [
  majorityHasFiles,
  noOpenQuestion,
  noSplitBrain,
  noRestart,
  noDataReplaced,
  noUnmountedDisk,
  quorumNotRaised,
  retiredHostsGone,
];

export const noSideEffect: Precondition = {
  code: "no-side-effect",
  rule: "If one command controls both databases on a member, the repair must not stop the other server while it has data, and may start it only if `start` is allowed.",
  violations: ({ site, repairs }, { action, plan, decisions }) =>
    serverEffects(plan).flatMap(({ type, database, member }) => {
      const isAffected = (decision: Decision): boolean => decision.database === database;
      const rejoins = decisions.filter(isAffected).flatMap((decision) => changesOf(decision).rejoins);
      if (rejoins.some(({ server }) => server.name === member)) return [];
      const server = repairs
        .filter(isAffected)
        .flatMap(votersOf)
        .find(({ name }) => name === member);
      const isHarmless =
        server?.state === "answers"
          ? type === "start"
          : server !== undefined && type !== "stop" && (action === "start" || mayDo(site, "start"));
      return isHarmless
        ? []
        : `one command controls both databases, so the repair would ${type} ${database} on ${member} too`;
    }),
};

/** Returns the members that would get a new file although they vote or have rows. */
function replacedWithData(decision: Decision): Server[] {
  const { empty } = discardOf(decision);
  const hasNoData = ({ server, isVoting }: Rejoin): boolean =>
    !isVoting && server.state !== "hung" && (server.isJoining || empty.includes(server));
  return changesOf(decision)
    .rejoins.filter((rejoin) => !hasNoData(rejoin))
    .map(({ server }) => server);
}

function raisesQuorum(decision: Decision, rejoin: Rejoin): boolean {
  if (changesOf(decision).staleIds.length > 0 || hasPlace(decision, rejoin)) return false;
  return votersOf(decision).some(({ listed }) => majorityOf(listed.length + 1) > majorityOf(listed.length));
}
