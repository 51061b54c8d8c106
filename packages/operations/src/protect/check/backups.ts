/** Evaluates the backups of one installation. Only those that hold the data of the running clusters count. */
import { backupReachOf, bytesToStartFile, type RemoteCatalogue, SiteCatalogue } from "@ovnha/backup/internal";
import { formatDuration } from "@ovnha/client/util/quantities";
import { BACKUP_LAG_S, doubtCode, doubtText } from "@ovnha/cluster/internal";
import { backupAgeMaxMs } from "../../examine/backup-age.ts";
import type { CheckFacts, Installation, RunningCluster, ServiceFiles, Status, Statuses } from "./facts.ts";
import { failing, unknown, working } from "./facts.ts";
import type { ProtectionCheck } from "./types.ts";
import { type UploadFacts, uploadStatus } from "./uploads.ts";

type Entries = RemoteCatalogue["entries"];
type BackedUp = RunningCluster & { readonly entries: Entries };

export type BackupEvidence = { readonly statuses: Statuses; readonly summary: ProtectionCheck["backups"] };

const CHECK_STREAM = "Check the log of the continuous backup.";
const NO_SCHEDULE: Status = {
  state: "not-found",
  text: "There is a recent backup, but nothing was found that takes the next one. Run `ovnha protect`.",
};

/** Returns the status of each kind of backup that is set up, and what the backups can restore. */
export function evaluateBackups(
  installation: Installation,
  clusters: CheckFacts["clusters"],
  doubts: CheckFacts["doubts"] = [],
): BackupEvidence {
  const { host, files, services } = installation;
  if (files instanceof Error) return withoutEvidence(installation, files.message);
  const { catalogue, known, site } = files;
  if (catalogue === undefined)
    return withoutEvidence(installation, `Set "backups" in the site file on ${host}.`, "none");
  if (catalogue instanceof Error) return withoutEvidence(installation, catalogue.message);
  if (clusters instanceof Error) return withoutEvidence(installation, clusters.message);
  // The services may reach a bucket that this machine cannot read. If they cannot either, they verify no backup.
  const hasNoVerified = catalogue.entries.every(({ trust }) => trust !== "verified");
  const loss = doubts.find((each) => doubtCode(each) === "data-missing");
  const doubt = doubts
    .filter((each) => doubtCode(each) !== "data-missing")
    .find(({ answer, isUnread, lacksKeys }) => answer === "no" || !isUnread || (!lacksKeys && hasNoVerified));
  if (doubt !== undefined)
    return withoutEvidence(
      installation,
      `${doubtText(doubt)}. Run \`ovnha doctor\`.`,
      doubt.answer === "no" ? "none" : "unknown",
    );

  const { nowMs } = catalogue;
  const databases = clusters.map(({ database, clusterId }): BackedUp => {
    const ancestors = known[database]?.clusterId === clusterId ? known[database]?.ancestors : [];
    const entries = catalogue.entries.filter((entry) => entry.database === database);
    const own = [...(ancestors ?? []), clusterId];
    return { database, clusterId, entries: new SiteCatalogue(entries, { own }, nowMs).good() };
  });
  const stream = continuousStatus(databases, nowMs, diskShortage(databases, files) ?? CHECK_STREAM);
  const isCurrent = stream.state === "working";
  const hasStream = isCurrent || services["continuous-backup"] !== undefined;
  // The earlier backups can still be restored, but no new one counts as good.
  const periodic =
    loss === undefined
      ? periodicStatus(databases, nowMs, backupAgeMaxMs(site), installation)
      : failing(`${doubtText(loss)}. Run \`ovnha doctor\`.`);
  const hasService = hasStream || services.backups !== undefined || files.decision !== undefined;
  const siteAgeMs = Math.abs(nowMs - (files.siteModifiedMs ?? 0));
  const uploads = { uploads: catalogue.uploads, stream: hasStream ? stream : undefined, siteAgeMs };
  const statuses = {
    backups: periodic.state === "working" && !hasService ? NO_SCHEDULE : periodic,
    "continuous-backup": hasStream ? stream : undefined,
    offsite: site.offsite === undefined ? undefined : offsiteStatus(databases, uploads),
  };
  return { statuses, summary: summarize(installation, databases, nowMs, isCurrent) };
}

/** Returns the times that each database's backups reach. The backups alone decide which of them have the site's data. */
export function storedBackupsOf({ host, files }: Installation): NonNullable<ProtectionCheck["storedBackups"]> {
  if (files instanceof Error || files.catalogue === undefined || files.catalogue instanceof Error) return [];
  const { entries, nowMs } = files.catalogue;
  return [...new Set(entries.map(({ database }) => database))].sort().flatMap((database) => {
    const stored = entries.filter((entry) => entry.database === database);
    const reach = backupReachOf(new SiteCatalogue(stored, {}, nowMs).good());
    if (reach === undefined) return [];
    return {
      host,
      database,
      historyMs: Math.max(0, nowMs - reach.oldestMs),
      ageMs: Math.max(0, nowMs - reach.newestMs),
    };
  });
}

