/** Surveys of a whole site of simulated servers, and what tests ask about the plans for them. */
import type { History } from "@ovnha/cluster/core";
import { EMPTY_DATABASE } from "@ovnha/cluster/internal/core";
import { planRecovery, type RecoveryPlan, rehearseInSurvey } from "../../src/index.ts";
import type { PlanRecord } from "../../src/plan/record.ts";
import type { RecoveryOptions } from "../../src/planners/recover/plan.ts";
import type { MemberFacts, RestoreFacts, SourceFacts } from "../../src/survey/facts.ts";
import type { ClusterFacts, Survey } from "../../src/survey/survey.ts";
import { addressOf, CLUSTER, hostsOf, idOf, NB, OTHER, observed, SB, State, siteOf } from "../rehearse/states.ts";
import { SOURCE } from "../support/scene.ts";

export const site = siteOf(3);
export const NEXT = idOf(400);
export const DAY_MS = 86_400_000;
export const RUNNING = { m1: "standby", m2: "active", m3: "standby" } as const;

export type More = Partial<Omit<Survey, "hosts">> & {
  hosts?: Partial<RestoreFacts>;
  member?: (facts: MemberFacts) => MemberFacts;
};

export function surveyOf(
  change: (state: State) => State,
  { hosts, member = (facts) => facts, ...more }: More = {},
): Survey {
  const observation = observed(change(new State(3, NB)), change(new State(3, SB)));
  const found = hostsOf(site, observation);
  return { observation, hosts: { ...found, members: found.members.map(member), northd: RUNNING, ...hosts }, ...more };
}

export const plan = (survey: Survey, options?: RecoveryOptions): RecoveryPlan => planRecovery(site, survey, options);
export const acts = ({ steps }: RecoveryPlan): string[] => steps.filter(({ acts }) => acts).map(({ id }) => id);
export const actionsIn = ({ steps }: RecoveryPlan) => steps.flatMap((step) => step.do);
export const remembers = (clusterId: string): History => ({
  version: 1,
  databases: Object.fromEntries([NB, SB].map((database) => [database, { ...EMPTY_DATABASE, clusterId }])),
});
export const both = <T>(value: T) => ({ nb: value, sb: value });

export async function harmOf(planned: RecoveryPlan, survey: Survey): Promise<string> {
  const { blockers, rehearsal } = await rehearseInSurvey(planned, site, survey, {
    budgetMs: Infinity,
    variationsMax: 12,
  });
  return blockers[0]?.text ?? `none in ${rehearsal?.variations}`;
}

/** The real cluster has 900 rows. The other one was born empty a moment ago, and clients have written some rows to it. */
export function rivals(rows = 2, facts: Partial<ClusterFacts> = {}): Pick<Survey, "rows" | "clusters"> {
  const other: ClusterFacts = {
    totalRows: rows,
    bornMs: 0,
    began: "empty",
    lastWriteMs: 0,
    written: ["Address_Set stray"],
    ...facts,
  };
  const real: ClusterFacts = { totalRows: 900, bornMs: undefined, began: "unknown", lastWriteMs: 0, written: [] };
  return { rows: both({ [CLUSTER]: 900, [OTHER]: rows }), clusters: both({ [CLUSTER]: real, [OTHER]: other }) };
}

export function spares(more: Partial<SourceFacts>): SourceFacts[] {
  return (["nb", "sb"] as const).map((database) => {
    const databaseName = database === "nb" ? NB : SB;
    const addresses = [1, 2, 3].map((n) => addressOf(n, databaseName));
    return {
      ...SOURCE,
      database,
      databaseName,
      path: `/backup/${database}.db`,
      cid: CLUSTER,
      addresses,
      takenMs: -60_000,
      ...more,
    };
  });
}

export const aside = (folder: string, more: Partial<SourceFacts>): SourceFacts[] =>
  spares({
    at: "m1",
    path: `/db/ovnha-restore-0000aaaa/${folder}/db`,
    kind: "clustered file",
    sha256: undefined,
    ...more,
  });

export function record(stage: PlanRecord["stage"], more: Partial<PlanRecord> = {}): PlanRecord {
  const source = { name: "m1:db", clusterId: CLUSTER, index: 5_000_000_000 };
  const successions = (["nb", "sb"] as const).map((database) => ({
    database,
    from: [CLUSTER],
    to: NEXT,
    index: 9e12,
    source,
  }));
  const flags = { isPaused: false, isFrozen: false };
  return {
    version: 1,
    plan: "0000aaaa",
    kind: "recovery",
    atMs: 0,
    stage,
    successions,
    ran: [],
    supersedes: [],
    ...flags,
    ...more,
  };
}

/** Adds the file that the first rename of the plan has moved away on m1. */
export function withOldFile(facts: MemberFacts): MemberFacts {
  if (!facts.reachable || facts.name !== "m1" || facts.databases.nb === undefined) return facts;
  const old = { plan: "0000aaaa", state: "old", path: "/db/old", sizeBytes: 1, modifiedMs: 0 } as const;
  return { ...facts, databases: { ...facts.databases, nb: { ...facts.databases.nb, aside: [old] } } };
}
