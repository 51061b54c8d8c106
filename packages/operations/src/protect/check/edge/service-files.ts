/** Reads what the services have written. It uses only a shell and stored formats, so their ovnha may be an older version. */
import { basename, posix } from "node:path";
import { findRamFileSystem, readRemoteCatalogue } from "@ovnha/backup/internal";
import { ClusterError } from "@ovnha/cluster/core";
import { DATABASE_OF, type Site } from "@ovnha/cluster/internal/core";
import { parseSite } from "@ovnha/cluster/internal";
import type { Runner } from "@ovnha/runner";
import { KEEPER_STATE_FILE, keeperStateSchema } from "../../../keeper/edge/saved-state.ts";
import { stateFolder } from "../../../memory/edge/state-files.ts";
import { decisionSchema, knownSchema } from "../../../memory/formats.ts";
import { parseText } from "../../../survey/small-files.ts";
import { failing, type ServiceFiles, type Status, type Statuses, unknown, working } from "../facts.ts";

export const DEFAULT_SITE_FILE = "/etc/ovnha/site.yaml";
export const READ_MS = 15_000;
const SCRAPE_MS = 30_000;

/** Arguments: the site file, and the state directory, which may be relative to root's home. Prints fields that end with NUL. */
export const SERVICE_FILES_SCRIPT: string = `set -e
case $2 in /*) ;; *) cd ~root ;; esac
cat "$1"; printf '\\0'
for name in keeper ${KEEPER_STATE_FILE} ${DATABASE_OF.nb} ${DATABASE_OF.sb}; do
  [ ! -e "$2/$name.json" ] || cat "$2/$name.json"
  printf '\\0'
done
printf '%s\\0' "$PWD" "$([ ! -f "$1" ] || date -r "$1" +%s)"
date +%s`;

/** Arguments: a host and a port. It uses bash, because the image has no curl, and a host may have no Node.js. */
const SCRAPE = `
exec 3<>"/dev/tcp/$1/$2" || { echo "no connection"; exit; }
printf 'GET /metrics HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3
timeout ${SCRAPE_MS / 1_000} grep -Eq '^ovn_cluster_members_observed[^ ]* [1-9]' <&3
case $? in
  0) echo ok ;;
  1) echo "it reports no member" ;;
  *) echo "no complete answer" ;;
esac`;

export type ServiceHost = { readonly host: string; readonly runner: Runner; readonly signal: AbortSignal | undefined };

/** Without `siteFile`, the services use the same site as the caller. */
export type ServicePaths = { readonly siteFile?: string; readonly state: string };

/** Returns the paths of services that run with this site file and this `XDG_STATE_HOME`. */
export function servicePaths(site: Site, siteFile: string, stateHome = ".local/state"): ServicePaths {
  return { siteFile, state: `${stateHome}/ovnha/${basename(stateFolder({ ...site, path: siteFile }))}` };
}

/** Returns a handler that turns a failure to read something into a value. */
export function cannotRead(what: string): (cause: Error) => Error {
  return (cause) =>
    new Error(`Cannot read ${what}: ${cause.message.split("\n")[0]?.replace(/[^.?]$/, "$&.")}`, { cause });
}

/** Reads the services' site file, the keeper's saved state and the backup catalogue. */
export function readServiceFiles(at: ServiceHost, paths: ServicePaths, site: Site): Promise<ServiceFiles | Error> {
  return read(at, paths, site).catch(cannotRead(`the services' files on ${at.host}`));
}

async function read(
  { host, runner, signal }: ServiceHost,
  { siteFile, state }: ServicePaths,
  given: Site,
): Promise<ServiceFiles> {
  const args = ["-c", SERVICE_FILES_SCRIPT, "ovnha", siteFile ?? "/dev/null", state];
  const { exitCode, stdout, stderr } = await runner.run("sh", args, { timeoutMs: READ_MS, signal });
  const [siteText = "", decision = "", saved = "", nb = "", sb = "", directory = "", modified, seconds] =
    stdout.split("\0");
  if (exitCode !== 0 || seconds === undefined) throw new Error(stderr.trim() || "the answer is incomplete");
  const site = siteFile === undefined ? given : parseSite(siteText, siteFile);
  const freeBytes = site.backups === undefined ? undefined : await readFreeBytes(runner, site.backups, signal);
  const catalogue =
    site.backups === undefined
      ? undefined
      : await readRemoteCatalogue(runner, site.backups, site.offsite, signal).catch(
          cannotRead(`the backups on ${host}`),
        );
  return {
    nowMs: (Number(seconds) + 1) * 1_000,
    site,
    siteModifiedMs: modified ? Number(modified) * 1_000 : undefined,
    freeBytes,
    stateFolder: posix.resolve(directory, state),
    decision: parseText(decision, decisionSchema),
    volumes: parseText(saved, keeperStateSchema)?.volumes,
    known: { [DATABASE_OF.nb]: parseText(nb, knownSchema), [DATABASE_OF.sb]: parseText(sb, knownSchema) },
    catalogue,
  };
}

