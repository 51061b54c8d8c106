/** Restarts members one after another, each only when the gate is open. */
import type { DatabaseObservation, Observation } from "@ovnha/cluster/core";
import { type DatabaseView, type Site, viewDatabase } from "@ovnha/cluster/internal/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import { plural } from "@ovnha/client/util/plural";
import { checkOptions } from "../safety.ts";
import { checkAccepted, CRASHING, mayAccept, objectionsOf } from "../survey/accepted-warnings.ts";
import { relayRefusal, whyNoCluster } from "../survey/unclustered.ts";
import { isOnlyObserved, expectedBy, judge, type JudgeOptions, type Judged } from "../survey/conditions.ts";
import { makePlan, type Plan, type PlanFinding } from "../plan/plan.ts";
import { alsoDown, keyOfDatabase, memberOf, serviceActions, serviceEffects } from "../plan/site.ts";
import { type Check, observed, type Step, step } from "../plan/step.ts";

export type RestartOptions = JudgeOptions & {
  /** The members to restart. Default: all, except relays. */
  readonly members?: readonly string[] | undefined;
  /** How long a member may take to come back and catch up, in ms. Default: 120,000. */
  readonly recoverMs?: number | undefined;
  /** Warnings that do not shut the gate, as in `gate`. */
  readonly accept?: readonly string[] | undefined;
};

export type RestartPlan = Plan & { readonly kind: "restart"; readonly order: NonNullable<Plan["order"]> };

/** The databases that the member leads. */
export function ledBy(judged: ReadonlyMap<string, Judged>, member: string): string[] {
  return [...judged].filter(([, { view }]) => view.leader?.member === member).map(([database]) => database);
}

/**
 * Returns the member to restart next: one that leads no database, or else the one that leads fewest. The leaders of NB and
 * SB may be different members, and a leader moves when its member goes down, so `execute` asks this before each restart.
 */
export function nextMember(
  remaining: readonly string[],
  observation: Observation,
  options: JudgeOptions = {},
): string | undefined {
  const judged = judge(observation, options);
  return [...remaining].sort((one, other) => ledBy(judged, one).length - ledBy(judged, other).length)[0];
}

/** Plans a rolling restart. It is refused while any database is unhealthy, or could not lose a member. */
export function planRestart(site: Site, seen: Observation, options: RestartOptions = {}): RestartPlan {
  checkOptions("planRestart", options);
  const judged = judge(seen, expectedBy(site, options));
  const members = options.members ?? membersIn(seen.databases.map((database) => viewDatabase(database)));
  const order = members
    .map((member) => ({ member, leads: ledBy(judged, member) }))
    .sort((one, other) => one.leads.length - other.leads.length);
  const databases = [...judged.keys()];
  const servedBy = (name: string): string[] =>
    seen.databases.filter((each) => each.members.some(({ member }) => member === name)).map(({ database }) => database);
  const leadsEverywhere = order.length > 0 && order.every(({ leads }) => leads.length > 0);
  const plan = makePlan(seen, {
    kind: "restart",
    title: `Restart ${order.map(({ member }) => member).join(", ")}, one at a time`,
    databases,
    blockers: restartBlockers(site, seen, judged, members, options.accept),
    warnings: leadsEverywhere
      ? [
          {
            code: "EXTRA_ELECTIONS",
            text: "every member is the leader of a database, so each restart causes an election and briefly pauses writes",
          },
        ]
      : [],
    steps: order.map(({ member, leads }) =>
      restartStep(site, member, leads, servedBy(member), options.recoverMs ?? 120_000, options.accept),
    ),
    isDone: members.length === 0,
  });
  return { ...plan, kind: "restart", order };
}

function membersIn(databases: readonly (DatabaseObservation | DatabaseView)[]): string[] {
  return [...new Set(databases.flatMap(({ members }) => members.map(({ member }) => member)))];
}

