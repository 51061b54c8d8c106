/** Searches the members' logs and the continuous backup for the deletions of a transaction or a period, and plans their return. */
import type { CatalogueEntry } from "@ovnha/backup";
import { isContinuous, type SiteCatalogue } from "@ovnha/backup/internal";
import { commentText, isByClient, programOf } from "@ovnha/cluster/internal";
import { selectsUnknown } from "@ovnha/cluster/internal/core";
import type { DatabaseContent } from "@ovnha/dbfile";
import { eachChange, type RowSides, type TransactionFacts } from "@ovnha/dbfile/internal";
import { neutronUndeleteWarning } from "../../planners/neutron.ts";
import { timeText } from "../../planners/recover/time-text.ts";
import { FileSearch, type OpenedFile, stateAt } from "../../survey/edge/member-logs.ts";
import { hasNeutronKeys } from "../../survey/edge/neutron-keys.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { ARRIVAL_MS, type DeletedRow, Deletions, type FiledTransaction, isBefore } from "../deletions.ts";
import { neededColumns, tagWarnings } from "../plan.ts";
import { planBulk } from "../plan-bulk.ts";
import { gapWarnings, noDeletions, refusal } from "../refusals.ts";
import { countForeignRows, DATABASE, type LiveDatabase, readLive } from "./live.ts";
import type { DeletionsRequest, Planned, SearchContext, SearchResult } from "./request.ts";

const CLIENTS_MAX = 5;

const STOP_FIRST = "first stop the client that deleted these rows, or it will delete them again";
const TOO_MANY_LATER =
  "there were too many later changes to read them all, so check the plan for rules that were recreated and then revoked";

/** What the files that were read so far have shown. */
type Findings = {
  readonly deletions: Deletions;
  readonly places: string[];
  readonly warnings: Set<string>;
  /** The state before the earliest deletion. */
  content?: DatabaseContent;
  isNeutron?: boolean;
  /** The earliest moment that a file covers. */
  beginsMs: number;
};

export async function planDeletions(context: SearchContext, request: DeletionsRequest): Promise<SearchResult> {
  const { database, situation, catalogue } = context;
  const { from, transaction, client, sinceMs = 0, untilMs = Number.POSITIVE_INFINITY, signal } = request;
  const findings: Findings = {
    deletions: new Deletions(),
    places: [],
    warnings: new Set(),
    beginsMs: Number.POSITIVE_INFINITY,
  };
  // A compaction or a new continuous file can fall into the period, so the search ends only with a file that has its start.
  const search = new FileSearch(async (opened) => {
    if (opened.about.name !== DATABASE) return undefined;
    await addDeletions(findings, opened, request);
    // The continuous backup has its own clock, so a log that seems to cover the period does not rule out what was asked of it.
    if (client !== undefined && selectsUnknown(client) && opened.stream === undefined) return undefined;
    const isComplete = transaction === undefined ? findings.beginsMs <= sinceMs : findings.places.length > 0;
    return (isComplete && !opened.isBehind && from === undefined) || undefined;
  }, signal);
  // Only a log has the clients' comments and the cluster's indexes.
  const needsLog = transaction !== undefined || !selectsUnknown(client);
  const continuous = needsLog
    ? []
    : continuousSince(catalogue, sinceMs).filter(({ startMs }) => startMs <= untilMs + ARRIVAL_MS);
  const files = from === undefined ? continuous.map(({ path }) => path) : catalogue.ownFirst(from);
  const isInLogs = from === undefined && (await search.inLogs(placesOf(database.site, undefined, signal), situation));
  const isBeyondLogs = transaction === undefined ? findings.beginsMs > sinceMs : findings.places.length === 0;
  if (!isInLogs) await search.inFiles(files);
  if (transaction === undefined && sinceMs < findings.beginsMs && Number.isFinite(findings.beginsMs))
    findings.warnings.add(
      `the history begins at ${timeText(findings.beginsMs)}, so earlier deletions are not included`,
    );
  const paths = findings.places.filter((place) => files.includes(place));
  const unread = paths.length === 0 ? [] : await addLaterChanges(findings, context, request, files);
  const plan = await planFindings(findings, database, request);
  return { plan, unread: [...search.unread, ...unread], paths, isBeyondLogs };
}

/** Returns the files of the continuous backup that end after a moment, the most recent first. */
function continuousSince(catalogue: SiteCatalogue, sinceMs: number): CatalogueEntry[] {
  return catalogue
    .history()
    .filter((file) => isContinuous(file) && file.endMs >= sinceMs)
    .sort((a, b) => b.startMs - a.startMs);
}

/**
 * Reads the site's history from the first deletion until now, because a row may have been recreated and revoked after the end of
 * the `searched` files. Returns why files were not read.
 */
async function addLaterChanges(
  { deletions, warnings }: Findings,
  { database, situation, catalogue }: SearchContext,
  { from, signal }: DeletionsRequest,
  searched: readonly string[],
): Promise<string[]> {
  const sinceMs = firstOf(deletions.rows.values())?.dateMs ?? 0;
  const onChange = (by: FiledTransaction, row: RowSides): void => {
    if (deletions.isFull) warnings.add(TOO_MANY_LATER);
    else deletions.add(by, row, false);
  };
  const search = new FileSearch(async (opened) => {
    const { about, beginsMs = Number.POSITIVE_INFINITY, isBehind } = opened;
    if (about.name !== DATABASE) return undefined;
    await readChanges(opened, ({ dateMs = 0 }) => dateMs >= sinceMs, onChange, signal);
    return (beginsMs <= sinceMs && !isBehind) || warnings.has(TOO_MANY_LATER) || undefined;
  }, signal);
  const files = continuousSince(catalogue, sinceMs)
    .filter((file) => !searched.includes(file.path) && catalogue.identifyBackup(file).answer !== "no")
    .map(({ path }) => path);
  // Without `from`, the logs have been read already.
  if (from === undefined || !(await search.inLogs(placesOf(database.site, undefined, signal), situation)))
    await search.inFiles(files);
  return search.unread;
}

