/** Takes backups: several databases as one set, each with its manifest. Either all required ones are written, or none. */
import { randomBytes } from "node:crypto";
import { mkdir, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { dialerOf, ServerNames, withoutSecrets } from "@ovnha/cluster/internal";
import { DATABASE_NAMES, databasesOf } from "@ovnha/cluster/internal/core";
import type { TlsSource } from "@ovnha/client";
import { lastElectionTimerMs } from "../../catalogue/baseline.ts";
import { readableEntries } from "../../catalogue/edge/read.ts";
import { ramWarnings } from "../../directories/edge/ram.ts";
import { BackupError } from "../../error.ts";
import { checkOptions } from "../../safety.ts";
import { digestFile } from "../../store/edge/digest.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { draftPath } from "@ovnha/client/util/edge/files";
import { aborted, publish, writePartial } from "../../store/edge/publish.ts";
import { formatManifest, type Manifest, totalRows } from "../../store/manifest.ts";
import { backupName, manifestName, siteName, timeStamp } from "../../store/names.ts";
import { VERSION } from "../../version.ts";
import { expandNames, type Servers } from "./ask.ts";
import type { ClusterCheck } from "../../identify/edge/identify-cluster.ts";
import { findLabel } from "./label.ts";
import type { ContinuityLabel, IdentityLabel } from "../../store/label.ts";
import { ElectionTimerLookup } from "./election-timer.ts";
import { takeFromFile } from "./from-file.ts";
import { type Taken, takeFromServer } from "./from-server.ts";

/** One database, and where it is read from if not from the servers of the site. */
export type DatabaseSource = {
  /** The name of its schema, such as `OVN_Northbound`. */
  readonly database: string;
  /**
   * The addresses of all members, such as `tcp:10.0.0.1:6641,tcp:10.0.0.2:6641`. `cid:UUID` among them fixes the cluster. An
   * address that does not answer counts as a member, unless `site` marks it as a relay.
   */
  readonly remote?: string | undefined;
  /**
   * Database files of members, read if no server can be. The servers may be running. Name the files of all members: the backup
   * is read from the file with the most committed entries, and damaged files are passed over.
   */
  readonly file?: string | readonly string[] | undefined;
};

export type TakeOptions = {
  /** The cluster to back up. A copy of its site file, without secrets, is stored beside each backup, for a restore on an empty machine. */
  readonly site?: Site | undefined;
  /** Default: the databases that the members of the site serve. */
  readonly databases?: readonly DatabaseSource[] | undefined;
  /** Schema names of databases whose failure does not stop the others. The result lists them under `skipped`. Default: none. */
  readonly optionalDatabases?: readonly string[] | undefined;
  /** Reads only the files in `databases`, and connects to no server. Default: false. */
  readonly filesOnly?: boolean | undefined;
  /** The folder for the backups. It must exist, unless `createFolder` is set. Default: `backups` of the site. */
  readonly into?: string | undefined;
  /** Creates the folder if only the last part of its path is missing. More than that is likely a disk that is not mounted. */
  readonly createFolder?: boolean | undefined;
  /** True compresses with level 6; or a level from 1 to 9. */
  readonly gzip?: boolean | number | undefined;
  /** Keys and certificates for the remotes in `databases`. A site has its own. */
  readonly tls?: TlsSource | undefined;
  /** The member to read from if several are current. Default: `follower`. */
  readonly prefer?: "follower" | "leader" | undefined;
  /** `any` also reads a member that is disconnected or a file that is damaged, and adds a warning. Default: `current`. */
  readonly accept?: "current" | "any" | undefined;
  /**
   * Includes entries of a member's file that the file does not show to be committed. Use it for a cluster that is lost, with the
   * files of all members: a crash can lose the note that an acknowledged entry is committed. Default: false.
   */
  readonly includeUncommitted?: boolean | undefined;
  /**
   * Called for a cluster that has no verified backup in the directory. False stores a `doubt` in the manifest, so that verification
   * withholds its mark. Without an answer, a keeper's notes and the earlier backups decide, including those in the site's bucket.
   */
  readonly isSiteCluster?: ClusterCheck | undefined;
  /**
   * A backup that does not continue the site's last verified one gets a `loss` in its manifest, wherever it is stored, so that
   * verification withholds its mark. True leaves that out, for data that was deleted or rolled back on purpose. Default: false.
   */
  readonly acceptLoss?: boolean | undefined;
  /** The `AWS_*` variables for the comparison with the site's bucket. Default: `process.env`, if that has keys. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Limit for the size of one database, in bytes. Default: 16 GiB. */
  readonly bytesMax?: number | undefined;
  /** Limit for the connection and each small request to one member, in ms. Default: 5,000. */
  readonly connectMs?: number | undefined;
  /** Time without a byte from a server after which it counts as lost, in ms. Default: 120,000. */
  readonly silenceMs?: number | undefined;
  /** Limit for a member to reach the newest log index, in ms. Default: 5,000. */
  readonly catchUpMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: TakeProgress) => void) | undefined;
};

