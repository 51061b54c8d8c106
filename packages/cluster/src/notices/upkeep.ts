/** The results of test writes, backups, drills and the keeper. */
import { localTlsError } from "../findings/local-tls.ts";
import { advised, ovnha } from "../advice/advice.ts";
import { describeSetAside } from "../observe/surroundings/set-aside.ts";
import { isBroken } from "./databases.ts";
import { backupBlocked, backupFailed } from "./failed-backup.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";

/** A test write that takes longer is slow. */
export const SLOW_WRITE_MS = 1_000;
/** The last backup is compared with those of so many days, if one of them has enough rows. */
const SHRANK_DAYS = 2;
const SHRANK_ROWS_LEAST = 100;
/** Longer than a leader election, during which the continuous backup cannot confirm that it is up to date. */
export const BACKUP_LAG_S = 30;
/** Allows for the upload of a large snapshot, and for an idle database, whose copy is refreshed only once a minute. */
const OFFSITE_LAG_S = 300;
const DRILL_DAYS = 35;
const KEEPER_SILENT_S = { waiting: 300, acting: 3_600 };
/** A keeper that runs repeats its decision within this time, in ms. */
const KEEPER_ROUND_MS = 60_000;
const ERROR_CHARACTERS_MAX = 300;

const briefError = (message: string): string => message.replaceAll(/\s+/g, " ").trim().slice(0, ERROR_CHARACTERS_MAX);

const occurrence = (sentences: readonly string[]): Occurrence | undefined =>
  sentences.length === 0 ? undefined : { text: sentences.join(" ") };

function probesOf({ probes = [], verdict }: NoticeFacts): NonNullable<NoticeFacts["probes"]> {
  return probes.filter((probe) => !verdict.databases.some((one) => one.database === probe.database && isBroken(one)));
}

