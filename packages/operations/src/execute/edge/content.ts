/** Database files made and compared on the operator's machine, without ovsdb-tool. */
import { createHash } from "node:crypto";
import { link, open, rm } from "node:fs/promises";
import { basename, dirname } from "node:path";
import {
  type ClusterFiles,
  countRows,
  createCluster,
  type DbFile,
  DbFileError,
  flatten,
  type Flattened,
  inspect,
  joinCluster,
  openDbFile,
} from "@ovnha/dbfile";
import { plural } from "@ovnha/client/util/plural";
import type { PlanError } from "../../plan/error.ts";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { hashOf, rowsIn } from "../../plan/places.ts";
import type { Action, ExpectedContent } from "../../plan/step.ts";
import type { Facts } from "../../plan/journal.ts";
import { createRebuiltFiles, digestFile, ioError, rebuiltComment, storedPieces } from "@ovnha/backup/internal";
import { unreadable } from "../../survey/edge/source.ts";
import { describeSettings } from "../../plan/server-settings.ts";
import { keepSettings } from "./keep-settings.ts";
import { isThere, removeDrafts } from "./local.ts";
import { findPendingDeletion } from "./pending-deletion.ts";
import { compareFiles } from "./row-differences.ts";
import { OutdatedPlanError, UnusablePlanError } from "../step-errors.ts";

type Of<K extends Action["kind"]> = Extract<Action, { readonly kind: K }>;
type Outcome = { readonly facts: Facts; readonly notes: readonly string[]; readonly warnings?: readonly string[] };
type Made = Pick<Flattened, "rows" | "skipped" | "schemaVersion">;
/** `pendingDeletion`: the log index of an uncommitted deletion of ports that was left out. */
type Converted = Flattened & { readonly name: string; readonly pendingDeletion: number | undefined };

/**
 * Copies the source, and makes the standalone file that is restored. Only the copy is read: another user may be able to
 * exchange the source, and a server may append to it.
 *
 * A result that is uploaded needs a hash. Any other result becomes the source of the members' files, whose creation verifies its
 * checksums.
 */
export async function convertSource(
  { from, to, database, expect, includeUncommitted, keptSettings }: Of<"convert">,
  signal: AbortSignal | undefined,
  isUploaded: boolean = true,
): Promise<Outcome> {
  let flattened: Converted | undefined;
  // An earlier attempt may have changed the settings already, and the rows would then differ from the manifest.
  if (keptSettings !== undefined) await rm(to, { force: true });
  if (!(await isThere(to))) {
    // A file that the plan has fetched into its work folder is a copy already.
    const isOwn = expect.sha256 === undefined && dirname(from) === dirname(to);
    const copy = `${to}.source`;
    await rm(copy, { force: true });
    await removeDrafts(to);
    try {
      if (!isOwn) await copySource(from, copy, expect, signal);
      flattened = await makeStandalone(from, isOwn ? from : copy, to, expect, includeUncommitted, signal);
    } finally {
      await rm(copy, { force: true });
    }
  }
  const { rows: sourceRows, skipped, schemaVersion } = await checkStandalone(to, expect, flattened, isUploaded, signal);
  const changed = keptSettings && (await keepSettings(to, database, keptSettings, signal));
  const rows = changed?.rows ?? sourceRows;
  const made = isUploaded ? await digestFile(to, signal) : undefined;
  const warnings = skipped.map(
    ({ index, reason }) =>
      `${expect.databaseName}: skipped Raft log entry ${index}, which ovsdb-server also skips: ${reason}`,
  );
  if (changed !== undefined) warnings.push(`${expect.databaseName}: kept ${describeSettings(changed.kept)}`);
  if (flattened?.pendingDeletion !== undefined)
    warnings.push(
      `${expect.databaseName}: skipped Raft log entry ${flattened.pendingDeletion}, because it deletes ports or datapaths and is not marked as committed. If Northbound no longer has them, ovn-northd will delete them again.`,
    );
  return {
    facts: { ...(made && { [hashOf(to).fact]: made.sha256 }), [rowsIn(to).fact]: JSON.stringify(rows) },
    warnings,
    notes: [
      `${to}: ${plural(sumOf(Object.values(rows)), "row")}, schema ${schemaVersion ?? "without a version"}${made ? `, SHA-256 ${made.sha256}` : ""}`,
    ],
  };
}

