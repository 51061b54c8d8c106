/** Checks the effects of any plan against what Kubernetes and Kube-OVN allow. The simulated servers model neither. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { UnsafeLeaderChecker } from "@ovnha/cluster/internal";
import type { StepEffect } from "../plan/effect.ts";
import { podsRejected, selfManaged, tooFewServers } from "../plan/obstacles.ts";
import type { Plan, PlanFinding } from "../plan/plan.ts";
import { remainingEffects } from "./begun.ts";
import { newestFirst } from "./files.ts";
import { type KnownDatabase, knownOf } from "./known.ts";
import type { RehearsalOptions } from "./rehearsal.ts";

type EffectType = StepEffect["type"];

const NEEDS_PODS: readonly EffectType[] = ["start", "stop", "restart", "take file", "return file", "join", "create"];
const MAY_SHRINK: readonly EffectType[] = ["kick", "leave", "create"];

/** Returns a blocker if these effects conflict with a self-managed Kube-OVN, or need new pods that the API server rejects. */
export function admissionBlocker(site: Site, effects: readonly StepEffect[]): PlanFinding | undefined {
  const conflict = effects.some(needsOwnership) ? selfManaged(site) : undefined;
  return conflict ?? (effects.some(({ type }) => NEEDS_PODS.includes(type)) ? podsRejected(site) : undefined);
}

/** Returns whether an effect changes the membership or the files, or keeps a member down. A restart only deletes a pod. */
export function needsOwnership({ type }: StepEffect): boolean {
  return type !== "restart" && [...NEEDS_PODS, ...MAY_SHRINK].includes(type);
}

/** Returns whether an effect can leave a cluster with fewer servers. */
export function mayShrink({ type }: StepEffect): boolean {
  return MAY_SHRINK.includes(type);
}

/** Returns a blocker if, even for a moment, the plan makes a cluster so small that the leader checker deletes files. */
export function leaderCheckerBlocker(
  checker: UnsafeLeaderChecker | undefined,
  plan: Plan,
  site: Site,
  observation: Observation,
  options: RehearsalOptions,
): PlanFinding | undefined {
  if (checker === undefined) return undefined;
  const effects = remainingEffects(plan, options);
  for (const database of new Set(effects.map((effect) => effect.database))) {
    const seen = observation.databases.find((one) => one.database === database);
    const own = effects.filter((effect) => effect.database === database);
    const count = fewestServers(seen && knownOf(site, seen, options, plan), own);
    if (count < checker.serversMin) return tooFewServers(checker, `this change to ${database}`, count);
  }
  return undefined;
}

/** Returns the smallest number of servers that a removal or a new cluster leaves; infinity if there is neither. */
function fewestServers(known: KnownDatabase | undefined, effects: readonly StepEffect[]): number {
  const { members = [], clusterId } = known ?? {};
  const newest = newestFirst(members).find((file) => file.clusterId.startsWith(clusterId ?? ""));
  let ids = Object.keys(newest?.log.servers ?? {});
  let count = ids.length;
  let fewest = Number.POSITIVE_INFINITY;
  for (const effect of effects) {
    if (effect.type === "join") count++;
    if (!mayShrink(effect)) continue;
    if (effect.type === "create") count = effect.members?.length ?? 1;
    else {
      const id =
        effect.type === "kick" ? effect.serverId : members.find(({ name }) => name === effect.member)?.file?.serverId;
      // A status shows only four digits of another server's ID.
      const kept = ids.filter((other) => !other.startsWith(id?.slice(0, 4) ?? ""));
      // Removing an ID that is not listed changes nothing. Without any list, the removal is not known to be safe.
      if (newest !== undefined && kept.length === ids.length) continue;
      count -= ids.length - kept.length;
      ids = kept;
    }
    fewest = Math.min(fewest, count);
  }
  return fewest;
}