export const UPKEEP_NOTICES: readonly NoticeDefinition[] = [
  {
    code: "write-failed",
    severity: "critical",
    title: "the --probe test write was not committed",
    explanation: "A database can fail to commit writes even though its members report that they are healthy.",
    remedy: "Check whether the listener is read-only or has an RBAC role, and check the leader's log.",
    command: ["ovnha", "doctor", "--probe"],
    alerts: { OvnClusterWriteFails: [] },
    check: (facts) =>
      occurrence(
        probesOf(facts).flatMap((one) => (one.isCommitted ? [] : `${one.database} did not commit the test write.`)),
      ),
  },
  {
    code: "write-slow",
    severity: "warning",
    title: `test writes take more than ${SLOW_WRITE_MS / 1_000} s`,
    explanation: "A majority of the members may have slow disks, the leader may be busy, or the network may be slow.",
    remedy:
      "Check disk latency on the members, the load on the leader, and the network latency from this machine and between the members.",
    command: ["ovnha", "doctor", "--probe"],
    alerts: { OvnClusterWriteSlow: [`ovn_cluster_probe_seconds > ${SLOW_WRITE_MS / 1_000}`] },
    check: (facts) =>
      occurrence(
        probesOf(facts).flatMap(({ database, latencyMs = 0 }) =>
          latencyMs > SLOW_WRITE_MS ? `A test write to ${database} took ${facts.duration(latencyMs)}.` : [],
        ),
      ),
  },
  {
    code: "content-differs",
    severity: "critical",
    title: "members have different rows after the same transaction",
    explanation:
      "Clients get different data depending on the member that they connect to. `ovnha doctor --content` compares the members' rows.",
    ...advised([
      "Compare the members' content hashes in the --json output to find the member with the wrong data.",
      { text: "Then replace it with {command}.", command: ovnha("replace", "MEMBER") },
    ]),
    command: ["ovnha", "doctor", "--content", "--json"],
    check: ({ differing = [] }) => occurrence(differing.map((name) => `The members of ${name} have different rows.`)),
  },
  // It comes first, because it causes the next one.
  backupBlocked,
  {
    code: "backup-stale",
    severity: "warning",
    title: "a database has no recent backup",
    explanation:
      "The last good backup is older than the site file allows (`expected.backupAgeHours`), or there is none.",
    ...advised([
      { text: "Run {command}, which needs a quorum.", command: ovnha("backup take") },
      "If backups are scheduled, also check that job.",
    ]),
    command: ["ovnha", "backup", "take"],
    alerts: { OvnBackupStale: ["> ovn_backup_age_limit_seconds"] },
    check: ({ backups = [], backupFolder, observation, duration }) =>
      occurrence(
        backups.flatMap(({ database, ageMaxMs, last }) => {
          if (last === undefined) return `${database} has no good backup in ${backupFolder}.`;
          const ageMs = observation.endedMs - last.atMs;
          return ageMs > ageMaxMs ? `The last good backup of ${database} is ${duration(ageMs)} old.` : [];
        }),
      ),
  },
  backupFailed,
  {
    code: "backup-shrank",
    severity: "warning",
    title: "the last backup has fewer than half as many rows as an earlier one",
    explanation: `The cluster may have lost data. The comparison covers the backups of the last ${SHRANK_DAYS} days, and ignores learned caches such as MAC_Binding.`,
    remedy:
      "If the rows were deleted on purpose, no action is needed. Otherwise copy the older backups to a safe place before rotation deletes them. Once the rows are back, take a new backup.",
    command: ["ovnha", "backup", "list"],
    alerts: { OvnBackupShrank: [`[${SHRANK_DAYS}d]) / 2`, `>= ${SHRANK_ROWS_LEAST}`] },
    check: ({ backups = [], observation: { endedMs } }) =>
      occurrence(
        backups.flatMap(({ database, last, earlier }) => {
          const recent = earlier.filter(({ atMs }) => endedMs - atMs <= SHRANK_DAYS * 86_400_000);
          const most = recent.reduce((greatest, each) => Math.max(greatest, each.durableRows), 0);
          const rows = last?.durableRows;
          if (rows === undefined || most < SHRANK_ROWS_LEAST || rows >= most / 2) return [];
          return `The last backup of ${database} has ${rows} ${rows === 1 ? "row" : "rows"}, but an earlier one has ${most}.`;
        }),
      ),
  },
  {
    code: "backup-lagging",
    severity: "warning",
    title: `the continuous backup is more than ${BACKUP_LAG_S} s behind, or has no file`,
    explanation:
      "The continuous backup process has stopped, cannot reach the cluster, or cannot write. Recent changes are not backed up.",
    remedy:
      "Check the log of the ovnha-continuous-backup unit or the continuous-backup container, and take a regular backup in the meantime. If you stopped the continuous backup on purpose, create the file continuous/stopped in the backup directory.",
    command: ["ovnha", "backup", "take"],
    alerts: { OvnBackupLagging: [`ovn_backup_continuous_lag_seconds > ${BACKUP_LAG_S}`] },
    check: ({ backups = [], backupFolder, verdict, duration }) =>
      occurrence(
        backups.flatMap(({ database, continuous }) => {
          const isDown = verdict.databases.some((one) => one.database === database && isBroken(one));
          if (continuous === undefined || isDown) return [];
          const { lagMs } = continuous;
          if (lagMs === undefined) return `The continuous backup in ${backupFolder} has no file for ${database}.`;
          return lagMs > BACKUP_LAG_S * 1_000
            ? `The continuous backup of ${database} is ${duration(lagMs)} behind.`
            : [];
        }),
      ),
  },
  {
    code: "offsite-lagging",
    severity: "warning",
    title: `the off-site copy is more than ${OFFSITE_LAG_S / 60} minutes behind, or an upload has failed`,
    explanation: "Recent backups exist only in the backup directory, and would be lost with its disk.",
    remedy:
      "Check the bucket, and the AWS_* variables of the backup services. The continuous backup retries by itself, but needs a restart if you change a variable. Periodic backups are uploaded when you take the next one.",
    command: ["ovnha", "backup", "take"],
    alerts: { OvnOffsiteBackupLagging: [`ovn_backup_offsite_lag_seconds > ${OFFSITE_LAG_S}`] },
    check({ backups = [], duration }) {
      const late = backups
        .flatMap(({ database, offsite = [] }) => offsite.map((upload) => ({ ...upload, database })))
        .filter(isUploadLate);
      const lags = late.map(
        ({ kind, database, lagMs }) => `The upload of the ${kind} ${database} backup is ${duration(lagMs)} behind.`,
      );
      const errors = late.flatMap(({ error }) => (error === undefined ? [] : `Last error: ${error}.`));
      const found = occurrence([...lags, ...new Set(errors)]);
      if (found === undefined || late.some(({ kind }) => kind === "periodic")) return found;
      return {
        ...found,
        remedy:
          "Check the bucket, and the AWS_* variables of the continuous backup. It retries by itself, but needs a restart if you change a variable.",
        command: ["ovnha", "doctor"],
      };
    },
  },
  {
    code: "drill-failed",
    severity: "warning",
    title: "the last failover drill failed, or was slower than usual",
    explanation: "`ovnha drill` tests a failover. A real failover may have the same problem.",
    remedy:
      "Find the cause in the output of the last drill, fix it, and run the drill again. A successful drill clears this warning.",
    command: ["ovnha", "drill"],
    alerts: { OvnDrillFailed: ['"failed|slower"'] },
    check: ({ drill }) =>
      drill && /failed|slower/.test(drill.outcome)
        ? { text: `The last failover drill ${drill.outcome === "slower" ? "was slower than usual" : drill.outcome}.` }
        : undefined,
  },
  {
    code: "drill-overdue",
    severity: "warning",
    title: `the last failover drill was more than ${DRILL_DAYS} days ago`,
    explanation: "`ovnha drill` has not tested a failover recently. A drill that refuses to start is not recorded.",
    remedy: "Run a drill when a brief write pause is acceptable, and check the scheduled drill job.",
    command: ["ovnha", "drill"],
    alerts: { OvnDrillOverdue: [`> ${DRILL_DAYS} * 86400`] },
    check({ drill, observation: { endedMs }, duration }) {
      const ageMs = endedMs - (drill?.atMs ?? endedMs);
      return ageMs > DRILL_DAYS * 86_400_000
        ? { text: `The last failover drill was ${duration(ageMs)} ago.` }
        : undefined;
    },
  },
  {
    code: "keeper-needs-person",
    severity: "critical",
    title: "the keeper cannot repair the cluster",
    explanation:
      "The keeper (ovnha keep, the automatic repair service) has stopped making repairs after a failure, or the repair needs manual action.",
    ...advised([
      "Check the keeper's log for the reason.",
      { text: "Then run {command}, which shows a repair plan and asks for confirmation.", command: ovnha("recover") },
    ]),
    command: ["ovnha", "recover"],
    isRecoverable: true,
    alerts: { OvnKeeperNeedsPerson: ['"stopped|needs-person"'] },
    check: (facts) => keeperIn(facts, "stopped", "needs-person"),
  },
  {
    code: "keeper-proposes",
    severity: "warning",
    title: "the keeper proposes a repair",
    explanation:
      "The keeper (ovnha keep, the automatic repair service) has found a repair that is not among its allowed actions (`keeper.may` in the site file).",
    ...advised([
      "Review the proposed repair in the keeper's log.",
      { text: "To repair the cluster, run {command}, which asks for confirmation first.", command: ovnha("recover") },
    ]),
    command: ["ovnha", "recover"],
    isRecoverable: true,
    alerts: { OvnKeeperProposes: ['"proposing"'] },
    check: (facts) => keeperIn(facts, "proposing"),
  },
  {
    code: "keeper-set-aside",
    severity: "info",
    title: "the keeper discarded a cluster that had acknowledged writes",
    explanation:
      "Clients wrote to a new cluster that wiped members had bootstrapped. The keeper (ovnha keep) discarded that cluster and kept its database file. The original cluster lacks those rows until you resynchronize Neutron or the network controller. This is reported for 24 hours.",
    ...advised({
      text: "To list the missing rows, copy the saved database file and run {command}.",
      command: ovnha("file show", "FILE", "TABLE"),
    }),
    command: ["ovnha", "file", "show", "--help"],
    alerts: { OvnKeeperWritesSetAside: [] },
    check: ({ keeper }) => occurrence((keeper?.setAside ?? []).map((writes) => `${describeSetAside(writes)}.`)),
  },
  {
    code: "keeper-silent",
    severity: "warning",
    title: "the keeper has stopped checking the cluster",
    explanation: "The keeper (ovnha keep) has exited or is hung, so it is not making automatic repairs.",
    remedy:
      "Check the keeper's log, and restart its service (ovnha-keep under systemd). If you no longer use it, delete keeper.json under ~/.local/state/ovnha instead.",
    command: ["ovnha", "protect", "--check"],
    alerts: { OvnKeeperSilent: Object.values(KEEPER_SILENT_S).map((limit) => `_timestamp_seconds > ${limit}`) },
    check(facts) {
      const silentMs = keeperSilentMs(facts);
      return silentMs === undefined
        ? undefined
        : { text: `The keeper (ovnha keep) has shown no activity for ${facts.duration(silentMs)}.` };
    },
  },
  {
    code: "source-unreadable",
    severity: "info",
    title: "some checks were skipped because their data could not be read",
    explanation: "ovnha could not read data such as backups or certificates, which may be on another machine.",
    remedy:
      "If the data should be readable from this machine, fix the cause of the error. Otherwise run the checks on the machine that has the data.",
    command: ["ovnha", "doctor"],
    alerts: { OvnExporterSourceFails: [] },
    check({ sources = {}, sourceErrors = {}, backupDisk, observation, isForDoctor }) {
      // Another finding or notice already names the path that this machine cannot read.
      const isReported = (name: string): boolean =>
        (name === "certificates" && observation.databases.some(({ members }) => members.some(localTlsError))) ||
        (name === "backups" && backupDisk?.pathFault !== undefined);
      const parts = Object.keys(sources)
        .filter((name) => sources[name] === false && !isReported(name))
        .map((name) => `${name} (${briefError(sourceErrors[name] ?? "no response in time")})`);
      if (parts.length === 0) return undefined;
      const text = `The following could not be read, so ovnha skipped the related checks: ${parts.join(", ")}.`;
      return { text, ...(isForDoctor && { command: [] }) };
    },
  },
];

