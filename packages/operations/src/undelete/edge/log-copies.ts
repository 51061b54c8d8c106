/**
 * Keeps the history that a large restore could erase. Its writes can double a Raft log, and the members then compact it, although
 * the rows of an interrupted or partial restore exist nowhere else.
 */
import { chmod, copyFile, lstat, mkdir, open, readdir, rename, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import { readLogStart } from "@ovnha/backup/internal";
import { draftPath, syncDirectory } from "@ovnha/client/util/edge/files";
import type { Site } from "@ovnha/cluster/internal/core";
import { openDbFile } from "@ovnha/dbfile";
import { requireOwnFolder } from "../../memory/edge/state-files.ts";
import { PlanError } from "../../plan/error.ts";
import { withMemberFile } from "../../survey/edge/member-file.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { UndeletePlan } from "./request.ts";

const PREFIX = "undelete-log-";
/** The next large restore deletes older copies. In ms. */
const AGE_MS_MAX = 7 * 86_400_000;

const prefixOf = (clusterId: string | undefined): string => `${PREFIX}${clusterId ?? "standalone"}-`;

/** Returns the copies of this cluster's logs in a state folder, the one that begins latest first. */
export async function listLogCopies(folder: string, clusterId: string | undefined): Promise<string[]> {
  const names = await requireOwnFolder(folder).then(
    () => readdir(folder),
    () => [],
  );
  const own = names.filter((name) => name.startsWith(prefixOf(clusterId)));
  return own.sort((a, b) => b.localeCompare(a)).map((name) => join(folder, name));
}

/** @throws PlanError `REFUSED` if a log of the plan cannot be copied */
export async function copyLogs(site: Site, plan: UndeletePlan, signal: AbortSignal | undefined): Promise<void> {
  if (plan.logCopies === undefined) return;
  const { folder, members } = plan.logCopies;
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await requireOwnFolder(folder);
    const places = placesOf(site, undefined, signal);
    for (const { name, databases } of site.members.filter(({ name }) => members.includes(name))) {
      const [host, path] = [places.host(name), databases.nb.file];
      const file = await host.find(path);
      if (file === undefined) throw new Error(`${path} does not exist on ${name}`);
      const { bavail, bsize } = await statfs(folder);
      if (bavail * bsize < file.sizeBytes * 2) throw new Error("the disk is too full");
      const copy = await withMemberFile(host, path, file.sizeBytes, (source) =>
        storeCopy(source, join(folder, prefixOf(plan.clusterId)), name, signal),
      );
      if (copy === undefined) throw new Error("there is not enough space in $TMPDIR");
    }
    await syncDirectory(folder);
  } catch (error) {
    signal?.throwIfAborted();
    throw new PlanError(
      "REFUSED",
      `nothing was written: cannot copy the log to ${folder}: ${(error as Error).message}`,
      {
        remedy: "set XDG_STATE_HOME to a writable directory with free space, or copy the file and pass it to --from",
        cause: error,
      },
    );
  }
  await removeOldCopies(folder, plan.deletions?.places ?? []);
}

/** The name has the start of the log, so a copy replaces only a shorter copy of the same log. Returns its path. */
async function storeCopy(
  source: string,
  prefix: string,
  member: string,
  signal: AbortSignal | undefined,
): Promise<string> {
  const draft = draftPath(prefix);
  try {
    await copyFile(source, draft);
    await chmod(draft, 0o600);
    await using written = await open(draft, "r");
    await written.sync();
    using file = await openDbFile(draft, { signal });
    const { beginsMs = 0 } = await readLogStart(file, signal);
    const path = `${prefix}${beginsMs}-${encodeURIComponent(member)}.db`;
    await rename(draft, path);
    return path;
  } finally {
    await rm(draft, { force: true });
  }
}

/** Also removes the drafts of a killed process. */
async function removeOldCopies(folder: string, needed: readonly string[]): Promise<void> {
  const paths = (await readdir(folder)).filter((name) => name.includes(PREFIX)).map((name) => join(folder, name));
  for (const path of paths.filter((one) => !needed.includes(one))) {
    const found = await lstat(path).catch(() => undefined);
    if (found !== undefined && found.mtimeMs < Date.now() - AGE_MS_MAX) await rm(path, { force: true });
  }
}
