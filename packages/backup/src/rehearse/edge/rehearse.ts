/** Tests a restore: a real ovsdb-server in a temporary folder serves the backup, and every row is compared. */
import { mkdtemp, rm, statfs, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DatabaseContent, type DbFile, flatten } from "@ovnha/dbfile";
import { parseSchema } from "@ovnha/client/core";
import type { Json } from "@ovnha/client";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { BackupError } from "../../error.ts";
import { persistentColumns } from "../../take/rows.ts";
import { Comparison, type Difference, isSame } from "../../verify/comparison.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { fromDbFile } from "../../store/edge/file-error.ts";
import {
  examineBackup,
  type Examined,
  type VerifyOptions,
  type VerifyReport,
} from "../../verify/edge/verify-backup.ts";
import { runPaced } from "../../verify/edge/pace.ts";
import { serverBytes } from "../server-memory.ts";
import { createFirstMember } from "./first-member.ts";
import { MemoryGuard } from "./memory-guard.ts";
import { ScratchServer, type ScratchOptions, scratchVersion } from "./scratch-server.ts";

export type RehearseOptions = Omit<VerifyOptions, "live"> & {
  /** What the backup is restored to. Default: what its source was, or a cluster if there is no manifest. */
  readonly as?: "cluster" | "standalone" | undefined;
  /** The ovsdb-server program. Default: `ovsdb-server`, found with PATH. */
  readonly command?: string | undefined;
  /** How the first member's file is created; see {@link ToolOptions}. Default: `auto`. */
  readonly engine?: "auto" | "native" | "ovsdb-tool" | undefined;
  /** Limit for ovsdb-server to serve the database, in ms. Default: 600,000. */
  readonly startMs?: number | undefined;
  /**
   * Starts the server although the estimate of its memory does not fit. It is still stopped if the memory runs out. Default:
   * false.
   */
  readonly acceptLowMemory?: boolean | undefined;
  readonly onStep?: ((step: RehearsalStep["name"]) => void) | undefined;
};

export type RehearsalStep = {
  /** `copy` the database, `convert` it to the first member of a cluster, `serve` it, `compare` every row. */
  readonly name: "copy" | "convert" | "serve" | "compare";
  readonly durationMs: number;
};

export type Rehearsal = {
  /** True if the backup has no error and, if ovsdb-server is installed, it served exactly these rows. */
  readonly ok: boolean;
  /** The report of the check, with the problems of the server. */
  readonly report: VerifyReport;
  readonly as: "cluster" | "standalone";
  /** The version of ovsdb-server. Undefined: it is not installed, so the backup was only verified. */
  readonly server: string | undefined;
  readonly steps: readonly RehearsalStep[];
  /** Time to copy, convert and serve the database, which a restore of the first member needs too. */
  readonly restoreMs: number | undefined;
  readonly difference: Difference | undefined;
};

/** Room for the copy, the converted file, and what the server writes, as a multiple of the content. */
const ROOM_FACTOR = 2.5;
/** The type of a file system whose files are in memory (statfs(2)). */
const TMPFS = 0x01021994;
const START_MS = 600_000;

/**
 * Verifies a backup, restores it into a temporary ovsdb-server, and compares every row. It touches no running server.
 * Problems of the backup are in the report. @throws BackupError like {@link verifyBackup}; `IO` if there is too little space,
 * `REFUSED` if there is too little memory for the server
 */
export async function rehearse(path: string, options: RehearseOptions = {}): Promise<Rehearsal> {
  const server = await scratchVersion(options.command, undefined, options.signal).catch((cause: unknown) => {
    throw givenUp(options.signal, cause);
  });
  const steps: RehearsalStep[] = [];
  let difference: Difference | undefined;
  let as: Rehearsal["as"] = options.as ?? "cluster";
  const { report } = await examineBackup(path, options, async (examined) => {
    const { manifest } = examined;
    if (options.as === undefined && manifest !== undefined && manifest.cluster === undefined) as = "standalone";
    if (server === undefined) return "verified";
    difference = await serveAndCompare(examined, as, steps, options);
    return "rehearsed";
  });
  const restore = steps.filter(({ name }) => name !== "compare");
  const restoreMs = difference === undefined ? undefined : restore.reduce((sum, { durationMs }) => sum + durationMs, 0);
  return { ok: report.ok, report, as, server, steps, restoreMs, difference };
}

