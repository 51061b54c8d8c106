/** Decides whether a plan may leave data behind without asking. It looks at the copies, whichever cluster was chosen. */
import { hasLeader } from "./clusters.ts";
import type { Copies, Copy } from "./copies.ts";
import { lastIndexOf } from "./server.ts";

const DAY_MS = 86_400_000;
/** A start script creates both databases within this time, in ms. */
const START_MS = 120_000;
/** A wipe bootstrap with at most this part of the kept rows is small. */
export const SMALL_PART: number = 1 / 3;

/**
 * Returns the copies that the plan may not leave behind.
 *
 * The choice of the site's data rests on times and records, and can be wrong. This check makes such a mistake cost a question instead
 * of the site. For example, an operator reinstalls OVN on purpose, and clients use the new cluster for two days. The choice takes it
 * for the result of a disk wipe. But it has collected writes for too long, so a plan to restore the old backup is refused.
 */
export function unpermittedCopies(copies: Copies): Copy[] {
  return copies.leftBehind.filter(
    (copy) =>
      !(
        copy.isLossAccepted ||
        copy.clientRows === 0 ||
        REASONS.some((holds) => !copy.isDisputed && holds(copies, copy))
      ),
  );
}

/** An unknown time is NaN in these, so that it permits nothing. */
const REASONS = [isContinued, wasPassedOver, isSmallWipe];

/**
 * The source is at least as new, and it is on the copy's line or has all its rows. The line proves nothing if half of Northbound's
 * rows are gone, as when an operator has rebuilt the cluster from an old disk.
 */
function isContinued({ source, sourceHasLeader, northbound }: Copies, copy: Copy): boolean {
  const isOlder = (copy.lastWriteMs ?? Number.NaN) <= (source.lastWriteMs ?? Number.NaN);
  const hasShrunk = northbound === undefined && 2 * (source.size ?? Number.NaN) < (copy.size ?? 0);
  if (copy.isOnSourceLine && isOlder && !hasShrunk && !hasComeBack(source, copy)) return true;
  return copy.ownRows === 0 && !hasLeader(copy.servers) && (isOlder || sourceHasLeader);
}

/**
 * No member uses the copy, and the site has knowingly gone on without it. For example, an operator has accepted a new installation
 * after the old one's last backup. Southbound needs no approval, because ovn-northd and the chassis have refilled it since.
 */
function wasPassedOver({ source, northbound }: Copies, copy: Copy): boolean {
  const { servers, lastWriteMs = Number.NaN } = copy;
  // A verified backup was compared only with earlier backups, and not with a prepared file. A continuous file counts as verified
  // even if it is empty.
  const isCompared = copy.isPrepared !== true && source.size !== 0 && !hasComeBack(source, copy);
  const times = [
    source.decidedMs,
    isCompared ? source.confirmedMs : undefined,
    northbound === undefined ? undefined : source.lastWriteMs,
  ];
  return servers.length === 0 && times.some((ms = Number.NaN) => lastWriteMs <= ms);
}

/**
 * The source already existed when the copy's last backup was taken, so it is not made from that data, however recent its own writes
 * are. For example, the members return to disk snapshots from before a manual restore.
 */
function hasComeBack({ firstMs = Number.NaN }: Copies["source"], { servers, lastWriteMs = Number.NaN }: Copy): boolean {
  return servers.length === 0 && firstMs < lastWriteMs;
}

/**
 * The copy began empty, and has collected little, or only rows that the source has too, as after a controller's refill. It must
 * have been in use for less than a day, unless the original still has a leader. For example, five stray ports that were written in the
 * hour after a wipe may be discarded, but not the ports of a week.
 *
 * ovn-northd and the chassis refill a new Southbound within seconds. So its size does not count if its original has a leader, or if
 * it comes from the same wipe as a Northbound that is left behind.
 */
function isSmallWipe({ source, sourceHasLeader, northbound }: Copies, copy: Copy): boolean {
  if (copy.isOnSourceLine || copy.beganWithRows || copy.wasDisplaced === true) return false;
  // A cluster whose beginning is not known can have begun at any time since the source's last write.
  const earliestMs = copy.isBeginningKnown ? Number.POSITIVE_INFINITY : (source.lastWriteMs ?? Number.NaN);
  const usedMs = (copy.lastWriteMs ?? Number.NaN) - Math.min(copy.firstWriteMs ?? Number.NaN, earliestMs);
  // A member that has bootstrapped alone has a leader too, and a wrong clock can make it look like the original.
  const prevails = sourceHasLeader && source.members >= copy.servers.length;
  // A wipe bootstrap follows its original. Rows from before the first backup of a lost cluster are those of an earlier installation.
  const isEarlier = source.wasSeenServing === true && (copy.lastWriteMs ?? Number.NaN) < (source.firstMs ?? Number.NaN);
  if (source.members === 0 && copy.ownRows !== 0 && isEarlier) return false;
  const isSmall =
    copy.ownRows === 0 ||
    (copy.size ?? Number.POSITIVE_INFINITY) <= smallSize(source, copy, prevails && copy.servers.length > 0);
  // The two databases of any installation have their first backups together, but those of a wipe follow the source.
  const mayFollow = copy.servers.length > 0 || (copy.firstWriteMs ?? Number.NaN) >= (source.lastWriteMs ?? Number.NaN);
  const isRefilled =
    northbound !== undefined && (prevails || (mayFollow && northbound.some((other) => isFromSameWipe(other, copy))));
  // The last write is before the beginning if a clock was set back, which must not hide days of use.
  const isBrief = Math.abs(usedMs) < DAY_MS;
  return (isSmall || isRefilled) && (isBrief || prevails);
}

/**
 * Returns how many rows a small wipe bootstrap can have. Backups and compacted logs do not show that a cluster began empty, so it may
 * be a manual restore, or an earlier installation. Beside an original without a leader, it may then have only as many rows as its
 * members have log entries, because a cluster that was made from a file gets all its rows with the first one.
 */
function smallSize(source: Copies["source"], { isBeginningKnown, servers }: Copy, prevails: boolean): number {
  const part = (source.size ?? 0) * SMALL_PART;
  return isBeginningKnown || prevails ? part : Math.min(part, Math.max(0, ...servers.map(lastIndexOf)));
}

/**
 * Files of one wipe share a member. Backups show only when they began, so they are compared only with each other. A compacted
 * Southbound may not have begun empty, so its lock file must not be older than Northbound's, beyond the time that a start script takes.
 */
function isFromSameWipe(northbound: Copy, southbound: Copy): boolean {
  const areBackups = northbound.servers.length + southbound.servers.length === 0;
  const shareMember = northbound.servers.some(({ name }) => southbound.servers.some((server) => server.name === name));
  const apartMs = Math.abs((northbound.firstWriteMs ?? Number.NaN) - (southbound.firstWriteMs ?? Number.NaN));
  const earlierMs = (northbound.firstUsedMs ?? Number.NaN) - (southbound.firstUsedMs ?? Number.NaN);
  const wasThereBefore = !southbound.isBeginningKnown && earlierMs > START_MS;
  return !northbound.isOnSourceLine && (areBackups || shareMember) && apartMs < DAY_MS && !wasThereBefore;
}
