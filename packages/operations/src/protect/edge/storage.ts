/** Checks the places where the units will keep their data: the local directories, and the bucket with its keys. */
import { dirname } from "node:path";
import { openBucket } from "@ovnha/backup";
import {
  findRamFileSystem,
  Ledger,
  isProxyVariable,
  KEY_FILE,
  KEY_FILE_VARIABLE,
  type KeyFile,
  readKeyFile,
} from "@ovnha/backup/internal";
import { baseName } from "@ovnha/cluster/internal/core";
import { type Offsite, offsiteComment } from "../offsite.ts";
import type { ProtectedHost, ProtectionFacts } from "../plan.ts";
import type { ProtectionPlan } from "../types.ts";
import { BACKUP, BACKUPS, KEEPER } from "../units.ts";

type Objections = Partial<Pick<ProtectionPlan, "blockers" | "warnings">>;

/** Reports backups or keeper state in RAM. That blocks only a new installation, because an update must stay possible. */
export async function checkDisks(facts: ProtectionFacts, isAccepted: boolean): Promise<Objections> {
  const places = [
    {
      path: facts.site.backups ?? BACKUPS,
      content: "the backups",
      remedy: 'Set "backups" in the site file to a directory on a disk',
    },
    {
      path: dirname(dirname(facts.decisionFile)),
      content: "the keeper's saved state",
      remedy: "Make it a symbolic link to a directory on a disk",
    },
  ];
  const texts: string[] = [];
  for (const { path, content, remedy } of places) {
    const found = await findRamFileSystem(path);
    if (found !== undefined) texts.push(`${path} is in RAM (${found}), so a reboot erases ${content}. ${remedy}`);
  }
  if (isAccepted || facts.hosts.some((host) => host.isHere && hasServices(host)))
    return { warnings: texts.map((text) => `${text}.`) };
  return { blockers: texts.map((text) => `${text}, or add --accept in-ram.`) };
}

function hasServices({ own, foreign }: ProtectedHost): boolean {
  const names = [...Object.keys(own), ...foreign.map(baseName)];
  return [...KEEPER.files, ...BACKUP.files].some((name) => names.includes(name));
}

/**
 * Reads the site's bucket with the variables that the units will get. If the units already have these settings, a failure is
 * only a warning, so that an outage of the store does not keep a new member from getting its disk guard.
 */
export async function checkOffsite(
  { site, hosts }: ProtectionFacts,
  signal: AbortSignal | undefined,
  keyFile: string = KEY_FILE,
): Promise<Objections & { readonly offsite?: Offsite | undefined }> {
  if (site.offsite === undefined) return {};
  const keys = readRootKeyFile(keyFile);
  if ("problem" in keys) return { blockers: [keys.problem] };
  let offsite: Offsite | undefined;
  try {
    const bucket = openBucket(site.offsite, { env: { [KEY_FILE_VARIABLE]: keyFile } });
    const { statusFile } = new Ledger(site.backups ?? BACKUPS, bucket.address);
    offsite = {
      address: bucket.address,
      keysModifiedMs: keys.stats.mtimeMs,
      statusFile,
      needsDecoding: keys.needsDecoding,
      proxyVariables: Object.keys(keys.variables).filter(isProxyVariable),
    };
    // The first page of a listing shows that the endpoint, the keys and the bucket work.
    for await (const _object of bucket.list("", signal)) break;
    return { offsite };
  } catch (error) {
    if (signal?.aborted === true) throw error;
    const text = `The off-site copy does not work with the variables in ${keyFile}: ${(error as Error).message}.`;
    const installed = Object.values(hosts.find(({ isHere }) => isHere)?.own ?? {});
    const isUnchanged = installed.some((unit) => offsite !== undefined && unit.includes(offsiteComment(offsite)));
    return isUnchanged ? { offsite, warnings: [text] } : { offsite, blockers: [text] };
  }
}

function readRootKeyFile(path: string): KeyFile | { readonly problem: string } {
  try {
    const keys = readKeyFile(path);
    if (keys.stats.uid === 0 && (keys.stats.mode & 0o077) === 0) return keys;
    return {
      problem: `Only root may have access to the keys in ${path}. Run \`chown root: ${path}\` and \`chmod 600 ${path}\`.`,
    };
  } catch (error) {
    return { problem: `The site file has "offsite", but ${(error as Error).message}.` };
  }
}
