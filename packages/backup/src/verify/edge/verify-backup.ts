/** Checks backups from end to end. It never changes a backup. */
import {
  type DatabaseContent,
  type DbFile,
  DbFileError,
  inspect,
  quickCheck,
  replay,
  type Replayed,
} from "@ovnha/dbfile";
import { checkContent, type ContentFault } from "@ovnha/dbfile/core";
import type { DatabaseSchema } from "@ovnha/ovsdb/core";
import { existsSync } from "node:fs";
import { rename, stat } from "node:fs/promises";
import { randomBytes } from "node:crypto";
import { basename, dirname, join } from "node:path";
import { BackupError } from "../../error.ts";
import type { Manifest } from "../../store/manifest.ts";
import { MANIFEST_SUFFIX, manifestName, partialName, verifiedName } from "../../store/names.ts";
import { type DamagedMark, formatMark, type VerifiedMark } from "../../store/mark.ts";
import { lossesSince, previousOf } from "../loss.ts";
import { type Problem, Problems } from "../problem.ts";
import { runPaced } from "./pace.ts";
import { listBackups, readManifest } from "../../store/edge/list.ts";
import { type Digest, digestFile } from "../../store/edge/digest.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { syncFolder, writePartial } from "../../store/edge/publish.ts";
import type { Servers } from "../../take/edge/ask.ts";
import { compareLive, type LiveComparison } from "./compare-live.ts";
import { digestContent, openBackup } from "./open-backup.ts";

