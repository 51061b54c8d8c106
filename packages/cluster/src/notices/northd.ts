/** Why a change in Northbound does not reach Southbound, although both databases work. */
import { advised, ovnha, type Sentences } from "../advice/advice.ts";
import { comparable } from "../address.ts";
import { USE_CLIENT_PORT } from "../findings/client-address.ts";
import { lastErrorOf } from "../observe/crashes.ts";
import { serverRowOf, statusOf } from "../observe/types.ts";
import { withBlockingRows } from "./blocking-rows.ts";
import { connectedAddresses, hasTriedAll, quoteOf, refusalIn } from "./client-logs.ts";
import {
  commitErrorIn,
  crashesIn,
  CURES,
  dropsIn,
  fatalEndIn,
  refusalOf,
  remedyFor,
  repeatedCommitErrorIn,
  RESTART_NORTHD,
  theftsIn,
} from "./northd-log.ts";
import { bothWork, canCommit, hasNewLeader, hasUnaskedMembers, leaderAgeMs } from "./databases.ts";
import { southboundErased } from "./erased.ts";
import { idleInstances, isStale, membersOf, namesOf, NO_CHANGE, readLog } from "./northd-instances.ts";
import { NORTHD_RISKS } from "./northd-risks.ts";
import { northdStale } from "./northd-stale.ts";
import {
  hasAdvanced,
  isBehind,
  isRunning,
  isWorking,
  keepsFailing,
  lasting,
  lastReadings,
  lookUpOf,
  reachedCfg,
  spanMs,
  stalled,
  writerOf,
} from "./readings.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";
import type { MemberClients } from "../observe/surroundings/types.ts";

/** A change that has waited this long is late. */
const BEHIND_MINUTES = 1;
/** No computation of a healthy ovn-northd takes this long. */
const SILENT_MINUTES = 5;

/** An instance that has run this long since its last crash has translated what waited. In ms. */
const STEADY_MS = 30_000;

const ELSEWHERE: Sentences = {
  text: 'If ovn-northd is meant to run on other hosts, add "layout: { northd: false }" to the site file.',
  needs: "site-file",
};
const DOCTOR = ["ovnha", "doctor"];

const statesOf = (members: readonly MemberClients[]): string =>
  members.map(({ member, state }) => `${member}: ${state === "silent" ? "not responding" : state}`).join(", ");

/** Says where the stopped instances were looked for, because one with other options only seems to be stopped. */
function whereLooked(members: readonly MemberClients[]): string {
  const folders = members.flatMap(({ state, folder }) => (state === "stopped" && folder) || []);
  const [first, ...others] = new Set(folders);
  if (first === undefined) return "";
  const rest = others.length > 0 ? " and its equivalent on the other members" : "";
  return `ovnha looked for the PID file ${first}/ovn-northd.pid${rest}, and does not see an instance with another --pidfile.`;
}

const RECOVER: Sentences = {
  text: "Run {command}, which starts or resumes ovn-northd when it is safe to do so.",
  command: ovnha("recover"),
};
const FIND_NORTHD = "Find out where ovn-northd is running.";

/** Returns what a rule finds in the log of the first instance that runs and shows it. */
function inRunning(facts: NoticeFacts, rule: typeof dropsIn): Occurrence | undefined {
  const running = bothWork(facts) ? membersOf(facts).filter(isRunning) : [];
  return running.flatMap(({ member, northdLog }) => rule(`ovn-northd on ${member}`, northdLog) ?? [])[0];
}

function waitForLeader(text: string): Occurrence {
  const remedy = "The leader changed recently, and ovn-northd needs time to reconnect. Check again in 30 seconds.";
  return { text, severity: "info", remedy, command: DOCTOR };
}

