/** Random sites with split brains, unreachable hosts and misled instances of ovn-northd, and every plan that ovnha makes for them. */
import type { Site } from "@ovnha/cluster/internal/core";
import { drawsOf } from "@ovnha/simulator/internal/core";
import { contextOf } from "../../src/keeper/make-context.ts";
import { propose } from "../../src/keeper/propose.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { planRecovery } from "../../src/planners/recover/plan.ts";
import { planReplace } from "../../src/planners/replace/plan.ts";
import { planRestore } from "../../src/planners/restore/plan.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { site as debian, record, remembers, rivals, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, SB, type State, siteOf } from "../rehearse/states.ts";

export const PLATFORMS = {
  debian,
  kolla: { ...debian, profile: { ...debian.profile, northd: false } },
  "kube-ovn": siteOf(3, true),
} satisfies Record<string, Site>;

const SERVERS = ["own", "own", "own", "own", "stopped", "wiped", "empty", "empty", "empty and stopped"] as const;

export function randomSite(seed: number) {
  const draw = drawsOf(seed);
  const pick = <const T>(options: readonly T[]): T => options[draw(options.length)]!;
  const platform = pick(["debian", "debian", "kolla", "kube-ovn"]);
  const [unreachable, active] = [pick([0, 0, 0, 1, 2]), pick([0, 1, 2, 3, 3])];
  const members = [1, 2, 3].map((n) => {
    const nb = pick(SERVERS);
    const northd = n === active ? "active" : pick(["standby", "standby", "cut off", "silent", "paused", "stopped"]);
    return {
      n,
      name: `m${n}`,
      nb,
      sb: draw(3) === 0 ? pick(SERVERS) : nb,
      northd,
      cache: pick(["own", "other", undefined]),
    } as const;
  });
  const damage = (state: State): State => {
    const where = (pattern: RegExp) =>
      members.filter((one) => pattern.test(state.database === NB ? one.nb : one.sb)).map(({ n }) => n);
    state
      .cluster(OTHER, where(/empty/))
      .with("dead", ...where(/stopped/))
      .with("wiped", ...where(/wiped/));
    return unreachable === 0 ? state : state.set(unreachable, { isUnreachable: true });
  };
  const asked = platform === "kolla" ? [] : members.filter(({ n }) => n !== unreachable);
  const probed = draw(3) === 0 ? [] : members.filter(({ n }) => n === unreachable);
  const hosts: Partial<Survey["hosts"]> = {
    northd: Object.fromEntries(asked.map(({ name, northd }) => [name, northd])),
    northdCaches: Object.fromEntries(
      asked.flatMap(({ name, northd, cache }) => (cache && !/stopped|silent/.test(northd) ? [[name, cache]] : [])),
    ),
    northboundProbes: Object.fromEntries(
      probed.map(({ name, nb }) => [name, nb === "empty" ? "other" : nb === "own" ? "own" : "nothing"]),
    ),
    records:
      platform === "kolla" || draw(2) === 0
        ? []
        : [record("stopped", { kind: "keeper", isPaused: true, successions: [] })],
  };
  const survey = surveyOf(damage, {
    ...rivals(),
    history: remembers(CLUSTER),
    backups: spares({ index: 1 }),
    hadNorthd: true,
    hosts,
  });
  return {
    platform,
    site: PLATFORMS[platform],
    survey,
    about: JSON.stringify({ seed, platform, unreachable, members, hosts }),
  };
}

/** Returns the plans that have no blocker. The keeper's are taken before its preconditions, which only refuse more. */
export function plansFor(site: Site, survey: Survey): [string, Plan][] {
  const only = (key: "nb" | "sb"): Survey => ({ ...survey, hosts: { ...survey.hosts, databases: [key] } });
  const restore = (sources: Survey["hosts"]["sources"], northboundFirst = false): Plan =>
    planRestore(
      site,
      { ...survey.hosts, sources, accidental: [OTHER], clusterIds: { [NB]: CLUSTER, [SB]: CLUSTER } },
      {
        accept: ["STILL_ALIVE", "SECOND_CLUSTER", "SOURCE_BEHIND", "SOURCE_CLUSTER", "PAIR_INCOMPLETE"],
        northboundFirst,
      },
    );
  const keeper = contextOf(
    { ...site, keeper: { may: ["start", "remove-ids", "rejoin", "contain", "rebuild", "restore"] } },
    { ...survey, actions: [] },
  );
  const plans: [string, Plan][] = [
    ["recover", planRecovery(site, survey, { resetClients: true })],
    ["recover --db nb", planRecovery(site, only("nb"))],
    ["recover --db sb", planRecovery(site, only("sb"))],
    ["recover --northbound-first", planRecovery(site, survey, { northboundFirst: true })],
    ["restore", restore(spares({}))],
    ["restore Northbound", restore(spares({}).slice(0, 1))],
    ["restore --northbound-first", restore(spares({}), true)],
    ["replace", planReplace(site, survey.observation, survey.hosts, "m1")],
    ...propose(keeper).map(({ action, plan }): [string, Plan] => [`keeper ${action}`, plan]),
  ];
  return plans.filter(([, { blockers, steps }]) => blockers.length === 0 && steps.length > 0);
}
