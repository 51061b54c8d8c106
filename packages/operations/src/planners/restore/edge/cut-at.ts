/** Writes the rows that one file had at an earlier moment. */
import { join } from "node:path";
import { covers } from "@ovnha/backup/internal";
import { flatten } from "@ovnha/dbfile";
import { plural } from "@ovnha/client/util/plural";
import { PlanError } from "../../../plan/error.ts";
import { type Absence, mayHaveBeenAbsent } from "../../../survey/absences.ts";
import { type OpenedFile, stateAt, transactionsOf } from "../../../survey/edge/member-logs.ts";
import { addressesBeside, readSource } from "../../../survey/edge/source.ts";
import type { SourceFacts } from "../../../survey/facts.ts";
import { timeText } from "../../recover/time-text.ts";

export type SourceAt = SourceFacts & {
  /** The file from which it was made, for people. */
  readonly place: string;
  /** The time of the last write that it has, in ms since 1970. */
  readonly lastWriteMs: number;
  /** Why it may not be the state of that moment. `planRestore` refuses it then, unless `SOURCE_ENDS_EARLY` is accepted. */
  readonly warnings: readonly string[];
};

type CutOptions = {
  readonly atMs: number;
  readonly folder: string;
  /** What it means if the file has no write after the moment: there was none, the operator must decide, or the file is useless. */
  readonly atEnd: "trust" | "doubt" | "skip";
  readonly absences?: readonly Absence[] | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Writes the rows into a standalone file in `folder`. Returns undefined if the file does not cover the moment. */
export async function cutAt(
  { file, about, place, isBehind, beginsMs, stream, clusterId, warnings: doubts }: OpenedFile,
  { atMs, folder, atEnd, absences = [], signal }: CutOptions,
): Promise<SourceAt | undefined> {
  // Before the first dated write, a file has only its schema, and a restore from it would erase the network.
  if (beginsMs === undefined || atMs < beginsMs) return undefined;
  if (stream !== undefined && !covers(stream, atMs)) return undefined;
  const state = await stateAt(file, { dateMs: atMs, signal });
  if (state?.dateMs === undefined) return undefined;
  if (mayHaveBeenAbsent(absences, clusterId, state.dateMs, atMs))
    throw new PlanError(
      "NOT_FOUND",
      "its cluster may have been set aside at that time, by a restore that was later undone",
    );
  let [later, misdated] = [0, 0];
  for await (const { index, dateMs = Number.POSITIVE_INFINITY } of transactionsOf(file, signal)) {
    if (index > state.index) later++;
    if (index > state.index && dateMs <= atMs) misdated++;
  }
  const endsEarlier = later === 0 && stream === undefined && state.dateMs < atMs;
  if (endsEarlier && (isBehind || atEnd === "skip")) return undefined;
  const mayEndEarly = endsEarlier && atEnd === "doubt";
  const path = join(folder, `${about.name}-at-${new Date(atMs).toISOString().replace(/[-:]/g, "")}.db`);
  const comment = `as of ${timeText(mayEndEarly ? state.dateMs : atMs)}`;
  await flatten(file, path, { includeUncommitted: true, index: state.index, comment, signal });

  const warnings = [...doubts];
  if (misdated > 0)
    warnings.push(
      `the restore also loses ${plural(misdated, "write")} dated before the requested time, because the members' clocks disagree`,
    );
  const source: SourceAt = {
    ...(await readSource(path, { signal })),
    takenMs: mayEndEarly ? Math.min(atMs, about.modifiedMs) : atMs,
    place,
    lastWriteMs: state.dateMs,
    endsEarly: mayEndEarly ? { endMs: state.dateMs, atMs } : undefined,
    warnings,
    gaps: warnings,
  };
  if (stream !== undefined) {
    const { electionTimerMs } = stream;
    const addresses = await addressesBeside(file.path, source.database);
    return {
      ...source,
      cid: clusterId,
      addresses,
      cutFrom: file.path,
      ...(electionTimerMs !== undefined && { electionTimerMs }),
    };
  }
  if (about.format !== "clustered") return source;
  const { electionTimerMs, members } = about;
  return { ...source, cid: clusterId, index: state.index, electionTimerMs, addresses: Object.values(members) };
}
