/** Why a change in Northbound does not reach Southbound, although both databases work. */
import { comparable } from "../address.ts";
import { USE_CLIENT_PORT } from "../findings/client-address.ts";
import { lastErrorOf } from "../observe/crashes.ts";
import { serverRowOf, statusOf } from "../observe/types.ts";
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
import {
  hasAdvanced,
  hasNoWorker,
  isBehind,
  isRunning,
  isWorking,
  keepsFailing,
  lasting,
  lastReadings,
  reachedCfg,
  spanMs,
  stalled,
} from "./readings.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";
import type { MemberClients } from "../observe/surroundings/types.ts";

/** A change that has waited this long is late. */
const BEHIND_MINUTES = 1;
/** No computation of a healthy ovn-northd takes this long. */
const SILENT_MINUTES = 5;

/** An instance that has run this long since its last crash has translated what waited. In ms. */
const STEADY_MS = 30_000;

const ELSEWHERE = 'If it runs on other hosts, write "layout: { northd: false }" into the site file.';
const NO_CHANGE = "so changes do not reach Southbound";
const DOCTOR = ["ovnha", "doctor"];

const membersOf = ({ readings }: NoticeFacts): readonly MemberClients[] => readings?.at(-1)?.members ?? [];
const namesOf = (members: readonly MemberClients[]): string => members.map(({ member }) => member).join(", ");
const statesOf = (members: readonly MemberClients[]): string =>
  members.map(({ member, state }) => `${member}: ${state}`).join(", ");
const readLog = (one: MemberClients): string[] => ["tail", "-n", "50", one.northdLog?.path ?? "ovn-northd.log"];

/** Returns the instances that run, if it is confirmed that none of them works. */
function idleInstances(facts: NoticeFacts): readonly MemberClients[] {
  const run = bothWork(facts) ? lasting(facts.readings ?? [], hasNoWorker) : undefined;
  return run === undefined || hasAdvanced(run.slice(-3)) ? [] : membersOf(facts).filter(isRunning);
}

/** Returns what a rule finds in the log of the first instance that runs and shows it. */
function inRunning(facts: NoticeFacts, rule: typeof dropsIn): Occurrence | undefined {
  const running = bothWork(facts) ? membersOf(facts).filter(isRunning) : [];
  return running.flatMap(({ member, northdLog }) => rule(`ovn-northd on ${member}`, northdLog) ?? [])[0];
}

const isStale = (one: MemberClients): boolean => one.cutOff.length > 0 && refusalIn(one.northdLog)?.reason === "stale";

function waitForLeader(text: string): Occurrence {
  const remedy = "A leader is new, and ovn-northd needs some time to find it. Ask again in half a minute.";
  return { text, severity: "info", remedy, command: DOCTOR };
}

const elsewhere: NoticeDefinition = {
  code: "northd-elsewhere",
  severity: "info",
  title: "ovn-northd runs on no member, but changes arrive",
  explanation: "It probably runs on another host, where it is not watched. A change that waits is still reported.",
  remedy: `A person must decide where it belongs. ${ELSEWHERE}`,
  command: ["ovn-nbctl", "--timeout=30", "--wait=sb", "sync"],
  excludes: ["northd-down"],
  check: (facts) =>
    canCommit(facts) && worksElsewhere(facts)
      ? { text: "ovn-northd runs on no member, but the last change has reached Southbound." }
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
  title: "ovn-northd ends again and again",
  explanation: "Its monitor or its service starts it again each time. This is a warning while an instance can work.",
  remedy: "Another start does not help. A person must find the cause in its log; often it is one row of Northbound.",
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
  explanation: "Changes do not reach Southbound, so new ports get no network.",
  // Only a survey of the files shows whether ovn-northd would meet an accidental Northbound, and erase Southbound from it.
  remedy: `A recovery starts or resumes it once that is safe. ${ELSEWHERE}`,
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
      return error === undefined ? [] : ` On ${member}, its last error is "${error.message}".`;
    });
    const text = `ovn-northd works on no member (${statesOf(members)}), ${NO_CHANGE}.${why}`;
    const isAllUp = facts.observation.databases.every((each) => each.members.every((seen) => serverRowOf(seen)));
    // In a pod, only the start script of the servers knows the options of ovn-northd.
    return facts.isInPods === true && isAllUp && members.every(({ state }) => state === "stopped")
      ? { text, remedy: `Restart a member. ${ELSEWHERE}`, command: ["ovnha", "restart", first.member] }
      : { text };
  },
};

