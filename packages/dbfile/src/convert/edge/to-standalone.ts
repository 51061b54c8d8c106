import { readSchema } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import { refuseJoining, replay as replayCore, type ReplayOptions, steps } from "../../replay/replay.ts";
import type { DatabaseContent } from "../../rows/database-content.ts";
import { type Span, Window } from "../../scan/window.ts";
import type { ClusterSurvey } from "../../survey/survey.ts";
import { planTranslation, quickPlan, type ToStandaloneResult, type TranslationPlan } from "../to-standalone.ts";
import { type DbFile, type DbFileOrPath, type OpenFileOptions, withDbFile } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { Pace, runPaced } from "../../file/edge/pace.ts";
import { refuseStandalone, translateAsOvsdbTool } from "./as-ovsdb-tool.ts";
import { writeContent } from "./content-writer.ts";
import { placeNew } from "../../file/edge/place.ts";
import { RecordCopier } from "../../record/edge/record-copier.ts";
import type { EntryPlaces } from "../../survey/entry-places.ts";
import { WINDOW_BYTES } from "../../record/record-reader.ts";

export type ToStandaloneOptions = Omit<ReplayOptions, "includeUncommitted"> &
  OpenFileOptions & {
    /**
     * Also copies the entries that are not marked as committed, as ovsdb-tool does. A follower stores an acknowledged write
     * before it learns of the commit. Default: true.
     */
    readonly includeUncommitted?: boolean | undefined;
    /**
     * Writes what ovsdb-tool writes: every entry in the order of the file, including overwritten and uncommitted ones.
     * `"3.1.0"` writes what that release writes: before 2.17.7, 3.0.5, 3.1.2 and 3.2, ovsdb-tool ignored schemas in the log.
     * Damage, and the file of a server that has not joined, are errors. Can be combined only with `signal`.
     */
    readonly asOvsdbTool?: boolean | string | undefined;
  };

/**
 * Converts the clustered file `source` to a new standalone file `target` with mode 0640. After an error there is no target.
 *
 * Rows are copied without a check against the schema. `source` may belong to a running server; then the copy has what is on
 * its disk at that moment.
 *
 * @throws DbFileError `WRONG_FORMAT` for a standalone source, `JOINING`, `EXISTS` or `LOCKED` for the target, `BAD_RECORD`
 * for a source that ovsdb-server refuses (see `untilBad`), `DAMAGED` if the snapshot is damaged, `NOT_FOUND` for a moment
 * that is not in the file.
 */
export async function clusterToStandalone(
  source: DbFileOrPath,
  target: string,
  options: ToStandaloneOptions = {},
): Promise<ToStandaloneResult> {
  return await withDbFile(source, async (file) => {
    refuseMixed(options);
    if (options.asOvsdbTool !== undefined && options.asOvsdbTool !== false)
      return await translateAsOvsdbTool(file, target, options.asOvsdbTool, options.signal);
    const survey = await file.survey({ signal: options.signal, places: true });
    refuseStandalone(survey.format, file.path);
    refuseJoining(survey);
    const clustered = survey as ClusterSurvey;
    const limits = { ...options, includeUncommitted: options.includeUncommitted ?? true };
    const work = planTranslation(clustered, (of) => file.reread(of), limits);
    const plan =
      quickPlan(clustered, (offset) => file.recordAt(offset), limits) ?? (await runPaced(work, options.signal));
    return await translate(file, target, clustered, plan, options);
  });
}

function refuseMixed({ asOvsdbTool, signal, ...others }: ToStandaloneOptions): void {
  const given = Object.entries(others).filter(([, value]) => value !== undefined && value !== false);
  if (asOvsdbTool === undefined || asOvsdbTool === false || given.length === 0) return;
  const names = given.map(([name]) => name).join(", ");
  throw new DbFileError(
    "ARGUMENT",
    `asOvsdbTool cannot be combined with ${names}, because it copies all entries; remove one of them`,
  );
}