export type TakeProgress = {
  readonly database: string;
  readonly phase: "asking" | "reading" | "hashing" | "done";
  readonly rows: number;
  /** Size of the standalone database, uncompressed. */
  readonly bytes: number;
};

export type TakenBackup = { readonly path: string; readonly manifestPath: string; readonly manifest: Manifest };

export type TakenSet = {
  readonly id: string;
  readonly backups: readonly TakenBackup[];
  /** The warnings of all manifests, each with the name of its database. */
  readonly warnings: readonly string[];
  /** The `optionalDatabases` that could not be backed up, if any. `warnings` has the reasons. */
  readonly skipped?: readonly string[] | undefined;
};

const BYTES_MAX = 16 * 2 ** 30;
const CATCH_UP_MS = 5_000;
/** The election timer is looked up while the rows are read. A backup that takes longer than this never waits for it. In ms. */
const TIMER_LOOKUP_MS = 2_000;
const NO_COPY =
  'the site file was not copied into the backup, because it may contain a secret (a URL with a password, or a URL from its "keeper" section). Pass --site when you restore this backup';

type Source = { readonly database: string; readonly servers: Servers | undefined; readonly files: readonly string[] };

/**
 * Reads databases at the same time, and writes each into a standalone file that ovsdb-server can open, with a manifest beside it.
 * Files get their names when the whole set is written, hashed and synced. They have mode 0640 at most, and no file is overwritten.
 *
 * @throws BackupError; then no file is left behind.
 */
export async function takeBackup(options: TakeOptions): Promise<TakenSet> {
  checkOptions("takeBackup", options);
  const { site } = options;
  const startMs = performance.now();
  const gzipLevel = levelOf(options.gzip);
  const sources = sourcesOf(options);
  const { into, isNew } = await folderOf(options);
  const started = new Date();
  const id = `${timeStamp(started)}-${randomBytes(4).toString("hex")}`;
  const giveUp = new AbortController();
  const signal = options.signal === undefined ? giveUp.signal : AbortSignal.any([options.signal, giveUp.signal]);
  const partials: string[] = [];
  const failures = new Map<string, Error>();
  const partial = (name: string): string => {
    const path = draftPath(join(into, name));
    partials.push(path);
    return path;
  };
  try {
    const jobs = sources.map(async (source) => {
      const name = backupName(source.database, started, gzipLevel !== undefined);
      const draft = partial(name);
      try {
        const timer =
          source.servers &&
          new ElectionTimerLookup({ site: () => site, database: source.database, backups: into, signal });
        const taken = await withTimer(await takeOne(source, draft, gzipLevel, signal, options), timer, into);
        options.onProgress?.({ ...progressOf(taken), phase: "hashing" });
        const digest = await digestFile(draft, signal);
        if (digest.bytes !== taken.bytes)
          throw new BackupError("IO", `${draft} has ${digest.bytes} bytes, but ${taken.bytes} were written`);
        const manifest = manifestOf(taken, {
          name,
          isCompressed: gzipLevel !== undefined,
          sha256: digest.sha256,
          durationMs: Math.round(performance.now() - startMs),
          label: await findLabel(taken, source.servers, into, { ...options, signal }),
        });
        options.onProgress?.({ ...progressOf(taken), phase: "done" });
        return { name, draft, manifest };
      } catch (error) {
        failures.set(source.database, error as Error);
        const isOptional = options.optionalDatabases?.includes(source.database) === true;
        if (!isOptional || failures.size === sources.length) giveUp.abort(error);
        throw error;
      }
    });
    const outcomes = await Promise.allSettled(jobs);
    aborted(options.signal);
    // The first failure stopped the other databases, so it is the one to report.
    if (giveUp.signal.aborted) throw giveUp.signal.reason;
    // A set that names a missing database would count as incomplete.
    const set = {
      id,
      databases: sources.map(({ database }) => database).filter((database) => !failures.has(database)),
    };
    const finished = outcomes
      .flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []))
      .map((one) => ({ ...one, manifest: { ...one.manifest, set } }));
    const copy = await copyOf(site);
    const texts = finished.flatMap(({ name, manifest }) => [
      ...(copy === undefined ? [] : [{ name: siteName(name), ...copy }]),
      { name: manifestName(name), text: formatManifest(manifest), mode: undefined },
    ]);
    const beside = texts.map((file) => ({ ...file, draft: partial(file.name) }));
    for (const { draft, text, mode } of beside) await writePartial(draft, text, mode);
    aborted(options.signal);
    await publish([...finished, ...beside].map(({ draft, name }) => ({ partial: draft, path: join(into, name) })));
    return {
      id,
      backups: finished.map(({ name, manifest }) => ({
        path: join(into, name),
        manifestPath: join(into, manifestName(name)),
        manifest,
      })),
      warnings: [
        ...(isNew
          ? [`created the directory ${into}. If it should be on a separate disk, check that the disk is mounted`]
          : []),
        ...(await ramWarnings(into)),
        ...(site?.text !== undefined && copy === undefined ? [NO_COPY] : []),
        ...finished.flatMap(({ manifest }) => warningsOf(manifest)),
        ...[...failures].map(([database, { message }]) => `${database} was not backed up: ${message}`),
      ],
      ...(failures.size > 0 && { skipped: [...failures.keys()] }),
    };
  } finally {
    // A host may not have answered the timer lookup yet.
    giveUp.abort();
    await Promise.all(partials.map((path) => rm(path, { force: true })));
  }
}