const elsewhere: NoticeDefinition = {
  code: "northd-elsewhere",
  severity: "info",
  title: "ovn-northd is not running on any member, but changes still reach Southbound",
  explanation:
    "ovn-northd is probably running on a host that ovnha does not monitor. Delayed changes are still reported.",
  ...advised([FIND_NORTHD, ELSEWHERE]),
  command: ["ovn-nbctl", "--timeout=30", "--wait=sb", "sync"],
  excludes: ["northd-down"],
  check: (facts) =>
    canCommit(facts) && worksElsewhere(facts)
      ? {
          text: "ovn-northd is not running on any member, but the last change has reached Southbound.",
          ...advised([FIND_NORTHD, whereLooked(membersOf(facts)), ELSEWHERE]),
        }
      : undefined,
};

/** In a pod, the start script of the servers is known to start it. */
function worksElsewhere({ readings = [], isInPods }: NoticeFacts): boolean {
  const last = readings.at(-1);
  if (last?.north?.hadNorthd !== true || last.members.length === 0 || isInPods === true) return false;
  const { sbCfgMs } = last.north;
  const wasAbsent = last.members.every((one) => one.state === "stopped" && (one.absentSinceMs ?? Infinity) <= sbCfgMs);
  const isFollowing = !isBehind(last) || (last.atMs - sbCfgMs < BEHIND_MINUTES * 60_000 && !stalled(readings));
  return wasAbsent && isFollowing;
}

const crashes: NoticeDefinition = {
  code: "northd-crashes",
  severity: "critical",
  title: "ovn-northd is crashing repeatedly",
  explanation:
    "ovn-northd keeps exiting and being restarted by its monitor process or service manager. The severity drops to warning while an instance can still process changes.",
  remedy:
    "Find the cause in the ovn-northd log. A single Northbound row often triggers the crash. Another restart will not help.",
  command: DOCTOR,
  inLog: (who, log) => {
    const text = crashesIn(who, log)?.text;
    return text === undefined ? undefined : { text };
  },
  check(facts) {
    const loops = (canCommit(facts) ? membersOf(facts) : []).flatMap((one) => {
      const found = crashesIn(`ovn-northd on ${one.member}`, one.northdLog);
      return found === undefined ? [] : { one, ...found };
    });
    const [first] = loops;
    if (first === undefined) return undefined;
    const isSpared = membersOf(facts).some((one) => {
      const own = loops.find((each) => each.one === one)?.loop;
      // An instance that computes, or whose host does not answer, may be the one that works.
      if (own === undefined) return isRunning(one) || one.state === "unknown";
      return isWorking(one) && (one.northdLog?.hostMs ?? 0) - (own.error?.atMs ?? Infinity) > STEADY_MS;
    });
    return { text: first.text, severity: isSpared ? "warning" : "critical", command: readLog(first.one) };
  },
};

const down: NoticeDefinition = {
  code: "northd-down",
  severity: "critical",
  title: "ovn-northd is stopped or paused on every member",
  explanation: "Northbound changes do not reach Southbound, so new ports get no connectivity.",
  // Only a survey of the files shows whether ovn-northd would meet an accidental Northbound, and erase Southbound from it.
  ...advised([RECOVER, ELSEWHERE]),
  command: ["ovnha", "recover"],
  isRecoverable: true,
  alerts: { OvnNorthdDown: [] },
  inLog: fatalEndIn,
  check(facts) {
    const members = membersOf(facts);
    const [first] = members;
    if (first === undefined || facts.readings?.at(-1)?.north?.hadNorthd !== true || !canCommit(facts)) return undefined;
    if (members.some((one) => isRunning(one) || one.state === "unknown") || worksElsewhere(facts)) return undefined;
    const [why = ""] = members.flatMap(({ member, state, northdLog }) => {
      const error = state === "stopped" ? lastErrorOf(northdLog?.text ?? "") : undefined;
      return error === undefined ? [] : ` Its last error on ${member} was "${error.message}".`;
    });
    const text = `ovn-northd is not active on any member (${statesOf(members)}), ${NO_CHANGE}.${why}`;
    const isAllUp = facts.observation.databases.every((each) => each.members.every((seen) => serverRowOf(seen)));
    // In a pod, only the start script of the servers knows the options of ovn-northd.
    return facts.isInPods === true && isAllUp && bothWork(facts) && members.every(({ state }) => state === "stopped")
      ? {
          text,
          ...advised(["Restart one member, so that its pod starts ovn-northd.", ELSEWHERE]),
          command: ["ovnha", "restart", first.member],
        }
      : { text, ...advised([RECOVER, whereLooked(members), ELSEWHERE]) };
  },
};

