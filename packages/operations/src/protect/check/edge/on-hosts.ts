/** Finds the services that systemd runs, and those that an operator runs on this machine in another way. */
import { resolve } from "node:path";
import type { Observation } from "@ovnha/cluster/core";
import { HERE, serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { runnerOf, runnerOfSsh } from "@ovnha/cluster/internal";
import { localRunner, type Runner } from "@ovnha/runner";
import { expectsContinuousBackup } from "../../../examine/edge/backups.ts";
import type { SiteMemory } from "../../../memory/edge/site-memory.ts";
import { hostAt } from "../../edge/hosts.ts";
import { readHostState, SURVEY_SCRIPT } from "../../host-scripts.ts";
import type { ProtectedHost } from "../../plan.ts";
import { type FoundServices, type Installation, type ServiceFiles, servicesNotFound, working } from "../facts.ts";
import { keyFileStatus } from "../key-file.ts";
import { guardStatus, type HostSurvey, placeOf, servicesOn } from "../systemd.ts";
import {
  cannotRead,
  DEFAULT_SITE_FILE,
  findBrokenServices,
  findStorageInRam,
  READ_MS,
  readServiceFiles,
  scrapeExporter,
  servicePaths,
} from "./service-files.ts";

export type Search = {
  readonly site: Site;
  readonly observation: Observation;
  readonly memory: SiteMemory;
  /** A keeper has run on this machine, as this user. */
  readonly hasDecided: boolean;
  readonly isQuick: boolean;
  readonly signal: AbortSignal | undefined;
};

type Reached = ProtectedHost & { readonly runner: Runner };

const ELSEWHERE =
  "The services are neither on this machine nor on a member. Name their host with `ovnha protect --check --ssh USER@HOST`.";

/** Searches this machine, the members, and the host `ssh`. */
export async function findOnHosts(search: Search, survey: HostSurvey, ssh: string | undefined): Promise<FoundServices> {
  const { site, observation, hasDecided } = search;
  const hosts = survey.hosts.map((host): Reached => ({ ...host, runner: hostAt(site, host.name).runner }));
  const named = ssh === undefined ? undefined : await reachHost(search, ssh).catch(cannotRead(ssh));
  if (named !== undefined && !(named instanceof Error)) hosts.push(named);
  const read = await Promise.all(hosts.map((host) => readUnits(search, host)));
  const used = hosts.filter((_host, index) => read[index] !== undefined);
  const installations = read.filter((installation) => installation !== undefined);

  const hasOwnUnits = ({ own }: ProtectedHost): boolean => Object.keys(own).length > 0;
  // `protect` never installs guards without services.
  const hasOwnGuards = hosts.some((host) => host.member !== undefined && hasOwnUnits(host));
  const doubt = used.length > 0 ? undefined : (survey.failures[0] ?? (hasOwnGuards ? ELSEWHERE : undefined));
  const unread = named instanceof Error ? named.message : doubt;
  const missing = unread === undefined ? {} : servicesNotFound(unread, hasOwnGuards);
  // A laptop's copy of the site file names a backup directory that exists only on the services' host.
  const isHere = hasDecided || (used.length === 0 && !hasOwnGuards && site.backups !== undefined);
  if (isHere && !used.some((host) => host.isHere)) {
    const isOnMember = hosts.some((host) => host.isHere && host.member !== undefined);
    installations.push({ ...(await readThisMachine(search)), isOnMember });
  }
  const guards = guardStatus(site, survey, observation, used);
  return {
    installations,
    others: { ...missing, "disk-guards": guards },
  };
}

/** Reads the files of services that run with the caller's site and state directory, such as under cron or in a container. */
export async function readThisMachine({ site, memory, isQuick, signal }: Search): Promise<Installation> {
  const host = placeOf({ name: HERE });
  const at = { host, runner: localRunner(), signal };
  const files = await readServiceFiles(at, { state: resolve(memory.folder) }, site);
  const inRam = isQuick ? undefined : await findStorageInRam(at, files);
  const services = (await expectsContinuousBackup(site, signal)) ? { "continuous-backup": working() } : {};
  return { host, isOnMember: false, services, files, inRam };
}

/** Logs in as to a member: with the same user, ssh options and sudo. */
async function reachHost({ site, signal }: Search, ssh: string): Promise<Reached> {
  const usual = site.members.map(({ host }) => host).find((host) => host.kind === "ssh");
  const spec = { ...usual, ...runnerOfSsh(ssh) };
  const runner = runnerOf(spec);
  const args = ["-c", SURVEY_SCRIPT, "ovnha", "/dev/null"];
  const { exitCode, stdout, stderr } = await runner.run("sh", args, { timeoutMs: READ_MS, signal });
  if (exitCode !== 0) throw new Error(stderr.trim());
  return { ...readHostState(stdout), name: spec.host, isHere: false, runner };
}

/** Returns undefined if the host has no services, or those of another site. */
async function readUnits(search: Search, reached: Reached): Promise<Installation | undefined> {
  const { site, isQuick, signal } = search;
  const { runner, settings, isRoot, member } = reached;
  const services = servicesOn(reached);
  if (Object.values(services).every((status) => status === undefined)) return undefined;
  const host = placeOf(reached);
  const at = { host, runner, signal };
  // A scrape can be slow, and the ages must be current when they are printed.
  const isScraped = !isQuick && services.exporter?.state === "working";
  const exporter = isScraped ? await scrapeExporter(at, settings) : services.exporter;
  const siteFile = (/--site[ =](\S+)/.exec(settings) ?? /OVNHA_SITE=(\S+)/.exec(settings))?.[1] ?? DEFAULT_SITE_FILE;
  const paths = servicePaths(site, siteFile, /XDG_STATE_HOME=(\S+)/.exec(settings)?.[1]);
  const files = isRoot
    ? await readServiceFiles(at, paths, site)
    : new Error(`Only root can read the services' files on ${host}. Use sudo, or log in as root.`);
  if (!(files instanceof Error) && !isSameSite(search, files)) return undefined;
  const broken = await findBrokenServices(at, files, services);
  const inRam = isQuick ? undefined : await findStorageInRam(at, files);
  const offsite = files instanceof Error || files.site.offsite === undefined ? undefined : keyFileStatus(reached);
  const backupAdvice =
    services.backups && `To take one now, run as root on ${host}:\nsystemctl start ovnha-backup.service`;
  return {
    host,
    isOnMember: member !== undefined,
    services: { ...services, ...broken, exporter, offsite },
    files,
    inRam,
    backupAdvice,
  };
}

/** Two site files can spell the addresses differently, so a common cluster ID counts too. */
function isSameSite({ site, observation }: Search, files: ServiceFiles): boolean {
  const addressesOf = ({ members }: Site): unknown[] => members.flatMap(({ addresses }) => Object.values(addresses));
  const running = observation.databases.flatMap(({ members }) => members.map((seen) => serverRowOf(seen)?.cid));
  const theirs = [
    files.site.text,
    ...addressesOf(files.site),
    ...Object.values(files.known).map((each) => each?.clusterId),
  ];
  return [site.text, ...addressesOf(site), ...running].some((ours) => ours !== undefined && theirs.includes(ours));
}
