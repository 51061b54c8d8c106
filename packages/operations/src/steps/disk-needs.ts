/** How much room a restore needs, disk by disk: databases and the work folder may share one. */
import { DATABASE_NAMES, type DatabaseKey, folderOf, HERE, type Site } from "@ovnha/cluster/internal/core";
import type { RestoreFacts } from "../survey/facts.ts";

export interface DiskNeed {
  readonly at: string;
  /** A folder on that disk. */
  readonly path: string;
  readonly bytes: number;
  readonly freeBytes: number;
  /** What needs the room, for people. */
  readonly what: string;
}

/** Room for the files of an empty database. A server that cannot write its log never becomes connected. */
export const ROOM_BYTES: number = 1 << 20;

/** `only`: the one member that is replaced. */
export function diskNeeds(
  site: Site,
  facts: RestoreFacts,
  databases: readonly DatabaseKey[],
  only?: string,
): DiskNeed[] {
  const needs = new Map<string, DiskNeed>();
  const add = (disk: string, need: DiskNeed): void => {
    const known = needs.get(disk);
    const what = known === undefined ? need.what : `${known.what}, ${need.what}`;
    needs.set(disk, { ...(known ?? need), bytes: (known?.bytes ?? 0) + need.bytes, what });
  };
  /** A member that is replaced receives a snapshot. It is not larger than the smallest file of the members that have it. */
  const contentBytes = (key: DatabaseKey): number => {
    const source = facts.sources.find(({ database }) => database === key);
    if (source !== undefined || only === undefined) return source?.contentBytes ?? 0;
    const files = facts.members.flatMap((member) => {
      const found = member.reachable && member.name !== only ? member.databases[key] : undefined;
      return found?.file !== undefined && (found.server?.connected ?? found.lock === "held")
        ? [found.file.sizeBytes]
        : [];
    });
    return files.length === 0 ? 0 : Math.min(...files);
  };
  for (const { name, databases: layouts } of site.members) {
    const found = facts.members.find((member) => member.name === name);
    if (found?.reachable !== true || (only !== undefined && name !== only)) continue;
    for (const key of databases) {
      const { disk, freeBytes } = found.databases[key] ?? {};
      if (freeBytes === undefined) continue;
      // The new file, and what its server writes when members join or the log is compacted.
      const bytes = Math.max(ROOM_BYTES, contentBytes(key) * 2);
      const need = { at: name, path: folderOf(layouts[key].file), bytes, freeBytes };
      add(disk ?? `${name} ${key}`, { ...need, what: `${name}'s ${DATABASE_NAMES[key]}` });
    }
  }
  // A copy of the source, the standalone file, a file for each member, and the fresh backup.
  const copies = site.members.length + 2;
  const bytes = facts.sources.reduce((sum, source) => sum + source.sizeBytes + source.contentBytes * copies, 0);
  const work = { at: HERE, path: facts.workFolder, bytes, freeBytes: facts.workFreeBytes, what: "the work directory" };
  if (bytes > 0) add(facts.workDisk ?? "work", work);
  return [...needs.values()];
}
