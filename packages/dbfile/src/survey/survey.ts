/** Reads a whole file once, and keeps only ids, the state of the log, and the end of the readable part. */
import { ZERO_UUID } from "@ovnha/client/core";
import type { EntryRecord, JoiningHeader, MemberHeader, Servers } from "@ovnha/raft";
import { ELECTION_TIMER_DEFAULT_MS, isOnlyMember } from "@ovnha/raft/internal";
import { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { LastWrite } from "./last-write.ts";
import { EntryPlaces } from "./entry-places.ts";
import { type DataPlace, decodeOutlined, limitSchema, type LogFileRecord } from "../record/file-record.ts";
import type { Damage, RecordPlace } from "../record/record.ts";
import type { RecordReader } from "../record/record-reader.ts";
import type { Span } from "../scan/window.ts";
import { Truncations } from "./truncations.ts";
import { unloadableError } from "./unloadable.ts";

type Common = {
  readonly records: number;
  /** One past the last byte that counts: of the last good record before damage or refusal. */
  readonly endOffset: number;
  readonly damage: Damage | undefined;
  /** What ovsdb-server refuses first, at a record that is whole; the walk ends there. */
  readonly refusal: DbFileError | undefined;
  /** Why ovsdb-server loads no row of the first transaction. It still reads the later records. */
  readonly unloadable?: DbFileError | undefined;
  /** Of the first record. */
  readonly place: RecordPlace;
};

export type StandaloneSurvey = Common & {
  readonly format: "standalone";
  readonly transactions: number;
  /** Of the first and last transaction that has a date, milliseconds since 1970. */
  readonly firstDateMs: number | undefined;
  readonly lastDateMs: number | undefined;
};

export type JoiningSurvey = Common & { readonly format: "joining"; readonly header: JoiningHeader };

export type ClusterSurvey = Common & {
  readonly format: "clustered";
  readonly header: MemberHeader;
  /** Takes the records that are appended later. */
  readonly log: LogState;
  readonly snapshot: DataPlace | undefined;
  /** Index of the first entry behind the snapshot, whether it is there or not. */
  readonly logStart: number;
  /** One past the index of the last entry. */
  readonly logEnd: number;
  /** Of the last entry, or of the snapshot. */
  readonly lastTerm: number;
  /** Of the last entry with data, or of the snapshot; clients know it as the transaction id. */
  readonly lastEid: string;
  /** The current term; 0 if no record names one. */
  readonly term: number;
  /** The vote in that term. */
  readonly vote: string | undefined;
  /** The last known leader, and its term. */
  readonly leader: { readonly sid: string; readonly term: number } | undefined;
  /**
   * Every entry up to this index is committed. Later entries may be committed too. In a cluster of one member, every entry in
   * the file is committed.
   */
  readonly commitIndex: number;
  /** The newest configuration in snapshot and log, committed or not, as Raft has it. */
  readonly servers: Servers;
  readonly serversIndex: number;
  readonly electionTimerMs: number;
  /** Where the schema at the commit index is. */
  readonly schema: Span | undefined;
  /** Index of the last entry, committed or not, that brings a schema, or of the snapshot. */
  readonly schemaIndex: number;
  /** The places of the entries behind the snapshot; undefined if they were not requested, or there are too many. */
  readonly places: EntryPlaces | undefined;
  /** This server has left its cluster; ovsdb-server does not open the file. */
  readonly left: boolean;
  readonly truncations: Truncations;
  /** Entries that have been overwritten by a later leader's. */
  readonly overwritten: number;
  readonly firstDateMs: number | undefined;
  readonly lastDateMs: number | undefined;
  /** Like `lastDateMs`, without the transactions that change only write keys. */
  readonly lastWriteMs: number | undefined;
};

export type Survey = StandaloneSurvey | JoiningSurvey | ClusterSurvey;

/** A reader from the second record on to `endOffset`, for what a second walk has to find. */
export type ReadAgain = (first: RecordPlace, endOffset: number) => RecordReader;

/**
 * `withPlaces`: remembers where entries are, as long as they are not too many.
 *
 * @throws DbFileError `FORMAT`, `DAMAGED` or `BAD_RECORD` if not even the first record can be used.
 */
export function* survey(
  reader: RecordReader,
  again: ReadAgain,
  withPlaces = false,
  budget: Budget = new Budget(),
): Generator<undefined, Survey> {
  const first = yield* reader.next();
  if (first.type === "end") throw new DbFileError("FORMAT", "the file is empty");
  if (first.type === "damage") throw unusable(first.damage, reader.magic === undefined);
  if (reader.magic === "JSON") {
    limitSchema({ start: first.place.bodyOffset, end: first.place.endOffset });
    return yield* surveyStandalone(reader, first.place);
  }
  const record = decodeOutlined("CLUSTER", first, reader.window);
  if (record.type === "invalid") throw record.error;
  if (record.type !== "header") throw new DbFileError("FORMAT", "the file does not begin with a Raft header");
  if (record.header.remote_addresses !== undefined) return yield* surveyJoining(reader, first.place, record.header);
  const log = new LogState(
    record.header,
    record.data?.schema,
    withPlaces ? new EntryPlaces(budget) : undefined,
    budget,
  );
  return yield* surveyLog(reader, again, first.place, log, record.header, record.data);
}

function unusable(damage: Damage, isForeign: boolean): DbFileError {
  const isAnything = isForeign && (damage.kind === "header" || damage.kind === "magic");
  if (isAnything)
    return new DbFileError("FORMAT", `this is not an OVSDB file: ${damage.message}`, { offset: damage.offset });
  return new DbFileError("DAMAGED", `the first record cannot be read: ${damage.message}`, { offset: damage.offset });
}

class Progress {
  records = 1;
  endOffset: number;
  damage: Damage | undefined;
  refusal: DbFileError | undefined;
  unloadable: DbFileError | undefined;
  firstDateMs: number | undefined;
  lastDateMs: number | undefined;
  readonly place: RecordPlace;

  constructor(place: RecordPlace) {
    this.place = place;
    this.endOffset = place.endOffset;
  }

  took(place: RecordPlace): void {
    this.records++;
    this.endOffset = place.endOffset;
  }

  date(dateMs: number | undefined): void {
    if (dateMs === undefined) return;
    this.firstDateMs ??= dateMs;
    this.lastDateMs = dateMs;
  }
}

function* surveyStandalone(reader: RecordReader, place: RecordPlace): Generator<undefined, StandaloneSurvey> {
  const progress = new Progress(place);
  for (;;) {
    const walked = reader.near() ?? (yield* reader.next());
    if (walked.type === "damage") progress.damage = walked.damage;
    if (walked.type !== "record") break;
    const record = decodeOutlined("JSON", walked, reader.window, true);
    if (record.type === "invalid") progress.refusal = record.error;
    if (record.type !== "transaction") break;
    if (progress.records === 1) progress.unloadable = unloadableError(record.transaction);
    progress.date(record.transaction.dateMs);
    progress.took(walked.place);
  }
  return { format: "standalone", ...progress, transactions: progress.records - 1 };
}

function* surveyJoining(
  reader: RecordReader,
  place: RecordPlace,
  header: JoiningHeader,
): Generator<undefined, JoiningSurvey> {
  const progress = new Progress(place);
  for (;;) {
    const walked = reader.near() ?? (yield* reader.next());
    if (walked.type === "damage") progress.damage = walked.damage;
    if (walked.type !== "record") break;
    progress.took(walked.place);
  }
  return { format: "joining", ...progress, header };
}

function* surveyLog(
  reader: RecordReader,
  again: ReadAgain,
  place: RecordPlace,
  log: LogState,
  header: MemberHeader,
  snapshot: DataPlace | undefined,
): Generator<undefined, ClusterSurvey> {
  const progress = new Progress(place);
  progress.unloadable = unloadableError(snapshot?.transaction);
  progress.date(snapshot?.transaction?.dateMs);
  const lastWrite = new LastWrite(reader.window.source, progress.lastDateMs);
  for (;;) {
    const walked = reader.nearEntry() ?? reader.near() ?? (yield* reader.next());
    const record = walked.type === "record" ? decodeOutlined("CLUSTER", walked, reader.window, true) : walked;
    if (record.type === "damage") progress.damage = record.damage;
    if (record.type === "invalid") progress.refusal = record.error;
    if (record.type !== "log") break;
    progress.refusal = log.take(record);
    if (progress.refusal !== undefined) break;
    progress.date(record.data?.transaction?.dateMs);
    lastWrite.add(record.data?.transaction);
    progress.took(record.place);
  }
  const result = log.result();
  const lastEid = result.lastEid ?? (yield* findLastEid(again(place, progress.endOffset), result.truncations));
  const last = { lastEid: lastEid ?? header.prev_eid, lastWriteMs: lastWrite.find() };
  return { format: "clustered", ...progress, header, log, snapshot, ...result, ...last };
}

/** The id of the newest data that was not overwritten: ids are not kept, for entries may be as many as fit into a file. */
function* findLastEid(reader: RecordReader, truncations: Truncations): Generator<undefined, string | undefined> {
  let found: string | undefined;
  truncations.rewind();
  for (;;) {
    const walked = reader.near() ?? (yield* reader.next());
    if (walked.type !== "record") return found;
    const read = decodeOutlined("CLUSTER", walked, reader.window, true);
    if (read.type !== "log" || read.record.type !== "entry" || read.data === undefined) continue;
    if (!truncations.isDead(read.place.ordinal, read.record.index)) found = read.record.eid;
  }
}

/** An entry replaces one that the same file has recorded as committed. */
export class CommittedOverwriteError extends DbFileError {}

function refuse(
  { ordinal, offset }: RecordPlace,
  what: string,
  ErrorClass: typeof DbFileError = DbFileError,
): DbFileError {
  return new ErrorClass("BAD_RECORD", `record ${ordinal} at offset ${offset} ${what}`, { offset });
}

/** Of one term, election timer or schema, and of one member. */
const SETTING_BYTES = 100;

type Setting<Value> = { readonly index: number; readonly value: Value };

type Described = "format" | "header" | "log" | "snapshot" | "firstDateMs" | "lastDateMs" | "lastWriteMs" | "lastEid";

/** The log as the server has it after reading the records so far (raft_apply_record). */
export class LogState {
  readonly #header: MemberHeader;
  readonly #truncations: Truncations;
  readonly #budget: Budget;
  readonly #servers: Setting<Servers>[];
  readonly #timers: Setting<number>[];
  readonly #schemas: Setting<Span | undefined>[];
  /** Where the entries of each term begin. */
  readonly #terms: Setting<number>[];
  readonly #allLists: readonly Setting<unknown>[][];
  /** Of the last data; undefined once it was overwritten, and nothing has come since. */
  #lastEid: string | undefined;
  readonly #places: EntryPlaces | undefined;
  #logEnd: number;
  #term = 0;
  #vote: string | undefined;
  #leader: { readonly sid: string; readonly term: number } | undefined;
  #commitIndex: number;
  #left = false;
  #overwritten = 0;

  constructor(header: MemberHeader, schema: Span | undefined, places: EntryPlaces | undefined, budget: Budget) {
    this.#header = header;
    this.#places = places;
    this.#budget = budget;
    this.#truncations = new Truncations(budget);
    const index = header.prev_index;
    this.#logEnd = index + 1;
    this.#commitIndex = index;
    this.#servers = [{ index, value: header.prev_servers }];
    this.#timers = [{ index, value: header.prev_election_timer || ELECTION_TIMER_DEFAULT_MS }];
    this.#schemas = [{ index, value: schema }];
    this.#terms = [{ index, value: header.prev_term }];
    this.#allLists = [this.#servers, this.#timers, this.#schemas, this.#terms];
    this.#lastEid = header.prev_eid;
  }

  /** Applies a record. Returns an error if ovsdb-server refuses it. */
  take({ place, record, data }: LogFileRecord): DbFileError | undefined {
    if ("term" in record && record.term > this.#term) {
      this.#term = record.term;
      this.#vote = undefined;
    }
    switch (record.type) {
      case "entry":
        return this.#takeEntry(record, place, data);
      case "vote":
        if (record.term < this.#term)
          return refuse(place, `votes in term ${record.term}, but the term is ${this.#term}`);
        if (this.#vote !== undefined && this.#vote !== record.vote)
          return refuse(
            place,
            `votes for ${record.vote} in term ${record.term}, but the server already voted for ${this.#vote}`,
          );
        this.#vote = record.vote;
        return undefined;
      case "leader":
        this.#leader = { sid: record.leader, term: record.term };
        return undefined;
      case "commit_index":
        if (record.commit_index < this.#commitIndex)
          return refuse(place, `lowers the commit index from ${this.#commitIndex} to ${record.commit_index}`);
        if (record.commit_index >= this.#logEnd)
          return refuse(place, `commits index ${record.commit_index}, but the log ends at ${this.#logEnd - 1}`);
        this.#commitIndex = record.commit_index;
        this.#forget();
        return undefined;
      case "note":
        if (record.note === "left") this.#left = true;
        return undefined;
      default:
        return undefined;
    }
  }

  #takeEntry(record: EntryRecord, place: RecordPlace, data: DataPlace | undefined): DbFileError | undefined {
    const { index, term } = record;
    if (index <= this.#header.prev_index)
      return refuse(
        place,
        `has index ${index}, but the snapshot already covers entries up to ${this.#header.prev_index}`,
      );
    if (index < this.#commitIndex)
      return refuse(
        place,
        `overwrites index ${index}, but the entries up to ${this.#commitIndex} are committed`,
        CommittedOverwriteError,
      );
    if (index > this.#logEnd) return refuse(place, `has index ${index}, but ${this.#logEnd} was expected`);
    if (index < this.#logEnd) {
      this.#overwritten += this.#logEnd - index;
      this.#truncations.add(place.ordinal, index);
      this.#lastEid = undefined;
      for (const list of this.#allLists) while (list.length > 1 && (list.at(-1)?.index ?? 0) >= index) list.pop();
    }
    const before = this.#terms.at(-1)?.value ?? 0;
    if (term < before) return refuse(place, `has term ${term}, less than the entry before it (${before})`);
    this.#logEnd = index + 1;
    if (record.eid !== ZERO_UUID) this.#lastEid = record.eid;
    if (term !== before) this.#set(this.#terms, index, term, place);
    if (record.servers !== undefined) this.#set(this.#servers, index, record.servers, place);
    if (record.election_timer !== 0) this.#set(this.#timers, index, record.election_timer, place);
    if (data?.schema !== undefined) this.#set(this.#schemas, index, data.schema, place);
    if (data !== undefined && data.transaction === undefined) this.#places?.abandon();
    this.#places?.set(index - this.#header.prev_index - 1, place, data?.transaction?.span);
    return undefined;
  }

  #set<Value>(list: Setting<Value>[], index: number, value: Value, { offset }: RecordPlace): void {
    const size = typeof value === "object" && value !== null ? Object.keys(value).length : 1;
    this.#budget.take(SETTING_BYTES * size, "a Raft log with this many terms and membership changes", offset);
    list.push({ index, value });
  }

  /** Drops what can no longer be uncovered by an overwritten log; the entry at the commit index still can. */
  #forget(): void {
    for (const list of this.#allLists) {
      let keep = 0;
      while (keep + 1 < list.length && (list[keep + 1]?.index ?? 0) < this.#commitIndex) keep++;
      if (keep > 0) list.splice(0, keep);
    }
  }

  /** `lastEid` is undefined if a second walk has to find it. */
  result(): Omit<ClusterSurvey, keyof Common | Described> & { readonly lastEid: string | undefined } {
    const servers = this.#servers.at(-1) as Setting<Servers>;
    const isAlone = isOnlyMember(this.#header.server_id, servers.value);
    const commitIndex = isAlone ? this.#logEnd - 1 : this.#commitIndex;
    const committed = <Value>(list: readonly Setting<Value>[]): Value | undefined =>
      list.findLast(({ index }) => index <= commitIndex)?.value;
    return {
      logStart: this.#header.prev_index + 1,
      logEnd: this.#logEnd,
      lastTerm: this.#terms.at(-1)?.value ?? 0,
      lastEid: this.#lastEid,
      term: this.#term,
      vote: this.#vote,
      leader: this.#leader,
      commitIndex,
      servers: servers.value,
      serversIndex: servers.index,
      electionTimerMs: committed(this.#timers) ?? ELECTION_TIMER_DEFAULT_MS,
      schema: committed(this.#schemas),
      schemaIndex: this.#schemas.at(-1)?.index ?? 0,
      places: this.#places?.isWhole === true ? this.#places : undefined,
      left: this.#left,
      truncations: this.#truncations,
      overwritten: this.#overwritten,
    };
  }
}
