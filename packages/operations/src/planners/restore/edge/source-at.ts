/** Makes the source of a restore from the state that a log had at an earlier moment. */
import { resolve } from "node:path";
import type { CatalogueEntry } from "@ovnha/backup";
import {
  backupDirectoryOf,
  type ContinuousEntry,
  coverageHints,
  covers,
  isContinuous,
  SiteCatalogue,
  readableEntries,
  readContinuousEntry,
  withSiblings,
} from "@ovnha/backup/internal";
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { PlanError } from "../../../plan/error.ts";
import { absencesOf } from "../../../survey/absences.ts";
import { FileSearch, ownServers, type Searched } from "../../../survey/edge/member-logs.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import { siteCatalogue } from "../../../survey/edge/site-backups.ts";
import { readSource } from "../../../survey/edge/source.ts";
import { asideFiles } from "../../../survey/edge/spares.ts";
import { type SiteSurveyOptions, surveySite } from "../../../survey/edge/survey-site.ts";
import { situationsOf } from "../../../survey/situation.ts";
import { timeText } from "../../recover/time-text.ts";
import { UncoveredTimeError } from "../uncovered-time.ts";
import { cutAt, type SourceAt } from "./cut-at.ts";

export type { SourceAt };

export type SourceAtOptions = Pick<SiteSurveyOptions, "history" | "accepted" | "records" | "signal"> & {
  /** The moment, in ms since 1970, by the clocks of the members that took the writes. */
  readonly atMs: number;
  /** An existing folder for the new file, which is needed until the restore has read its rows. */
  readonly folder: string;
  /** Any database file. Default: the members' logs of Northbound, and then the site's continuous backup. */
  readonly path?: string | undefined;
};

/**
 * Writes the rows of a moment into a standalone file, and returns it as a source for `planRestore`. A file that ends before
 * the moment is returned with `endsEarly`, which `planRestore` refuses unless `SOURCE_ENDS_EARLY` is accepted.
 *
 * @throws PlanError `NOT_FOUND`, with the nearest usable moments, if no file covers the moment; `ARGUMENT` for a moment to come.
 */
export async function readSourceAt(site: Site, options: SourceAtOptions): Promise<SourceAt> {
  const { atMs, path } = options;
  if (atMs > Date.now())
    throw new PlanError("ARGUMENT", `${timeText(atMs)} is in the future`, {
      remedy: "specify a time in the past, and include your time zone, such as +01:00",
    });
  if (path === undefined) return fromSite(site, options);
  const stream = await readContinuousEntry(path);
  const source = await (stream === undefined ? fromFile(path, options) : fromStream(stream, options));
  return { ...source, requested: { path: resolve(path), atMs } };
}

async function fromSite(site: Site, options: SourceAtOptions): Promise<SourceAt> {
  const { atMs, signal, history, accepted, records } = options;
  const survey = await surveySite(site, { history, accepted, records, signal });
  const north = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  if (north === undefined) throw unreached(atMs, [], []);
  // Only the files of a majority are certain to include the last write.
  const atEnd = ownServers(north).length * 2 > north.servers.length ? "trust" : "skip";
  const catalogue = await siteCatalogue(site, north);
  const own = catalogue.history();
  const absences = absencesOf(north, survey.hosts, own);
  const search = new FileSearch((opened) => cutAt(opened, { ...options, atEnd, absences }), signal);
  const fromLog = await search.inLogs(placesOf(site, undefined, signal), north);
  if (fromLog !== undefined) return fromLog;

  const streams = own.filter(isContinuous);
  const { own: covering, foreign } = catalogue.covering(atMs);
  const source = await search.inFiles(covering.map(({ path }) => path));
  // The file is known to be the site's, whichever addresses the members had then.
  if (source !== undefined) return { ...source, addresses: undefined };

  const reasons = reasonsOf(search);
  if (atEnd === "skip" && search.searched.length > 0)
    reasons.push(
      "without a majority of the members' files, a log is used only up to its last write (see `ovnha file inspect`)",
    );
  // Files that were replaced before the moment have writes that no longer existed at that moment.
  const wasReplaced = streams.some(({ state }) => state.clusterId === north.clusterId && state.startMs <= atMs);
  const setAside = asideFiles(north, survey.hosts).filter(
    ({ state, modifiedMs }) => state !== "ready" && (!wasReplaced || modifiedMs >= atMs),
  );
  throw unreached(atMs, reasons, [
    atEnd === "skip" ? "for the most recent data, run `ovnha recover`" : undefined,
    ...coverageHints(
      streams.filter((stream) => !covering.includes(stream)),
      atMs,
    ),
    ...setAsideHint(setAside, atMs),
    ...foreign.map(
      ({ path }) =>
        `${path} covers that time, but seems to be from another site or an empty cluster. To use it anyway, pass its path`,
    ),
    backupHint(own, atMs),
  ]);
}