const hung: NoticeDefinition = {
  code: "northd-hung",
  severity: "critical",
  title: "ovn-northd is not responding, and no other instance is active",
  explanation: `ovn-northd may be frozen, blocked on disk I/O or a DNS query, or stuck in a computation. While it is using CPU, this is reported as info for the first ${SILENT_MINUTES} minutes.`,
  ...advised([
    "Find out what is blocking the ovn-northd process, such as its disk or a DNS server. If you cannot unblock it, restart it.",
    RESTART_NORTHD,
  ]),
  command: DOCTOR,
  alerts: { OvnNorthdNotActive: [`for: ${SILENT_MINUTES}m`] },
  check(facts) {
    const silent = idleInstances(facts).filter(({ state }) => state === "silent");
    const stories = silent.flatMap((one) => {
      const of = (members: readonly MemberClients[]) => members.find(({ member }) => member === one.member);
      const run = lasting(facts.readings ?? [], ({ members }) => of(members)?.state === "silent");
      const processes = (run ?? []).slice(-3).map(({ members }) => of(members)?.process);
      const isStill = processes.every((each) => each && each.state !== "R" && each.ticks === one.process?.ticks);
      return run === undefined ? [] : [{ one, isHung: isStill || spanMs(run) >= SILENT_MINUTES * 60_000 }];
    });
    const [first] = stories;
    if (first === undefined) return undefined;
    const busy = stories.find(({ isHung }) => !isHung)?.one;
    if (busy !== undefined) {
      const remedy = `Changes wait until the computation ends. Leave ovn-northd running, and check again in a minute. If it has not responded after ${SILENT_MINUTES} minutes, it is probably stuck.`;
      return {
        text: `ovn-northd on ${busy.member} is busy computing and is not responding.`,
        severity: "info",
        remedy,
      };
    }
    const { member, process: held } = first.one;
    const text = `ovn-northd is hung on ${namesOf(silent)}, and no other instance is active, ${NO_CHANGE}.`;
    if (held?.state !== "T") return { text, command: readLog(first.one) };
    const others = silent.length > 1 ? " Then resume each other hung instance, using its own process ID." : "";
    const remedy = `The process was suspended by a signal. Resume it with the following command on ${member}.${others}`;
    return { text, remedy, command: ["kill", "-CONT", `${held.pid}`] };
  },
};

/** Finds an instance that uses a Raft port. That port accepts the connection, so the instance reports that it is connected. */
function usesRaftPort(facts: NoticeFacts): Occurrence | undefined {
  const raftAddresses = facts.observation.databases
    .flatMap(({ members }) => members.flatMap((seen) => statusOf(seen)?.address ?? []))
    .map(comparable);
  const idle = idleInstances(facts);
  for (const one of [...idle, ...(bothWork(facts) ? membersOf(facts).filter(isWorking) : [])]) {
    const address = connectedAddresses(one.northdLog).find((each) => raftAddresses.includes(comparable(each)));
    if (address === undefined) continue;
    return {
      text: `ovn-northd on ${one.member} connects to ${address}, which is a Raft port and does not serve clients.`,
      // The active instance may also have a correct address.
      severity: idle.length > 0 || stalled(facts.readings ?? []) ? "critical" : "warning",
      ...advised(["Correct --ovnnb-db and --ovnsb-db.", USE_CLIENT_PORT, RESTART_NORTHD]),
      command: readLog(one),
    };
  }
  return undefined;
}

