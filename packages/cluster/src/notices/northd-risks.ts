/** Problems of ovn-northd that do not stop it yet: sustained load, high memory usage, and a standby that cannot take over. */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { formatDuration } from "@ovnha/client/util/quantities";
import { advised } from "../advice/advice.ts";
import { busyPeriod, OVERLOAD } from "../findings/busy-time.ts";
import type { ClientLog, MemberClients } from "../observe/surroundings/types.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { linesOf, quoteOf, repeatedTlsError } from "./client-logs.ts";
import { bothWork, hasUnaskedMembers, unverifiedServers } from "./databases.ts";
import { membersOf, namesOf, readLog } from "./northd-instances.ts";
import { remedyFor, RESTART_NORTHD } from "./northd-log.ts";
import { isRunning, isWorking } from "./readings.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";

/** Canonical's hotsos suspects a leak above this size. A very large network can need more, so it is only information. */
const MEMORY_GIB = 5;

function overloadIn(who: string, log: ClientLog, isInComputation = false): Occurrence | undefined {
  const lines = linesOf(log, Number.POSITIVE_INFINITY);
  // A computation is logged only when it ends.
  const endMs = (isInComputation ? lines.at(-1)?.atMs : undefined) ?? log.hostMs;
  const period = busyPeriod(lines, endMs, OVERLOAD.leastShare);
  if (period === undefined || period.durationMs < OVERLOAD.leastMs) return undefined;
  return {
    text: `${who} was busy for about ${Math.round(100 * period.share)}% of ${formatDuration(period.durationMs)}, which delays changes.`,
  };
}

function isComputing({ state, process: held }: MemberClients): boolean {
  return state === "silent" && held?.state === "R";
}

const northdOverloaded: NoticeDefinition = {
  code: "northd-overloaded",
  severity: "warning",
  title: "ovn-northd is continuously busy",
  explanation: `The CPU usage and long poll intervals in its log cover at least ${100 * OVERLOAD.leastShare}% of ${OVERLOAD.leastMs / 60_000} minutes or more. Each change has to wait for the previous computation.`,
  remedy:
    "Check for a client that keeps changing Northbound or Southbound, and check ovn-northd's CPU limit and the load on its host. Do not restart ovn-northd to reduce the load, because the next active instance recomputes everything. On its host, the following command shows how long each stage takes.",
  command: ["ovn-appctl", "-t", "ovn-northd", "stopwatch/show"],
  inLog: overloadIn,
  check(facts) {
    const running = bothWork(facts) ? membersOf(facts).filter(isRunning) : [];
    return running.flatMap(
      (one) => (one.northdLog && overloadIn(`ovn-northd on ${one.member}`, one.northdLog, isComputing(one))) ?? [],
    )[0];
  },
};

const northdCannotTakeOver: NoticeDefinition = {
  code: "northd-cannot-take-over",
  severity: "warning",
  title: "a standby ovn-northd cannot take over from the active instance",
  explanation:
    "The standby keeps failing to establish TLS connections. This is reported as info if ovn-northd is stopped on a member where it has run before.",
  remedy: "Find the cause in the standby's log, and correct it before you stop the active instance.",
  command: ["ovnha", "doctor"],
  check: (facts) =>
    bothWork(facts) && membersOf(facts).some(isWorking)
      ? (standbyWithTlsError(facts) ?? stoppedStandby(facts))
      : undefined,
};

/** A disconnection alone is no fault: a standby that knows only its own member connects only while that member leads. */
function standbyWithTlsError(facts: NoticeFacts): Occurrence | undefined {
  for (const one of membersOf(facts)) {
    const error = one.cutOff.length > 0 ? repeatedTlsError(one.northdLog) : undefined;
    if (error === undefined) continue;
    return {
      text: `ovn-northd on ${one.member} is disconnected from ${one.cutOff.join(" and ")}, so it cannot take over. Its log shows ${quoteOf(error)}.`,
      ...advised([remedyFor("tls", error, one), RESTART_NORTHD]),
      command: readLog(one),
    };
  }
  return undefined;
}

function stoppedStandby(facts: NoticeFacts): Occurrence | undefined {
  // An instance that is started now could read an empty Northbound from an unverified member.
  if (hasUnaskedMembers(facts) || unverifiedServers(facts, DATABASE_OF.nb).length > 0) return undefined;
  const stopped = membersOf(facts).filter(({ state, northdLog }) => state === "stopped" && northdLog?.text);
  const [first] = stopped;
  if (first === undefined) return undefined;
  return {
    text: `ovn-northd is stopped on ${namesOf(stopped)}, so it cannot take over if the active instance fails.`,
    severity: "info",
    ...advised([
      `Unless it was stopped on purpose, find the cause in its log on ${first.member}, and start it.`,
      RESTART_NORTHD,
    ]),
    command: readLog(first),
  };
}

const northdMemoryHigh: NoticeDefinition = {
  code: "northd-memory-high",
  severity: "info",
  title: `ovn-northd is using more than ${MEMORY_GIB} GiB of memory`,
  explanation: "Either the network is very large, or ovn-northd is leaking memory. One measurement cannot show which.",
  remedy:
    "Compare its usage with the memory limit of its host or container. If the usage keeps growing while the network does not, check for an OVN update that fixes a memory leak.",
  command: ["ps", "-C", "ovn-northd", "-o", "pid,rss,etime"],
  check(facts) {
    const parts = (bothWork(facts) ? membersOf(facts) : []).flatMap(({ member, residentBytes = 0 }) =>
      residentBytes > MEMORY_GIB * 2 ** 30
        ? `ovn-northd on ${member} is using ${formatBytes(residentBytes)} of memory.`
        : [],
    );
    return parts.length === 0 ? undefined : { text: parts.join(" ") };
  },
};

/** None of these causes another. */
export const NORTHD_RISKS: readonly NoticeDefinition[] = [northdOverloaded, northdCannotTakeOver, northdMemoryHigh];
