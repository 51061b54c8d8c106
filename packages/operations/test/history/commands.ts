/** ovnha's commands on one operator's machine, up to the point at which they would change something. */
import { type History, type Observation, track } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, EMPTY_DATABASE, emptyHistory } from "@ovnha/cluster/internal/core";
import { learnClusters, type ObservedClusters } from "../../src/keeper/observed-clusters.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import type { KeeperDecision } from "../../src/keeper/types.ts";
import { learnVolumes, type Volumes } from "../../src/keeper/volumes.ts";
import { newAcceptance } from "../../src/memory/member-updates.ts";
import type { Plan, RestorePlan } from "../../src/plan/plan.ts";
import { mergeRecords } from "../../src/plan/record.ts";
import { planRestore } from "../../src/planners/restore/plan.ts";
import { surveySite } from "../../src/survey/edge/survey-site.ts";
import type { SourceFacts } from "../../src/survey/facts.ts";
import { withSharedIdentity } from "../../src/survey/shared-identity.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { type SavedFile, sourceFactsOf } from "./backups.ts";
import { observationOf } from "./observation.ts";
import { site, type World } from "./world.ts";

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

  /** Saves what `ovnha doctor` and a keeper's round learn. */
  examine(): void {
    const observation = observationOf(this.#world);
    this.#history = savedPart(track(this.#withMemberRecords(observation), observation).history);
    this.#volumes = learnVolumes(this.#volumes, observation, this.#history);
    this.#observed = learnClusters(this.#observed, observation, this.#history);
  }

  /** Does what `ovnha accept` does. Returns false unless each database has one cluster on all members. */
  acceptClusters(): boolean {
    const world = this.#world;
    if (!DATABASE_KEYS.every((key) => world.quorums(key)[0]?.members.length === world.members.length)) return false;
    const observation = observationOf(world);
    const databases = { ...savedPart(track(undefined, observation).history).databases };
    for (const [at, key] of DATABASE_KEYS.entries()) {
      const [name, { clusterId }] = [DATABASE_NAMES[key], world.files(key)[0]!];
      const running = { ...databases[name]!, clusterId };
      const accepted = newAcceptance(observation.databases[at]!, running, this.#history.databases[name], world.nowMs);
      for (const member of world.members) world.store(member, key, { identity: { accepted } });
      databases[name] = { ...running, acceptedMs: accepted.acceptedMs };
      this.#accepted = [clusterId, ...this.#accepted];
    }
    this.#history = { version: 1, databases };
    return true;
  }

  /** Saves the clusters that a finished plan has created. */
  recordPlan({ steps }: Plan): void {
    const created = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
    const known = created.map(({ database, cid }) => [DATABASE_NAMES[database], { ...EMPTY_DATABASE, clusterId: cid }]);
    this.#history = { version: 1, databases: { ...this.#history.databases, ...Object.fromEntries(known) } };
  }

  /** Returns the survey of `ovnha recover`. Its first two samples only enter the history, so no time has to pass here. */
  surveyRecovery(): Promise<Survey> {
    const earlier = [2_000, 1_000].map((agoMs) => observationOf(this.#world, agoMs));
    const history = earlier.reduce((before, observation) => track(before, observation).history, this.#history);
    return surveySite(site, { history, accepted: this.#accepted, hostsOnly: true });
  }

  async planRestore(files: readonly SavedFile[]): Promise<RestorePlan> {
    const sources: SourceFacts[] = files.map((file) => sourceFactsOf(file, this.#world.nowMs));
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
    const records = mergeRecords(this.#world.members.flatMap(({ disk }) => disk.records));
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