async function translate(
  file: DbFile,
  target: string,
  survey: ClusterSurvey,
  plan: TranslationPlan,
  options: ToStandaloneOptions,
): Promise<ToStandaloneResult> {
  if (survey.unloadable !== undefined && plan.base.place.ordinal === 0) throw survey.unloadable;
  const schema = plan.base.schema as Span;
  readSchema(file.json(schema));
  const converted = plan.isBare ? await convertedContent(file, survey, plan, options) : undefined;
  let written = { sizeBytes: 0, records: 0 };
  const path = await placeNew(target, async (handle) => {
    const begun =
      converted === undefined
        ? 0
        : await writeContent(handle, converted, { comment: "converted to the schema before", dateMs: plan.dateMs });
    const copier = new RecordCopier(handle, file.file, "JSON", begun);
    if (converted === undefined) {
      await copier.copy(schema);
      await copier.copy((plan.base.transaction as { span: Span }).span);
    }
    await (plan.places === undefined ? copySteps : copyPlaces)(file, survey, plan, copier, options.signal);
    await copier.finish();
    written = { sizeBytes: copier.sizeBytes, records: copier.records + (converted === undefined ? 0 : 2) };
  });
  return { path, ...written, ...summary(survey, plan) };
}

function summary(
  { overwritten, damage, header }: ClusterSurvey,
  { index, term, eid, dateMs, uncommitted, stoppedBy }: TranslationPlan,
): Omit<ToStandaloneResult, "path" | "sizeBytes" | "records"> {
  return {
    clusterId: header.cluster_id,
    serverId: header.server_id,
    index,
    term: term ?? header.prev_term,
    eid: eid ?? header.prev_eid,
    dateMs,
    uncommitted,
    overwritten,
    damage,
    stoppedBy,
  };
}

/** Copies entries whose places the survey has found. */
async function copyPlaces(
  file: DbFile,
  survey: ClusterSurvey,
  { places, index }: TranslationPlan,
  copier: RecordCopier,
  signal: AbortSignal | undefined,
): Promise<void> {
  const pace = new Pace(signal);
  const window = new Window(file.file, WINDOW_BYTES);
  const end = index + 1 - survey.logStart;
  for (let position = 0; position < end; position++) {
    if (position % TURN_ENTRIES === 0 && pace.isDue) await pace.rest();
    const span = { start: (places as EntryPlaces).start(position), end: (places as EntryPlaces).end(position) };
    if (span.end === 0) continue;
    const waits = copyTransaction(span, window, copier);
    if (waits !== undefined) await waits;
  }
}

/** Entries between two checks of the clock. */
const TURN_ENTRIES = 256;

/** Returns a promise only for long transactions. */
function copyTransaction(span: Span, window: Window, copier: RecordCopier): Promise<void> | undefined {
  if (span.end - span.start <= SHORT_BYTES_MAX) {
    const bytes = window.view(span);
    if (copier.add(bytes)) return undefined;
  }
  return copier.copy(span);
}

/** Longer transactions are read directly into the buffer. */
const SHORT_BYTES_MAX = 1 << 16;

async function copySteps(
  file: DbFile,
  survey: ClusterSurvey,
  plan: TranslationPlan,
  copier: RecordCopier,
  signal: AbortSignal | undefined,
): Promise<void> {
  const pace = new Pace(signal);
  for (const item of steps(survey, (of) => file.reread(of))) {
    if (pace.isDue) await pace.rest();
    if (item === undefined) continue;
    const { step } = item;
    if (step.index > plan.index) return;
    if (step.index <= plan.base.index || step.transaction === undefined) continue;
    const waits = copyTransaction(step.transaction.span, item.reader.window, copier);
    if (waits !== undefined) await waits;
  }
}

/** Returns the rows after a schema change for which every server converts its own rows (since 3.2). */
async function convertedContent(
  file: DbFile,
  survey: ClusterSurvey,
  plan: TranslationPlan,
  { signal }: ToStandaloneOptions,
): Promise<DatabaseContent> {
  const upTo = { index: plan.base.index, includeUncommitted: true, untilBad: true };
  const replayed = await runPaced(
    replayCore(survey, (of) => file.reread(of), upTo, newBudget()),
    signal,
  );
  if (replayed.index !== plan.base.index && replayed.stoppedBy !== undefined) throw replayed.stoppedBy;
  return replayed.content;
}
