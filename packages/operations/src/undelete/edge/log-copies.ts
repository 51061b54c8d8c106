/**
 * Keeps the history that a large restore could erase. Its writes can double a Raft log, and the members then compact it, although
 * the rows of an interrupted or partial restore exist nowhere else.
 */
import { chmod, copyFile, lstat, mkdir, open, readdir, rename, rm, statfs } from "node:fs/promises";
import { basename, join } from "node:path";
import { type Host, readLogStart } from "@ovnha/backup/internal";
import { draftPath, syncDirectory } from "@ovnha/client/util/edge/files";
import { shellWord } from "@ovnha/client/util/shell-word";
import type { Site } from "@ovnha/cluster/internal/core";
import { openDbFile } from "@ovnha/dbfile";
import { requireOwnFolder } from "../../memory/edge/state-files.ts";
import { PlanError } from "../../plan/error.ts";
import { memberOf } from "../../plan/site.ts";
import { timeText } from "../../planners/recover/time-text.ts";
import { withMemberFile } from "../../survey/edge/member-file.ts";
import { logPlace } from "../../survey/edge/member-logs.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { UndeletePlan } from "./request.ts";

const PREFIX = "undelete-log-";
/** The next large restore deletes older copies. In ms. */
const AGE_MS_MAX = 7 * 86_400_000;

type Target = { readonly folder: string; readonly prefix: string; readonly signal: AbortSignal | undefined };

const prefixOf = (clusterId: string | undefined): string => `${PREFIX}${clusterId ?? "standalone"}-`;

/**
 * Returns a hint for each copy of this cluster's log that was made after `sinceMs`. No search reads a copy by itself, because the
 * copy lacks all that happened since: it could supply an outdated row, or one that was deleted again on purpose.
 */
export async function offerLogCopies(folder: string, clusterId: string | undefined, sinceMs = 0): Promise<string[]> {
  const copies = (await listCopies(folder)).filter(
    ({ path, madeMs }) => basename(path).startsWith(prefixOf(clusterId)) && madeMs >= sinceMs,
  );
  // The copy that reaches back furthest is the most likely to have the deletions.
  copies.sort((a, b) => a.path.localeCompare(b.path));
  return copies.map(
    ({ path, madeMs }) =>
      `an earlier restore copied the log at ${timeText(madeMs)}. To continue from that copy, add --from ${shellWord(path)}`,
  );
}

/** Returns the copies in a state folder, and the drafts of a killed process. A folder that cannot be read or trusted has none. */
async function listCopies(folder: string): Promise<{ readonly path: string; readonly madeMs: number }[]> {
  try {
    await requireOwnFolder(folder);
    const paths = (await readdir(folder)).filter((name) => name.includes(PREFIX)).map((name) => join(folder, name));
    return await Promise.all(paths.map(async (path) => ({ path, madeMs: (await lstat(path)).mtimeMs })));
  } catch {
    return [];
  }
}

/**
 * Copies logs until one reaches back to the first deletion, because a member may have compacted since the plan was made.
 * @throws PlanError `REFUSED` if a log that the plan has used cannot be copied, and no other one can replace it
 */
export async function copyLogs(site: Site, plan: UndeletePlan, signal: AbortSignal | undefined): Promise<void> {
  const { logCopies, deletions } = plan;
  if (logCopies === undefined || deletions === undefined) return;
  const { folder, members } = logCopies;
  const target = { folder, prefix: prefixOf(plan.clusterId), signal };
  const expired = (await listCopies(folder)).filter(({ madeMs }) => madeMs < Date.now() - AGE_MS_MAX);
  await Promise.allSettled(expired.map(({ path }) => rm(path)));
  const places = placesOf(site, undefined, signal);
  let cause: Error | undefined;
  for (const name of members) {
    try {
      const beginsMs = await copyLog(places.host(name), memberOf(site, name)?.databases.nb.file ?? "", target);
      if (beginsMs <= deletions.firstMs) return;
    } catch (error) {
      signal?.throwIfAborted();
      if (deletions.places.includes(logPlace(name))) cause ??= error as Error;
    }
  }
  // If all logs were compacted in the meantime, this plan is the last place that has the rows.
  if (cause === undefined) return;
  throw new PlanError("REFUSED", `nothing was written: cannot copy the log to ${folder}: ${cause.message}`, {
    remedy: "copy a member's Northbound database file yourself, and pass it to --from",
    cause,
  });
}

/** Returns the time at which the copied log begins. */
async function copyLog(host: Host, path: string, target: Target): Promise<number> {
  await mkdir(target.folder, { recursive: true, mode: 0o700 });
  await requireOwnFolder(target.folder);
  const file = await host.find(path);
  if (file === undefined) throw new Error(`${path} does not exist on ${host.name}`);
  const { blocks, bavail, bsize } = await statfs(target.folder);
  // A FUSE file system need not report its size.
  if (blocks > 0 && bavail * bsize < file.sizeBytes * 2) throw new Error("the disk is too full");
  const beginsMs = await withMemberFile(host, path, file.sizeBytes, (source) => storeCopy(source, host.name, target));
  if (beginsMs === undefined) throw new Error("there is not enough space in $TMPDIR");
  return beginsMs;
}

/** The name has the start of the log, so a copy replaces only a shorter copy of the same log. */
async function storeCopy(source: string, member: string, { folder, prefix, signal }: Target): Promise<number> {
  const draft = draftPath(join(folder, prefix));
  try {
    await copyFile(source, draft);
    await chmod(draft, 0o600);
    await using written = await open(draft, "r");
    await written.sync();
    using file = await openDbFile(draft, { signal });
    const { beginsMs = 0 } = await readLogStart(file, signal);
    await rename(draft, join(folder, `${prefix}${beginsMs}-${encodeURIComponent(member)}.db`));
    await syncDirectory(folder);
    return beginsMs;
  } finally {
    await rm(draft, { force: true });
  }
}
