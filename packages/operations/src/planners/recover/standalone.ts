/** Applies the rule of `storage-model.ts` to the databases that a recovery restores. */
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { type Decision, isRebuilt, isSavedFile, startsEmpty } from "../../steps/decision.ts";
import {
  hasStandbys,
  type ModelEvidence,
  standaloneDatabases,
  standbysRefusal,
  type StorageModel,
} from "../../steps/storage-model.ts";
import { type Server, STANDALONE } from "../../survey/server.ts";

/** Returns the rebuilt databases that get a standalone file. */
export function rebuiltAsStandalone(site: Site, decisions: readonly Decision[]): DatabaseKey[] {
  const rebuilt = decisions.filter(isRebuilt).map(({ key }) => key);
  return standaloneDatabases(site, rebuilt, (key) => evidenceOf(decisions.find((decision) => decision.key === key)));
}

/** Returns a blocker for each rebuild that would turn an active server and its standbys into a cluster. */
export function standbyBlockers(site: Site, decisions: readonly Decision[]): PlanFinding[] {
  // A schema does not show what the database was, but the other database does.
  const hasPair = decisions.some((decision) => evidenceOf(decision).present.includes("standalone"));
  return decisions
    .filter(isRebuilt)
    .filter((decision) => hasStandbys(site, decision.key, evidenceOf(decision), startsEmpty(decision) && hasPair))
    .map(({ key }) => standbysRefusal(key));
}

function evidenceOf(decision: Decision | undefined): ModelEvidence {
  const { servers = [], clusterId, outcome } = decision ?? {};
  return {
    present: servers.flatMap(modelOf),
    hasKnownCluster: clusterId !== undefined && !clusterId.startsWith(STANDALONE),
    source: outcome?.kind === "rebuild" && isSavedFile(outcome.source) ? outcome.source : undefined,
  };
}

function modelOf({ clusterId }: Server): StorageModel[] {
  if (clusterId === undefined) return [];
  return [clusterId.startsWith(STANDALONE) ? "standalone" : "clustered"];
}