/** A command can have a password in a form that nobody recognizes, so the copy is as private as the site file. */
export async function copyOf(site: Site | undefined): Promise<{ text: string; mode: number } | undefined> {
  const text = site?.text === undefined ? undefined : withoutSecrets(site.text);
  const found = site?.path === undefined ? undefined : await stat(site.path).catch(() => ({ mode: 0 }));
  return text === undefined
    ? undefined
    : { text, mode: found !== undefined && (found.mode & 0o044) === 0 ? 0o600 : 0o640 };
}

async function takeOne(
  { database, servers, files }: Source,
  draft: string,
  gzipLevel: number | undefined,
  signal: AbortSignal,
  options: TakeOptions,
): Promise<Taken> {
  const report = (phase: TakeProgress["phase"], rows: number, bytes: number): void =>
    options.onProgress?.({ database, phase, rows, bytes });
  report("asking", 0, 0);
  const shared = {
    gzipLevel,
    bytesMax: options.bytesMax ?? BYTES_MAX,
    signal,
    onRows: (rows: number, bytes: number) => report("reading", rows, bytes),
  };
  let warning: string | undefined;
  if (servers !== undefined) {
    try {
      const { prefer, accept, connectMs, silenceMs, catchUpMs = CATCH_UP_MS } = options;
      const limits = { connectMs, silenceMs, catchUpMs };
      const expanded = await expandNames(servers, new ServerNames(signal));
      return await takeFromServer(expanded, database, draft, { ...shared, ...limits, prefer, accept });
    } catch (error) {
      const isUnreadable = error instanceof BackupError && ["NO_SOURCE", "NOT_FOUND"].includes(error.code);
      if (files.length === 0 || !isUnreadable) throw error;
      warning = `falling back to a database file: ${error.message}`;
    }
  }
  const { accept = "current", includeUncommitted = false } = options;
  return takeFromFile({ database, files, warning }, draft, { ...shared, accept, includeUncommitted });
}

/** Adds the election timer and the term. If nothing reports the timer in time, the most recent backup of the same cluster supplies it. */
async function withTimer(taken: Taken, timer: ElectionTimerLookup | undefined, into: string): Promise<Taken> {
  const { database, cluster } = taken;
  if (cluster === undefined || cluster.electionTimerMs !== undefined) return taken;
  const electionTimerMs =
    (await timer?.within(TIMER_LOOKUP_MS, cluster.cid)) ??
    lastElectionTimerMs(await readableEntries([into], database), cluster.cid);
  return { ...taken, cluster: { ...cluster, electionTimerMs, term: cluster.term ?? timer?.termOf(cluster.cid) } };
}

