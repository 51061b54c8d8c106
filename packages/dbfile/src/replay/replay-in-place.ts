/**
 * Replays a log without reading its snapshot into memory. Only the rows that the log depends on are kept.
 *
 * Whether ovsdb-server accepts an entry depends on other rows too: those that it refers to, those that refer to what it deletes,
 * and those with the same index. A first replay finds out which these are. A second one applies the rules of a commit to them.
 * If the rules change or refuse anything, later entries may depend on further rows, so that file is left to `replay`.
 */
import type { JsonObject } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import type { TransactionPlace } from "../record/file-record.ts";
import { DatabaseContent } from "../rows/database-content.ts";
import { RowMap } from "../rows/row-map.ts";
import { scanRows } from "../rows/row-scanner.ts";
import { type TableRows, wordsText } from "../rows/table-rows.ts";
import { readUuidText } from "../rows/uuid-bytes.ts";
import { parseBytes } from "../scan/text.ts";
import type { Span, Window } from "../scan/window.ts";
import type { ClusterSurvey, StandaloneSurvey } from "../survey/survey.ts";
import { Committer } from "./commit.ts";
import { eachInSnapshot, FileRows, type Snapshot } from "./file-rows.ts";
import { firstStep, limitOf, type Replayed, type ReplayOptions, type Reread, type Step, steps } from "./replay.ts";
import { type Change, MARK, Witnesses } from "./witnesses.ts";

export type RowsOptions = Pick<ReplayOptions, "index" | "dateMs" | "includeUncommitted" | "untilBad">;

export type ReplayedRows = Pick<Replayed, "index" | "dateMs" | "skipped" | "stoppedBy"> & { readonly rows: FileRows };

type Log = {
  readonly survey: ClusterSurvey | StandaloneSurvey;
  readonly reread: Reread;
  /** The index of the snapshot, and of the last entry that counts. */
  readonly first: number;
  readonly last: number;
};

/**
 * Returns what `replay` would, or undefined if that has to read this file: its log has a schema, is larger than its snapshot,
 * or breaks a rule.
 *
 * @throws DbFileError `BAD_TRANSACTION`, after which `replay` decides; `LIMIT`, `IO`
 */
export function* replayInPlace(
  survey: ClusterSurvey | StandaloneSurvey,
  reread: Reread,
  options: RowsOptions,
  budget: Budget,
): Generator<undefined, ReplayedRows | undefined> {
  const base =
    survey.refusal === undefined && survey.unloadable === undefined ? yield* baseOf(survey, reread) : undefined;
  if (base?.transaction === undefined || survey.endOffset > 2 * base.place.endOffset) return undefined;
  const { window } = reread(survey);
  const tables = new Map(base.transaction.tables.map(({ name, span }) => [name, span]));
  const snapshot: Snapshot = { window, tables, places: new Map() };
  const schema = parseBytes(window.view(firstStep(survey).schema as Span));
  const naive = new DatabaseContent(schema, budget);
  const names = [...snapshot.tables.keys()];
  if (names.length < base.transaction.tables.length || names.some((name) => !naive.tables.has(name))) return undefined;

  const log = { survey, reread, first: base.index, last: limitOf(survey, options) };
  if (log.last < log.first) return undefined;
  const touched = new Map([...naive.tables.keys()].map((name) => [name, new RowMap(budget)]));
  const end = { index: base.index, dateMs: base.transaction.dateMs, skipped: [], stoppedBy: undefined };
  const isPlain = yield* eachEntry(log, function* ({ index, schema, transaction }, entry) {
    end.index = index;
    end.dateMs = transaction?.dateMs ?? end.dateMs;
    return schema === undefined && (transaction === undefined || (yield* noteRows(transaction, entry, touched)));
  });
  if (!isPlain) return undefined;

  for (const [name, uuids] of touched) if (uuids.size > 0) yield* load(snapshot, tableOf(naive, name), uuids);
  // ovsdb-server applies no rules to the transactions of a standalone file one by one.
  const witnesses = survey.format === "clustered" ? new Witnesses(naive, budget) : undefined;
  // A copy of the rows before the log spares the second replay a pass over most tables.
  const checked = new DatabaseContent(schema, budget);
  if (witnesses !== undefined) for (const rows of naive.tables.values()) yield* copy(rows, tableOf(checked, rows.name));
  yield* eachEntry(log, function* ({ transaction }, entry) {
    if (transaction === undefined) return true;
    const changes: Change[] = [];
    yield* naive.apply(transaction, entry, ({ name }, uuid, before) => {
      if (witnesses !== undefined) changes.push({ table: name, uuid, before });
    });
    for (const change of changes) if (witnesses !== undefined) yield* witnesses.follow(change);
    return true;
  });
  yield* naive.close();
  if (witnesses !== undefined) {
    for (const [name, uuids] of touched)
      if (witnesses.isNeeded(name, uuids.size > 0)) yield* load(snapshot, tableOf(checked, name), uuids, witnesses);
    const committer = new Committer(checked, budget);
    const isKept = yield* eachEntry(log, function* ({ transaction }, entry) {
      const reason = transaction === undefined ? undefined : yield* committer.commit(transaction, entry);
      return reason === undefined && committer.corrections === 0;
    });
    if (!isKept) return undefined;
  }
  return { ...end, rows: new FileRows(naive, snapshot, touched) };
}