const hung: NoticeDefinition = {
  code: "northd-hung",
  severity: "critical",
  title: "ovn-northd does not answer, and no other instance is active",
  explanation: `It is frozen, waits for a disk, or computes without end. While it uses the processor, this is only an info for the first ${SILENT_MINUTES} minutes.`,
  remedy: `A person must decide: find out what holds the process, or restart it. ${RESTART_NORTHD}`,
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
      const remedy = "A large network can take that long. Leave it running, and ask again in a minute.";
      return { text: `ovn-northd on ${busy.member} computes, and does not answer.`, severity: "info", remedy };
    }
    const { member, process: held } = first.one;
    const text = `ovn-northd hangs on ${namesOf(silent)}, and no other instance is active, ${NO_CHANGE}.`;
    if (held?.state !== "T") return { text, command: readLog(first.one) };
    const others = silent.length > 1 ? " Then do the same for the others, which have other process ids." : "";
    const remedy = `A signal has stopped the process. Let it continue, on ${member}.${others}`;
    return { text, remedy, command: ["kill", "-CONT", `${held.pid}`] };
  },
};

const stale: NoticeDefinition = {
  code: "northd-stale",
  severity: "critical",
  title: "ovn-northd refuses a database that was rebuilt",
  explanation:
    "It remembers a higher log index than the new cluster has, and takes every server for outdated. This is a warning if only a standby does so.",
  remedy: "A recovery resets it (sb-cluster-state-reset, nb-cluster-state-reset). Each ovn-controller needs that too.",
  command: ["ovnha", "recover"],
  isRecoverable: true,
  explains: ["clients-see-stale-data"],
  check(facts) {
    const members = membersOf(facts);
    const refusing = members.filter(isStale);
    const [first] = refusing;
    if (first === undefined || !bothWork(facts)) return undefined;
    const what = `ovn-northd on ${namesOf(refusing)} refuses ${first.cutOff.join(" and ")} as stale`;
    if (first.cutOff.includes("Northbound") && facts.readings?.at(-1)?.north?.hadNorthd !== true)
      return {
        text: `${what}. It has never worked on this Northbound, which may be empty by accident.`,
        remedy:
          "Do not reset or restart ovn-northd: it would erase Southbound. A person must decide which backup of Northbound to restore.",
        command: ["ovnha", "backup", "list"],
      };
    if (idleInstances(facts).length > 0) return { text: `${what}. No ovn-northd works, ${NO_CHANGE}.` };
    if (!members.some(isWorking) || first.folder === undefined) return undefined;
    const reset = `${first.cutOff[0] === "Northbound" ? "nb" : "sb"}-cluster-state-reset`;
    return {
      text: `${what}, so it cannot take over from the active instance.`,
      severity: "warning",
      remedy: `Reset it, on ${first.member}.`,
      command: ["env", `OVN_RUNDIR=${first.folder}`, "ovn-appctl", "-t", "ovn-northd", reset],
    };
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
      remedy: `Correct --ovnnb-db and --ovnsb-db. ${USE_CLIENT_PORT} ${RESTART_NORTHD}`,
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
    "It has a wrong address or only that of a follower, its TLS fails, or it needs a newer schema. An instance without Northbound can keep the lock from the others.",
  remedy: `A person must decide how to correct its configuration. ${RESTART_NORTHD}`,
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
    const parts = idle.flatMap((one) => one.cutOff.map((database) => `${one.member} not to ${database}`));
    const text = [
      `No ovn-northd that can take the lock is connected to both databases (${parts.join(", ")}), ${NO_CHANGE}.`,
      ...(holder === undefined ? [] : [`The one on ${holder.member} has the lock.`]),
      ...(refusal === undefined ? [] : [`On ${first.member} it logs ${quoteOf(refusal.line)}.`]),
    ].join(" ");
    const reason = refusal === undefined || refusal.reason === "stale" ? "address" : refusal.reason;
    const maySearch = hasNewLeader(facts) && !hasTriedAll(first.northdLog, leaderAgeMs(facts));
    if (maySearch && ["follower", "probe", "address"].includes(reason)) return waitForLeader(text);
    const cure = `${remedyFor(reason, refusal?.line)} A person must decide that, on ${first.member}.`;
    const remedy = reason === "probe" ? cure : `${cure} ${RESTART_NORTHD}`;
    const isExplained = refusal !== undefined && !idle.some(isStale);
    return { text, remedy, command: readLog(first), excludes: isExplained ? ["northd-stale"] : undefined };
  },
};

