/** Restores onto real servers whose start command spoils the new database file. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { takeBackup } from "@ovnha/backup";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { runCommand } from "@ovnha/testkit";
import type { Loopback, LoopbackServer } from "@ovnha/testkit/loopback";
import { type FreshBackup, planRestore, type RestorePlan, readSource, surveyRestore } from "../../../src/index.ts";

const SPOIL = fileURLToPath(new URL("spoil.mjs", import.meta.url));

export type Spoiling = "unknown table" | "broken references" | "no rows" | "no switches";

/** Makes the site file run a command before it starts or stops a server. */
export function runBefore(lab: Loopback, verb: "start" | "stop", server: LoopbackServer, command: string[]): void {
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  site.members.find(({ name }: { name: string }) => name === server.host.name)[server.key][verb].unshift(command);
  writeFileSync(lab.path, JSON.stringify(site));
}

export function spoil(lab: Loopback, servers: readonly LoopbackServer[], how: Spoiling): void {
  for (const server of servers) runBefore(lab, "start", server, [process.execPath, SPOIL, server.file, how]);
}

/** Dumps the databases, writes once more, and plans to restore the dumps over the working clusters. */
export async function planRollback(lab: Loopback, keys: readonly DatabaseKey[]): Promise<RestorePlan> {
  const sources = [];
  for (const key of keys) {
    const path = join(lab.folder, `${key}.dump`);
    await runCommand("sh", [
      "-c",
      'ovsdb-client backup "$0" "$1" >"$2"',
      (await lab.leader(key)).remote,
      DATABASE_NAMES[key],
      path,
    ]);
    await lab.writeToAll(key);
    sources.push(await readSource(path));
  }
  const facts = await surveyRestore(lab.site, { sources, workFolder: join(lab.folder, "work") });
  return planRestore(lab.site, facts, { accept: ["STILL_ALIVE", "SOURCE_BEHIND"] });
}

export function backupsOf(lab: Loopback): string[] {
  mkdirSync(join(lab.folder, "backups"), { recursive: true });
  return readdirSync(join(lab.folder, "backups"));
}

/** Takes the backup of a restore, after `first` has run. */
export function freshBackup(lab: Loopback, first: () => Promise<unknown> = async () => {}): FreshBackup {
  return async ({ nb = [] }) => {
    await first();
    backupsOf(lab);
    const databases = [{ database: DATABASE_NAMES.nb, remote: nb.join() }];
    const { backups } = await takeBackup({ databases, into: join(lab.folder, "backups") });
    return { nb: backups[0]?.path ?? "" };
  };
}
