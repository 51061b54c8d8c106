/** The fifth stage of a recovery: turns the decisions into steps. `northd/plan.ts` then adds those for ovn-northd. */
import type { Site } from "@ovnha/cluster/internal/core";
import { alsoDown } from "../../plan/site.ts";
import type { Step } from "../../plan/step.ts";
import { contextOf, type PlanContext, type Target, targetText } from "../../steps/context.ts";
import { changesOf, type Decision, discardOf, isRebuilt, needsElection } from "../../steps/decision.ts";
import {
  electionMs,
  electionStep,
  type MemberRejoin,
  rejoinSteps,
  removeStep,
  stillDispensable,
  wakeStep,
} from "../../steps/members.ts";
import { stopStep } from "../../steps/servers.ts";
import type { RestoreFacts } from "../../survey/facts.ts";
import type { Server } from "../../survey/server.ts";
import { hasNoPod, oncePerPod, scaleStep } from "./pods.ts";
import { rebuildSteps } from "./rebuild-steps.ts";
import { sharedStop, withSharedEffects } from "./shared-stop.ts";
import { rebuiltAsStandalone } from "./standalone.ts";
import { estimateMs } from "./summary.ts";

/** Returns the steps in their order: first end a split brain, then restore service, and then the tolerance of the next fault. */
export function repairSteps(context: PlanContext, hosts: RestoreFacts, decisions: readonly Decision[]): Step[] {
  const shared = sharedStop(context.site, decisions);
  const rebuilt = decisions.filter(isRebuilt);
  const rebuild = (): Step[] =>
    rebuildSteps(context, hosts, rebuilt, shared.checks).map((step) => withSharedEffects(context.site, shared, step));
  const start = (decision: Decision, servers: readonly Server[]): Step[] =>
    servers.map((server) => wakeStep(context, decisions, decision, server));
  const startLater = (decision: Decision): Step[] => start(decision, laterStarts(context.site, decisions, decision));

  return oncePerPod([
    // A discarded cluster is still serving clients.
    ...stopDiscarded(context, decisions),
    // The platform runs no database pod.
    ...(hasNoPod(decisions) ? [scaleStep(context, decisions)] : []),
    // Members are down or hung.
    ...decisions.flatMap((one) => (one.works ? startLater(one) : start(one, changesOf(one).startFirst))),
    // Too few files are left for a quorum.
    ...(rebuilt.length > 0 && shared.key === undefined ? rebuild() : []),
    // A majority has no leader yet.
    ...decisions.filter(needsElection).flatMap((one) => [electionStep(one), ...startLater(one)]),
    // The cluster lists stale server IDs.
    ...decisions.flatMap((one) => changesOf(one).staleIds.map((staleId) => removeStep(context, one, staleId))),
    // Members need a new file.
    ...rejoinsByMember(decisions).flatMap(([name, parts]) => rejoinSteps(context, decisions, name, parts)),
    // A rebuild that also restarts the other database waits until that one is repaired.
    ...(shared.key === undefined ? [] : rebuild()),
  ]);
}

/** Returns what the steps of a repair share. By default, the time that a member has to connect depends on the sizes of the files. */
export function repairContext(
  site: Site,
  hosts: RestoreFacts,
  decisions: readonly Decision[],
  connectMs: number = Math.ceil(60_000 + 10 * estimateMs(decisions)),
): PlanContext {
  const seenRunning = decisions.flatMap(({ key, servers }) =>
    servers
      .filter(({ view, disk }) => view.hasAnswered || disk?.process === "running")
      .map(({ member }) => ({ member, key })),
  );
  const staysStopped = serversToStop(site, decisions);
  return {
    ...contextOf(site, hosts, connectMs),
    staysStopped,
    seenRunning,
    standalone: rebuiltAsStandalone(site, decisions),
  };
}

type Discarded = Target & { readonly server: Server; readonly decision: Decision };

/** Returns the running servers of discarded clusters that can be stopped without a server of the site's own. */
function serversToStop(site: Site, decisions: readonly Decision[]): Discarded[] {
  // On such a platform, the rebuild stops every server and every ovn-northd with one command.
  if (site.profile.control === "together" && decisions.some(isRebuilt)) return [];
  const running = decisions.flatMap((decision) =>
    discardOf(decision)
      .servers.filter(({ state }) => state !== "stopped")
      .map((server): Discarded => ({ member: server.member, key: decision.key, server, decision })),
  );
  return running.filter(({ member, decision }) =>
    alsoDown(site, "stop", member.name, decision.database).every((database) =>
      running.some((other) => other.member === member && other.decision.database === database),
    ),
  );
}

/** Returns the members on which a plan first stops a discarded cluster. */
export function containedMembers({ staysStopped = [] }: PlanContext): string[] {
  return [...new Set(staysStopped.map(({ member }) => member.name))];
}

/** Clients must never have two databases to write to. */
function stopDiscarded(context: PlanContext, decisions: readonly Decision[]): Step[] {
  const discarded = serversToStop(context.site, decisions);
  if (discarded.length === 0) return [];
  const before = discarded.flatMap(({ decision, server }) => stillDispensable(decision, server));
  const stop = stopStep({ ...context, staysStopped: [] }, "stop-accidental", discarded, before);
  const title = `Stop the conflicting cluster: ${targetText(discarded)}`;
  return [{ ...stop, title, patienceMs: Math.max(...decisions.map(electionMs)) }];
}

/** Leaves out the starts whose command would also start a server of the other database before that one has its new file. */
function laterStarts(site: Site, decisions: readonly Decision[], decision: Decision): Server[] {
  const startedByRejoin = decisions.flatMap((other) =>
    changesOf(other)
      .rejoins.map(({ server }) => server.name)
      .filter((name) => alsoDown(site, "start", name, other.database).includes(decision.database)),
  );
  return changesOf(decision).startLater.filter(({ name }) => !startedByRejoin.includes(name));
}

/** Returns the rejoins by member. Members that vote nowhere come first: each of them adds a vote. */
function rejoinsByMember(decisions: readonly Decision[]): (readonly [name: string, parts: MemberRejoin])[] {
  const all = decisions.flatMap((decision) =>
    changesOf(decision).rejoins.map((rejoin) => ({
      ...rejoin,
      decision,
      key: decision.key,
      member: rejoin.server.member,
    })),
  );
  const votes = (parts: MemberRejoin): number => parts.filter(({ isVoting }) => isVoting).length;
  return [...new Set(all.map(({ server }) => server.name))]
    .map((name) => [name, all.filter(({ server }) => server.name === name)] as const)
    .sort(([, a], [, b]) => votes(a) - votes(b));
}
