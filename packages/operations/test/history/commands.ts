/** ovnha's commands on one operator's machine, up to the point at which they would change something. */
import { type History, type Observation, track } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, EMPTY_DATABASE, emptyHistory } from "@ovnha/cluster/internal/core";
import { clustersToAccept } from "../../src/examine/edge/prepare-recovery.ts";
import { learnClusters, type ObservedClusters } from "../../src/keeper/observed-clusters.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import type { KeeperDecision } from "../../src/keeper/types.ts";
import { learnVolumes, type Volumes } from "../../src/keeper/volumes.ts";
import { newAcceptance } from "../../src/memory/member-updates.ts";
import type { Plan, RestorePlan } from "../../src/plan/plan.ts";
import { mergeRecords } from "../../src/plan/record.ts";
import { questionSettler } from "../../src/planners/recover/edge/settle-question.ts";
import { planRecovery, type RecoveryPlan } from "../../src/planners/recover/plan.ts";
import { planRestore } from "../../src/planners/restore/plan.ts";
import { surveySite } from "../../src/survey/edge/survey-site.ts";
import type { SourceFacts } from "../../src/survey/facts.ts";
import { withSharedIdentity } from "../../src/survey/shared-identity.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { type SavedFile, sourceFactsOf, tablesOf } from "./backups.ts";
import { observationOf } from "./observation.ts";
import { newestLogFirst, site, type World } from "./world.ts";

type Planned = { readonly survey: Survey; readonly plan: RecoveryPlan; readonly clustersToAccept: readonly string[] };

/** A new machine has no saved state. */
export class Machine {
  readonly #world: World;
  #history: History = emptyHistory();
  #accepted: readonly string[] = [];
  #volumes: Volumes = {};
  #observed: ObservedClusters = {};

  constructor(world: World) {
    this.#world = world;
  }

  get history(): History {
    return this.#history;
  }

  /** Saves what `ovnha doctor` and a keeper's round learn. Returns the findings about lost data. */
  examine(): string[] {
    const observation = observationOf(this.#world);
    const { history, verdict } = track(this.#withMemberRecords(observation), observation);
    this.#history = savedPart(history);
    this.#volumes = learnVolumes(this.#volumes, observation, this.#history);
    this.#observed = learnClusters(this.#observed, observation, this.#history);
    return verdict.databases.flatMap(({ findings }) =>
      findings.flatMap(({ code }) => (code === "content-lost" ? code : [])),
    );
  }

  clone(): Machine {
    const copy = new Machine(this.#world);
    [copy.#history, copy.#accepted] = [this.#history, this.#accepted];
    return copy;
  }

  /** Does what `ovnha accept` does for these clusters. */
  accept(clusterIds: readonly string[]): void {
    const world = this.#world;
    const observation = observationOf(world);
    const databases = { ...this.#history.databases };
    for (const [at, key] of DATABASE_KEYS.entries()) {
      const clusterId = world.files(key).find((file) => clusterIds.includes(file.clusterId))?.clusterId;
      if (clusterId === undefined) continue;
      const [name, seen] = [DATABASE_NAMES[key], observation.databases[at]!];
      const members = seen.members.filter(({ member }) => world.member(member).disk[key].file?.clusterId === clusterId);
      const own = { ...observation, databases: [{ ...seen, members }] };
      const running = { ...savedPart(track(undefined, own).history).databases[name]!, clusterId };
      const accepted = newAcceptance(seen, running, databases[name], world.nowMs);
      const files = [...world.quorums(key).map(({ file }) => file), ...world.files(key).sort(newestLogFirst)];
      const { data, index } = files.find((file) => file.clusterId === clusterId)!;
      const content = { rows: tablesOf(key, data), index };
      for (const member of world.reachable)
        world.store(member, key, { identity: { accepted: { ...accepted, ...content } } });
      databases[name] = { ...running, acceptedMs: accepted.acceptedMs };
      const note = { database: name, clusterId, acceptedMs: accepted.acceptedMs, ...content };
      world.acceptances = { ...world.acceptances, [key]: note };
      this.#accepted = [clusterId, ...this.#accepted];
    }
    this.#history = { version: 1, databases };
  }

  /** Saves the clusters that a finished plan has created. */
  recordPlan({ steps }: Plan): void {
    const created = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
    const known = created.map(({ database, cid }) => [DATABASE_NAMES[database], { ...EMPTY_DATABASE, clusterId: cid }]);
    this.#history = { version: 1, databases: { ...this.#history.databases, ...Object.fromEntries(known) } };
  }

  /** Plans as `ovnha recover` does. The first two samples of its survey only enter the history, so no time has to pass here. */
  async planRecovery(keep: readonly string[] = []): Promise<Planned> {
    const earlier = [2_000, 1_000].map((agoMs) => observationOf(this.#world, agoMs));
    const history = earlier.reduce((before, observation) => track(before, observation).history, this.#history);
    const settle = questionSettler(site, keep, undefined);
    const survey = await surveySite(site, { history, accepted: this.#accepted, hostsOnly: true, settle });
    const plan = planRecovery(site, survey);
    return { survey, plan, clustersToAccept: clustersToAccept(plan, survey) };
  }

  async planRestore(files: readonly SavedFile[]): Promise<RestorePlan> {
    const sources: SourceFacts[] = files.map((file) => sourceFactsOf(file, this.#world));
    const { hosts } = await surveySite(site, { history: this.#history, accepted: this.#accepted, sources });
    return planRestore(site, hosts);
  }

  /** Returns the decision of a keeper that has seen the surveyed state for long enough to act. */
  decideKeeper(survey: Survey): KeeperDecision {
    const isNew = Object.keys(this.#history.databases).length === 0;
    const facts = { ...survey, actions: [], volumes: this.#volumes, observed: this.#observed, isNew };
    const { decision, evidence } = decideKeeper(site, facts);
    if (decision.dueMs === undefined) return decision;
    const seen = new Map([...evidence.seen.keys()].map((need) => [need, { forMs: 900_000, sightings: 100 }]));
    return decideKeeper(site, facts, { ...evidence, seen }).decision;
  }

  #withMemberRecords(observation: Observation): History {
    const records = mergeRecords(this.#world.reachable.flatMap(({ disk }) => disk.records));
    return withSharedIdentity(this.#history, observation, records, this.#accepted);
  }
}

/** Returns the part of a history that outlives a command. */
function savedPart({ databases }: History): History {
  const saved = Object.entries(databases).map(([name, { clusterId, content, committed, ancestors, acceptedMs }]) => [
    name,
    { ...EMPTY_DATABASE, clusterId, content, committed, ancestors, acceptedMs },
  ]);
  return { version: 1, databases: Object.fromEntries(saved) };
}
