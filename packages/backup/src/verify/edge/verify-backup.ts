/** Checks backups from end to end. It never changes a backup. */
import { type DatabaseContent, type DbFile, quickCheck } from "@ovnha/dbfile";
import { checkContent, type ContentFault } from "@ovnha/dbfile/core";
import type { DatabaseSchema } from "@ovnha/client/core";
import { stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { rowCount } from "../../counts.ts";
import { BackupError } from "../../error.ts";
import { readContinuousEntry, readStreamState } from "../../catalogue/edge/streams.ts";
import { type ContinuousEntry, type ManifestEntry, manifestEntry } from "../../catalogue/entry.ts";
import type { Manifest } from "../../store/manifest.ts";
import { MANIFEST_SUFFIX, manifestName, streamStateName, uncompressedName, verifiedName } from "../../store/names.ts";
import { type DamagedMark, formatMark, type VerifiedMark } from "../../store/mark.ts";
import { findLosses } from "../../catalogue/backup-losses.ts";
import { type Problem, Problems } from "../problem.ts";
import { runPaced } from "./pace.ts";
import { verifiedBackups } from "../../catalogue/edge/verified.ts";
import { readManifest } from "../../catalogue/edge/list.ts";
import { type Digest, digestFile } from "../../store/edge/digest.ts";
import { aboutFile, archiveAround } from "../../store/edge/stored.ts";
import { storeText } from "../../store/edge/publish.ts";
import type { Servers } from "../../take/edge/ask.ts";
import { compareLive, type LiveComparison } from "./compare-live.ts";
import { digestContent, openBackup } from "./open-backup.ts";
import { failureOf, readContent } from "./read-content.ts";
import { syncedPart } from "./synced-part.ts";

export type VerifyOptions = {
  /** Compares the backup with the live database of a site, or of these remotes. A difference is not an error. */
  readonly live?: Servers | undefined;
  /** Writes a mark with the result beside the backup, for `rotate` and `listBackups`. Default: false. */
  readonly record?: boolean | undefined;
  /**
   * A backup without a mark is compared with the verified one before it in the same folder. A large loss of rows is an error, and
   * so is a `doubt` or a `loss` in its manifest. Then no mark is written. True makes them warnings, for a database that was emptied on
   * purpose. Default: true without `record`.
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
 * Of a file of the continuous backup, which may be growing, the synced part is checked, and no mark is written.
 *
 * Damage is in the report, and is not thrown. @throws BackupError `NOT_FOUND`, `IO`, `ABORTED`, `NO_SOURCE` if no server of `live`
 * can be read
 */
export async function verifyBackup(path: string, options: VerifyOptions = {}): Promise<VerifyReport> {
  return (await examineBackup(path, options, undefined)).report;
}

/** Does {@link verifyBackup} for each path, and reads each folder only once. Skips continuous backup files that expire meanwhile. */
export async function* verifyBackups(
  paths: Iterable<string>,
  options: VerifyOptions = {},
): AsyncGenerator<VerifyReport, void> {
  const folders: VerifiedByFolder = new Map();
  const files: { path: string; mayExpire: boolean }[] = [];
  for (const path of paths) files.push({ path, mayExpire: (await readStreamState(path)) !== undefined });
  for (const { path, mayExpire } of files) {
    const examined = await examineBackup(path, options, undefined, folders).catch(async (error: unknown) => {
      const isGone = error instanceof BackupError && error.code === "NOT_FOUND";
      if (!(mayExpire && isGone && (await readStreamState(path)) === undefined)) throw error;
    });
    if (examined !== undefined) yield examined.report;
  }
}

/** The verified backups in each folder, by the names of their files. */
type VerifiedByFolder = Map<string, Map<string, ManifestEntry>>;

/** A backup whose check found no error. */
export type Examined = {
  readonly content: DatabaseContent;
  readonly problems: Problems;
  /** The unpacked database, which can be the file of a member. */
  readonly file: DbFile;
  readonly manifest: Manifest | undefined;
  /** Set for a file of the continuous backup. */
  readonly stream: ContinuousEntry | undefined;
};

/** Does the work of {@link verifyBackup}. `further` can add problems, and returns the level of the mark. */
export async function examineBackup(
  path: string,
  options: VerifyOptions,
  further: ((examined: Examined) => Promise<VerifiedMark["level"]>) | undefined,
  folders: VerifiedByFolder = new Map(),
): Promise<{ readonly report: VerifyReport }> {
  if (path.endsWith(MANIFEST_SUFFIX)) path = path.slice(0, -MANIFEST_SUFFIX.length);
  const { bytesMax = BYTES_MAX, signal, scratch } = options;
  const startMs = performance.now();
  const problems = new Problems(options.problemsMax ?? 100);
  const stream = await readContinuousEntry(path);
  const before = await stateOf(path);
  const about = await aboutFile(path);
  if (about !== undefined && about.sizeBytes > bytesMax)
    throw new BackupError(
      "LIMIT",
      `${path} is too large to verify (${formatBytes(about.sizeBytes)}, limit ${formatBytes(bytesMax)})`,
      {
        path,
        remedy: "raise bytesMax",
      },
    );
  const manifest = stream === undefined ? await manifestOf(path, problems) : undefined;
  const isLost = about === undefined && (manifest !== undefined || !problems.ok);
  if (isLost) problems.add("MANIFEST", "the manifest exists, but its backup file is missing");
  // What lies deeper in an archive than its list of entries goes has only the hash of the unpacked database.
  const isHashed = !isLost && (about !== undefined || (await archiveAround(path, signal)) === undefined);
  let digest = isHashed && stream === undefined ? await digestFile(path, signal).catch(unlessDamage) : undefined;
  if (manifest !== undefined && digest !== undefined) checkFile(manifest, digest, problems);
  let summary: Summary | undefined;
  let live: LiveComparison | undefined;
  let liveSkipped: string | undefined;
  let level: VerifiedMark["level"] = "verified";
  using opened = isLost ? undefined : await openBackup(path, manifest, problems, { bytesMax, scratch, signal });
  const file = opened !== undefined && stream !== undefined ? syncedPart(opened, stream, problems) : opened;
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
    if (manifest === undefined && problems.ok && summary !== undefined && ![...summary.rows.values()].some(Boolean))
      problems.add(
        "ROWS",
        "the database has no rows. If the file is a copy, compare its size with the original",
        {},
        "warning",
      );
    if (content !== undefined) {
      if (options.live !== undefined)
        ({ live, liveSkipped } = await compareIfServed(content, options.live, signal).catch(fail));
      if (problems.ok && further !== undefined) level = await further({ content, problems, file, manifest, stream });
    }
  }
  digest ??= { bytes: 0, sha256: "" };
  if (stream === undefined && (await stateOf(path)) !== before)
    throw new BackupError("INCONSISTENT", `${path} changed while it was being verified`, {
      path,
      remedy: "try again when no process is writing to the file",
    });
  if (manifest !== undefined && problems.ok) {
    const isAccepted = options.acceptLoss ?? options.record !== true;
    const verified = await verifiedIn(dirname(path), folders);
    for (const { table, message } of findLosses(manifest, [...verified.values()]))
      problems.add("LOSS", message, { table }, isAccepted ? "warning" : "error");
    if (problems.ok && options.record === true)
      verified.set(manifest.file.name, {
        ...manifestEntry({ path, manifest, verified: undefined }),
        trust: "verified",
      });
  } else if (options.record === true) folders.get(dirname(path))?.delete(basename(path));
  // No command reads a mark beside a file that is not a backup of ours. An archive is never changed.
  const mayMark = options.record === true && before !== undefined && (problems.ok || isDamaged(problems));
  if (mayMark && (manifest !== undefined || (await aboutFile(verifiedName(path))) !== undefined))
    await leaveMark(path, digest.sha256, problems.ok ? level : "damaged", problems);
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

/** The text changes if the file is written or replaced. Undefined for an entry of an archive, which is read as a private copy. */
async function stateOf(path: string): Promise<string | undefined> {
  const found = await stat(path, { bigint: true }).catch(() => undefined);
  return found && [found.dev, found.ino, found.size, found.ctimeNs].join();
}

/** Opening the backup reports what is wrong with an entry of an archive. */
function unlessDamage(error: unknown): undefined {
  if (!(error instanceof BackupError) || !["DAMAGED", "UNSUPPORTED"].includes(error.code)) throw error;
}

async function verifiedIn(folder: string, folders: VerifiedByFolder): Promise<Map<string, ManifestEntry>> {
  const known = folders.get(folder);
  if (known !== undefined) return known;
  const found = new Map((await verifiedBackups(folder)).map((entry) => [entry.manifest.file.name, entry]));
  folders.set(folder, found);
  return found;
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

async function manifestOf(path: string, problems: Problems): Promise<Manifest | undefined> {
  const manifestPath = manifestName(path);
  const statePath = streamStateName(uncompressedName(path));
  if ((await aboutFile(statePath)) !== undefined) {
    problems.add("MANIFEST", `${basename(statePath)} is not a valid state file, so the backup's gaps are unknown`);
    return undefined;
  }
  if ((await aboutFile(manifestPath)) === undefined) {
    problems.add(
      "NO_MANIFEST",
      `${basename(manifestPath)} does not exist, so the backup's size, hash and row counts cannot be verified`,
    );
    return undefined;
  }
  try {
    return await readManifest(manifestPath);
  } catch (error) {
    if (!(error instanceof BackupError) || !["MANIFEST", "DAMAGED", "UNSUPPORTED"].includes(error.code)) throw error;
    problems.add("MANIFEST", error.message);
    return undefined;
  }
}

function checkFile({ file }: Manifest, { bytes, sha256 }: Digest, problems: Problems): void {
  if (bytes !== file.bytes)
    problems.add("MANIFEST", `the file has ${bytes} bytes, but its manifest says ${file.bytes}`);
  else if (sha256 !== file.sha256)
    problems.add("MANIFEST", `the SHA-256 of the file is ${sha256}, but its manifest says ${file.sha256}`);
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
      problems.add(
        "MANIFEST",
        `the backup's ${what} is ${found ?? "missing"}, but the manifest says ${expected ?? "none"}`,
      );
  };
  compare("database", schema.name, manifest.database);
  compare("schema version", schema.version, manifest.schema.version);
  compare("schema cksum", schema.cksum, manifest.schema.cksum);
  for (const table of new Set([...rows.keys(), ...Object.keys(manifest.rows)])) {
    const [found, expected] = [rows.get(table) ?? 0, manifest.rows[table] ?? 0];
    if (found !== expected)
      problems.add("ROWS", `${table} has ${rowCount(found)}, but the manifest says ${expected}`, { table });
  }
}

const isDamaged = ({ list }: Problems): boolean =>
  list.some(({ severity, code }) => severity === "error" && code !== "SERVED" && code !== "LOSS");

/** The verdict does not depend on the mark, so a disk that is read-only or full is only a warning. */
async function leaveMark(
  path: string,
  sha256: string,
  level: (VerifiedMark | DamagedMark)["level"],
  problems: Problems,
): Promise<void> {
  const verifiedAt = new Date().toISOString();
  try {
    await storeText(
      verifiedName(path),
      formatMark({ format: "ovnha-verified", formatVersion: 1, sha256, verifiedAt, level }),
    );
  } catch (error) {
    const { message } = ((error as Error).cause ?? error) as Error;
    problems.add(
      "MARK",
      `cannot save the verification result (${message.split(",")[0]}), so \`ovnha backup list\` and \`ovnha backup rotate\` will not see it`,
    );
  }
}
