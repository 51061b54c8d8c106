/** Counts the rows that a restore would replace, and those of the newest verified backup beside the source. */
import { open, mkdtemp, rm, statfs } from "node:fs/promises";
import { writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { inspect, replay } from "@ovnha/dbfile";
import { DATABASE_NAMES, folderOf, HERE, type Site } from "@ovnha/cluster/core";
import type { MemberFacts, RowReference, SourceFacts } from "../facts.ts";
import { listBackups } from "@ovnha/backup";
import type { Host } from "@ovnha/backup";

/** A member's disk may hang. Its file is copied within this time, or left out: 30 s, and 1 s for each 5 MB. */
const fetchMs = (sizeBytes: number): number => 30_000 + sizeBytes / 5_000;

/** Of each database that has a source: one member's file, and one backup. What cannot be read is left out. */
export async function rowReferences(
  site: Site,
  members: readonly MemberFacts[],
  sources: readonly SourceFacts[],
  hosts: ReadonlyMap<string, Host>,
  signal: AbortSignal | undefined,
): Promise<RowReference[]> {
  const found: (RowReference | undefined)[] = [];
  for (const source of sources) {
    found.push(await ofMembers(site, members, source, hosts, signal));
    if (source.at === HERE) found.push(await ofBackups(source).catch(() => undefined));
  }
  return found.filter((reference) => reference !== undefined);
}

/** The largest file that can be read: all members of a cluster have the same rows, but one may have lost them. */
async function ofMembers(
  { members: described }: Site,
  members: readonly MemberFacts[],
  { database, path, at }: SourceFacts,
  hosts: ReadonlyMap<string, Host>,
  signal: AbortSignal | undefined,
): Promise<RowReference | undefined> {
  const files = described.flatMap(({ name, databases }) => {
    const facts = members.find((member) => member.name === name);
    const found = facts?.reachable === true ? facts.databases[database] : undefined;
    const sizeBytes = found?.file?.sizeBytes;
    const { file } = databases[database];
    // Members on other hosts have files with the same path.
    const isSource = file === path && (at === name || (at === HERE && hosts.get(name)?.runner.name === "local"));
    return sizeBytes === undefined || isSource ? [] : [{ name, file, sizeBytes, cid: found?.fileCid }];
  });
  for (const { name, file, sizeBytes, cid } of files.sort((a, b) => b.sizeBytes - a.sizeBytes)) {
    const host = hosts.get(name);
    if (host === undefined || signal?.aborted === true) break;
    const counted = await countRows(host, file, sizeBytes, signal).catch(() => undefined);
    if (counted !== undefined) return { database, what: `${name}'s file ${file}`, cid, ...counted };
  }
  return undefined;
}

/** Counts the rows in the file of a member. Undefined if this machine has no room for a copy. */
export async function countRows(
  host: Host,
  path: string,
  sizeBytes: number,
  signal: AbortSignal | undefined,
): Promise<Pick<RowReference, "rows" | "index"> | undefined> {
  const count = async (file: string): Promise<Pick<RowReference, "rows" | "index">> => {
    if ((await inspect(file, { signal })).format === "joining") return { rows: {} };
    const { content, index } = await replay(file, { signal, includeUncommitted: true, untilBad: true });
    return { rows: content.counts(), index };
  };
  if (host.runner.name === "local") return count(path);
  const { bavail, bsize } = await statfs(tmpdir());
  if (bavail * bsize < sizeBytes * 2) return undefined;
  const folder = await mkdtemp(join(tmpdir(), "ovn-restore-"));
  try {
    const copy = join(folder, "member.db");
    const file = await open(copy, "wx", 0o600);
    try {
      await host.files(folderOf(path), [["send", path]], {
        timeoutMs: fetchMs(sizeBytes),
        // Written at once, so that a slow disk slows the sender.
        onStdout: (chunk) => {
          for (let done = 0; done < chunk.length; ) done += writeSync(file.fd, chunk, done);
        },
      });
    } finally {
      await file.close();
    }
    return await count(copy);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Returns the newest verified backup, of the same cluster if there is one. Backups of a cluster that lost its rows are not
 * verified, so they are never what the source is compared with.
 */
async function ofBackups({ database, path, kind, cid }: SourceFacts): Promise<RowReference | undefined> {
  if (kind !== "backup") return undefined;
  const { backups } = await listBackups(dirname(path));
  const others = backups.filter(
    ({ path: other, manifest, verified }) =>
      manifest.database === DATABASE_NAMES[database] && other !== path && verified !== undefined,
  );
  const newest = others.find(({ manifest }) => manifest.cluster?.cid === cid) ?? others[0];
  if (newest === undefined) return undefined;
  const { rows, createdAt } = newest.manifest;
  return { database, what: `the backup ${basename(newest.path)} of ${createdAt}`, rows };
}