async function fromStream(stream: ContinuousEntry, options: SourceAtOptions): Promise<SourceAt> {
  const { path, problem } = stream;
  const { atMs, signal } = options;
  if (!covers(stream, atMs)) {
    const backups = await withSiblings(stream);
    const hints = [
      ...coverageHints(backups, atMs),
      "omit the file or directory argument to search the members' Raft logs too",
      backupHint(backups, atMs),
    ];
    throw new UncoveredTimeError(
      `${path} does not cover ${new Date(atMs).toISOString()}`,
      problem === undefined ? [] : [problem],
      hints,
    );
  }
  const search = new FileSearch((opened) => cutAt(opened, { ...options, atEnd: "skip" }), signal);
  const source = await search.inFiles([path]);
  if (source === undefined) throw unreached(atMs, reasonsOf(search), []);
  return source;
}

async function fromFile(path: string, options: SourceAtOptions): Promise<SourceAt> {
  const { atMs, signal } = options;
  const whole = await readSource(path, { signal });
  if (whole.kind !== "backup") {
    const search = new FileSearch((opened) => cutAt(opened, { ...options, atEnd: "doubt" }), signal);
    const source = await search.inFiles([path]);
    if (source === undefined) throw unreached(atMs, reasonsOf(search), []);
    return { ...source, left: whole.left };
  }
  const endMs = whole.takenMs;
  if (endMs <= atMs)
    return { ...whole, place: path, lastWriteMs: endMs, endsEarly: { endMs, atMs }, warnings: [], gaps: [] };
  const others = await readableEntries([backupDirectoryOf(path)], whole.databaseName);
  throw unreached(atMs, [`${path} is a backup taken at ${timeText(whole.takenMs)}`], [backupHint(others, atMs)]);
}

function unreached(atMs: number, reasons: readonly string[], hints: readonly (string | undefined)[]): PlanError {
  const why = reasons.length > 0 ? reasons : [`no member has a file of this site's ${DATABASE_NAMES.nb} cluster`];
  return new UncoveredTimeError(`cannot restore: no database log covers ${timeText(atMs)}`, why, hints);
}

function backupHint(backups: readonly CatalogueEntry[], atMs: number): string | undefined {
  const [earlier] = new SiteCatalogue(backups, {}, Date.now()).fullBefore(atMs);
  return earlier && `restore the last backup before that time: ${earlier.path}`;
}

/** Names the first files that were set aside after the moment. They are never chosen: they can be of a discarded cluster. */
function setAsideHint(newestFirst: ReturnType<typeof asideFiles>, atMs: number): string[] {
  const nearest = newestFirst.findLast(({ modifiedMs }) => modifiedMs >= atMs) ?? newestFirst[0];
  if (nearest === undefined) return [];
  return [
    "these database files, kept by an earlier operation, may cover that time:",
    ...newestFirst.filter(({ plan }) => plan === nearest.plan).map(({ at, path }) => `  ${path} on ${at}`),
    `copy one of them to this machine, and run \`ovnha restore FILE --at ${new Date(atMs).toISOString()}\``,
  ];
}

function reasonsOf({ searched, unread }: FileSearch<SourceAt>): string[] {
  return [...searched.map(reachText), ...unread];
}

function reachText({ place, beginsMs, endsMs }: Searched): string {
  const begins = `${place} begins ${beginsMs === undefined ? "with its first write" : `at ${exactText(beginsMs)}`}`;
  return endsMs === undefined ? begins : `${begins}, and lacks the writes after ${exactText(endsMs)}`;
}

/** Keeps the milliseconds, so that `--at` accepts the start of a log as printed. */
function exactText(ms: number): string {
  return new Date(ms).toJSON()?.replace(/T(.*)Z/, " $1 UTC") ?? "an unknown time";
}
