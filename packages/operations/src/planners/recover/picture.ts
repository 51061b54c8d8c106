/** The site as the cases of a recovery see it: the decision for each database, and what follows from both together. */
import type { Site, SiteMember } from "@ovnha/cluster/core";
import { openRecords } from "../../plan/record.ts";
import { alsoDown } from "../../plan/site.ts";
import type { Step } from "../../plan/step.ts";
import { contextOf, type PlanContext, type Target, targetText } from "../../steps/context.ts";
import { awaitsResync, changesOf, connectedAfter, type Decision, discardOf, isRebuilt } from "../../steps/decision.ts";
import { electionMs, type MemberRejoin, stillDispensable, wakeStep } from "../../steps/members.ts";
import { stopStep } from "../../steps/servers.ts";
import type { RestoreFacts } from "../../survey/facts.ts";
import type { Server } from "../../survey/server.ts";
import { rebuildSteps } from "./rebuild-steps.ts";
import { type SharedStop, sharedStop, withSharedEffects } from "./shared-stop.ts";
import { estimateMs } from "./summary.ts";

type Discarded = Target & { readonly server: Server; readonly decision: Decision };

export interface Picture {
  readonly context: PlanContext;
  readonly hosts: RestoreFacts;
  readonly decisions: readonly Decision[];
  /** Northbound is restored first, and ovn-northd stays paused. */
  readonly isFirstStage: boolean;
  /** The running servers of discarded clusters, as far as they can be stopped alone. */
  readonly discarded: readonly Discarded[];
  readonly shared: SharedStop;
  /** The ids of interrupted plans. */
  readonly unfinished: readonly string[];
  readonly isFrozen: boolean;
  /** The members that are to work at the end, and whose pods an earlier plan keeps away. */
  readonly held: readonly SiteMember[];
}

export interface Circumstances {
  readonly unfinished?: readonly string[] | undefined;
  readonly isFrozen?: boolean | undefined;
  readonly held?: readonly string[] | undefined;
  /** How long a member may take to be connected after its start, in ms. Default: by the sizes of the files. */
  readonly connectMs?: number | undefined;
}

export function pictureOf(
  site: Site,
  hosts: RestoreFacts,
  decisions: readonly Decision[],
  more: Circumstances = {},
): Picture {
  // Such a platform ends every server and every ovn-northd with the one command of the rebuild.
  const stopsAll = site.profile.control === "together" && decisions.some(isRebuilt);
  const running = decisions.flatMap((decision) =>
    (stopsAll ? [] : discardOf(decision).servers)
      .filter(({ state }) => state !== "stopped")
      .map((server): Discarded => ({ member: server.member, key: decision.key, server, decision })),
  );
  const discarded = running.filter(({ member, decision }) =>
    alsoDown(site, "stop", member.name, decision.database).every((database) =>
      running.some((other) => other.member === member && other.decision.database === database),
    ),
  );
  const { connectMs = Math.ceil(60_000 + 10 * estimateMs(decisions)) } = more;
  const records = openRecords(hosts.records ?? []);
  const wasFrozen = more.isFrozen === true || records.some(({ isFrozen }) => isFrozen);
  const context = {
    ...contextOf(wasFrozen ? withScaledThaw(site) : site, hosts, connectMs),
    staysStopped: discarded,
    seenRunning: decisions.flatMap(runningServers),
  };
  const north = decisions.find(({ key }) => key === "nb");
  const shared = sharedStop(site, decisions);
  const isFirstStage = north?.outcome.kind === "rebuild" && awaitsResync(decisions);
  return {
    context,
    hosts,
    decisions,
    isFirstStage,
    discarded,
    shared,
    unfinished: [...new Set([...records.map(({ plan }) => plan), ...(more.unfinished ?? [])])],
    isFrozen: wasFrozen,
    held: site.members.filter(
      ({ name, serves }) =>
        more.held?.includes(name) === true &&
        serves.every((key) => decisions.some((one) => one.key === key && connectedAfter(one).includes(name))),
    ),
  };
}

/** Returns the servers that answered, or whose process was found. */
function runningServers({ key, servers }: Decision): Target[] {
  return servers
    .filter(({ view, disk }) => view.hasAnswered || disk?.process === "running")
    .map(({ member }) => ({ member, key }));
}

/** A plan that has left the controllers stopped, but no pod that keeps them away, has scaled them down. */
function withScaledThaw(site: Site): Site {
  const { platform, profile } = site;
  if (platform === undefined || platform.isFrozen) return site;
  return { ...site, profile: { ...profile, thaw: [...platform.scaleUpController, ...profile.thaw] } };
}

/** Clients must never have two databases to write to. */
export function stopDiscarded({ context, discarded, decisions }: Picture): Step {
  const before = discarded.flatMap(({ decision, server }) => stillDispensable(decision, server));
  const stop = stopStep({ ...context, staysStopped: [] }, "stop-accidental", discarded, before);
  return {
    ...stop,
    title: `Stop the conflicting cluster: ${targetText(discarded)}`,
    patienceMs: Math.max(...decisions.map(electionMs)),
  };
}

/** Starts or restarts the members of one database that have their own files. */
export function startsOf(
  { context, decisions }: Picture,
  decision: Decision,
  when: "startFirst" | "startLater",
): Step[] {
  // One command may start both servers. The one without a usable file must not run before it has its new file.
  const startsRejoining = (name: string): boolean =>
    rejoinsByMember(decisions).some(
      ([rejoining, parts]) =>
        rejoining === name &&
        parts.some((part) => alsoDown(context.site, "start", name, part.decision.database).includes(decision.database)),
    );
  return changesOf(decision)
    [when].filter(({ name }) => when === "startFirst" || !startsRejoining(name))
    .map((server) => wakeStep(context, decisions, decision, server));
}

export function rebuildOf({ context, hosts, decisions, shared }: Picture): Step[] {
  return rebuildSteps(context, hosts, decisions.filter(isRebuilt), shared.checks).map((step) =>
    withSharedEffects(context.site, shared, step),
  );
}

/** Returns the rejoins by member. Members that vote nowhere come first: each of them adds a vote. */
export function rejoinsByMember(decisions: readonly Decision[]): (readonly [name: string, parts: MemberRejoin])[] {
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
