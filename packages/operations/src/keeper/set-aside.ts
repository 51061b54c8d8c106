/** Finds the Northbound files that an action takes out of service. They may hold acknowledged writes that the real cluster lacks. */
import { DATABASE_NAMES, diskOf, type Site } from "@ovnha/cluster/internal/core";
import type { SetAsideWrites } from "@ovnha/cluster/internal";
import type { Plan } from "../plan/plan.ts";
import { memberOf, pathsOf } from "../plan/site.ts";
import { hostFacts, type RestoreFacts } from "../survey/facts.ts";
import type { Survey } from "../survey/survey.ts";

export interface MemberFile {
  readonly member: string;
  readonly path: string;
  readonly sizeBytes: number;
  /** Undefined for a file that the survey has not opened. */
  readonly clusterId?: string | undefined;
}

export interface Discarded {
  readonly clusterIds: readonly string[];
  /** Where the files of those clusters are once the plan has finished. A file without a cluster ID may belong to any cluster. */
  readonly files: readonly MemberFile[];
}

/** Returns what a plan discards, including what the interrupted plans that it finishes have moved and never reported. */
export function discardedBy(site: Site, plan: Plan, { observation, hosts }: Survey): Discarded {
  const interrupted = (hosts.records ?? []).filter(
    (record) => plan.supersedes?.includes(record.plan) && record.accidental?.length,
  );
  const givenUp = plan.givesUp?.[DATABASE_NAMES.nb] ?? [];
  const clusterIds = [plan, ...interrupted].flatMap(({ accidental = [] }) => accidental);
  const moves = plan.steps.flatMap((step) => step.do).filter((action) => action.kind === "move");
  const members = observation.databases.find(({ database }) => database === DATABASE_NAMES.nb)?.members ?? [];

  const files = members.flatMap((seen): MemberFile[] => {
    const { member } = seen;
    const movedEarlier = (hostFacts(hosts, member, "nb")?.aside ?? [])
      .filter((file) => file.state === "old" && interrupted.some((record) => record.plan === file.plan))
      .map(({ path, sizeBytes }) => ({ member, path, sizeBytes }));
    const { clusterId = "", sizeBytes = 0, path = "" } = diskOf(seen)?.file ?? {};
    if (!givenUp.includes(clusterId) || !clusterIds.includes(clusterId)) return movedEarlier;
    const move = moves.find(({ at, from }) => at === member && from === pathsOf(site, member, DATABASE_NAMES.nb).file);
    return [...movedEarlier, { member, path: move?.to ?? path, sizeBytes, clusterId }];
  });
  return { clusterIds, files };
}

/**
 * Returns the entry with its current path, or nothing if a later wipe has deleted the file. An operator or a standby keeper may
 * have moved the file since the containment.
 */
export function followMove(site: Site, writes: SetAsideWrites, hosts: RestoreFacts | undefined): SetAsideWrites[] {
  const { member, path, clusterId } = writes;
  const aside = hostFacts(hosts, member, "nb")?.aside;
  if (aside === undefined) return [writes];
  if (path !== memberOf(site, member)?.databases.nb.file)
    return aside.some((file) => file.path === path) ? [writes] : [];
  const plans = (hosts?.records ?? []).filter(({ accidental }) => accidental?.includes(clusterId));
  const moved = aside.find((file) => file.state === "old" && plans.some(({ plan }) => plan === file.plan));
  return [{ ...writes, path: moved?.path ?? path }];
}