/** Returns whether an upload has failed, or is further behind than a working one can be. */
export function isUploadLate({
  lagMs,
  error,
}: {
  readonly lagMs: number;
  readonly error?: string | undefined;
}): boolean {
  return lagMs > (error === undefined ? OFFSITE_LAG_S * 1_000 : 0);
}

/** Returns whether a working keeper would have replaced a decision of this age. */
export function isKeeperSilent(state: string | undefined, ageMs: number): boolean {
  return ageMs > 1_000 * KEEPER_SILENT_S[state === "acting" ? "acting" : "waiting"];
}

function keeperSilentMs({ keeper, observation }: NoticeFacts): number | undefined {
  const ageMs = observation.endedMs - (keeper?.atMs ?? observation.endedMs);
  return isKeeperSilent(keeper?.state, ageMs) ? ageMs : undefined;
}

/** The last words of a keeper that has ended say nothing about the present. */
function keeperIn(facts: NoticeFacts, ...states: readonly string[]): Occurrence | undefined {
  const { state = "", atMs = 0, text, hasExited } = facts.keeper ?? {};
  const isFinal = hasExited === true || facts.observation.endedMs - atMs > KEEPER_ROUND_MS;
  const isOvertaken = facts.verdict.health === "ok" && isFinal;
  const isCurrent = states.includes(state) && keeperSilentMs(facts) === undefined && !isOvertaken;
  // While a database has a fault, the findings describe it, and the summary has the keeper's reason.
  const isOnlySign = text !== undefined && facts.verdict.databases.every((one) => !isBroken(one));
  const reason = isOnlySign ? ` Its reason: ${text.replaceAll("\n", " ").replace(/\.$/, "")}.` : "";
  return isCurrent
    ? {
        text: `The keeper (ovnha keep) ${state === "proposing" ? "is not allowed to make the repair that it proposes" : "cannot continue without manual action"} (state: ${state}).${reason}`,
      }
    : undefined;
}
