/** Reads what is known about the file from which a database will be restored. */
import { createHash } from "node:crypto";
import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { withoutKeyRows } from "@ovnha/client/internal/core";
import { type CountedRows, DbFileError, inspect, type Inspection, openDbFile } from "@ovnha/dbfile";
import { countDataRows, archiveOf } from "@ovnha/dbfile/internal";
import { plural } from "@ovnha/client/util/plural";
import { PlanError } from "../../plan/error.ts";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import { type BackupError, type Manifest, verifyBackup } from "@ovnha/backup";
import {
  aboutFile,
  addressesIn,
  type ContinuousEntry,
  digestFile,
  fromDbFile,
  manifestName,
  parseManifest,
  parseMark,
  readContinuousEntry,
  readSiteCopy,
  readSmallFile,
  type StreamState,
  syncedDamage,
  verifiedName,
} from "@ovnha/backup/internal";
import { checkOptions } from "../../safety.ts";
import type { SourceFacts } from "../facts.ts";
import { readNeutronFacts } from "./neutron-keys.ts";

export interface SourceOptions {
  /**
   * Whether to verify a backup with a manifest now. Default: true. If false, the result of an earlier `verifyBackup` counts,
   * provided that the file has not changed.
   */
  readonly verify?: boolean | undefined;
  /** Milliseconds since 1970. Default: now. */
  readonly nowMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

type TimedOptions = SourceOptions & { readonly nowMs: number };

/**
 * Reads a backup with its manifest, a file of the continuous backup, a standalone file, or a copy of a member's file, in any form
 * that `openDbFile` opens. Its `problems` say what is wrong with it.
 *
 * @throws PlanError `NOT_FOUND`, `IO`, or `DAMAGED` if not even the database's name can be read.
 */
export async function readSource(path: string, given: SourceOptions = {}): Promise<SourceFacts> {
  checkOptions("readSource", given);
  const options = { ...given, nowMs: given.nowMs ?? Date.now() };
  const full = resolve(path);
  // What is missing in an archive is left to the reader, which also opens the forms that have no list of entries.
  if ((await aboutFile(full)) === undefined && (await archiveOf(full, options.signal)) === undefined)
    throw new PlanError("NOT_FOUND", `${full} does not exist`, {
      path: full,
      remedy: "check the path. To list the backups in a directory, run `ovnha backup list DIRECTORY`",
    });
  const source = await readByKind(full, options);
  return source.database === "nb" ? { ...source, ...(await readNeutronFacts(full, options.signal)) } : source;
}

async function readByKind(full: string, options: TimedOptions): Promise<SourceFacts> {
  const stream = await readContinuousEntry(full);
  if (stream !== undefined) return continuousFile(stream, options);
  const manifest = await readManifest(full);
  if (manifest === undefined) return bareFile(full, options);
  return backup(full, manifest, await digestFile(full, options.signal), options);
}

async function readManifest(path: string): Promise<Manifest | undefined> {
  const beside = manifestName(path);
  return (await aboutFile(beside)) === undefined ? undefined : parseManifest(await readSmallFile(beside), beside);
}

function keyOf(database: string, path: string): DatabaseKey {
  const key = DATABASE_KEYS.find((candidate) => DATABASE_NAMES[candidate] === database);
  if (key !== undefined) return key;
  throw new PlanError(
    "ARGUMENT",
    `${path} contains the database ${database}, not an OVN Northbound or Southbound database`,
    {
      path,
      remedy: `specify a backup of ${Object.values(DATABASE_NAMES).join(" or ")}`,
    },
  );
}

async function backup(
  path: string,
  manifest: Manifest,
  digest: { readonly bytes: number; readonly sha256: string },
  options: TimedOptions,
): Promise<SourceFacts> {
  const { file, database, schema, cluster, rows, createdAt, set } = manifest;
  const problems: string[] = [];
  if (digest.sha256 !== file.sha256)
    problems.push(`the file's SHA-256 is ${digest.sha256}, but its manifest says ${file.sha256}`);
  if (digest.bytes !== file.bytes)
    problems.push(`the file has ${plural(digest.bytes, "byte")}, but its manifest says ${file.bytes}`);
  // Reading the file cannot dispel a doubt about its cluster, so only the mark of an operator who has accepted it counts.
  const check = manifest.doubt === undefined ? options : { ...options, verify: false };
  const verifiedMs = problems.length > 0 ? undefined : await verifiedAt(path, digest.sha256, check, problems);
  const key = keyOf(database, path);
  return {
    database: key,
    addresses: await addressesBeside(path, key),
    at: HERE,
    path,
    kind: "backup",
    ...(manifest.source.model === "standalone" && { isFromStandalone: true }),
    databaseName: database,
    schemaVersion: schema.version,
    sizeBytes: digest.bytes,
    contentBytes: file.contentBytes,
    sha256: digest.sha256,
    takenMs: Date.parse(createdAt),
    rows: withoutKeyRows(manifest),
    ...(manifest.keyRows !== undefined && { storedRows: rows }),
    verifiedMs,
    problems,
    cid: cluster?.cid,
    index: cluster?.index,
    term: cluster?.term,
    ...(cluster?.electionTimerMs !== undefined && { electionTimerMs: cluster.electionTimerMs }),
    uncommitted: 0,
    left: false,
    setId: set.id,
  };
}

/** The Raft addresses in the copy of the site file that was in use when the backup was taken. No command of it is run. */
export async function addressesBeside(path: string, key: DatabaseKey): Promise<string[] | undefined> {
  return addressesIn(await readSiteCopy({ path }), DATABASE_NAMES[key]);
}

/** When it was found whole, in ms since 1970. What is wrong with it goes to `problems`. */
async function verifiedAt(
  path: string,
  sha256: string,
  { verify, nowMs, signal }: TimedOptions,
  problems: string[],
): Promise<number | undefined> {
  if (verify === false) {
    const text = await readSmallFile(verifiedName(path)).catch(() => undefined);
    const mark = text === undefined ? undefined : parseMark(text);
    return mark?.sha256 === sha256 && mark.level !== "damaged" ? Date.parse(mark.verifiedAt) : undefined;
  }
  const report = await verifyBackup(path, { signal });
  if (report.ok) return nowMs;
  problems.push(...report.problems.filter(({ severity }) => severity === "error").map(({ message }) => message));
  if (problems.length === 0) problems.push("the backup failed verification");
  return undefined;
}

/** The state must be read before the file, which can grow. Only the synced part is hashed, because it never changes. */
async function continuousFile(entry: ContinuousEntry, { nowMs, signal }: TimedOptions): Promise<SourceFacts> {
  const { path, state, electionTimerMs } = entry;
  const { syncedBytes } = state;
  const { found, sha256, rows, contentBytes, problems } = await readOnce(path, signal, state).catch(
    (error: unknown) => {
      throw error instanceof DbFileError ? unreadable(error, path) : error;
    },
  );
  if (found.format !== "standalone" || found.name !== state.database)
    problems.push(`the file is not the standalone ${state.database} database that its state file describes`);
  const key = keyOf(found.name, path);
  return {
    database: key,
    addresses: await addressesBeside(path, key),
    at: HERE,
    path,
    kind: "standalone file",
    isContinuous: true,
    startMs: state.startMs,
    lastChangeMs: found.format === "standalone" ? found.lastDateMs : undefined,
    ...(entry.trust !== "damaged" && { truncation: entry.problem }),
    ...(electionTimerMs !== undefined && { electionTimerMs }),
    databaseName: found.name,
    schemaVersion: found.format === "joining" ? undefined : found.schemaVersion,
    sizeBytes: Math.min(syncedBytes, found.sizeBytes),
    contentBytes,
    sha256,
    // A damaged file does not reach as far as its state says.
    takenMs: problems.length === 0 ? state.currentMs : state.startMs,
    index: problems.length === 0 ? entry.index : undefined,
    rows,
    verifiedMs: problems.length === 0 ? nowMs : undefined,
    problems,
    cid: state.clusterId,
    ...(state.clusterId === undefined && { isFromStandalone: true }),
    term: undefined,
    uncommitted: 0,
    left: false,
    setId: undefined,
  };
}

/** A file without a manifest is verified by reading all of it. Size and hash are those of the unpacked database. */
async function bareFile(path: string, { nowMs, signal }: TimedOptions): Promise<SourceFacts> {
  const { found, sha256, rows, contentBytes, problems } = await readBare(path, signal);
  const { modifiedMs, sizeBytes, name } = found;
  const isLeft = found.format === "clustered" && found.left;
  // Counting the rows has already reported an unloadable snapshot.
  const isReported = found.refusalCode === "unloadable" && problems.length > 0;
  if (found.refusal !== undefined && !isLeft && !isReported) problems.push(found.refusal);
  const common = {
    database: keyOf(name, path),
    at: HERE,
    path,
    databaseName: name,
    schemaVersion: found.format === "joining" ? undefined : found.schemaVersion,
    sizeBytes,
    contentBytes,
    sha256,
    rows,
    verifiedMs: problems.length === 0 ? nowMs : undefined,
    problems,
    setId: undefined,
  } as const;
  if (found.format !== "clustered") {
    const takenMs = found.format === "standalone" ? (found.lastDateMs ?? modifiedMs) : modifiedMs;
    return {
      ...common,
      kind: "standalone file",
      takenMs,
      cid: undefined,
      index: undefined,
      term: undefined,
      uncommitted: 0,
      left: false,
    };
  }
  return {
    ...common,
    kind: "clustered file",
    // When the server wrote last: the file of an idle cluster is not old.
    takenMs: modifiedMs,
    cid: found.clusterId,
    index: found.commitIndex,
    term: found.lastTerm,
    uncommitted: found.uncommitted,
    left: found.left,
    electionTimerMs: found.electionTimerMs,
  };
}

interface BareFile {
  readonly found: Inspection;
  readonly sha256: string;
  readonly rows: Readonly<Record<string, number>> | undefined;
  readonly contentBytes: number;
  readonly problems: string[];
}

/** How often a file is read again that a running server appends to at this moment. */
const TRIES = 5;

async function readBare(path: string, signal: AbortSignal | undefined): Promise<BareFile> {
  for (let tries = 1; ; tries++) {
    const read = await readOnce(path, signal).catch((error: unknown) => {
      throw error instanceof DbFileError ? unreadable(error, path) : error;
    });
    if (read.found.damage === undefined || read.found.packing !== undefined || tries === TRIES) return read;
    const { size } = await stat(path);
    if (size === read.found.sizeBytes) return read;
  }
}

/** Returns the error of a plan for a source that cannot be read. */
export function unreadable(error: DbFileError, path: string): PlanError {
  const { code, reason } = fromDbFile(error, path) as BackupError;
  return new PlanError(code, reason, { path, cause: error });
}

/** Everything from one opened file: what a server appends meanwhile is not looked at. */
async function readOnce(path: string, signal: AbortSignal | undefined, stream?: StreamState): Promise<BareFile> {
  using file = await openDbFile(path, { signal });
  const found = await inspect(file, { signal });
  const problems: string[] = [];
  if (stream !== undefined) {
    const damage = syncedDamage(found, stream);
    if (damage !== undefined) problems.push(damage);
  }
  // An incomplete copy looks like the file of a server that crashed, so only the operator can decide.
  else if (found.damage?.isTorn === true)
    problems.push(
      `the last record, at offset ${found.damage.offset}, is truncated. ` +
        "If a server crash caused this, no acknowledged write is missing and you can accept the risk. " +
        "If the file is a copy, compare its size with the original",
    );
  else if (found.damage !== undefined)
    problems.push(`the file is corrupt at offset ${found.damage.offset}, and all later records are lost`);
  if (found.format === "joining") problems.push("the file has no data, because its server never joined a cluster");
  const counted =
    found.format === "joining"
      ? undefined
      : await countDataRows(file, { signal, includeUncommitted: true, untilBad: true });
  if (counted?.stoppedBy !== undefined) problems.push(counted.stoppedBy.message);
  const hash = createHash("sha256");
  let bytesLeft = stream?.syncedBytes ?? Number.POSITIVE_INFINITY;
  for await (const piece of file.pieces({ signal })) {
    hash.update(piece.subarray(0, Math.max(0, bytesLeft)));
    bytesLeft -= piece.length;
  }
  return { found, sha256: hash.digest("hex"), rows: counted?.rows, contentBytes: bytesOf(counted), problems };
}

/** Bytes of a row in a standalone file besides its columns. */
const ROW_BYTES = 48;

/** The size of a standalone file with these rows, about. The file that they come from may be a log many times as large. */
function bytesOf(counted: CountedRows | undefined): number {
  return Object.values(counted?.rows ?? {}).reduce((sum, rows) => sum + rows * ROW_BYTES, counted?.bytes ?? 0);
}
