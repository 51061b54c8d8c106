/** Lets the members' disk guards admit the files of an accepted cluster. */
import { formatRemembered, type Host, IDENTITY_PATH } from "@ovnha/backup/internal";
import type { DatabaseObservation } from "@ovnha/cluster/core";
import { diskOf, type Site } from "@ovnha/cluster/internal/core";
import { keyOfDatabase, memberOf } from "../../plan/site.ts";
import { readGuard } from "../../survey/edge/guard.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { admitting, guardedFile, guardRefusal } from "../../survey/guard.ts";
import { raftMembersOf } from "../../survey/raft-members.ts";
import type { PresentCluster } from "../acceptance.ts";

/** Arguments: the identity file, and its new text. One rename replaces it, so the guard is never without an identity. */
const REPLACE = [
  'umask 027; set -C; new="$1.$$.tmp"',
  'printf %s "$2" >"$new" && sync "$new" && mv -f "$new" "$1" && exit',
  'rm -f "$new"; exit 1',
].join("; ");

/**
 * Updates the guard of each member that has a file of the cluster. A wiped member stays blocked, and so does one with an outdated
 * file. Returns one message for each guard that could not be read or written.
 */
export async function updateGuards(
  site: Site,
  seen: DatabaseObservation,
  { members }: PresentCluster,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const key = keyOfDatabase(seen.database);
  const path = site.identity ?? IDENTITY_PATH;
  const places = placesOf(site, undefined, signal);
  const disks = new Map(raftMembersOf(seen).map((member) => [member.member, diskOf(member)]));
  const failures: string[] = [];
  // Members on one host share the identity file, so they take turns.
  for (const name of members) {
    const member = memberOf(site, name);
    const file = disks.get(name)?.file;
    if (key === undefined || member === undefined) continue;
    const answer = seen.members.find((each) => each.member === name)?.disk;
    if (answer?.ok === false) failures.push(notUpdated(name, answer.error.message));
    if (file === undefined) continue;
    const others = [...disks].filter(([other, disk]) => other !== name && (disk === undefined || disk.file));
    const otherFiles = others.map(([, disk]) => disk?.file);
    try {
      const host = places.host(name);
      const saved = await readGuard(host, path);
      const entry = guardedFile(saved, site, member, key);
      const refusal = guardRefusal(entry, file, otherFiles);
      if (saved === undefined || entry === undefined || refusal === undefined || refusal.isOutdated) continue;
      const files = saved.files.map((each) => (each === entry ? admitting(entry, file) : each));
      await replace(host, path, formatRemembered({ ...saved, rememberedMs: Date.now(), files }));
    } catch (error) {
      signal?.throwIfAborted();
      failures.push(notUpdated(name, (error as Error).message));
    }
  }
  return failures;
}

function notUpdated(member: string, reason: string): string {
  return (
    `the disk guard on ${member} was not updated, and may block the next start (${reason}). ` +
    "Repeat the command with root access to that member"
  );
}

async function replace(host: Host, path: string, text: string): Promise<void> {
  const { exitCode, stderr } = await host.run(["sh", "-c", REPLACE, "ovnha", path, text]);
  if (exitCode !== 0) throw host.error("IO", path, `${path} cannot be replaced: ${stderr.trim()}`);
}