async function readFreeBytes(
  runner: Runner,
  directory: string,
  signal: AbortSignal | undefined,
): Promise<number | undefined> {
  const asked = runner.run("stat", ["-f", "-c", "%a %S", "--", directory], { timeoutMs: READ_MS, signal });
  const [, blocks, blockBytes] = /^(\d+) (\d+)/.exec((await asked.catch(() => undefined))?.stdout ?? "") ?? [];
  return blocks === undefined ? undefined : Number(blocks) * Number(blockBytes);
}

/** Returns the installed services that cannot work, because their site file is invalid or their backup directory is missing. */
export async function findBrokenServices(
  { host, runner, signal }: ServiceHost,
  files: ServiceFiles | Error,
  services: Statuses,
): Promise<Statuses> {
  if (files instanceof Error) {
    const { cause } = files;
    if (!(cause instanceof ClusterError) || cause.code !== "INVALID_CONFIG") return {};
    const invalid = failing(`The site file on ${host} is invalid for this version of ovnha:\n${cause.message}`);
    return { keeper: services.keeper && invalid, backups: services.backups && invalid };
  }
  const { backups } = files.site;
  if (backups === undefined || !(files.catalogue instanceof Error)) return {};
  const args = ["-c", '[ ! -e "$1" ]', "ovnha", backups];
  const result = await runner.run("sh", args, { timeoutMs: READ_MS, signal }).catch(() => undefined);
  if (result?.exitCode !== 0) return {};
  const missing = failing(
    `${backups} does not exist on ${host}. Check "backups" in the site file, and that its volume is mounted. To start new backups, run \`ovnha protect\` there.`,
  );
  return { backups: services.backups && missing, "continuous-backup": services["continuous-backup"] && missing };
}

/** Returns a failure for the keeper and for the backups if their directory is in RAM, because a power cut would then defeat them. */
export async function findStorageInRam({ host, runner }: ServiceHost, files: ServiceFiles | Error): Promise<Statuses> {
  if (files instanceof Error) return {};
  const check = async (path: string | undefined, contents: string): Promise<Status | undefined> => {
    const found = path === undefined ? undefined : await findRamFileSystem(path, runner);
    if (found === undefined) return undefined;
    return failing(`${path} on ${host} is in RAM (${found}), so a reboot erases ${contents}. Mount a disk there.`);
  };
  const [keeper, backups] = await Promise.all([
    check(files.decision && files.stateFolder, "the saved state that a rebuild needs"),
    check(files.site.backups, "the backups"),
  ]);
  return { keeper, backups };
}

/** Scrapes the exporter from its own host. `commandLine` is that of the exporter. */
export async function scrapeExporter({ host, runner, signal }: ServiceHost, commandLine: string): Promise<Status> {
  const [, address = "", port = "9476"] = /--listen[ =](\S*):(\d+)/.exec(commandLine) ?? [];
  const target = ["", "0.0.0.0", "[::]"].includes(address) ? "127.0.0.1" : address.replace(/^\[|\]$/g, "");
  const args = ["-c", SCRAPE, "ovnha", target, port];
  try {
    const { exitCode, stdout, stderr } = await runner.run("bash", args, { timeoutMs: SCRAPE_MS + READ_MS, signal });
    if (exitCode !== 0) throw new Error(stderr.trim());
    if (stdout.trim() === "ok") return working(`serves metrics on port ${port}`);
    return failing(`A scrape of port ${port} on ${host} failed (${stdout.trim()}). Read the exporter's log.`);
  } catch (error) {
    return unknown(cannotRead(`the exporter on ${host}`)(error as Error).message);
  }
}
