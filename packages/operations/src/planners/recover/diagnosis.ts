/** The second stage of a recovery: what each member of a database needs, before it is known what the cluster can afford. */
import { layoutOf, type Site } from "@ovnha/cluster/internal/core";
import type { UnsafeLeaderChecker } from "@ovnha/cluster/internal";
import type { Discard, Outcome, Question } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import type { Situation } from "../../survey/situation.ts";
import { guardOldRows, lostContent } from "./lost-content.ts";
import { chooseRepair } from "./member-repair.ts";
import { mayCompete } from "./other-clusters.ts";
import type { MemberRepair } from "./repair.ts";
import { leaveRetired } from "./retired.ts";

export interface Diagnosis extends Situation {
  readonly site: Site;
  /** One entry for each of `servers`. */
  readonly repairs: readonly MemberRepair[];
  /** Why a working cluster seems to have lost rows. Every outcome passes these questions on. */
  readonly lostRows: readonly Question[];
  /** A cluster that is not discarded could serve the site's clients. */
  readonly hasSecondCluster: boolean;
  /** What is discarded, provided that the site's cluster works or is brought back. */
  readonly discard: Discard;
  /** Set if Kube-OVN would delete the leader's file when the cluster lists too few servers. */
  readonly leaderChecker: UnsafeLeaderChecker | undefined;
}

export function diagnose(site: Site, situation: Situation): Diagnosis {
  const lostRows =
    situation.leader === undefined || situation.options.kept?.[situation.key] ? [] : lostContent(situation);
  const repairs = situation.servers
    .map((server) => chooseRepair(situation, server))
    .map((repair) => leaveRetired(site, situation, repair))
    .map((repair) => guardOldRows(situation, lostRows, repair));
  return {
    ...situation,
    site,
    repairs,
    lostRows,
    hasSecondCluster: !isUnclustered(situation) && repairs.some((repair) => mayCompete(situation, repair)),
    discard: findDiscard(situation, repairs),
    leaderChecker: site.platform?.leaderChecker,
  };
}

/** Returns whether the database is standalone or an active-standby pair, and no earlier cluster is known. */
export function isUnclustered({ isKnown, judged, servers }: Situation): boolean {
  return (
    !isKnown && (layoutOf(judged.view).kind === "active-standby" || servers.every(({ view }) => view.isStandalone))
  );
}

/** Returns whether the members have data, but none of it could be identified as the site's cluster. */
export function isUnidentified({ clusterId, servers }: Situation): boolean {
  return clusterId === undefined && clustersOf(servers).size > 0;
}

/**
 * Returns the outcome for a cluster that cannot be repaired until the operator has acted. Another cluster is stopped only if the
 * site's own works, because clients would otherwise lose the only database that they have.
 */
export function refuse({ leader, discard, lostRows }: Diagnosis, reasons: readonly Question[]): Outcome {
  const questions = [...reasons, ...lostRows];
  if (discard.servers.length > 0)
    return leader === undefined ? { kind: "undecided", questions } : { kind: "contain", discard, questions };
  const mayBeLost = leader === undefined && questions.some(({ code }) => code === "NO_FILE");
  return { kind: mayBeLost ? "undecided" : "needs-operator", questions };
}

function findDiscard(
  { key, clusterId, servers, accidental, options }: Situation,
  repairs: readonly MemberRepair[],
): Discard {
  const discarded = repairs.filter(({ discards }) => discards !== undefined);
  const bootstrapped = accidental.filter((id) => discarded.some(({ server }) => server.clusterId === id));
  return {
    servers: discarded.map(({ server }) => server),
    superseded: discarded.filter(({ discards }) => discards === "superseded").map(({ server }) => server),
    bootstrapped,
    bootstrappedLosses: discarded
      .filter(({ server }) => bootstrapped.includes(server.clusterId ?? ""))
      .flatMap(({ loss }) => loss ?? []),
    empty: servers.filter(({ clusterId: id, file, isJoining }) =>
      id === undefined ? file === undefined || isJoining : id !== clusterId && options.rows?.[key]?.[id] === 0,
    ),
  };
}
