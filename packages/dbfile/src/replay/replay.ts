/** Reads the rows of a file, at its end or at an earlier moment. */
import { ZERO_UUID } from "@ovnha/client/core";
import { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { decodeOutlined, type FileRecord, type TransactionPlace } from "../record/file-record.ts";
import type { RecordPlace } from "../record/record.ts";
import type { RecordReader } from "../record/record-reader.ts";
import { DatabaseContent } from "../rows/database-content.ts";
import { parseBytes } from "../scan/text.ts";
import type { Span } from "../scan/window.ts";
import type { ClusterSurvey, StandaloneSurvey, Survey } from "../survey/survey.ts";
import { Committer } from "./commit.ts";
import { checkLoadable } from "./load-rules.ts";

export type ReplayOptions = {
  /**
   * The index of the last entry to apply. In a standalone file, the number of the last transaction, counted from 1. Default:
   * everything that is committed.
   */
  readonly index?: number | undefined;
  /**
   * Stops before the first transaction with a later date. Milliseconds since 1970. Each date comes from the clock of the member
   * that accepted the transaction, so dates need not increase. Stopping at the first gives a state that the database really had.
   */
  readonly dateMs?: number | undefined;
  /** Also applies entries that may not be committed. Default: false. */
  readonly includeUncommitted?: boolean | undefined;
  /**
   * Stops before the first record that ovsdb-server refuses, or the first transaction that cannot be applied, and returns the
   * error as `stoppedBy`. Default: the error is thrown. An entry that is only skipped stops nothing, see {@link Replayed.skipped}.
   */
  readonly untilBad?: boolean | undefined;
  /**
   * Leaves each row that no later transaction changes in the file, and reads it when it is needed. Pass an open file, and keep
   * it open as long as you read rows. Default: false.
   */
  readonly rowsInFile?: boolean | undefined;
};

/** Only `replay` itself has this option. */
export type Strictness = {
  /**
   * Checks every state of the database on the way, as ovsdb-server does when it loads the file. A transaction that the server
   * would skip is then an error. If the file has only one transaction, its rows are left to `checkContent`. Default: false.
   */
  readonly strict?: boolean | undefined;
};

export type Replayed = {
  readonly content: DatabaseContent;
  /** The index of the last entry or transaction in `content`. */
  readonly index: number;
  /** The id of the last entry with data. Undefined in a standalone file. */
  readonly eid: string | undefined;
  /** The date of the last transaction that has one. Milliseconds since 1970. */
  readonly dateMs: number | undefined;
  /** The number of applied transactions. The snapshot counts as one. */
  readonly transactions: number;
  /** The number of entries that were left out because they may not be committed. */
  readonly uncommitted: number;
  /** See {@link ReplayOptions.untilBad}. */
  readonly stoppedBy: DbFileError | undefined;
  /**
   * The first 100 entries of a clustered file that ovsdb-server skips, because they break an index or a reference, delete a
   * missing row, or do not fit the schema. Nothing of them is in `content`; the entries behind them are.
   */
  readonly skipped: readonly { readonly index: number; readonly reason: string }[];
};

const SKIPPED_MAX = 100;
/** Progress is reported after this many entries. */
const REPORTED_ENTRIES = 100;

/** One change of the content, with its place in the file and in the log. */
export type Step = {
  readonly place: RecordPlace;
  /** 0 for the schema of a standalone file. */
  readonly index: number;
  readonly term: number | undefined;
  readonly eid: string | undefined;
  /** Where a schema is that takes effect here. */
  readonly schema: Span | undefined;
  readonly transaction: TransactionPlace | undefined;
  readonly isCommitted: boolean;
};

/** A reader that goes over records which the survey has found whole, from the second record on. */
export type Reread = (survey: Survey) => RecordReader;

/** @throws DbFileError `JOINING` */
export function refuseJoining(survey: Survey): asserts survey is ClusterSurvey | StandaloneSurvey {
  if (survey.format !== "joining") return;
  throw new DbFileError(
    "JOINING",
    "the file has no data, because its server has not joined a cluster yet. Use another member's file",
  );
}

/** All steps that count: no overwritten entry unless it is asked for, nothing behind damage or what ovsdb-server refuses. */
export function* steps(
  survey: ClusterSurvey | StandaloneSurvey,
  reread: Reread,
  { withOverwritten = false }: { readonly withOverwritten?: boolean } = {},
): Generator<undefined | { readonly step: Step; readonly reader: RecordReader }, void> {
  const reader = reread(survey);
  yield { step: firstStep(survey), reader };
  if (survey.format === "clustered") survey.truncations.rewind();
  const entries = survey.format === "clustered" ? survey.logEnd - survey.logStart : survey.transactions;
  const before = survey.format === "clustered" ? survey.logStart - 1 : 0;
  for (;;) {
    const walked = reader.near() ?? (yield* reader.next());
    if (walked.type !== "record") return;
    const record = decodeOutlined(survey.format === "standalone" ? "JSON" : "CLUSTER", walked, reader.window);
    const step = stepOf(survey, record, withOverwritten);
    if (step === undefined) continue;
    const entry = step.index - before;
    if (entries >= REPORTED_ENTRIES && (entry % REPORTED_ENTRIES === 0 || entry === entries))
      reader.window.source.reachEntry?.(entry, entries, step.place.offset);
    yield { step, reader };
  }
}

/** What the file begins with. */
export function firstStep(survey: ClusterSurvey | StandaloneSurvey): Step {
  const { place } = survey;
  if (survey.format === "standalone") {
    const schema = { start: place.bodyOffset, end: place.endOffset };
    const nothing = { term: undefined, eid: undefined, transaction: undefined };
    return { place, index: 0, ...nothing, schema, isCommitted: true };
  }
  const { header, snapshot } = survey;
  if (snapshot?.schema === undefined || snapshot.transaction === undefined)
    throw new DbFileError("BAD_RECORD", "the header's snapshot must be [schema, transaction]", { offset: 0 });
  const { prev_index: index, prev_term: term, prev_eid: eid } = header;
  const { schema, transaction } = snapshot;
  return { place, index, term, eid, schema, transaction, isCommitted: true };
}

function stepOf(
  survey: ClusterSurvey | StandaloneSurvey,
  record: FileRecord,
  withOverwritten: boolean,
): Step | undefined {
  if (record.type === "transaction") {
    const { place, transaction } = record;
    return {
      place,
      index: place.ordinal,
      term: undefined,
      eid: undefined,
      schema: undefined,
      transaction,
      isCommitted: true,
    };
  }
  if (record.type !== "log" || record.record.type !== "entry" || survey.format !== "clustered") return undefined;
  const { place, data } = record;
  const { index, term, eid } = record.record;
  if (!withOverwritten && survey.truncations.isDead(place.ordinal, index)) return undefined;
  const { schema, transaction } = data ?? { schema: undefined, transaction: undefined };
  const dataEid = eid === ZERO_UUID ? undefined : eid;
  return { place, index, term, eid: dataEid, schema, transaction, isCommitted: index <= survey.commitIndex };
}

export function* replay(
  survey: Survey,
  reread: Reread,
  options: ReplayOptions & Strictness = {},
  budget: Budget = new Budget(),
): Generator<undefined, Replayed> {
  refuseJoining(survey);
  const limit = limitOf(survey, options);
  if (survey.refusal !== undefined && options.untilBad !== true) throw survey.refusal;
  // A standalone file has an empty state before its first transaction, which `untilBad` returns.
  if (survey.unloadable !== undefined && (options.untilBad !== true || survey.format === "clustered"))
    throw survey.unloadable;
  try {
    return yield* run(survey, reread, options, limit, undefined, budget);
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    // A lack of memory says nothing about the file, and the rows up to there would pass for all that it has.
    if (options.untilBad !== true || error.reason.code === "LIMIT") throw error.reason;
    // No state comes before the first record.
    if (error.ordinal === 0) throw error.reason;
    // The transaction may have been applied in part: go again, up to before it.
    return yield* run(survey, reread, options, limit, error, new Budget(budget.bytesMax));
  }
}

/** A transaction that cannot be applied. */
class Stopped {
  readonly ordinal: number;
  readonly reason: DbFileError;
  constructor(ordinal: number, reason: DbFileError) {
    this.ordinal = ordinal;
    this.reason = reason;
  }
}

export function limitOf(survey: ClusterSurvey | StandaloneSurvey, options: ReplayOptions): number {
  const { index } = options;
  const isClustered = survey.format === "clustered";
  const [first, last] = isClustered ? [survey.logStart - 1, survey.logEnd - 1] : [0, survey.transactions];
  const committed = isClustered && options.includeUncommitted !== true ? survey.commitIndex : last;
  if (index === undefined) return committed;
  if (!Number.isSafeInteger(index) || index < first || index > last)
    throw new DbFileError("NOT_FOUND", `index ${index} is not in the file, which covers indexes ${first} to ${last}`);
  if (index > committed)
    throw new DbFileError(
      "ARGUMENT",
      `index ${index} may not be committed (the commit index is ${committed}); set includeUncommitted to read it`,
    );
  return index;
}

function* run(
  survey: ClusterSurvey | StandaloneSurvey,
  reread: Reread,
  options: ReplayOptions & Strictness,
  limit: number,
  stopped: Stopped | undefined,
  budget: Budget,
): Generator<undefined, Replayed> {
  const { dateMs: dateEnd = Number.POSITIVE_INFINITY, strict = false } = options;
  let content: DatabaseContent | undefined;
  let [index, transactions, uncommitted] = [0, 0, 0];
  let eid: string | undefined;
  let dateMs: number | undefined;
  let isPast = false;
  let committer: Committer | undefined;
  const skipped: { index: number; reason: string }[] = [];
  for (const item of steps(survey, reread)) {
    if (item === undefined) {
      yield undefined;
      continue;
    }
    const { step, reader } = item;
    const date = step.transaction?.dateMs;
    if (content === undefined && date !== undefined && date > dateEnd) throw tooEarly(date);
    isPast ||=
      (stopped !== undefined && step.place.ordinal >= stopped.ordinal) || (date !== undefined && date > dateEnd);
    if (!step.isCommitted && step.index > limit) uncommitted++;
    if (isPast || step.index > limit) continue;
    let reason: string | undefined;
    let needsSweep = false;
    if (committer !== undefined && step.schema === undefined && step.transaction !== undefined)
      reason = yield* stopping(step, committer.commit(step.transaction, reader.window));
    else {
      content = yield* applyStep(content, step, reader, budget, options.rowsInFile);
      if (strict)
        needsSweep = yield* stopping(step, checkLoadable(survey, step, content, reader.window, step.index < limit));
    }
    const hasRules = survey.format === "clustered" || (strict && step.transaction !== undefined);
    if (content !== undefined && content !== committer?.content && hasRules) {
      committer?.drop();
      committer = new Committer(content, budget, strict);
      if (needsSweep) yield* committer.sweep();
    }
    index = step.index;
    eid = step.eid ?? eid;
    if (reason !== undefined) {
      if (skipped.length < SKIPPED_MAX) skipped.push({ index, reason });
      continue;
    }
    dateMs = date ?? dateMs;
    if (step.transaction !== undefined) transactions++;
  }
  if (content === undefined) throw new DbFileError("BAD_RECORD", "the file has no schema");
  yield* content.close();
  return {
    content,
    index,
    eid,
    dateMs,
    transactions,
    uncommitted,
    stoppedBy: stopped?.reason ?? survey.refusal,
    skipped,
  };
}

/** Returns the index of the last entry that counts, also by `dateMs`. @throws DbFileError `NOT_FOUND` */
export function* indexAt(
  survey: ClusterSurvey | StandaloneSurvey,
  reread: Reread,
  options: ReplayOptions,
): Generator<undefined, number> {
  const { dateMs } = options;
  const limit = limitOf(survey, options);
  if (dateMs === undefined) return limit;
  if (survey.firstDateMs === undefined)
    throw new DbFileError("NOT_FOUND", "cannot look up a time, because the file's transactions have no timestamps");
  if (dateMs < survey.firstDateMs) throw tooEarly(survey.firstDateMs);
  for (const item of steps(survey, reread)) {
    if (item !== undefined && (item.step.transaction?.dateMs ?? 0) > dateMs)
      return Math.min(item.step.index - 1, limit);
    yield undefined;
  }
  return limit;
}

/** The moment that was asked for is before the first state that the file holds. */
export function tooEarly(date: number): DbFileError {
  const since = new Date(date).toISOString();
  return new DbFileError(
    "NOT_FOUND",
    `the file's history begins at ${since}, when it was created or last compacted. For an earlier time, use an older backup`,
  );
}

/** The content after a step. Stops with the reason if it cannot be applied; see {@link replay}. */
export function* applyStep(
  before: DatabaseContent | undefined,
  step: Step,
  reader: RecordReader,
  budget: Budget,
  rowsInFile = false,
): Generator<undefined, DatabaseContent> {
  return yield* stopping(step, contentAfter(before, step, reader, budget, rowsInFile));
}

/** Like {@link applyStep}, but throws a `DbFileError`. */
export function* contentAfter(
  before: DatabaseContent | undefined,
  step: Step,
  reader: RecordReader,
  budget: Budget,
  rowsInFile: boolean,
): Generator<undefined, DatabaseContent> {
  let content = before;
  if (step.schema !== undefined) {
    const schema = parseBytes(reader.window.view(step.schema));
    const isBare = before !== undefined && step.transaction === undefined;
    const source = rowsInFile ? reader.window.source : undefined;
    content = isBare ? yield* before.convert(schema) : new DatabaseContent(schema, budget, source);
  }
  if (content === undefined) throw new DbFileError("BAD_RECORD", "rows come before any schema");
  if (step.transaction !== undefined) yield* content.apply(step.transaction, reader.window);
  return content;
}

function* stopping<Result>(step: Step, work: Generator<undefined, Result>): Generator<undefined, Result> {
  try {
    return yield* work;
  } catch (error) {
    if (!(error instanceof DbFileError) || error.code === "IO") throw error;
    const { ordinal, offset } = step.place;
    const message = `record ${ordinal} at offset ${offset} cannot be applied: ${error.message}`;
    throw new Stopped(ordinal, new DbFileError(error.code, message, { offset, cause: error }));
  }
}
