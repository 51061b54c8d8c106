/** Writes smaller copies of database files, without their history. */
import { formatSchema, stringifyJson, ZERO_UUID } from "@ovnha/client/core";
import type { FileFinding } from "../../check/finding.ts";
import { lastEid } from "../../check/log-matching.ts";
import type { MemberLog } from "../../check/member-log.ts";
import { encodeHeader, encodeRecord, type LogRecord, type MemberHeader } from "@ovnha/raft";
import { RowCounts, transactionText } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import { judge } from "../../check/edge/check-cluster.ts";
import { checkOptions } from "../../safety.ts";
import { rowsOf } from "./content-of.ts";
import { type Created, createStandalone, snapshotText } from "./create.ts";
import { writeRows } from "./flatten.ts";
import { paced, runPaced } from "../../file/edge/pace.ts";
import { openDbFile } from "../../file/edge/db-file.ts";
import { EntryReader } from "../../check/edge/entry-reader.ts";
import { examineFile } from "../../check/edge/examine.ts";
import { placeNew, refuseLocked, refuseTaken } from "../../file/edge/place.ts";
import { RecordWriter } from "../../record/edge/record-writer.ts";
import type { TableRows } from "../../rows/table-rows.ts";
import { FileRows } from "../../replay/file-rows.ts";
import { replay } from "../../replay/edge/replay.ts";

export type CompactOptions = {
  readonly source: string;
  /** The path of the new file. The source does not change. */
  readonly target: string;
  /** The comment of the transaction. Default: `compacted by @ovnha/dbfile`. */
  readonly comment?: string | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Writes a compacted copy of a file that no server uses.
 *
 * A standalone file becomes its schema and one transaction, as with `ovsdb-tool compact`, although columns with their default
 * value may remain. A member's file, which ovsdb-tool cannot compact, becomes what the server would write: a snapshot of the
 * committed entries, then term, vote and the other entries. It is the same server, so it must replace the source. Never start a
 * server with each of them.
 *
 * @throws DbFileError `LOCKED` if a server uses the source (use `ovs-appctl ovsdb-server/compact` instead), `DAMAGED` if the
 * source is not readable to its end, `BAD_RECORD` if a member's file has any fault, `JOINING`, `EXISTS`, `IO`. After an error
 * there is no file.
 */
export async function compact(options: CompactOptions): Promise<Created> {
  checkOptions("compact", options);
  const { source, target, signal } = options;
  await refuseLocked(source);
  await refuseTaken(target);
  const comment = options.comment ?? "compacted by @ovnha/dbfile";
  if ((await magicOf(source)) === "CLUSTER") return compactMember(source, target, comment, signal);
  using file = await openDbFile(source);
  const { damage } = await file.survey({ signal });
  if (damage !== undefined) {
    const remedy = "If you can accept losing the rest, copy the readable part with createStandalone";
    throw new DbFileError("DAMAGED", `cannot compact ${source}, because ${damage.message}. ${remedy}`, {
      path: source,
      offset: damage.offset,
    });
  }
  const { content } = await replay(file, { signal });
  if (![...content.tables.values()].some(hasEphemeralValues))
    return writeRows(new FileRows(content), target, { comment, signal });
  return createStandalone({ path: target, schema: content.schema, rows: rowsOf(content), comment, signal });
}

/** A server stores no such values. A compaction leaves them out, so these rows cannot be copied as bytes. */
function hasEphemeralValues(table: TableRows): boolean {
  const ephemeral = [...table.schema.columns.values()].filter((column) => column.ephemeral);
  if (ephemeral.length === 0) return false;
  return [...table.uuids()].some((uuid) => ephemeral.some(({ name }) => table.json(uuid)?.[name] !== undefined));
}

async function magicOf(path: string): Promise<string> {
  using file = await openDbFile(path, { unpack: false });
  const head = new Uint8Array(16);
  return new TextDecoder("latin1").decode(head.subarray(0, file.file.readAt(0, head))).split(" ")[1] ?? "";
}

async function compactMember(
  source: string,
  target: string,
  comment: string,
  signal: AbortSignal | undefined,
): Promise<Created> {
  const log = await examineFile(source, signal);
  using reader = new EntryReader();
  if (log.header?.remote_addresses !== undefined)
    throw new DbFileError("JOINING", `${source} has nothing to compact, because its server has not joined a cluster`, {
      path: source,
    });
  refuseFaults(source, (await judge([log], reader, signal)).findings);
  const { content } = await replay(source, { index: log.commitIndex, signal });
  const rows = new RowCounts();
  const header = encodeHeader(await runPaced(snapshotHeader(log, reader), signal));
  let sizeBytes = 0;
  const path = await placeNew(target, async (file) => {
    const writer = new RecordWriter(file, "CLUSTER");
    // The server has these rows already, so they are not checked again.
    const text = transactionText(content.schema, rowsOf(content), { comment, dateMs: Date.now() }, rows, "none");
    await writer.write(paced(snapshotText(header, stringifyJson(formatSchema(content.schema)), text), signal));
    for (const record of promises(log)) await writer.write(stringifyJson(encodeRecord(record)));
    // Entries are copied as bytes, because comments can contain bytes that are not UTF-8.
    for (let index = log.commitIndex + 1; index < log.logEnd; index++)
      await writer.copy(await runPaced(reader.bytes(log, index - log.logStart), signal));
    sizeBytes = writer.sizeBytes;
  });
  return { path, sizeBytes, rows };
}

/** Refuses a file with a fault: a copy must have every promise of its server. */
function refuseFaults(source: string, findings: readonly FileFinding[]): void {
  const fault = findings.find(({ severity, code }) => severity === "error" || code === "LEFT" || code === "TORN_TAIL");
  if (fault === undefined) return;
  const damaged = fault.code === "TORN_TAIL" || fault.code === "DAMAGED_RECORD" || fault.code === "DAMAGED_HEADER";
  const message = `cannot compact ${source} (${fault.code}): ${fault.message}; ${fault.remedy}`;
  throw new DbFileError(damaged ? "DAMAGED" : "BAD_RECORD", message, { path: source, offset: fault.offset });
}

function* snapshotHeader(log: MemberLog, reader: EntryReader): Generator<undefined, MemberHeader> {
  const old = log.member;
  if (old === undefined)
    throw new DbFileError("WRONG_FORMAT", `${log.path} is not a clustered database file`, { path: log.path });
  return {
    ...old,
    prev_servers: log.serversAt(log.commitIndex),
    prev_index: log.commitIndex,
    prev_term: log.termAt(log.commitIndex) ?? old.prev_term,
    prev_eid: (yield* lastEid(log, log.commitIndex, reader)) ?? old.prev_eid,
    prev_data: null,
    prev_election_timer: log.electionTimerMs,
  };
}

/** Yields the newest term and the vote in it, which a server must never forget. */
function* promises(log: MemberLog): Generator<LogRecord> {
  const comment = undefined;
  if (log.term > 0) yield { type: "term", term: log.term, comment };
  if (log.vote !== ZERO_UUID) yield { type: "vote", term: log.term, vote: log.vote, comment };
}