const cutOff: NoticeDefinition = {
  code: "northd-cut-off",
  severity: "critical",
  title: "no ovn-northd is connected to both databases",
  explanation:
    "ovn-northd has a wrong address, knows only a follower's address, cannot establish TLS, or needs a newer schema. An instance that is disconnected from Northbound can still hold the Southbound lock, which blocks the other instances.",
  ...advised(["Find the connection error in the ovn-northd log, and correct the configuration.", RESTART_NORTHD]),
  command: DOCTOR,
  inLog: refusalOf,
  check(facts) {
    const misdirected = usesRaftPort(facts);
    if (misdirected !== undefined) return misdirected;
    const idle = idleInstances(facts);
    const holder = idle.find(({ state }) => state === "active");
    // A standby that is connected would work if it had the lock, so the others are not the cause.
    const isCause = holder !== undefined || idle.every((one) => one.cutOff.length > 0);
    const first = holder ?? idle.find(({ northdLog }) => refusalIn(northdLog)) ?? idle[0];
    if (first === undefined || !isCause) return undefined;
    const refusal = refusalIn(first.northdLog);
    const parts = idle.flatMap((one) => one.cutOff.map((database) => `${one.member} is disconnected from ${database}`));
    const text = [
      `No ovn-northd that can become active is connected to both databases (${parts.join(", ")}), ${NO_CHANGE}.`,
      ...(holder === undefined ? [] : [`The instance on ${holder.member} holds the Southbound lock.`]),
      ...(refusal === undefined ? [] : [`The log on ${first.member} shows ${quoteOf(refusal.line)}.`]),
    ].join(" ");
    const reason = refusal === undefined || refusal.reason === "stale" ? "address" : refusal.reason;
    const hasBadName = Object.values(first.resolvedNames ?? {}).some(({ length }) => length === 0);
    const maySearch = !hasBadName && hasNewLeader(facts) && !hasTriedAll(first.northdLog, leaderAgeMs(facts));
    if (maySearch && ["follower", "probe", "address"].includes(reason)) return waitForLeader(text);
    const cure = `${remedyFor(reason, refusal?.line, first)} The affected instance is on ${first.member}.`;
    const remedy = reason === "probe" ? cure : [cure, RESTART_NORTHD];
    const isExplained = refusal !== undefined && !idle.some(isStale);
    return { text, ...advised(remedy), command: readLog(first), excludes: isExplained ? ["northd-stale"] : undefined };
  },
};

const standby: NoticeDefinition = {
  code: "northd-standby",
  severity: "warning",
  title: "every ovn-northd is on standby, waiting for the Southbound lock",
  explanation:
    "Another client holds the ovn_northd lock in Southbound. It may be an instance on another host, or a dead instance whose connection is still open. The severity rises to critical if a change is pending.",
  ...advised([
    "Find the lock holder among the clients of the Southbound leader. If it is an ovn-northd, pause it with `ovn-appctl -t ovn-northd pause`. Otherwise terminate that client.",
    ELSEWHERE,
  ]),
  command: ["ss", "--processes", "--tcp", "--unix"],
  alerts: { OvnNorthdNotActive: [] },
  check(facts) {
    const idle = idleInstances(facts);
    if (idle.length === 0 || idle.some(({ state }) => state !== "standby")) return undefined;
    const text = `No ovn-northd on the members holds the Southbound lock that makes it active (${statesOf(membersOf(facts))}).`;
    const isStalled = stalled(facts.readings ?? []) !== undefined;
    // The instance of a member that was not asked has the lock, and does its work.
    if (!isStalled && hasUnaskedMembers(facts)) return undefined;
    if (hasNewLeader(facts)) return waitForLeader(text);
    if (!isStalled) return { text };
    return { text: `${text} A pending change is not reaching Southbound.`, severity: "critical" };
  },
};

