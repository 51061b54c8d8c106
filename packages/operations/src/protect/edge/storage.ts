/** Checks the places where the units will keep their data: the local directories, and the bucket with its keys. */
import { readFile, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { openBucket } from "@ovnha/backup";
import { findRamFileSystem, Ledger } from "@ovnha/backup/internal";
import { baseName } from "@ovnha/cluster/core";
import { KEY_FILE, type Offsite, offsiteLines, parseKeyFile } from "../offsite.ts";
import type { ProtectedHost, ProtectionFacts } from "../plan.ts";
import type { ProtectionPlan } from "../types.ts";
import { BACKUP, BACKUPS, KEEPER } from "../units.ts";

const KEY_FILE_BYTES_MAX = 65_536;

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
  const keys = await readKeyFile(keyFile);
  if ("problem" in keys) return { blockers: [keys.problem] };
  let offsite: Offsite | undefined;
  try {
    const bucket = openBucket(site.offsite, { env: keys.variables });
    const { statusFile } = new Ledger(site.backups ?? BACKUPS, bucket.address);
    offsite = { address: bucket.address, keysModifiedMs: keys.modifiedMs, statusFile };
    // The first page of a listing shows that the endpoint, the keys and the bucket work.
    for await (const _object of bucket.list("", signal)) break;
    return { offsite };
  } catch (error) {
    if (signal?.aborted === true) throw error;
    const text = `The off-site copy does not work with the variables in ${keyFile}: ${(error as Error).message}.`;
    const installed = Object.values(hosts.find(({ isHere }) => isHere)?.own ?? {});
    const isUnchanged = installed.some((unit) => offsite !== undefined && unit.includes(offsiteLines(offsite)));
    return isUnchanged ? { offsite, warnings: [text] } : { offsite, blockers: [text] };
  }
}

type KeyFile = { readonly variables: Readonly<Record<string, string>>; readonly modifiedMs: number };

async function readKeyFile(path: string): Promise<KeyFile | { readonly problem: string }> {
  try {
    const found = await stat(path);
    if (!found.isFile() || found.size > KEY_FILE_BYTES_MAX)
      return { problem: `${path} must be a small text file with lines of the form NAME=value.` };
    if (found.uid !== 0 || (found.mode & 0o077) !== 0)
      return {
        problem: `Only root may have access to the keys in ${path}. Run \`chown root: ${path}\` and \`chmod 600 ${path}\`.`,
      };
    return { variables: parseKeyFile(await readFile(path, "utf8")), modifiedMs: found.mtimeMs };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT") return { problem: `Cannot read ${path}: ${message}.` };
    return {
      problem: `The site file has "offsite", but ${path} does not exist. Create it with mode 600, and set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and AWS_ENDPOINT_URL or AWS_REGION in it.`,
    };
  }
}