function withoutEvidence(
  { files, services }: Installation,
  reason: string,
  summary: "none" | "unknown" = "unknown",
): BackupEvidence {
  const status = summary === "none" ? failing(reason) : unknown(reason);
  const site = files instanceof Error ? undefined : files.site;
  const unseen: Status | undefined = site === undefined ? { state: "not-found", text: reason } : undefined;
  const statuses = {
    backups: (services.backups ?? site?.backups) === undefined ? unseen : status,
    "continuous-backup": services["continuous-backup"] && status,
    offsite: site?.offsite === undefined ? unseen : status,
  };
  return { statuses, summary };
}

/** Returns the database whose most recent matching backup is the oldest. The age is infinite if it has none. */
function furthestBehind(
  databases: readonly BackedUp[],
  nowMs: number,
  matches: (entry: Entries[number], cluster: RunningCluster) => boolean,
): { readonly database: string; readonly ageMs: number } {
  const ages = databases.map((cluster) => {
    const newestMs = backupReachOf(cluster.entries.filter((entry) => matches(entry, cluster)))?.newestMs ?? -Infinity;
    return { database: cluster.database, ageMs: Math.max(0, nowMs - newestMs) };
  });
  return ages.reduce((worst, each) => (each.ageMs > worst.ageMs ? each : worst));
}

function periodicStatus(
  databases: readonly BackedUp[],
  nowMs: number,
  ageMaxMs: number,
  { services, backupAdvice }: Installation,
): Status {
  const isScheduled = services.backups !== undefined;
  const { database, ageMs } = furthestBehind(databases, nowMs, ({ kind }) => kind !== "continuous");
  const remedy = backupAdvice ?? "Run `ovnha backup take`.";
  if (ageMs === Infinity) return failing(`The running ${database} cluster has no verified periodic backup. ${remedy}`);
  const age = formatDuration(ageMs);
  return ageMs > ageMaxMs
    ? failing(`The last verified backup of ${database} is ${age} old. ${remedy}`)
    : working(`last taken ${age} ago${isScheduled ? "" : "; not scheduled by ovnha"}`);
}

function continuousStatus(databases: readonly BackedUp[], nowMs: number, remedy: string): Status {
  const { database, ageMs } = furthestBehind(
    databases,
    nowMs,
    ({ kind, clusterId }, running) => kind === "continuous" && clusterId === running.clusterId,
  );
  if (ageMs === Infinity) return failing(`The running ${database} cluster is not being recorded. ${remedy}`);
  const lag = formatDuration(ageMs);
  return ageMs > BACKUP_LAG_S * 1_000
    ? failing(`${database} was last recorded ${lag} ago. ${remedy}`)
    : working(`${lag} behind`);
}

/** Returns a sentence if the disk has too little space for the continuous backup, which then pauses. */
function diskShortage(databases: readonly BackedUp[], { site, freeBytes }: ServiceFiles): string | undefined {
  const snapshots = databases.flatMap(({ entries }) => entries.map(({ state }) => state?.snapshotBytes ?? 0));
  const neededBytes = bytesToStartFile(Math.max(0, ...snapshots));
  if (freeBytes === undefined || freeBytes >= neededBytes) return undefined;
  const [free, needed] = [Math.floor(freeBytes / 2 ** 20), Math.ceil(neededBytes / 2 ** 20)];
  return `${site.backups} has only ${free} MiB free, and ${needed} MiB are needed. Free some space on that disk.`;
}

function offsiteStatus(databases: readonly BackedUp[], facts: UploadFacts): Status {
  const empty = databases.find(({ entries }) => entries.length === 0);
  return empty === undefined ? uploadStatus(facts) : failing(`There is no backup of ${empty.database} to upload.`);
}

function summarize(
  { host, isOnMember }: Installation,
  databases: readonly BackedUp[],
  nowMs: number,
  isStreamCurrent: boolean,
): BackupEvidence["summary"] {
  const reaches = databases.flatMap(({ entries }) => backupReachOf(entries) ?? []);
  if (reaches.length < databases.length) return "none";
  const ageOf = (atMs: number): number => Math.max(0, nowMs - atMs);
  const gaplessMs = Math.min(...reaches.map(({ continuousFromMs = nowMs }) => ageOf(continuousFromMs)));
  return {
    host,
    isOnMember,
    lossMs: Math.max(...reaches.map(({ newestMs }) => ageOf(newestMs))),
    historyMs: Math.min(...reaches.map(({ oldestMs }) => ageOf(oldestMs))),
    pointInTimeMs: isStreamCurrent ? gaplessMs : undefined,
  };
}