const commitFails: NoticeDefinition = {
  code: "northd-commit-fails",
  severity: "critical",
  title: "every ovn-northd transaction is failing",
  explanation:
    "ovn-northd writes all changes in one transaction, so one rejected row blocks them all. The severity drops to warning if the log is the only evidence.",
  remedy:
    "Check Northbound for a row or setting with a value from the error, or for a row that is left over from a deleted switch or router. If you correct it, ovn-northd continues automatically.",
  command: DOCTOR,
  inLog: repeatedCommitErrorIn,
  check(facts) {
    const { readings = [] } = facts;
    const [last, worker] = [lastReadings(readings), writerOf(membersOf(facts))];
    if (worker === undefined || !bothWork(facts)) return undefined;
    const rows = lookUpOf(readings, worker.northdLog);
    // On a large site, each attempt takes longer than the readings, so only the rows show that the error still holds.
    const isFailing =
      (last !== undefined && keepsFailing(last)) || (rows?.isStillReferenced && !hasAdvanced(readings.slice(-2)));
    const found = isFailing ? commitErrorIn(`ovn-northd on ${worker.member}`, worker.northdLog) : undefined;
    if (found === undefined) return undefined;
    const severity = stalled(readings) === undefined ? "warning" : "critical";
    return { severity, command: readLog(worker), ...(rows === undefined ? found : withBlockingRows(found, rows)) };
  },
};

const behind: NoticeDefinition = {
  code: "northd-behind",
  severity: "warning",
  title: "a change has not reached Southbound",
  explanation: `A client incremented nb_cfg in Northbound, and ovn-northd has not caught up. This is reported as info until the change is known to have waited ${BEHIND_MINUTES} minute.`,
  remedy: "ovn-northd may be overloaded, or unable to commit. Check its status and log on the host where it runs.",
  command: ["ovn-appctl", "-t", "ovn-northd", "status"],
  alerts: { OvnNorthdBehind: [`offset ${BEHIND_MINUTES}m`] },
  check(facts) {
    const run = bothWork(facts) ? stalled(facts.readings ?? []) : undefined;
    const last = run?.at(-1);
    if (run === undefined || last?.north === undefined) return undefined;
    const { nbCfg, nbCfgMs, sbCfgMs } = last.north;
    // No row records when a client raised nb_cfg, only when ovn-northd saw that.
    const seenMs = nbCfgMs > sbCfgMs ? nbCfgMs : last.atMs;
    const waitedMs = Math.max(spanMs(run), last.atMs - seenMs);
    const text = `A change has waited at least ${facts.duration(waitedMs)} for ovn-northd: nb_cfg is ${nbCfg} in Northbound, but ${reachedCfg(last)} in Southbound.`;
    if (waitedMs >= BEHIND_MINUTES * 60_000) return { text };
    const remedy =
      "The change may have waited longer than ovnha has watched. Check again in a minute, or watch with the following command.";
    return { text, severity: "info", remedy, command: [...DOCTOR, "--samples", `${BEHIND_MINUTES * 60 + 5}`] };
  },
};

const reconnects: NoticeDefinition = {
  code: "northd-reconnects",
  severity: "warning",
  title: "ovn-northd keeps disconnecting because inactivity probes time out",
  explanation:
    "After each disconnection, ovn-northd loses its Southbound lock and recomputes everything, which delays changes.",
  remedy: `${CURES.probe} One minute suits most networks.`,
  command: ["ovn-nbctl", "set", "NB_Global", ".", "options:northd_probe_interval=60000"],
  inLog: dropsIn,
  check: (facts) => inRunning(facts, dropsIn),
};

const losesLock: NoticeDefinition = {
  code: "northd-loses-lock",
  severity: "warning",
  title: "ovn-northd keeps losing its Southbound lock",
  explanation:
    "Another client is stealing the ovn_northd lock in Southbound. Each time, ovn-northd recomputes everything, which delays changes.",
  remedy:
    "Find out which client of the Southbound leader is stealing the lock, and correct that client. It is usually a health check that finds no active ovn-northd.",
  command: ["ss", "--processes", "--tcp", "--unix"],
  inLog: theftsIn,
  check: (facts) => inRunning(facts, theftsIn),
};

/** Causes are before their consequences. */
export const NORTHD_NOTICES: readonly NoticeDefinition[] = [
  southboundErased,
  crashes,
  down,
  elsewhere,
  northdStale,
  hung,
  cutOff,
  standby,
  commitFails,
  reconnects,
  losesLock,
  behind,
  ...NORTHD_RISKS,
];
