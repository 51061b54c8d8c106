/** Makes the source of a restore from the state that a log had at an earlier moment. */
import { join } from "node:path";
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/core";
import { type DbFile, DbFileError, inspect, replay } from "@ovnha/dbfile";
import { flatten } from "@ovnha/dbfile/stream";
import { PlanError } from "../../../plan/error.ts";
import { FileSearch } from "../../../survey/edge/member-logs.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import { readSource } from "../../../survey/edge/source.ts";
import { backupsOf } from "../../../survey/edge/spares.ts";
import { type SiteSurveyOptions, surveySite } from "../../../survey/edge/survey-site.ts";
import type { SourceFacts } from "../../../survey/facts.ts";
import { situationsOf } from "../../../survey/situation.ts";
import { timeText } from "../../recover/time-text.ts";

export type SourceAtOptions = Pick<SiteSurveyOptions, "history" | "accepted" | "records" | "signal"> & {
  /** The moment, in ms since 1970, by the clock of the leader of that time. */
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
};

/**
 * Writes the rows of a moment into a standalone file, and returns it as a source for `planRestore`.
 *
 * @throws PlanError `NOT_FOUND`, with the beginning of each log, if none reaches back so far; `ARGUMENT` for a moment to come.
 */
export async function readSourceAt(site: Site, options: SourceAtOptions): Promise<SourceAt> {
  const { atMs, path, signal, history, accepted, records } = options;
  if (atMs > Date.now())
    throw new PlanError("ARGUMENT", `${timeText(atMs)} is in the future`, { remedy: "add your zone, such as +01:00" });
  const search = new FileSearch((file, place) => cut(file, place, options), signal);
  const survey = path === undefined ? await surveySite(site, { history, accepted, records, signal }) : undefined;
  const north = survey && situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  const source =
    north === undefined
      ? await search.inFiles(path === undefined ? [] : [path])
      : await search.inLogs(placesOf(site, undefined, signal), north);
  if (source !== undefined) return source;
  const begins = search.searched.map(
    ({ place, beginsMs }) => `${place} begins ${beginsMs === undefined ? "later" : `at ${timeText(beginsMs)}`}`,
  );
  const reasons = [...begins, ...search.unread].join("; ") || `no member has a file of ${DATABASE_NAMES.nb}`;
  const backups = north === undefined ? [] : await backupsOf(site, north);
  const earlier = backups.find(({ manifest }) => Date.parse(manifest.createdAt) <= atMs);
  const remedy = earlier === undefined ? "restore an earlier backup" : `the last backup before it is ${earlier.path}`;
  throw new PlanError("NOT_FOUND", `no log reaches back to ${timeText(atMs)}: ${reasons}`, { remedy });
}

async function cut(
  file: DbFile,
  place: string,
  { atMs, folder, signal }: SourceAtOptions,
): Promise<SourceAt | undefined> {
  const options = { includeUncommitted: true, signal };
  const state = await replay(file, { ...options, dateMs: atMs, rowsInFile: true }).catch((error: unknown) => {
    if (!(error instanceof DbFileError) || error.code !== "NOT_FOUND") throw error;
  });
  // Before the first dated write, a file has only its schema. Nobody wants that back.
  if (state?.dateMs === undefined) return undefined;
  const about = await inspect(file, { signal });
  const path = join(folder, `${about.name}-at-${new Date(atMs).toISOString().replace(/[-:]/g, "")}.db`);
  await flatten(file, path, { ...options, index: state.index, comment: `as of ${timeText(atMs)}` });
  // A file that ends before the moment says nothing about the time in between.
  const takenMs = Math.min(atMs, about.modifiedMs);
  const source = { ...(await readSource(path, { signal })), takenMs, place, lastWriteMs: state.dateMs };
  if (about.format !== "clustered") return source;
  const { clusterId: cid, electionTimerMs, members } = about;
  return { ...source, cid, index: state.index, electionTimerMs, addresses: Object.values(members) };
}