function sumOf(counts: Iterable<number>): number {
  return [...counts].reduce((sum, count) => sum + count, 0);
}

/**
 * Copies a file that begins as it did when the plan was made. A running server appends to its log: what it has written since
 * is newer, and copied too. A manifest has the hash of the stored file; for any other source, the plan has that of the unpacked one.
 */
async function copySource(
  from: string,
  to: string,
  { sizeBytes, sha256, contentBytes }: ExpectedContent,
  signal: AbortSignal | undefined,
): Promise<void> {
  const hash = createHash("sha256");
  const isBackup = contentBytes !== undefined;
  using file = isBackup ? undefined : await openSource(from, from, to, undefined, signal);
  let bytes = 0;
  await writeNew(to, signal, async (write) => {
    for await (const chunk of file?.pieces() ?? storedPieces(from, signal)) {
      hash.update(chunk.subarray(0, Math.max(0, sizeBytes - bytes)));
      bytes += chunk.length;
      await write(chunk);
    }
  });
  const now = hash.digest("hex");
  if (sha256 === undefined || (now === sha256 && (bytes === sizeBytes || !isBackup))) return;
  throw new UnusablePlanError(
    "INCONSISTENT",
    `${from} has changed since the operation was planned (SHA-256 ${now}, expected ${sha256})`,
    {
      path: from,
      remedy: "start a new operation instead of resuming this one",
    },
  );
}

async function makeStandalone(
  from: string,
  copy: string,
  to: string,
  expect: ExpectedContent,
  includeUncommitted: boolean,
  signal: AbortSignal | undefined,
): Promise<Converted | undefined> {
  using file = await openSource(from, copy, to, expect.contentBytes, signal);
  if (file.file.packing !== undefined) return await writeUnpacked(file, to, signal).then(() => undefined);
  // A member's file must be surveyed in any case, and the inspection then needs no pass of its own.
  if (expect.term !== undefined) await file.survey({ signal });
  const found = await inspect(file, { signal });
  if (found.format === "standalone" && found.damage === undefined) return link(copy, to).then(() => undefined);
  const pendingDeletion = includeUncommitted ? await findPendingDeletion(file, signal) : undefined;
  const lastIndex = pendingDeletion === undefined ? undefined : pendingDeletion - 1;
  // A file that was fetched has no hash in the plan. It must be the one that was surveyed, and reach as far.
  const accept = ({ index, stoppedBy }: Pick<Flattened, "index" | "stoppedBy">): void => {
    // The survey only counts the rows of the first transaction, so the plan has promised them.
    if (index === 0 && stoppedBy !== undefined)
      throw new UnusablePlanError("DAMAGED", `${from} has no readable transaction: ${stoppedBy.message}`, {
        path: from,
        remedy: "use another backup in a new restore",
      });
    const reached = found.format === "clustered" && index === lastIndex ? found.logEnd - 1 : index;
    const isOther =
      found.format !== "clustered" || found.clusterId !== expect.clusterId || reached < (expect.index ?? 0);
    if (expect.sha256 !== undefined || expect.clusterId === undefined || !isOther) return;
    const what = `cannot read ${from} up to Raft log entry ${expect.index} of cluster ${expect.clusterId}`;
    if (stoppedBy === undefined)
      throw new OutdatedPlanError("INCONSISTENT", `${what}: the file has changed since the operation was planned`, {
        path: from,
      });
    throw new UnusablePlanError("INCONSISTENT", `${what}: ${stoppedBy.message}`, {
      path: from,
      remedy: "check the file with `ovnha file inspect`, then pass it to `ovnha restore`",
    });
  };
  const comment = `converted from ${basename(from)} for a restore`;
  // Leaves out what a later leader has overwritten, and what follows damage: the plan refuses damage that was not accepted.
  const options = { includeUncommitted, index: lastIndex, untilBad: true, comment, accept, signal };
  return { ...(await flatten(file, to, options)), name: found.name, pendingDeletion };
}