async function serveAndCompare(
  examined: Examined,
  as: "cluster" | "standalone",
  steps: RehearsalStep[],
  options: RehearseOptions,
): Promise<Difference | undefined> {
  const { content, problems, file: source } = examined;
  const { signal } = options;
  const folder = await mkdtemp(join(options.scratch ?? tmpdir(), "ovnha-rehearse-")).catch((cause: unknown) => {
    throw ioError(cause, options.scratch ?? tmpdir(), "create the directory first, or use another one");
  });
  const timed = async <T>(name: RehearsalStep["name"], work: () => Promise<T>): Promise<T> => {
    options.onStep?.(name);
    const startMs = performance.now();
    const made = await work();
    steps.push({ name, durationMs: Math.round(performance.now() - startMs) });
    return made;
  };
  let shortage: BackupError | undefined;
  try {
    const filesBytes = await checkRoom(folder, content);
    const memory = new MemoryGuard();
    if (options.acceptLowMemory !== true)
      memory.check(filesBytes + (await runPaced(serverBytes(content), signal)), source.path);
    const standalone = join(folder, "standalone.db");
    const member = join(folder, "member.db");
    await timed("copy", () => copyAsStandalone(source, standalone, signal));
    if (as === "cluster") await timed("convert", () => createFirstMember(examined, standalone, member, options));
    const scratch: ScratchOptions = {
      folder,
      file: as === "cluster" ? member : standalone,
      database: content.schema.name,
      command: options.command,
      startMs: options.startMs ?? START_MS,
      signal,
    };
    await using server = await ScratchServer.start(scratch);
    using _watch = memory.watch((error) => {
      shortage = error;
      server.kill();
    });
    await using session = await timed("serve", () => server.serving(scratch));
    return await timed("compare", async () => {
      const schema = parseSchema((await session.session.call("get_schema", [content.schema.name])) as Json);
      const comparison = new Comparison(content);
      await session.snapshot(content.schema.name, persistentColumns(schema), (table, uuid, row) =>
        comparison.take(table, uuid, row),
      );
      const difference = comparison.finish();
      if (!isSame(difference))
        problems.add("SERVED", `the restored rows differ from the backup: ${JSON.stringify(difference.tables)}`);
      return difference;
    });
  } catch (cause) {
    const error = givenUp(signal, shortage ?? fromDbFile(cause, folder));
    if (!(error instanceof BackupError) || !["TOOL_FAILED", "LIMIT", "DAMAGED"].includes(error.code)) throw error;
    problems.add("SERVED", error.message);
    return undefined;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function copyAsStandalone(source: DbFile, target: string, signal: AbortSignal | undefined): Promise<void> {
  if ((await source.survey({ signal })).format === "standalone")
    await writeFile(target, source.pieces({ signal }), { flag: "wx", mode: 0o600 });
  else await flatten(source, target, { includeUncommitted: true, signal });
}

/** After the signal was aborted, every error is a result of that. */
function givenUp(signal: AbortSignal | undefined, error: unknown): unknown {
  if (signal?.aborted !== true) return error;
  return new BackupError("ABORTED", "the restore test was canceled", { cause: signal.reason });
}

/** Returns the memory that the files will take, which is none on a disk. */
async function checkRoom(folder: string, content: DatabaseContent): Promise<number> {
  let bytes = 0;
  for (const table of content.tables.values()) bytes += table.bytes + 50 * table.size;
  const { bavail, bsize, type } = await statfs(folder);
  const [free, needed] = [bavail * bsize, Math.ceil(bytes * ROOM_FACTOR)];
  if (free >= needed) return type === TMPFS ? needed : 0;
  throw new BackupError(
    "IO",
    `${folder} has ${formatBytes(free)} free, but the restore test needs about ${formatBytes(needed)}`,
    {
      path: folder,
      remedy: "free space there, or use another directory",
    },
  );
}
