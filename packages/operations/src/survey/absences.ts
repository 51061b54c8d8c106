/** Finds the periods in which a cluster's files were set aside. After an undo, its log shows no trace of them. */
import type { CatalogueEntry } from "@ovnha/backup";
import { isContinuous } from "@ovnha/backup/internal";
import type { PlanRecord } from "../plan/record.ts";
import { hostFacts, type RestoreFacts } from "./facts.ts";
import type { Situation } from "./situation.ts";

/** From `fromMs` until at least `untilMs`, another cluster may have served the site in the place of `clusterId`. */
export type Absence = {
  readonly clusterId: string;
  readonly fromMs: number;
  readonly untilMs: number;
  /** When the undo was complete, if its record says so. */
  readonly backMs?: number | undefined;
};

/** Returns the absences that the members' records of undone plans show, and those that the continuous backup has witnessed. */
export function absencesOf(
  { key, servers, clusterId }: Situation,
  hosts: RestoreFacts,
  backups: readonly CatalogueEntry[],
): Absence[] {
  const { records = [] } = hosts;
  const aside = servers.flatMap(({ name }) => hostFacts(hosts, name, key)?.aside ?? []);
  // A record of an earlier version has no `updatedMs`, so the files that the undo has set aside count too.
  const undoneMs = ({ plan, atMs, updatedMs = atMs }: PlanRecord): number =>
    Math.max(
      updatedMs,
      ...records.filter(({ undoes }) => undoes === plan).map((undo) => undo.atMs),
      ...aside.filter((file) => file.plan === plan).map(({ modifiedMs }) => modifiedMs),
    );
  const backMs = (record: PlanRecord): number | undefined =>
    (records.find(({ undoes, stage }) => undoes === record.plan && stage === "done") ?? record).updatedMs;
  const recorded = records
    .filter(({ stage }) => stage === "undone")
    .flatMap((record) =>
      record.successions
        .filter(({ database }) => database === key)
        .flatMap(({ from }) =>
          from.map((id) => ({ clusterId: id, fromMs: record.atMs, untilMs: undoneMs(record), backMs: backMs(record) })),
        ),
    );
  if (clusterId === undefined) return recorded;
  const others = backups.filter(isContinuous).filter((entry) => entry.clusterId !== clusterId);
  return [...recorded, ...others.map(({ startMs, endMs }) => ({ clusterId, fromMs: startMs, untilMs: endMs }))];
}

/**
 * Returns whether a cluster may have been set aside at the moment `atMs`. `lastWriteMs` is its last write before that moment. If
 * the end of an absence is not recorded, only a later write proves that the cluster was back.
 */
export function mayHaveBeenAbsent(
  absences: readonly Absence[],
  clusterId: string | undefined,
  lastWriteMs: number,
  atMs: number,
): boolean {
  return absences
    .filter(({ backMs }) => backMs === undefined || atMs < backMs)
    .some((one) => one.clusterId === clusterId && one.fromMs <= atMs && lastWriteMs < one.untilMs);
}