function warningsOf({ database, source, doubt }: Manifest): string[] {
  const doubts = doubt === undefined ? [] : [`${doubt}. Keep your earlier backups, and run \`ovnha doctor\``];
  return [...source.warnings, ...doubts].map((text) => `${database}: ${text}`);
}

function progressOf({ database, rows, contentBytes }: Taken): Omit<TakeProgress, "phase"> {
  return { database, rows: totalRows({ rows }), bytes: contentBytes };
}

function manifestOf(
  taken: Taken,
  about: {
    readonly name: string;
    readonly isCompressed: boolean;
    readonly sha256: string;
    readonly durationMs: number;
    readonly label: IdentityLabel & ContinuityLabel;
  },
): Omit<Manifest, "set"> {
  return {
    format: "ovnha-backup",
    formatVersion: 1,
    createdAt: taken.createdAt.toISOString(),
    durationMs: about.durationMs,
    database: taken.database,
    schema: taken.schema,
    cluster: taken.cluster,
    rows: taken.rows,
    ...(taken.keyRows > 0 && { keyRows: taken.keyRows }),
    file: {
      name: about.name,
      compression: about.isCompressed ? "gzip" : "none",
      bytes: taken.bytes,
      sha256: about.sha256,
      contentBytes: taken.contentBytes,
    },
    source: taken.source,
    tool: { name: "@ovnha/backup", version: VERSION, engine: "native" },
    nbCfg: taken.nbCfg,
    globalRow: taken.globalRow,
    ...about.label,
  };
}

function invalid(message: string, remedy?: string): BackupError {
  return new BackupError("ARGUMENT", message, { remedy });
}

/** Returns where each database is read from. @throws BackupError `ARGUMENT` */
export function sourcesOf({ site, databases, tls, filesOnly }: TakeOptions): Source[] {
  const given: readonly DatabaseSource[] =
    databases ?? (site === undefined ? [] : databasesOf(site).map((key) => ({ database: DATABASE_NAMES[key] })));
  if (given.length === 0) throw invalid("no database to back up", 'pass "site" or "databases"');
  if (new Set(given.map(({ database }) => database)).size < given.length)
    throw invalid("the same database is listed twice");
  // Remotes that are those of the site may be reachable only through their pods or hosts.
  const transport = site && dialerOf(site, { tls });
  return given.map(({ database, remote, file }) => {
    const files = [file ?? []].flat();
    const named = remote === undefined ? site : { remote, site, tls, transport };
    const servers = filesOnly === true ? undefined : named;
    if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(database))
      throw invalid(`${JSON.stringify(database)} is not the name of a database`, "use a name such as OVN_Northbound");
    if (servers === undefined && files.length === 0)
      throw invalid(`no server or file to back up ${database} from`, "pass a site, a remote, or a file");
    return { database, servers, files };
  });
}

function levelOf(gzip: TakeOptions["gzip"]): number | undefined {
  if (gzip === undefined || gzip === false) return undefined;
  const level = gzip === true ? 6 : gzip;
  if (Number.isInteger(level) && level >= 1 && level <= 9) return level;
  throw invalid(`invalid gzip level ${level}`, "use true, or a level from 1 to 9");
}

/** Returns false if the name exists already. */
async function createLastPart(folder: string): Promise<boolean> {
  try {
    await mkdir(folder, { mode: 0o750 });
    return true;
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    const remedy = "mount the backup disk, or create this directory (parent directories are not created automatically)";
    throw ioError(cause, code === "ENOENT" ? dirname(folder) : folder, remedy);
  }
}

/** Returns the backup directory, and whether it was created. */
export async function folderOf({
  site,
  into = site?.backups,
  createFolder,
}: TakeOptions): Promise<{ into: string; isNew: boolean }> {
  if (into === undefined)
    throw invalid("no backup directory was given", 'pass "into", or set "backups" in the site file');
  const isNew = createFolder === true && (await createLastPart(into));
  const found = await stat(into).catch((cause: unknown) => {
    throw ioError(cause, into, "create the directory first");
  });
  if (found.isDirectory()) return { into, isNew };
  throw new BackupError("ARGUMENT", `${into} is not a directory`, { path: into });
}
