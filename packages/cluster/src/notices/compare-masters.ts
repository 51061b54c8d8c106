/**
 * Compares Kube-OVN's labelled nodes, `NODE_IPS`, the clients' `OVN_DB_IPS` and the Raft voters. `doctor`, `recover` and the keeper
 * all use this comparison. It goes by address, because a new node may reuse the name of an old one.
 */
import { hostOf } from "../address.ts";
import type { FindingCode } from "../findings/index.ts";
import type { Quorum } from "../quorum/types.ts";
import { type DatabaseClient, type KubeOvnMasters, type MasterNode, waitingMasters } from "../site/masters.ts";
import type { DatabaseVerdict } from "../verdict/types.ts";

/** What is due next in the replacement of a master. replacement-step.ts describes each stage. */
export type ReplacementStage =
  | "restore-quorum"
  | "repair"
  | "relabel"
  | "grow"
  | "label"
  | "unlabel"
  | "drain"
  | "remove"
  | "upgrade"
  | "await-rollout";

export interface MasterComparison {
  /** Undefined if no master is being replaced, or if the nodes are unknown. */
  readonly stage: ReplacementStage | undefined;
  /** The addresses of voters, and those in `NODE_IPS`, that no labelled node has. Their Nodes were deleted or unlabelled. */
  readonly retired: readonly string[];
  /** The retired addresses that are still voters in some database. */
  readonly retiredVoters: readonly string[];
  /** The labelled nodes that `NODE_IPS` does not list. */
  readonly waiting: readonly MasterNode[];
  /** The addresses in `NODE_IPS` that are not retired, but are down or missing in some database. */
  readonly faulty: readonly string[];
  /** An address is faulty, or a database has a dead voter or a critical finding that an absent master does not explain. */
  readonly needsRepair: boolean;
  /** The clients that lack an address of `NODE_IPS`. */
  readonly staleClients: readonly DatabaseClient[];
}

/** The findings that an absent master causes. Their own remedies would start it, rejoin it or change `NODE_IPS`. */
export const OF_ABSENT_MASTER: readonly FindingCode[] = [
  "peer-down",
  "peer-hung",
  "member-unreachable",
  "member-silent",
  "connect-failed",
  "no-fault-tolerance",
  "even-members",
  "missing-members",
  "unexpected-members",
  "removed-while-down",
  "not-a-member",
  "kicked-file",
  "host-not-in-list",
];

/** A smaller cluster tolerates no failure, so it is never the goal of a replacement. */
const MASTERS_MIN = 3;

/** Compares the masters with the voters of the databases. */
export function compareMasters(
  masters: KubeOvnMasters,
  databases: readonly Pick<DatabaseVerdict, "quorum" | "findings">[],
): MasterComparison {
  const quorums = databases.map(({ quorum }) => quorum);
  const { nodeIps, labelled, clients } = masters;
  const staleClients = clients.filter(({ addresses }) => nodeIps.some((address) => !addresses.includes(address)));
  // A node that reports no address could be any of the voters.
  if (labelled === undefined || labelled.some(({ addresses }) => addresses.length === 0) || quorums.length === 0)
    return {
      stage: undefined,
      retired: [],
      retiredVoters: [],
      waiting: [],
      faulty: [],
      needsRepair: false,
      staleClients,
    };

  const voting = quorums.flatMap(({ voters }) => voters.flatMap(({ address }) => hostOf(address) ?? []));
  const retired = [...new Set([...nodeIps, ...voting])].filter(
    (host) => !labelled.some(({ addresses }) => addresses.includes(host)),
  );
  const faulty = nodeIps.filter((host) => !retired.includes(host) && !quorums.every((quorum) => isUp(quorum, host)));
  const isCritical = databases
    .flatMap(({ findings }) => findings)
    .some(
      ({ code, severity, isConfirmed }) => isConfirmed && severity === "critical" && !OF_ABSENT_MASTER.includes(code),
    );
  // Such a voter is only a warning, but it uses up the fault tolerance that a drain or a rollout needs.
  const hasOtherDeadVoter = quorums
    .flatMap(({ voters }) => voters)
    .some(
      ({ address, liveness, isGhost }) =>
        isGhost || (liveness === "silent" && !retired.includes(hostOf(address) ?? "")),
    );
  const differences = {
    retired,
    retiredVoters: retired.filter((host) => voting.includes(host)),
    waiting: waitingMasters(masters),
    faulty,
    needsRepair: faulty.length > 0 || hasOtherDeadVoter || isCritical,
    staleClients,
  };
  return { ...differences, stage: stageOf(masters, quorums, differences) };
}

function stageOf(
  masters: KubeOvnMasters,
  quorums: readonly Quorum[],
  { retired, retiredVoters, waiting, needsRepair }: Omit<MasterComparison, "stage">,
): ReplacementStage | undefined {
  const isRollingOut = masters.isRollingOut === true;
  if (retired.length + waiting.length === 0 && !isRollingOut) return undefined;
  if (quorums.some(({ state }) => state !== "yes" && state !== "presumed")) return "restore-quorum";

  const isRunning = retiredVoters.some((host) => quorums.some((quorum) => isUp(quorum, host)));
  const hasSuccessors = hasEnoughNodes(masters, quorums);
  if (retiredVoters.length > 0 && !isRunning && hasSuccessors) return "remove";
  if (isRollingOut) return "await-rollout";
  if (isRunning && retired.length > 1) return "relabel";
  if (needsRepair) return "repair";
  if (retired.length === 0) return "unlabel";
  if (isRunning && quorums.some(({ configured }) => configured < MASTERS_MIN)) return "grow";
  // The chart lists a node that is not Ready too, and the rollout would then stall.
  if (!hasSuccessors || waiting.some(({ isReady }) => !isReady)) return "label";
  return isRunning ? "drain" : "upgrade";
}

/** Returns whether the host has a voter that is not known to be silent. */
function isUp({ voters }: Quorum, host: string): boolean {
  return voters.some(({ address, liveness }) => hostOf(address) === host && liveness !== "silent");
}

/** Returns whether every retired master has a successor that is Ready or has already joined. */
function hasEnoughNodes({ nodeIps, labelled = [] }: KubeOvnMasters, quorums: readonly Quorum[]): boolean {
  const voters = quorums.flatMap((quorum) => quorum.voters);
  const usable = labelled.filter(
    ({ isReady, addresses }) => isReady || voters.some(({ address }) => addresses.includes(hostOf(address) ?? "")),
  );
  // With an even number of addresses, the successor was added before the old master was retired.
  const wanted = nodeIps.length % 2 === 0 ? nodeIps.length - 1 : nodeIps.length;
  return usable.length >= Math.max(MASTERS_MIN, wanted);
}