export type VerifyOptions = {
  /** Compares the backup with the live database of a site, or of these remotes. A difference is not an error. */
  readonly live?: Servers | undefined;
  /** Writes a mark with the result beside the backup, for `rotate` and `listBackups`. Default: false. */
  readonly record?: boolean | undefined;
  /**
   * A backup without a mark is compared with the verified one before it in the same folder. A large loss of rows is an error, and
   * then no mark is written. True makes it a warning, for a database that shrank on purpose. Default: true without `record`.
   */
  readonly acceptLoss?: boolean | undefined;
  /** The folder for temporary files. Default: the system's temporary folder. */
  readonly scratch?: string | undefined;
  /** Limit for the size of a backup, also unpacked, in bytes. Default: 16 GiB. */
  readonly bytesMax?: number | undefined;
  /** Limit for the problems in the report. Others are counted. Default: 100. */
  readonly problemsMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type VerifyReport = {
  readonly path: string;
  /** True if there is no error. There may be warnings. */
  readonly ok: boolean;
  readonly problems: readonly Problem[];
  readonly problemsLeftOut: number;
  readonly manifest: Manifest | undefined;
  /** What the file itself contains. */
  readonly database: string | undefined;
  readonly schemaVersion: string | undefined;
  readonly rows: { readonly [table: string]: number };
  readonly sha256: string;
  readonly bytes: number;
  readonly live: LiveComparison | undefined;
  /** Why there is no comparison although `live` was given: the servers do not serve this database. */
  readonly liveSkipped: string | undefined;
  readonly durationMs: number;
};

export const BYTES_MAX: number = 16 * 2 ** 30;

/**
 * Checks size, hash, compression, every record, schema, values, references, indexes and row counts. `path`: the backup or its
 * manifest. It can be any file that `openDbFile` opens, also that of a member. The rows stay in the file. A backup without
 * problems needs about 50 bytes of memory for each row, and twice as much with `live` or to describe a problem.
 *
 * Damage is in the report, and is not thrown. @throws BackupError `NOT_FOUND`, `IO`, `ABORTED`, `NO_SOURCE` if no server of `live`
 * can be read
 */
export async function verifyBackup(path: string, options: VerifyOptions = {}): Promise<VerifyReport> {
  return (await examineBackup(path, options, undefined)).report;
}

/** A backup whose check found no error. */
export type Examined = {
  readonly content: DatabaseContent;
  readonly problems: Problems;
  /** The unpacked database, which can be the file of a member. */
  readonly file: DbFile;
  readonly manifest: Manifest | undefined;
};

/** Does the work of {@link verifyBackup}. `further` can add problems, and returns the level of the mark. */
export async function examineBackup(
  path: string,
  options: VerifyOptions,
  further: ((examined: Examined) => Promise<VerifiedMark["level"]>) | undefined,
): Promise<{ readonly report: VerifyReport }> {
  if (path.endsWith(MANIFEST_SUFFIX)) path = path.slice(0, -MANIFEST_SUFFIX.length);
  const { bytesMax = BYTES_MAX, signal, scratch } = options;
  const startMs = performance.now();
  const problems = new Problems(options.problemsMax ?? 100);
  const before = await stateOf(path);
  if (before !== undefined && before.size > bytesMax)
    throw new BackupError("LIMIT", `${path} has ${before.size} bytes, and the limit is ${bytesMax}`, {
      path,
      remedy: "raise bytesMax",
    });
  let digest = before === undefined ? undefined : await digestFile(path, signal);
  const manifest = await manifestOf(path, before === undefined, problems);
  if (manifest !== undefined && digest !== undefined) checkFile(manifest, digest, problems);
  let summary: Summary | undefined;
  let live: LiveComparison | undefined;
  let liveSkipped: string | undefined;
  let level: VerifiedMark["level"] = "verified";
  using file = await openBackup(path, manifest, problems, { bytesMax, scratch, signal });
  if (file !== undefined) {
    const fail = (error: unknown): never => {
      throw failureOf(error, path) ?? error;
    };
    digest ??= await digestContent(file, signal).catch(fail);
    summary = await quickCheck(file, { signal }).catch(fail);
    const needsRows = summary === undefined || options.live !== undefined || further !== undefined;
    const content = needsRows ? await readContent(file, problems, signal) : undefined;
    if (content !== undefined) summary ??= await checkFully(content, problems, signal).catch(fail);
    if (manifest !== undefined && summary !== undefined) checkContentAgainst(manifest, summary, problems);
    if (content !== undefined) {
      if (options.live !== undefined)
        ({ live, liveSkipped } = await compareIfServed(content, options.live, signal).catch(fail));
      if (problems.ok && further !== undefined) level = await further({ content, problems, file, manifest });
    }
  }
  digest ??= { bytes: 0, sha256: "" };
  if ((await stateOf(path))?.text !== before?.text)
    throw new BackupError("INCONSISTENT", `${path} changed during the check`, {
      path,
      remedy: "check it again when no process writes to it",
    });
  if (manifest !== undefined && problems.ok) {
    const isAccepted = options.acceptLoss ?? options.record !== true;
    await compareWithPrevious(path, manifest, problems, isAccepted ? "warning" : "error");
  }
  // No mark is written beside a file that is not a backup of ours. Its folder may be read-only, and no command reads such a mark.
  if (options.record === true && (manifest !== undefined || existsSync(verifiedName(path)))) {
    if (problems.ok) await leaveMark(path, digest.sha256, level);
    else if (isDamaged(problems)) await withdrawMark(path, digest.sha256, problems);
  }
  const report: VerifyReport = {
    path,
    ok: problems.ok,
    problems: problems.list,
    problemsLeftOut: problems.leftOut,
    manifest,
    database: summary?.schema.name,
    schemaVersion: summary?.schema.version,
    rows: Object.fromEntries(summary?.rows ?? []),
    sha256: digest.sha256,
    bytes: digest.bytes,
    live,
    liveSkipped,
    durationMs: Math.round(performance.now() - startMs),
  };
  return { report };
}

/** `text` changes if the file is written or replaced. Undefined for an entry of an archive, which is read as a private copy. */
async function stateOf(path: string): Promise<{ readonly size: bigint; readonly text: string } | undefined> {
  try {
    const { dev, ino, size, ctimeNs } = await stat(path, { bigint: true });
    return { size, text: [dev, ino, size, ctimeNs].join() };
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOTDIR") return undefined;
    throw ioError(cause, path);
  }
}

/** A backup with a mark was compared before it got the mark. */
async function compareWithPrevious(
  path: string,
  manifest: Manifest,
  problems: Problems,
  severity: Problem["severity"],
): Promise<void> {
  const { backups } = await listBackups(dirname(path));
  const verified = backups.filter((backup) => backup.verified !== undefined).map((backup) => backup.manifest);
  if (verified.some(({ file }) => file.name === manifest.file.name)) return;
  const previous = previousOf(manifest, verified);
  if (previous === undefined) return;
  for (const { table, message } of lossesSince(previous, manifest)) problems.add("LOSS", message, { table }, severity);
}

async function compareIfServed(
  content: DatabaseContent,
  servers: Servers,
  signal: AbortSignal | undefined,
): Promise<{ readonly live: LiveComparison | undefined; readonly liveSkipped: string | undefined }> {
  try {
    return { live: await compareLive(content, servers, signal), liveSkipped: undefined };
  } catch (error) {
    if (!(error instanceof BackupError) || error.code !== "NOT_FOUND") throw error;
    return { live: undefined, liveSkipped: error.message };
  }
}

async function manifestOf(path: string, isInArchive: boolean, problems: Problems): Promise<Manifest | undefined> {
  const manifestPath = manifestName(path);
  if (!existsSync(manifestPath)) {
    problems.add(
      "NO_MANIFEST",
      `${isInArchive ? "no manifest is read in an archive" : `${basename(manifestPath)} does not exist`}, so size, hash and row counts cannot be compared`,
    );
    return undefined;
  }
  try {
    return await readManifest(manifestPath);
  } catch (error) {
    if (!(error instanceof BackupError) || error.code !== "MANIFEST") throw error;
    problems.add("MANIFEST", error.message);
    return undefined;
  }
}

function checkFile({ file }: Manifest, { bytes, sha256 }: Digest, problems: Problems): void {
  if (bytes !== file.bytes) problems.add("MANIFEST", `the file has ${bytes} bytes, and its manifest has ${file.bytes}`);
  else if (sha256 !== file.sha256)
    problems.add("MANIFEST", `the SHA-256 of the file is ${sha256}, and its manifest has ${file.sha256}`);
}

/** The schema of a backup, and the number of rows in each table. */
type Summary = { readonly schema: DatabaseSchema; readonly rows: ReadonlyMap<string, number> };

async function checkFully(
  content: DatabaseContent,
  problems: Problems,
  signal: AbortSignal | undefined,
): Promise<Summary> {
  await runPaced(reported(checkContent(content), problems), signal);
  return { schema: content.schema, rows: new Map([...content.tables].map(([name, { size }]) => [name, size])) };
}

/** Adds faults to the problems. Yields as often as the check does. */
function* reported(faults: ReturnType<typeof checkContent>, problems: Problems): Generator<undefined, void> {
  for (const fault of faults) {
    if (fault !== undefined) problems.add(fault.code, fault.message, placeOf(fault));
    yield undefined;
  }
}

function placeOf({ table, uuid, column }: ContentFault): Pick<Problem, "table" | "uuid" | "column"> {
  return { table, ...(uuid === undefined ? {} : { uuid }), ...(column === undefined ? {} : { column }) };
}

function checkContentAgainst(manifest: Manifest, { schema, rows }: Summary, problems: Problems): void {
  const compare = (what: string, found: string | undefined, expected: string | undefined): void => {
    if ((found ?? "") !== (expected ?? ""))
      problems.add("MANIFEST", `its ${what} is ${found ?? "missing"}, and the manifest has ${expected ?? "none"}`);
  };
  compare("database", schema.name, manifest.database);
  compare("schema version", schema.version, manifest.schema.version);
  compare("schema cksum", schema.cksum, manifest.schema.cksum);
  for (const table of new Set([...rows.keys(), ...Object.keys(manifest.rows)])) {
    const [found, expected] = [rows.get(table) ?? 0, manifest.rows[table] ?? 0];
    if (found !== expected)
      problems.add("ROWS", `${table} has ${found} rows, and the manifest has ${expected}`, { table });
  }
}

/** Undefined: the file has no readable content. */
async function readContent(
  file: DbFile,
  problems: Problems,
  signal: AbortSignal | undefined,
): Promise<DatabaseContent | undefined> {
  try {
    // The replay needs a survey of every record; with it, the inspection does not read the file again.
    await file.survey({ signal });
    const about = await inspect(file, { signal });
    if (about.format === "joining") {
      problems.add("NOT_DATABASE", "it is the file of a server that has not joined its cluster, and has no rows");
      return undefined;
    }
    if (about.damage !== undefined)
      problems.add("STRUCTURE", `at offset ${about.damage.offset}: ${about.damage.message}`);
    const { content, stoppedBy } = await replayFile(file, signal);
    if (stoppedBy !== undefined) problems.add("SCHEMA", stoppedBy.message);
    return content;
  } catch (error) {
    const failure = failureOf(error, file.path);
    if (failure !== undefined || !(error instanceof DbFileError)) throw failure ?? error;
    problems.add(error.code.startsWith("BAD_") ? "SCHEMA" : "STRUCTURE", error.message);
    return undefined;
  }
}

/** Returns the error to throw if the check could not be done. Undefined for damage in the file. */
function failureOf(cause: unknown, path: string): BackupError | undefined {
  if (!(cause instanceof DbFileError)) return undefined;
  if (cause.code === "ABORTED") return new BackupError("ABORTED", "the check was canceled", { cause });
  const isIo = cause.code === "IO" || cause.code === "NOT_FOUND";
  return isIo ? new BackupError("IO", cause.message, { cause, path }) : undefined;
}

/** Replays what a restore would, up to the first transaction that cannot be applied. @throws DbFileError for an invalid schema */
async function replayFile(file: DbFile, signal: AbortSignal | undefined): Promise<Replayed> {
  try {
    return await replay(file, { includeUncommitted: true, rowsInFile: true, signal });
  } catch (error) {
    if (!(error instanceof DbFileError) || error.code !== "BAD_TRANSACTION") throw error;
    return await replay(file, { includeUncommitted: true, untilBad: true, rowsInFile: true, signal });
  }
}

const isDamaged = ({ list }: Problems): boolean =>
  list.some(({ severity, code }) => severity === "error" && code !== "SERVED" && code !== "LOSS");

/** Replaces the mark of a damaged backup. If that fails, the report still has the damage. */
async function withdrawMark(path: string, sha256: string, problems: Problems): Promise<void> {
  try {
    await leaveMark(path, sha256, "damaged");
  } catch (error) {
    problems.add("MARK", `its mark could not be replaced: ${(error as Error).message}`);
  }
}

async function leaveMark(path: string, sha256: string, level: (VerifiedMark | DamagedMark)["level"]): Promise<void> {
  const folder = dirname(path);
  const partial = join(folder, partialName(verifiedName(basename(path)), randomBytes(4).toString("hex")));
  const verifiedAt = new Date().toISOString();
  await writePartial(partial, formatMark({ format: "ovnha-verified", formatVersion: 1, sha256, verifiedAt, level }));
  await rename(partial, verifiedName(path));
  await syncFolder(folder);
}