async function addDeletions(findings: Findings, opened: OpenedFile, request: DeletionsRequest): Promise<void> {
  const { file, place, stream, isBehind, beginsMs } = opened;
  const { from, untilMs = Number.POSITIVE_INFINITY, signal } = request;
  const lateMs = stream !== undefined && from === undefined ? ARRIVAL_MS : 0;
  const own = await readDeletions(opened, { ...request, untilMs: untilMs + lateMs });
  findings.beginsMs = Math.min(findings.beginsMs, beginsMs ?? Number.POSITIVE_INFINITY);
  const first = firstOf(own.rows.values());
  const earliest = firstOf(findings.deletions.rows.values());
  if (!findings.deletions.addEarlier(own) || first === undefined) return;
  findings.places.push(place);
  const gaps = stream === undefined ? opened.warnings : gapWarnings(stream.state, first.dateMs);
  for (const text of gaps) findings.warnings.add(text);
  if (isBehind) findings.warnings.add(`${place} lacks the newest writes, so it may lack some of the deletions`);
  findings.isNeutron ||= await hasNeutronKeys(file, signal);
  if (earliest !== undefined && !isBefore(first, earliest)) return;
  // The rows are needed after the file is closed.
  const state = await stateAt(file, { index: first.index - 1, dateMs: undefined, rowsInFile: false, signal });
  if (state !== undefined) findings.content = state.content;
}

function firstOf(rows: Iterable<DeletedRow>): FiledTransaction | undefined {
  let first: FiledTransaction | undefined;
  for (const { by } of rows) if (first === undefined || isBefore(by, first)) first = by;
  return first;
}

async function readDeletions(
  opened: OpenedFile,
  request: DeletionsRequest & { readonly untilMs: number },
): Promise<Deletions> {
  const { transaction, sinceMs = 0, untilMs, client, signal } = request;
  const hasBegun = ({ index, dateMs = 0 }: TransactionFacts): boolean =>
    transaction === undefined ? dateMs >= sinceMs : index >= transaction;
  const isSelected = ({ index, dateMs = 0, comment }: TransactionFacts): boolean =>
    (transaction === undefined ? dateMs >= sinceMs && dateMs <= untilMs : index === transaction) &&
    (opened.stream === undefined ? client === undefined || isByClient(comment, client) : selectsUnknown(client));
  const deletions = new Deletions();
  // The transactions outside the selection show which rows have replaced the deleted ones.
  await readChanges(opened, hasBegun, (by, row) => deletions.add(by, row, isSelected(by)), signal);
  return deletions;
}

/** Reports every change from a first transaction on, also those that a member with a slow clock has dated earlier. */
function readChanges(
  { file, place }: OpenedFile,
  isFirst: (transaction: TransactionFacts) => boolean,
  onChange: (by: FiledTransaction, row: RowSides) => void,
  signal: AbortSignal | undefined,
): Promise<void> {
  let current: FiledTransaction | undefined;
  const isWanted = (facts: TransactionFacts): boolean => {
    if (current !== undefined || isFirst(facts)) current = { ...facts, place };
    return current !== undefined;
  };
  return eachChange(file, { isWanted, onChange: (_facts, row) => current && onChange(current, row) }, { signal });
}

async function planFindings(findings: Findings, database: LiveDatabase, request: DeletionsRequest): Promise<Planned> {
  const { deletions, content, places, isNeutron } = findings;
  const lost = content && deletions.lost(content, request.tables);
  if (lost === undefined || lost.requested.length === 0)
    return { ...refusal(noDeletions(request)), warnings: [...findings.warnings] };
  const live = await readLive(database, neededColumns(lost, database.schema));
  const { skipped, ...changes } = planBulk(lost, deletions, live, request);
  const transactions = [...new Set([...lost.rows.keys()].flatMap((uuid) => deletions.rows.get(uuid)?.by ?? []))];
  transactions.sort((a, b) => (a.dateMs ?? 0) - (b.dateMs ?? 0));
  const byClient = Map.groupBy(
    transactions.flatMap(({ comment }) => comment ?? []),
    programOf,
  );
  const isEmpty = changes.rows.length === 0;
  return {
    ...changes,
    warnings: [...findings.warnings, ...changes.warnings, ...(isEmpty ? [] : [...tagWarnings(lost), STOP_FIRST])],
    deletions: {
      places,
      transactions: transactions.length,
      firstMs: transactions[0]?.dateMs ?? 0,
      lastMs: transactions.at(-1)?.dateMs ?? 0,
      comments: [...byClient.values()].slice(0, CLIENTS_MAX).map(([comment = ""]) => commentText(comment)),
      skipped,
    },
    ...(isNeutron && !isEmpty && { next: neutronUndeleteWarning(await countForeignRows(database, lost)) }),
  };
}