/** Opens the source `from` or its copy. It is unpacked beside `to`, but never to more than its manifest says. */
async function openSource(
  from: string,
  path: string,
  to: string,
  bytesMax: number | undefined,
  signal: AbortSignal | undefined,
): Promise<DbFile> {
  try {
    return await openDbFile(path, { bytesMax, scratch: dirname(to), signal });
  } catch (cause) {
    if (!(cause instanceof DbFileError)) throw cause;
    if (cause.code !== "LIMIT" || bytesMax === undefined) throw unreadable(cause, from);
    throw new UnusablePlanError("DAMAGED", `${from} is larger than the ${bytesMax} bytes recorded in its manifest`, {
      path: from,
      remedy: "use another backup in a new restore",
      cause,
    });
  }
}

async function writeUnpacked(file: DbFile, to: string, signal: AbortSignal | undefined): Promise<void> {
  const partial = `${to}.partial`;
  await rm(partial, { force: true });
  try {
    await writeNew(partial, signal, async (write) => {
      for await (const piece of file.pieces()) await write(piece);
    });
    await link(partial, to);
  } catch (error) {
    throw ioError(error, to);
  } finally {
    await rm(partial, { force: true });
  }
}

/** Writes a new file and syncs it. A file that was not finished is removed. */
async function writeNew(
  path: string,
  signal: AbortSignal | undefined,
  fill: (write: (chunk: Uint8Array) => Promise<void>) => Promise<void>,
): Promise<void> {
  const file = await open(path, "wx", 0o600).catch((error: unknown) => {
    throw ioError(error, path);
  });
  try {
    await fill(async (chunk) => {
      signal?.throwIfAborted();
      await file.writeFile(chunk);
    });
    await file.sync();
  } catch (error) {
    await rm(path, { force: true });
    throw ioError(error, path);
  } finally {
    await file.close();
  }
}

/** Compares the standalone file with the plan. `flattened`: its rows, if they were counted when it was written. */
async function checkStandalone(
  path: string,
  expect: ExpectedContent,
  flattened: Converted | undefined,
  isUploaded: boolean,
  signal: AbortSignal | undefined,
): Promise<Made> {
  const bad = (what: string): PlanError =>
    new UnusablePlanError("DAMAGED", `${path} ${what}`, {
      path,
      remedy: "take another backup, and use it in a new restore",
    });
  const read = async (): Promise<Pick<Converted, "name" | "schemaVersion">> => {
    const found = await inspect(path, { signal });
    if (found.format !== "standalone") throw bad(`is ${found.format}, not standalone`);
    if (found.damage !== undefined) throw bad(`is corrupt at offset ${found.damage.offset}`);
    return found;
  };
  const { name, schemaVersion } = flattened === undefined || isUploaded ? await read() : flattened;
  if (name !== expect.databaseName) throw bad(`contains ${name}, expected ${expect.databaseName}`);
  if (expect.schemaVersion !== undefined && schemaVersion !== expect.schemaVersion)
    throw bad(`has schema version ${schemaVersion ?? "(none)"}, expected ${expect.schemaVersion}`);
  const { rows, skipped } = flattened ?? (await countRows(path, { signal }));
  for (const [table, wanted] of Object.entries(expect.rows ?? {})) {
    const count = Object.hasOwn(rows, table) ? rows[table] : 0;
    if (count !== wanted)
      throw bad(`has ${plural(count ?? 0, "row")} in ${table}, but the backup manifest lists ${wanted}`);
  }
  return { rows, skipped, schemaVersion };
}

