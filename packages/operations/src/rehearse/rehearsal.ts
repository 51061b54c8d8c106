/** A rehearsal: a plan runs in one variation after another, until one of them shows a harm. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { Plan, PlanFinding } from "../plan/plan.ts";
import { hasServed, initialState, nextMove, type PlanState } from "../plan/progress.ts";
import { afterBeginning, remainingEffects } from "./begun.ts";
import type { Harm } from "./harm.ts";
import { type Knowledge, type KnownDatabase, knownOf } from "./known.ts";
import { besideNorthd } from "./northd.ts";
import { isAboutNorthd } from "./stage.ts";
import { runVariation, type Task, type Variation } from "./variation.ts";

/** A status can list any number of servers. With more than this, a plan is not rehearsed. */
const SERVERS_MAX = 32;

/** `doctor` recommends a recovery, so a recovery that is rejected must not refer to `doctor`. */
const REPLACE_CLUSTER =
  "if a server is starting or joining, wait for it to finish. Otherwise, replace the cluster. " +
  "If it has a leader, stop the clients that write to Northbound, because writes after the backup are lost. " +
  "Then run `ovnha backup take --into DIRECTORY` and `ovnha restore DIRECTORY --accept still-alive`. " +
  "If the cluster has no leader, copy the members' database files to this machine, " +
  "and save each running server whose file is gone with `ovsdb-client backup`. " +
  "Find the most recent file with `ovnha file rank FILES`, and run `ovnha restore FILE`";

export interface RehearsalOptions extends Knowledge {
  /** How far the plan has come. Only what is left is rehearsed, and the observation must be a new one. */
  readonly state?: PlanState | undefined;
  /** Rehearses the undo from `state`, as `execute` takes this option. */
  readonly undo?: boolean | "lose writes" | undefined;
}

/**
 * Yields the plan with the result so far, after each variation. It ends after a harm, and at once if the plan cannot be
 * rehearsed. Variations count only once the plan has reached its last effect in one of them.
 */
export function* rehearse<P extends Plan>(
  plan: P,
  site: Site,
  seen: Observation,
  options: RehearsalOptions,
): Generator<P> {
  const task = taskOf(plan, site, seen, options);
  if (typeof task === "string") {
    yield { ...plan, rehearsal: { variations: 0, reason: task } };
    return;
  }
  let wasComplete = false;
  let reason = "";
  for (let count = 1; ; count++) {
    const variation = runVariation(task, count - 1);
    if (variation.harm !== undefined) {
      yield {
        ...plan,
        rehearsal: { variations: count },
        blockers: [...plan.blockers, blockerOf(plan, variation.harm, variation, count)],
      };
      return;
    }
    wasComplete ||= variation.isComplete;
    reason ||= `the simulation could not get past the step "${variation.stoppedAt?.title}"`;
    yield { ...plan, rehearsal: wasComplete ? { variations: count } : { variations: 0, reason } };
  }
}

/** Returns what is to be run, or why nothing can be. */
function taskOf(plan: Plan, site: Site, seen: Observation, options: RehearsalOptions): Task | string {
  const { undo: asked = false, state = asked === false ? undefined : initialState(plan) } = options;
  const move = state && nextMove(plan, state, asked === false ? "forward" : "undo");
  if (move?.kind === "refused") return move.reason;
  const left = remainingEffects(plan, options);
  if (left.length === 0) return "no remaining step changes a server";
  // Without the operator's consent, `execute` refuses such an undo itself, and says what to do.
  const undo = asked !== false && state !== undefined && hasServed(plan, state) ? "lose writes" : asked;
  const names = new Set([...plan.databases, ...left.map(({ database }) => database)]);
  const all = seen.databases
    .map((one) => knownOf(site, one, options, plan))
    .map((one) => (state === undefined ? one : afterBeginning(one, plan, state, undo !== false)));
  const known = all.filter((one) => names.has(one.seen.database));
  for (const { database, member } of left.filter((effect) => !isAboutNorthd(effect))) {
    const one = known.find((each) => each.seen.database === database);
    if (one === undefined || !hasFacts(one)) return `no ${database} server or database file could be read`;
    if (!one.members.some(({ name }) => name === member)) return `the state of ${database} on ${member} is unknown`;
  }
  if (known.length === 0) return "the state of the affected databases is unknown";
  const isSmall = ({ members }: KnownDatabase): boolean => members.length <= SERVERS_MAX;
  if (!known.every(isSmall)) return `a cluster lists more than ${SERVERS_MAX} servers`;
  const beside = besideNorthd(all, options).filter((one) => !known.includes(one) && isSmall(one));
  return { plan, site, known, beside, knowledge: options, state, undo };
}

function hasFacts({ members }: KnownDatabase): boolean {
  return members.some(({ isLogGuessed }) => isLogGuessed !== true);
}

function blockerOf(
  { kind }: Plan,
  { text, ...harm }: Harm,
  { assumed, course }: Variation,
  count: number,
): PlanFinding {
  const how = [...assumed, ...course].join("; ");
  return {
    code: "REHEARSAL",
    text: `a simulation of this plan shows that ${text} (simulated run ${count}${how === "" ? "" : `: ${how}`})`,
    harm,
    remedy:
      harm.code === "SOUTHBOUND_ERASED"
        ? "restore access to every member, stop each Northbound server that is not part of your cluster, and run `ovnha recover`. Until then, do not pause or restart ovn-northd, because a standby that has read the wrong Northbound could take over"
        : assumed.length > 0
          ? "restore access to the members that are not responding. If you cannot, stop them, and confirm that with `ovnha recover --stopped MEMBER`"
          : kind === "recovery"
            ? REPLACE_CLUSTER
            : "repair the members with `ovnha recover`, then run the command again",
  };
}