/** The first step with rows. */
export function* baseOf(
  survey: ClusterSurvey | StandaloneSurvey,
  reread: Reread,
): Generator<undefined, Step | undefined> {
  for (const item of steps(survey, reread)) {
    if (item?.step.transaction !== undefined) return item.step;
    yield undefined;
  }
  return undefined;
}

/** Visits the entries behind the snapshot until a visit returns false. Returns whether none did. */
function* eachEntry(
  { survey, reread, first, last }: Log,
  visit: (step: Step, window: Window) => Generator<undefined, boolean>,
): Generator<undefined, boolean> {
  if (last <= first) return true;
  for (const item of steps(survey, reread)) {
    yield undefined;
    if (item === undefined || item.step.index <= first || item.step.index > last) continue;
    if (!(yield* visit(item.step, item.reader.window))) return false;
  }
  return true;
}

/** Notes the rows that a transaction names. Returns false if the schema lacks one of its tables. */
function* noteRows(
  { tables }: TransactionPlace,
  window: Window,
  touched: ReadonlyMap<string, RowMap>,
): Generator<undefined, boolean> {
  for (const { name, span } of tables) {
    const uuids = touched.get(name);
    if (uuids === undefined) return false;
    yield* scanRows(window, name, span, {
      expect: (rows) => uuids.reserve(rows),
      take: (uuid, row) => {
        if (uuids.get(uuid) === undefined) uuids.set(uuid, MARK);
        return row.length;
      },
    });
  }
  return true;
}

function* copy(from: TableRows, into: TableRows): Generator<undefined, void> {
  const uuid = new Uint32Array(4);
  into.begin();
  for (const [text, row] of from.entries()) {
    readUuidText(text, uuid);
    const work = into.apply(uuid, row, false);
    if (typeof work === "number") yield undefined;
    else yield* work;
  }
}

/** Copies rows of the snapshot into memory: those in `uuids`, or else the witnesses among the others. */
function* load(snapshot: Snapshot, into: TableRows, uuids: RowMap, witnesses?: Witnesses): Generator<undefined, void> {
  const keep = (uuid: Uint32Array, row: Uint8Array): Generator<undefined, void> | undefined => {
    const work = into.apply(uuid, row, false);
    return typeof work === "number" ? undefined : work;
  };
  const search = witnesses?.searchIn(into.name);
  function* examine(uuid: Uint32Array, row: Uint8Array): Generator<undefined, void> {
    const text = wordsText(uuid);
    const columns: JsonObject = yield* into.parseInSlices(text, row);
    if (search?.isWitness(text, columns) === true) yield* keep(uuid, row) ?? [];
  }
  into.begin();
  yield* eachInSnapshot(snapshot, into.name, (uuid, row) => {
    if (uuids.get(uuid) !== undefined) return search === undefined ? keep(uuid, row) : undefined;
    if (search?.isNamed(uuid) === true) return keep(uuid, row);
    return search?.mayBeWitness(row) === true ? examine(uuid, row) : undefined;
  });
}

function tableOf({ tables }: DatabaseContent, name: string): TableRows {
  return tables.get(name) as TableRows;
}