const standby: NoticeDefinition = {
  code: "northd-standby",
  severity: "warning",
  title: "every ovn-northd waits for the lock",
  explanation:
    "Another client has the lock ovn_northd of Southbound: an instance on another host, or a dead one whose connection is still open. This is critical if a change waits.",
  remedy: `A person must find that client among those of the Southbound leader. Pause it if it is an ovn-northd (ovn-appctl -t ovn-northd pause), and otherwise end it. ${ELSEWHERE}`,
  command: ["ss", "--processes", "--tcp", "--unix"],
  alerts: { OvnNorthdNotActive: [] },
  check(facts) {
    const idle = idleInstances(facts);
    if (idle.length === 0 || idle.some(({ state }) => state !== "standby")) return undefined;
    const text = `No ovn-northd of the members has the lock (${statesOf(membersOf(facts))}).`;
    const isStalled = stalled(facts.readings ?? []) !== undefined;
    // The instance of a member that was not asked has the lock, and does its work.
    if (!isStalled && hasUnaskedMembers(facts)) return undefined;
    if (hasNewLeader(facts)) return waitForLeader(text);
    if (!isStalled) return { text };
    return { text: `${text} A change waits, and does not reach Southbound.`, severity: "critical" };
  },
};

const commitFails: NoticeDefinition = {
  code: "northd-commit-fails",
  severity: "critical",
  title: "every transaction of ovn-northd fails",
  explanation:
    "It writes all changes in one transaction, so one row that a database refuses stops all of them. This is a warning if only the log shows it.",
  remedy:
    "A person must decide which of the rows that the error names to rename or delete in Northbound. ovn-northd then continues automatically.",
  command: DOCTOR,
  inLog: repeatedCommitErrorIn,
  check(facts) {
    const { readings = [] } = facts;
    const [last, worker] = [lastReadings(readings), membersOf(facts).find(isWorking)];
    if (last === undefined || worker === undefined || !bothWork(facts) || !keepsFailing(last)) return undefined;
    const found = commitErrorIn(`ovn-northd on ${worker.member}`, worker.northdLog);
    const severity = stalled(readings) === undefined ? "warning" : "critical";
    return found && { ...found, severity, command: readLog(worker) };
  },
};

const behind: NoticeDefinition = {
  code: "northd-behind",
  severity: "warning",
  title: "a change has not reached Southbound",
  explanation: `A client has raised nb_cfg, and ovn-northd does not follow. This is only an info until the change is known to have waited ${BEHIND_MINUTES} minute.`,
  remedy:
    "ovn-northd is overloaded, disconnected or stopped. A person must read its status and its log, where it runs.",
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
    const text = `A change has waited at least ${facts.duration(waitedMs)} for ovn-northd: nb_cfg is ${nbCfg}, and Southbound has ${reachedCfg(last)}.`;
    if (waitedMs >= BEHIND_MINUTES * 60_000) return { text };
    const remedy = "That is normal in a large network. Ask again in a minute, or watch it for that long.";
    return { text, severity: "info", remedy, command: [...DOCTOR, "--samples", `${BEHIND_MINUTES * 60 + 5}`] };
  },
};

const reconnects: NoticeDefinition = {
  code: "northd-reconnects",
  severity: "warning",
  title: "ovn-northd loses its connections to inactivity probes",
  explanation: "Each time, it loses the lock and computes everything again, so changes arrive late.",
  remedy: `${CURES.probe} A person must decide on the time; a minute suits most networks.`,
  command: ["ovn-nbctl", "set", "NB_Global", ".", "options:northd_probe_interval=60000"],
  inLog: dropsIn,
  check: (facts) => inRunning(facts, dropsIn),
};

const losesLock: NoticeDefinition = {
  code: "northd-loses-lock",
  severity: "warning",
  title: "ovn-northd loses its lock again and again",
  explanation:
    "Another client steals the lock ovn_northd of Southbound. Each time, ovn-northd computes everything again, so changes arrive late.",
  remedy:
    "A person must find that client among those of the Southbound leader. Usually it is a health check that finds no active instance.",
  command: ["ss", "--processes", "--tcp", "--unix"],
  inLog: theftsIn,
  check: (facts) => inRunning(facts, theftsIn),
};

/** Causes are before their consequences. Only the first of the worst ones is reported. */
export const NORTHD_NOTICES: readonly NoticeDefinition[] = [
  crashes,
  down,
  elsewhere,
  stale,
  hung,
  cutOff,
  standby,
  commitFails,
  reconnects,
  losesLock,
  behind,
];
