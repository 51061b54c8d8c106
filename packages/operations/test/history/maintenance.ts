/** Ordinary changes to a healthy site. None of them loses data. */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { EMPTY_DISK, type Quorum, rowsOf, type World } from "./world.ts";

export type Maintenance = "delete" | "convert schemas" | "renew lock files" | "replace member";
type Clusters = readonly (readonly [DatabaseKey, Quorum])[];

/** `clusters` has the cluster of each database, Northbound first. Returns false if the change is impossible now. */
export function maintain(world: World, type: Maintenance, clusters: Clusters): boolean {
  if (type === "delete") return deleteOldest(world, clusters);
  if (type === "replace member") return replaceMember(world, clusters);
  for (const [key, quorum] of clusters) {
    const { data, index } = quorum.file;
    if (type === "convert schemas")
      world.commit(key, quorum, { data: { ...data, isConverted: true }, index: index + 1, firstEntry: undefined });
    else for (const member of quorum.members) world.store(member, key, { firstUsedMs: world.now.recordedMs });
  }
  return true;
}

function deleteOldest(world: World, [[key, quorum] = [] as never]: Clusters): boolean {
  const { data, index } = quorum.file;
  const deleted = data.writes.find(({ batch }) => 4 * batch.rows <= rowsOf(data));
  if (deleted === undefined) return false;
  const writes = data.writes.filter((write) => write !== deleted);
  world.commit(key, quorum, { data: { ...data, writes }, index: index + deleted.batch.rows, lastWrite: world.now });
  world.wanted[key].delete(deleted.batch);
  return true;
}

/** Only one move is modelled, because the model has one former address. */
function replaceMember(world: World, clusters: Clusters): boolean {
  if (world.moved !== undefined) return false;
  const member = world.member("m3");
  world.moved = { atMs: world.nowMs, firstId: world.newId() };
  member.disk = EMPTY_DISK;
  for (const [key, { file, members }] of clusters) {
    const serverId = world.newId();
    const others = Object.entries(file.servers).filter(([, name]) => name !== member.name);
    const change = { servers: { ...Object.fromEntries(others), [serverId]: member.name }, index: file.index + 2 };
    world.store(member, key, { file: { ...file, serverId } });
    world.start(member, key);
    world.commit(key, { file, members }, change);
  }
  return true;
}
