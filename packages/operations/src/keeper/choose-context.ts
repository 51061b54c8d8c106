/** Keeps a continuous backup from preventing a rebuild. The backup follows the leader, so it is often ahead of a survivor. */
import type { Site } from "@ovnha/cluster/internal/core";
import { continuousBackupOf } from "../planners/recover/continuous.ts";
import { type Decision, isSavedFile } from "../steps/decision.ts";
import type { SourceFacts } from "../survey/facts.ts";
import type { KeeperContext } from "./context.ts";
import { contextOf } from "./make-context.ts";
import { isPossible } from "./propose.ts";
import type { KeeperFacts } from "./types.ts";

/** Returns the context for a decision. It omits the continuous backup if the keeper cannot restore that, but can rebuild without it. */
export function chooseContext(site: Site, facts: KeeperFacts): KeeperContext {
  const complete = contextOf(site, facts);
  const files = complete.recovery.flatMap(({ key, clusterId }) => continuousBackupOf(facts, key, clusterId) ?? []);
  // That rebuild loses writes which the backup has, so `heal` does not cover it.
  if (files.length === 0 || site.keeper?.may?.includes("rebuild") !== true || isPossible(complete, "restore"))
    return complete;
  // The survivor may have gone back in time, and is then more than a few entries behind.
  if (complete.recovery.some(({ outcome }) => outcome.questions.some(({ rivals }) => rivals !== undefined)))
    return complete;

  const reduced = contextOf(site, { ...facts, backups: facts.backups?.filter((backup) => !files.includes(backup)) });
  const hasSameClusters = reduced.recovery.every(({ clusterId }, at) => clusterId === complete.recovery[at]?.clusterId);
  if (!hasSameClusters || !isPossible(reduced, "rebuild")) return complete;
  return { ...reduced, recovery: reduced.recovery.map((decision) => withUnusedEntries(decision, files)) };
}

/** Adds the entries that only the continuous backup has to the losses, so that the operator can find them. */
function withUnusedEntries(decision: Decision, files: readonly SourceFacts[]): Decision {
  const { key, outcome } = decision;
  if (outcome.kind !== "rebuild") return decision;
  const { index: lastIndex = 0 } = isSavedFile(outcome.source) ? outcome.source : outcome.source.log;
  const unused = files
    .filter(({ database, index = 0 }) => database === key && index > lastIndex)
    .map(
      ({ path, index }) =>
        `the changes after Raft log entry ${lastIndex} (${path} still has them, up to entry ${index})`,
    );
  return { ...decision, outcome: { ...outcome, losses: [...outcome.losses, ...unused] } };
}