/**
 * Makes the files of the members of one new cluster, and compares them with the standalone file. An earlier attempt may have
 * left some of them. They are made again, because none is sent to its host before all are there.
 */
export async function makeMemberFiles(
  actions: readonly [Of<"create-cluster">, ...Of<"create-cluster">[]],
  signal: AbortSignal | undefined,
): Promise<Outcome> {
  for (const action of actions) {
    await removeDrafts(action.to);
    if (!(await isThere(action.to))) continue;
    await checkIds(action.to, action, signal);
    await rm(action.to);
  }
  const [first] = actions;
  const { from, cid, electionTimerMs, finished } = first;
  if (finished !== undefined && !Object.keys(finished.servers).every((id) => actions.some(({ sid }) => sid === id)))
    throw new UnusablePlanError(
      "JOURNAL",
      `the saved plan does not create a database file for every member of cluster ${cid}`,
      {
        remedy: "start a new operation instead of resuming this one",
      },
    );
  const common = { source: from, clusterId: cid, signal };
  const { rows, sha256 } =
    finished === undefined
      ? await makeFirstMember(first, common)
      : await createRebuiltFiles({
          ...common,
          members: actions.map(({ to, address, sid }) => ({ path: to, localAddress: address, serverId: sid })),
          electionTimerMs,
          index: finished.index,
          entryId: finished.entryId,
          dateMs: finished.dateMs,
        });
  const facts = actions.map(
    async ({ to }) => [hashOf(to).fact, sha256?.get(to) ?? (await digestFile(to, signal)).sha256] as const,
  );
  return {
    facts: Object.fromEntries(await Promise.all(facts)),
    notes: actions.map(
      ({ sid }) => `cluster ${cid}, server ${sid}: ${plural(sumOf(rows.values()), "row")}, all values verified`,
    ),
  };
}

/** Makes the file of a cluster of one, which the other members join. Only stored plans ask for it. */
async function makeFirstMember(
  { from, to, address, sid, electionTimerMs }: Of<"create-cluster">,
  common: { readonly source: string; readonly clusterId: string; readonly signal: AbortSignal | undefined },
): Promise<Pick<ClusterFiles, "rows" | "sha256">> {
  const comment = rebuiltComment(from);
  const made = await createCluster({
    ...common,
    comment,
    path: to,
    localAddress: address,
    serverId: sid,
    electionTimerMs,
  });
  const { differences } = await compareFiles(from, to, common.signal);
  if (differences.length === 0) return made;
  throw new UnusablePlanError("INCONSISTENT", `${to} differs from ${from}: ${differences.join(", ")}`, {
    path: to,
    remedy: "report this as a bug in ovnha, and restore manually with ovsdb-tool create-cluster",
  });
}

/** Makes the file of a server that joins. */
export async function makeJoining(action: Of<"join-cluster">, signal: AbortSignal | undefined): Promise<Outcome> {
  const { to, database, address, remotes, cid, sid } = action;
  if (!(await isThere(to)))
    await joinCluster({
      path: to,
      name: DATABASE_NAMES[database],
      localAddress: address,
      remotes,
      clusterId: cid,
      serverId: sid,
    });
  await checkIds(to, action, signal);
  const { sha256 } = await digestFile(to, signal);
  return {
    facts: { [hashOf(to).fact]: sha256 },
    notes: [`server ${sid} will join cluster ${cid} through ${remotes.join(", ")}`],
  };
}

async function checkIds(
  path: string,
  wanted: { readonly cid: string; readonly sid: string },
  signal: AbortSignal | undefined,
): Promise<void> {
  const found = await inspect(path, { signal });
  const isRight =
    found.format !== "standalone" &&
    found.clusterId === wanted.cid &&
    found.serverId === wanted.sid &&
    found.damage === undefined;
  if (!isRight)
    throw new UnusablePlanError("INCONSISTENT", `${path} is corrupt, or was not created by this operation`, {
      path,
      remedy: "start a new operation with a different work directory",
    });
}