/** Returns why the cluster must not lose a member now, or why these members must not be restarted. */
export function restartBlockers(
  site: Site,
  seen: Observation,
  judged: ReadonlyMap<string, Judged>,
  members: readonly string[],
  accept: readonly string[] = [],
): PlanFinding[] {
  checkAccepted(accept);
  const all = membersIn(seen.databases);
  const blockers: PlanFinding[] = [];
  for (const member of members)
    if (!all.includes(member))
      blockers.push({ code: "NOT_FOUND", text: `${member} is not a member. Specify one of: ${all.join(", ")}` });
  for (const [database, one] of judged) {
    const { quorum, health } = one.verdict;
    if (isOnlyObserved(one) || (health === "not-applicable" && members.length === 0)) continue;
    const layout = whyNoCluster(one);
    if (layout !== undefined) {
      // A promoted standby that starts with its old options drops its rows and copies those of the other server.
      const remedy = "specify only Raft cluster members. Restart other servers with the tool that manages them";
      blockers.push({ code: "NOT_CLUSTERED", text: layout, remedy });
      continue;
    }
    const relays = members.flatMap((member) => relayRefusal(one, member) ?? []);
    if (relays.length > 0) return relays;
    if (health !== "ok") blockers.push(...healthBlockers(one, members, accept));
    if (quorum.live - 1 < quorum.needed)
      blockers.push({
        code: "QUORUM_AFTER",
        text:
          `${database} would lose its quorum while a member restarts (${plural(quorum.live - 1, "server")} up, ` +
          `${quorum.needed} needed). A rolling restart needs a cluster that tolerates one failure`,
        ...advised(
          quorum.configured < 3
            ? {
                text: "add members with {command} until there are three, or accept an outage and restart the servers manually",
                command: ovnha("join", "MEMBER"),
              }
            : { text: "first bring the other members back with {command}", command: ovnha("recover") },
        ),
      });
  }
  return [...blockers, ...unseenBlockers(site, members, [...judged.keys()])];
}

function healthBlockers(judged: Judged, members: readonly string[], accept: readonly string[]): PlanFinding[] {
  const { database, findings, health } = judged.verdict;
  const objections = objectionsOf(judged);
  const going = members.length === 0 ? [undefined] : members;
  const blocker: PlanFinding = {
    code: "NOT_HEALTHY",
    text: `${database} is not healthy: ${[...new Set(findings.map(({ code }) => code))].join(", ") || health}`,
  };
  const isAcceptable = objections.every((finding) => going.every((member) => mayAccept(finding, judged, member)));
  const isKnown = health === "warning" || health === "critical";
  if (!isKnown || !isAcceptable) return [blocker];
  const names = objections.map(({ code }) => (code === "crash-loop" ? CRASHING : code));
  const open = [...new Set(names)].filter((code) => !accept.includes(code));
  const flags = open.flatMap((code) => ["--accept", code]);
  return open.length === 0
    ? []
    : [
        {
          ...blocker,
          ...advised([
            { text: "fix the problem (see {command}).", command: ovnha("doctor") },
            `To proceed anyway, add ${flags.join(" ")}`,
          ]),
          flags,
        },
      ];
}

/** Returns the check that the gate is open for a member. */
export function gateCheck(member: string, accept: readonly string[] = []): Extract<Check, { readonly kind: "gate" }> {
  return { kind: "gate", member, ...(accept.length > 0 ? { accept } : {}) };
}

/** A restart that also stops another database of the member, as that of a pod does, must be judged by both. */
function unseenBlockers(site: Site, members: readonly string[], databases: readonly string[]): PlanFinding[] {
  const isServed = (member: string, database: string): boolean => {
    const key = keyOfDatabase(database);
    return key !== undefined && memberOf(site, member)?.serves.includes(key) === true;
  };
  const unseen = members.flatMap((member) =>
    databases
      .flatMap((database) => alsoDown(site, "restart", member, database))
      .filter((other) => !databases.includes(other) && isServed(member, other)),
  );
  return [...new Set(unseen)].map((database) => ({
    code: "ALSO_DOWN",
    text: `the restart also stops ${database}, whose health was not checked. Run the command without --db`,
  }));
}

/** The next gate sees to it that everything is healthy again before another member goes down. */
export function restartStep(
  site: Site,
  member: string,
  leads: readonly string[],
  databases: readonly string[],
  recoverMs: number,
  accept?: readonly string[],
): Step {
  return step({
    id: `restart.${member}`,
    phase: "restart",
    title: `Restart ${member}${leads.length > 0 ? ` (leader of ${leads.join(" and ")}, so an election follows)` : ""}`,
    member,
    before: [gateCheck(member, accept)],
    patienceMs: recoverMs,
    do: serviceActions(site, "restart", member, databases),
    effects: serviceEffects(site, "restart", member, databases),
    after: databases.flatMap((database) =>
      observed({ type: "caught-up", database, member }, { type: "others-live", database, except: [member] }),
    ),
    waitMs: recoverMs,
    // A member that was never restarted looks the same as one that is back.
    ifDone: "act",
  });
}
