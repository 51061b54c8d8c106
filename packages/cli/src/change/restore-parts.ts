/** What a restore and a replacement share. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { takeBackup, verifyBackup } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster";
import { tlsOf } from "@ovnha/cluster/internal";
import { DATABASE_KEYS, DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { FreshBackup, PlanCode } from "@ovnha/operations";
import { ACCEPTABLE } from "@ovnha/operations/internal";
import { type Command, Option } from "commander";
import { riskName } from "../terminal/risk.ts";

export type StageFlags = { readonly northboundFirst?: boolean; readonly resynchronized?: boolean };

export function addStageOptions(command: Command): Command {
  return command
    .addOption(
      new Option("--northbound-first", "restore in two stages, to keep newer ports online").conflicts([
        "resume",
        "undo",
      ]),
    )
    .addOption(
      new Option("--resynchronized", "run stage two, once Northbound has the newer ports").conflicts([
        "northboundFirst",
        "undo",
      ]),
    );
}

/** The codes of refusals that `--accept` names. */
export function acceptedCodes(names: readonly string[] = []): PlanCode[] {
  return [...ACCEPTABLE].filter((code) => names.includes(riskName(code)));
}

/**
 * Backs up the new cluster where `recover` looks for backups, or else into the work folder. The files are not compressed, because
 * they are compared with the source.
 */
export function freshBackup(workFolder: string, site: Site): FreshBackup {
  return async (databases, signal) => {
    const into = site.backups ?? join(workFolder, "backup");
    await mkdir(into, { recursive: true, mode: 0o700 });
    const keys = DATABASE_KEYS.filter((key) => databases[key] !== undefined);
    const { backups } = await takeBackup({
      databases: keys.map((key) => ({ database: DATABASE_NAMES[key], remote: databases[key]?.join(",") })),
      tls: tlsOf(site),
      site,
      into,
      isSiteCluster: async () => true,
      signal,
    });
    return Object.fromEntries(keys.map((key, index) => [key, backups[index]?.path]));
  };
}

/**
 * Backs up the cluster that an undo has put back. Otherwise the undone restore would have the latest backup, and a recovery from a
 * wipe of all members would choose that one. Returns a warning if the backup has failed.
 */
export async function backUpAfterUndo(site: Site, signal: AbortSignal | undefined): Promise<string | undefined> {
  if (site.backups === undefined) return undefined;
  try {
    const { backups } = await takeBackup({ site, signal });
    for (const { path } of backups) await verifyBackup(path, { record: true, signal });
    return undefined;
  } catch (error) {
    return `the latest backup is still that of the undone restore, because a new one failed: ${(error as Error).message}`;
  }
}
