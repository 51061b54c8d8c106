/** Evaluates the keeper of one installation: whether it works, and whether it would restore a wiped site. */
import { DATABASE_NAMES, type SiteMember } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { isKeeperSilent } from "@ovnha/cluster/internal";
import { ACTIONS } from "../../keeper/actions.ts";
import { attemptsToday, DAY_MS, KEYS } from "../../keeper/attempts.ts";
import { limitsOf, mayDo } from "../../keeper/limits.ts";
import type { CheckFacts, Installation, ServiceFiles, Status, Statuses } from "./facts.ts";
import { failing, unknown, working } from "./facts.ts";
import type { RepairOutlook } from "./types.ts";

/** Returns what the keeper's saved state shows, or undefined if no keeper is set up there. */
export function keeperStatus(installation: Installation, clusters: CheckFacts["clusters"]): Status | undefined {
  const { host, files, services } = installation;
  if (files instanceof Error) return services.keeper && unknown(files.message);
  const { decision, nowMs, known } = files;
  const keeper = `The keeper on ${host}`;
  if (decision === undefined || (decision.hasExited === true && services.keeper !== undefined))
    return services.keeper && unknown(`${keeper} has not finished its first check. If that lasts, read its log.`);
  const { state, text, atMs, hasExited } = decision;
  const ageMs = Math.abs(nowMs - atMs);
  const age = formatDuration(ageMs);
  if (hasExited === true)
    return failing(`${keeper} exited ${age} ago. Start it again, or delete its keeper.json if you no longer use it.`);
  if (isKeeperSilent(state, ageMs)) return failing(`${keeper} has been silent for ${age}. Read its log.`);
  if (state === "needs-person" || state === "stopped") return failing(`${keeper} needs manual action: ${text}.`);
  if (state === "proposing") return failing(`${keeper} is not allowed to make this repair: ${text}.`);
  if (state !== "idle") return unknown(`${keeper} is busy: ${text}.`);
  if (clusters instanceof Error) return unknown(clusters.message);
  const other = clusters.find(({ database, clusterId }) => known[database]?.clusterId !== clusterId);
  if (other !== undefined)
    return failing(`${keeper} does not know the running ${other.database} cluster. Read its log.`);
  return working(`on ${host}, last check ${age} ago`);
}

/** Returns whether the disk guards are known to be missing or broken. */
export function isUnguarded(guards: Status | undefined): boolean {
  return guards === undefined || guards.state === "not-set-up" || guards.state === "failing";
}

/** Applies those rules of the `restore` action that can be evaluated before the outage. */
export function repairOutlook(
  { files, denial }: Installation,
  { keeper, "continuous-backup": stream, "disk-guards": guards }: Statuses,
  { actions, admission }: Pick<CheckFacts, "actions" | "admission">,
): RepairOutlook {
  if (keeper?.state === "failing") return { wouldRestore: false, reasons: ["it has a fault"], isBlocked: false };
  if (files instanceof Error) return { reasons: ["its state could not be read"], isBlocked: false };
  const { site } = files;
  // Only "contain" lets the keeper stop a cluster that wiped members have bootstrapped.
  const isOutrun = isUnguarded(guards) && !mayDo(site, "contain");
  const waitMs = restoreWaitMs(actions);
  const obstacles = [
    ...reachedActionLimit(files),
    ...(typeof denial === "string" ? [denial] : []),
    ...(admission === undefined ? [] : [`${admission} (to end that, run \`ovnha admit --withdraw\`)`]),
  ];
  const lacksStream = stream === undefined || stream.state === "failing";
  const wasRolledBack = Object.values(files.known).some((known) => known?.committed?.cutTo !== undefined);
  const reasons = [
    ...(mayDo(site, "restore") ? [] : ["keeper.may lacks heal"]),
    ...(isOutrun ? ["without a working disk guard, the members would bootstrap an empty cluster first"] : []),
    ...(lacksStream ? ["it needs a working continuous backup"] : []),
    ...(wasRolledBack ? ["the cluster has lost committed log entries before"] : []),
    ...obstacles,
    ...(waitMs === undefined ? [] : ["a rebuild or restore has failed in the last 24 hours"]),
  ];
  const mayRecover = mayDo(site, "rebuild", "restore");
  const hasObstacle = (mayRecover && obstacles.length > 0) || (mayDo(site, "restore") && lacksStream);
  const blockedForMs = mayRecover && !hasObstacle ? waitMs : undefined;
  const isBlocked = hasObstacle || blockedForMs !== undefined;
  if (reasons.length > 0) return { wouldRestore: false, reasons, isBlocked, blockedForMs };

  const doubts = [actions, denial].flatMap((read) => (read instanceof Error ? read.message : []));
  if (keeper?.state !== "working" || stream?.state !== "working") doubts.push("its services could not be verified");
  if (guards?.state !== "working" && !isUnguarded(guards)) doubts.push("the disk guards could not be verified");
  const unseen = unseenMembers(files);
  if (unseen.length > 0) doubts.push(`it has not seen the database files on ${unseen.join(", ")} yet`);
  return { wouldRestore: doubts.length === 0 ? true : undefined, reasons: doubts, isBlocked };
}

/** Returns the members whose empty disk the keeper could not tell from an unmounted one. A new member is among them until its next check. */
function unseenMembers({ site, volumes }: ServiceFiles): string[] {
  if (volumes === undefined) return [];
  const isUnseen = ({ name, serves, relays = [] }: SiteMember): boolean =>
    serves.some((key) => !relays.includes(key) && volumes[`${DATABASE_NAMES[key]} ${name}`] === undefined);
  return site.members.filter(isUnseen).map(({ name }) => name);
}

function reachedActionLimit({ site, decision }: ServiceFiles): string[] {
  const { actionsPerDay } = limitsOf(site);
  if ((decision?.actionsToday ?? 0) < actionsPerDay) return [];
  return [`it has reached keeper.actionsPerDay (raise it above ${actionsPerDay}, or wait up to 24 hours)`];
}

/** Returns the time until the keeper may rebuild or restore again, or undefined if it may now. */
function restoreWaitMs(actions: CheckFacts["actions"]): number | undefined {
  if (actions instanceof Error) return undefined;
  const isAllowedIn = (waitMs: number): boolean => {
    const aged = actions.map((action) => ({ ...action, ageMs: action.ageMs + waitMs }));
    return !ACTIONS.restore.retry.isExhausted(KEYS.rebuild, aged);
  };
  if (isAllowedIn(0)) return undefined;
  const expiries = attemptsToday(KEYS.rebuild, actions).map(({ ageMs }) => Math.ceil(DAY_MS - ageMs));
  return Math.min(...expiries.filter(isAllowedIn));
}
