/** Makes the source of a restore from the state that a log had at an earlier moment. */
import { dirname, join } from "node:path";
import { type ListedBackup, listBackups } from "@ovnha/backup";
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/core";
import { flatten } from "@ovnha/dbfile/stream";
import { PlanError } from "../../../plan/error.ts";
import {
  FileSearch,
  type OpenedFile,
  type Searched,
  stateAt,
  transactionsOf,
} from "../../../survey/edge/member-logs.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import { readSource } from "../../../survey/edge/source.ts";
import { backupsOf } from "../../../survey/edge/spares.ts";
import { type SiteSurveyOptions, surveySite } from "../../../survey/edge/survey-site.ts";
import type { SourceFacts } from "../../../survey/facts.ts";
import { situationsOf } from "../../../survey/situation.ts";
import { timeText } from "../../recover/time-text.ts";

export type SourceAtOptions = Pick<SiteSurveyOptions, "history" | "accepted" | "records" | "signal"> & {
  /** The moment, in ms since 1970, by the clocks of the members that took the writes. */
  readonly atMs: number;
  /** An existing folder for the new file, which is needed until the restore has read its rows. */
  readonly folder: string;
  /** A member's file or a standalone file. Default: the members' logs of Northbound. */
  readonly path?: string | undefined;
};

export type SourceAt = SourceFacts & {
  /** The file from which it was made, for people. */
  readonly place: string;
  /** The time of the last write that it has, in ms since 1970. */
  readonly lastWriteMs: number;
  /** Why it may not be the state of that moment. */
  readonly warnings: readonly string[];
};

/**
 * Writes the rows of a moment into a standalone file, and returns it as a source for `planRestore`. A backup from before
 * the moment is returned as it is.
 *
 * @throws PlanError `NOT_FOUND`, with the beginning of each log, if none reaches back so far; `ARGUMENT` for a moment to come.
 */
export async function readSourceAt(site: Site, options: SourceAtOptions): Promise<SourceAt> {
  const { atMs, path, signal, history, accepted, records } = options;
  if (atMs > Date.now())
    throw new PlanError("ARGUMENT", `${timeText(atMs)} is in the future`, { remedy: "add your zone, such as +01:00" });
  const search = new FileSearch((opened) => cut(opened, options), signal);
  const unreached = (reasons: readonly string[], backups: readonly ListedBackup[]): PlanError => {
    const earlier = backups.find(({ manifest }) => Date.parse(manifest.createdAt) <= atMs);
    const remedy = earlier === undefined ? "restore an earlier backup" : `the last backup before it is ${earlier.path}`;
    const why = [...reasons, ...search.searched.map(reachText), ...search.unread].join("; ");
    const text = `no log reaches back to ${timeText(atMs)}: ${why || `no member has a file of ${DATABASE_NAMES.nb}`}`;
    return new PlanError("NOT_FOUND", text, { remedy });
  };
  if (path === undefined) {
    const survey = await surveySite(site, { history, accepted, records, signal });
    const north = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
    const source = north && (await search.inLogs(placesOf(site, undefined, signal), north));
    if (source !== undefined) return source;
    throw unreached([], north === undefined ? [] : await backupsOf(site, north));
  }
  const whole = await readSource(path, { signal });
  if (whole.kind !== "backup") {
    const source = await search.inFiles([path]);
    if (source !== undefined) return { ...source, left: whole.left };
    throw unreached([], []);
  }
  const warnings = ["a backup has no log, so the writes between it and that moment are lost too"];
  if (whole.takenMs <= atMs) return { ...whole, place: path, lastWriteMs: whole.takenMs, warnings };
  const beside = (await listBackups(dirname(path)).catch(() => undefined))?.backups ?? [];
  const others = beside.filter(({ manifest }) => manifest.database === whole.databaseName);
  throw unreached([`${path} is a backup of ${timeText(whole.takenMs)}`], others);
}

function reachText({ place, beginsMs, endsMs }: Searched): string {
  const begins = `${place} begins ${beginsMs === undefined ? "with its first write" : `at ${timeText(beginsMs)}`}`;
  return endsMs === undefined ? begins : `${begins}, and lacks the writes after ${timeText(endsMs)}`;
}

async function cut(
  opened: OpenedFile,
  { atMs, folder, path: named, signal }: SourceAtOptions,
): Promise<SourceAt | undefined> {
  const { file, about, place, isBehind } = opened;
  const state = await stateAt(file, { dateMs: atMs, signal });
  // Before the first dated write, a file has only its schema, and a restore from it would erase the network.
  if (state?.dateMs === undefined) return undefined;
  let [later, misdated] = [0, 0];
  for await (const { index, dateMs = Number.POSITIVE_INFINITY } of transactionsOf(file, signal)) {
    if (index > state.index) later++;
    if (index > state.index && dateMs <= atMs) misdated++;
  }
  if (later === 0 && isBehind) return undefined;
  const mayEndEarly = later === 0 && named !== undefined;
  const warnings = [
    ...(mayEndEarly ? ["the file has no later write, so it may have been copied before that moment"] : []),
    ...(misdated > 0
      ? [`${misdated} of the lost writes are dated before that moment; compare the members' clocks`]
      : []),
  ];
  const path = join(folder, `${about.name}-at-${new Date(atMs).toISOString().replace(/[-:]/g, "")}.db`);
  await flatten(file, path, {
    includeUncommitted: true,
    index: state.index,
    comment: `as of ${timeText(atMs)}`,
    signal,
  });
  const takenMs = mayEndEarly ? Math.min(atMs, about.modifiedMs) : atMs;
  const source = { ...(await readSource(path, { signal })), takenMs, place, lastWriteMs: state.dateMs, warnings };
  if (about.format !== "clustered") return source;
  const { clusterId: cid, electionTimerMs, members } = about;
  return { ...source, cid, index: state.index, electionTimerMs, addresses: Object.values(members) };
}
