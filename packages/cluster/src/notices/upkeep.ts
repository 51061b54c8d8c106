/** The results of test writes, backups, drills and the keeper. */
import { describeSetAside } from "../observe/surroundings/set-aside.ts";
import { isBroken } from "./databases.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";

/** A test write that takes longer is slow. */
export const SLOW_WRITE_MS = 1_000;
/** The last backup is compared with those of so many days, if one of them has enough rows. */
const SHRANK_DAYS = 2;
const SHRANK_ROWS_LEAST = 100;
/** Longer than a leader election, during which the continuous backup cannot confirm that it is up to date. */
const BACKUP_LAG_S = 30;
const DRILL_DAYS = 35;
const KEEPER_SILENT_S = { waiting: 300, acting: 3_600 };
/** A keeper that runs repeats its decision within this time, in ms. */
const KEEPER_ROUND_MS = 60_000;

const occurrence = (sentences: readonly string[]): Occurrence | undefined =>
  sentences.length === 0 ? undefined : { text: sentences.join(" ") };

function probesOf({ probes = [], verdict }: NoticeFacts): NonNullable<NoticeFacts["probes"]> {
  return probes.filter((probe) => !verdict.databases.some((one) => one.database === probe.database && isBroken(one)));
}

export const UPKEEP_NOTICES: readonly NoticeDefinition[] = [
  {
    code: "write-failed",
    severity: "critical",
    title: "the test write of --probe was not committed",
    explanation: "The members may report that they are healthy all the same.",
    remedy: "A person must check whether the listener is read-only or has a role, and read the log of the leader.",
    command: ["ovnha", "doctor", "--probe"],
    alerts: { OvnClusterWriteFails: [] },
    check: (facts) =>
      occurrence(probesOf(facts).flatMap((one) => (one.isCommitted ? [] : `${one.database} commits no test write.`))),
  },
  {
    code: "write-slow",
    severity: "warning",
    title: `test writes take more than ${SLOW_WRITE_MS / 1_000} s`,
    explanation: "A majority of the members has slow disks, or the leader is busy.",
    remedy: "A person must check the disks of the members and the load of the leader.",
    command: ["ovnha", "doctor", "--probe"],
    alerts: { OvnClusterWriteSlow: [`ovn_cluster_probe_seconds > ${SLOW_WRITE_MS / 1_000}`] },
    check: (facts) =>
      occurrence(
        probesOf(facts).flatMap(({ database, latencyMs = 0 }) =>
          latencyMs > SLOW_WRITE_MS ? `A write to ${database} takes ${facts.duration(latencyMs)}.` : [],
        ),
      ),
  },
  {
    code: "content-differs",
    severity: "critical",
    title: "members have different rows after the same transaction",
    explanation: "Clients get different answers from different members. `doctor --content` compares them.",
    remedy:
      "A person must decide which member is wrong, and replace it. With --json, the output has the hash of each member.",
    command: ["ovnha", "doctor", "--content", "--json"],
    check: ({ differing = [] }) => occurrence(differing.map((name) => `The members of ${name} have different rows.`)),
  },
  {
    code: "backup-stale",
    severity: "warning",
    title: "a database has no recent backup",
    explanation: "The last good backup is older than `expected.backupAgeHours`, or there is none.",
    remedy: "Take a backup, and check the job that should take them.",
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
  {
    code: "backup-shrank",
    severity: "warning",
    title: "the last backup has less than half of the earlier rows",
    explanation: `It is compared with the backups of ${SHRANK_DAYS} days, ignoring learned caches such as MAC_Binding. The cluster may have lost its content.`,
    remedy:
      "A person must decide whether the rows were deleted on purpose. If not, copy the older backups before a rotation removes them.",
    command: ["ovnha", "backup", "list"],
    alerts: { OvnBackupShrank: [`[${SHRANK_DAYS}d]) / 2`, `>= ${SHRANK_ROWS_LEAST}`] },
    check: ({ backups = [], observation: { endedMs } }) =>
      occurrence(
        backups.flatMap(({ database, last, earlier = [] }) => {
          const recent = earlier.filter(({ atMs }) => endedMs - atMs <= SHRANK_DAYS * 86_400_000);
          const most = recent.reduce((greatest, each) => Math.max(greatest, each.durableRows ?? each.rows), 0);
          const rows = last?.durableRows ?? last?.rows;
          if (rows === undefined || most < SHRANK_ROWS_LEAST || rows >= most / 2) return [];
          return `The last backup of ${database} has ${rows} rows, and an earlier one has ${most}.`;
        }),
      ),
  },
  {
    code: "backup-lagging",
    severity: "warning",
    title: `the continuous backup is more than ${BACKUP_LAG_S} s behind, or has no file`,
    explanation: "Its process has stopped, cannot reach the cluster, or cannot write. Later changes are not backed up.",
    remedy:
      "Read the log of the unit ovnha-continuous-backup or the container continuous-backup, and take an ordinary backup meanwhile. If you stopped it on purpose, create the file continuous/stopped in the backup directory.",
    command: ["ovnha", "backup", "take"],
    alerts: { OvnBackupLagging: [`ovn_backup_continuous_lag_seconds > ${BACKUP_LAG_S}`] },
    check: ({ backups = [], backupFolder, verdict, duration }) =>
      occurrence(
        backups.flatMap(({ database, continuous }) => {
          const isDown = verdict.databases.some((one) => one.database === database && isBroken(one));
          if (continuous === undefined || isDown) return [];
          const { lagMs } = continuous;
          if (lagMs === undefined) return `The continuous backup in ${backupFolder} has no file of ${database}.`;
          return lagMs > BACKUP_LAG_S * 1_000
            ? `The continuous backup of ${database} is ${duration(lagMs)} behind.`
            : [];
        }),
      ),
  },
  {
    code: "drill-failed",
    severity: "warning",
    title: "the last drill failed, or was slower than usual",
    explanation: "A real fail-over may go the same way.",
    remedy: "A person must find the cause in the output of that drill. The next drill that passes ends this.",
    command: ["ovnha", "drill"],
    alerts: { OvnDrillFailed: ['"failed|slower"'] },
    check: ({ drill }) =>
      drill && /failed|slower/.test(drill.outcome) ? { text: `The last drill ended as ${drill.outcome}.` } : undefined,
  },
  {
    code: "drill-overdue",
    severity: "warning",
    title: `the last drill is more than ${DRILL_DAYS} days old`,
    explanation: "A drill that is refused leaves no record.",
    remedy: "A person must decide when to run one, and check the job that should run them.",
    command: ["ovnha", "drill"],
    alerts: { OvnDrillOverdue: [`> ${DRILL_DAYS} * 86400`] },
    check({ drill, observation: { endedMs }, duration }) {
      const ageMs = endedMs - (drill?.atMs ?? endedMs);
      return ageMs > DRILL_DAYS * 86_400_000 ? { text: `The last drill is ${duration(ageMs)} old.` } : undefined;
    },
  },
  {
    code: "keeper-needs-person",
    severity: "critical",
    title: "the keeper cannot repair the cluster",
    explanation: "It has stopped after a failure, or the repair needs a decision.",
    remedy: "A person must decide. The log of the keeper has the reason, and a recovery asks before it acts.",
    command: ["ovnha", "recover"],
    isRecoverable: true,
    alerts: { OvnKeeperNeedsPerson: ['"stopped|needs-person"'] },
    check: (facts) => keeperIn(facts, "stopped", "needs-person"),
  },
  {
    code: "keeper-proposes",
    severity: "warning",
    title: "the keeper proposes a repair",
    explanation: "The site file does not allow it this action.",
    remedy: "A person must decide. The log of the keeper has the proposal, and a recovery asks before it acts.",
    command: ["ovnha", "recover"],
    isRecoverable: true,
    alerts: { OvnKeeperProposes: ['"proposing"'] },
    check: (facts) => keeperIn(facts, "proposing"),
  },
  {
    code: "keeper-set-aside",
    severity: "info",
    title: "the keeper has set aside acknowledged writes",
    explanation:
      "Clients wrote to a cluster that wiped members had bootstrapped. The real cluster lacks those rows until the clients write them again. This is reported for 24 hours.",
    remedy: "To list the rows, copy the file and run `ovnha file show FILE TABLE`.",
    command: ["ovnha", "file", "show", "--help"],
    alerts: { OvnKeeperWritesSetAside: [] },
    check: ({ keeper }) => occurrence((keeper?.setAside ?? []).map((writes) => `${describeSetAside(writes)}.`)),
  },
  {
    code: "keeper-silent",
    severity: "warning",
    title: "the keeper has stopped making decisions",
    explanation: "It has ended or it hangs.",
    remedy: "A person must decide: start it again, or delete keeper.json below ~/.local/state/ovnha to do without it.",
    command: ["ovnha", "keep"],
    alerts: { OvnKeeperSilent: Object.values(KEEPER_SILENT_S).map((limit) => `_timestamp_seconds > ${limit}`) },
    check(facts) {
      const silentMs = keeperSilentMs(facts);
      return silentMs === undefined
        ? undefined
        : { text: `The keeper has been silent for ${facts.duration(silentMs)}.` };
    },
  },
  {
    code: "source-unreadable",
    severity: "info",
    title: "something could not be read, and was not judged",
    explanation: "The backups or the certificates may be on another machine.",
    remedy: "A person must decide whether it should be readable from here. The exporter prints the reason.",
    command: ["ovnha", "metrics"],
    alerts: { OvnExporterSourceFails: [] },
    check({ sources = {} }) {
      const names = Object.keys(sources).filter((name) => sources[name] === false);
      return names.length === 0 ? undefined : { text: `Not judged, because reading failed: ${names.join(", ")}.` };
    },
  },
];

function keeperSilentMs({ keeper, observation }: NoticeFacts): number | undefined {
  const ageMs = observation.endedMs - (keeper?.atMs ?? observation.endedMs);
  return ageMs > 1_000 * KEEPER_SILENT_S[keeper?.state === "acting" ? "acting" : "waiting"] ? ageMs : undefined;
}

/** The last words of a keeper that has ended say nothing about the present. */
function keeperIn(facts: NoticeFacts, ...states: readonly string[]): Occurrence | undefined {
  const { state = "", atMs = 0 } = facts.keeper ?? {};
  const isOvertaken = facts.verdict.health === "ok" && facts.observation.endedMs - atMs > KEEPER_ROUND_MS;
  const isCurrent = states.includes(state) && keeperSilentMs(facts) === undefined && !isOvertaken;
  return isCurrent ? { text: `The last decision of the keeper is ${state}.` } : undefined;
}
