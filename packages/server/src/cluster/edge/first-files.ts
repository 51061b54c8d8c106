/** What the members of a new cluster start from, with either engine. */
import { existsSync, mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Clock } from "@ovnha/client/transport";
import { createClusterImage, type DiskImage, type Profile } from "@ovnha/raft";
import type { Database } from "../../table/database.ts";
import { contentOf } from "../../transaction/log-record.ts";
import type { MemberPaths } from "../types.ts";
import type { Disk } from "./disk.ts";
import { fileDisk } from "./member-file.ts";

export interface EngineOptions {
  readonly database: Database;
  /** For each member: where its clients connect. */
  readonly listen: readonly (readonly string[])[];
  readonly folder: string | undefined;
  readonly electionTimerMs: number | undefined;
  readonly profile: Profile;
  readonly clock: Clock;
}

/** Writes the first file of a member below `folder`. @throws Error if there is one already. */
export async function place(
  folder: string,
  name: string,
  image: DiskImage,
): Promise<{ disk: Disk; paths: MemberPaths }> {
  const home = resolve(folder, name);
  const paths = { file: join(home, "db.db"), control: join(home, "db.ctl"), log: join(home, "db.log") };
  if (existsSync(paths.file))
    throw new Error(`${paths.file} already exists; use an empty directory, or start that member with startMember()`);
  mkdirSync(home, { recursive: true, mode: 0o750 });
  const disk = fileDisk(paths.file);
  await disk.store(image);
  return { disk, paths };
}

/** Files of members that know each other from the start, as after the last of them has joined. */
export function imagesOf(
  addresses: readonly string[],
  { database, electionTimerMs, clock }: EngineOptions,
): DiskImage[] {
  const [cid, eid] = [clock.randomUuid(), clock.randomUuid()];
  const servers = Object.fromEntries(addresses.map((address) => [clock.randomUuid(), address]));
  const data = [database.schemaJson, contentOf(database, clock.wallMs())];
  return Object.entries(servers).map(([sid, address]) => {
    const { header } = createClusterImage({ cid, sid, eid, name: database.name, address, data });
    const more = { prev_servers: servers, prev_election_timer: electionTimerMs ?? 0 };
    return { header: { ...header, ...more } as DiskImage["header"], records: [] };
  });
}
