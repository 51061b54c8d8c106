/** Everything that one decision of the keeper is based on: the facts, and what the recovery planner concludes from them. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { RecoveryFacts } from "../planners/recover/plan.ts";
import type { Decision } from "../steps/decision.ts";
import type { Replacement } from "./replacement.ts";
import type { KeeperFacts, PastAction } from "./types.ts";

export interface KeeperContext {
  readonly site: Site;
  readonly facts: RecoveryFacts & KeeperFacts;
  /** What `ovnha recover` would do to each database without any flag. Rebuilds are based on this. */
  readonly recovery: readonly Decision[];
  /** The same for repairs that keep the cluster. Here, retired hosts count as stopped for good. */
  readonly repairs: readonly Decision[];
  /** The same if no silent host ever returns. This only tells which clusters to stop, and must not be used to move a file. */
  readonly containment: readonly Decision[];
  /** The Raft addresses of the hosts in `keeper.retired`. */
  readonly retired: readonly string[];
  /** Undefined unless a Kube-OVN master is being replaced. */
  readonly replacement: Replacement | undefined;
  /** The plan IDs of rebuilds and restores that a keeper has begun and not finished. */
  readonly interruptedRebuilds: readonly string[];
  /** The ledger. A rebuild that failed halfway has left no server running, so it appears as interrupted. */
  readonly attempts: readonly PastAction[];
}
