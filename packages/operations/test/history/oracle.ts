/**
 * Decides which writes a command may leave behind without asking. It uses the truth of the model and the limits of the design, and
 * none of ovnha's code. If the recorded facts also fit a history in which the command is right, the command is right.
 */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { PlanRecord } from "../../src/plan/record.ts";
import type { Copy } from "./copies.ts";
import { type Batch, DAY_MS, type Data, type Line, type Moment, rowsOf, WEEK_MS, type World } from "./world.ts";

export type Loss = { readonly copy: Copy; readonly batches: readonly Batch[] };

export interface Choice {
  readonly world: World;
  readonly key: DatabaseKey;
  readonly kept: Copy | undefined;
  /** All copies of the database. */
  readonly copies: readonly Copy[];
  /** For Southbound: the Northbound lines that the site does not continue with. */
  readonly discardedNorthbound: readonly Line[];
}

type Clock = (moment: Moment) => number;
type Comparison = Choice & { readonly kept: Copy; readonly left: Copy; readonly clock: Clock };

/** Each of these is a reason to leave a copy behind. */
const RULES = [
  isOlderOnSameLine,
  isSmallWipeBootstrap,
  isFromEarlierPeriod,
  wasOverruled,
  wasInterlude,
  wasPlanOverruled,
  mayPlanHaveCommitted,
];

/** Returns the wanted batches that a copy has and the kept data lacks. */
export function missingFrom({ world, key, kept }: Pick<Choice, "world" | "key" | "kept">, { data }: Copy): Batch[] {
  const present = new Set(kept?.data.writes.map(({ batch }) => batch));
  return data.writes.map(({ batch }) => batch).filter((batch) => world.wanted[key].has(batch) && !present.has(batch));
}

/** Returns the copies among `leftBehind` whose loss needs the operator's answer. */
export function forbiddenLosses(choice: Choice, leftBehind: readonly Copy[]): Loss[] {
  const { world, kept } = choice;
  // A wrong clock can mislead any program. A date in the future cannot, because it is known to be wrong.
  const clocks: Clock[] = [
    ({ trueMs }) => trueMs,
    ({ recordedMs }) => (recordedMs > world.nowMs ? Number.NaN : recordedMs),
  ];
  const isAllowed = (left: Copy): boolean =>
    kept !== undefined && clocks.some((clock) => RULES.some((rule) => rule({ ...choice, kept, left, clock })));
  return leftBehind
    .map((copy) => ({ copy, batches: missingFrom(choice, copy) }))
    .filter(({ copy, batches }) => batches.length > 0 && !isAllowed(copy));
}

/** The two copies have diverged, and the kept one is newer. That looks the same as a deliberate rollback. */
function isOlderOnSameLine({ kept, left, copies, clock }: Comparison): boolean {
  if (kept.data.line !== left.data.line) return false;
  if (kept.clusterId === left.clusterId) return kept.index >= left.index;
  return lastServedMs(kept, copies, clock) >= clock(left.served);
}

/** A start script has bootstrapped the copy in place of the kept data, and it has collected little. */
function isSmallWipeBootstrap({ world, key, kept, left, copies, discardedNorthbound, clock }: Comparison): boolean {
  const { line, writes } = left.data;
  const isAccepted = world.members.some(({ disk }) => disk[key].identity?.accepted?.clusterId === left.clusterId);
  // An operator's restore chooses other data than the bootstrap had replaced, and an old disk that has returned looks like that data.
  const isChosenSince = world.preferred.some((one) => one.line === kept.data.line && one.atMs >= line.began.trueMs);
  const isServedAround =
    clock(kept.data.line.began) < clock(line.began) && lastServedMs(kept, copies, clock) > clock(line.began);
  const isOlderSurvivor = kept.kind === "in use" && clock(kept.data.line.began) < clock(line.began);
  const isInPlace =
    line.replaced.includes(kept.data.line) ||
    (line.replaced.length > 0 && (isChosenSince || isOlderSurvivor)) ||
    isServedAround;
  if (!isInPlace || (isAccepted && left.clusterId !== undefined)) return false;
  const usedMs = clock(writes.at(-1)!.at) - clock(writes[0]!.at);
  const isSmall = [rowsOf, allRows].some((size) => 3 * size(left.data) <= size(kept.data));
  const isFromSameWipe = discardedNorthbound.some(({ began }) => Math.abs(clock(began) - clock(line.began)) < DAY_MS);
  const ignoresSize = key === "sb" && (kept.hasLeader || isFromSameWipe);
  return (isSmall || ignoresSize) && (usedMs < DAY_MS || kept.hasLeader);
}

/**
 * No member uses the copy, and the site has moved on. Either the kept data began more than a week after the copy's last sign of life,
 * which looks like a reinstallation, or it has been in use for more than a week since.
 */
function isFromEarlierPeriod({ kept, left, copies, clock }: Comparison): boolean {
  const last = kept.data.writes.at(-1);
  if (left.kind === "in use" || last === undefined) return false;
  const leftMs = lastServedMs(left, copies, clock);
  const keptMs = lastServedMs(kept, copies, clock);
  const sinceMs = Math.max(clock(left.served), clock(kept.data.line.began));
  const isReinstalled = clock(kept.data.line.began) - leftMs > WEEK_MS;
  return isReinstalled || (clock(last.at) > clock(left.served) && keptMs - sinceMs > WEEK_MS);
}

/** A plan has prepared the copy, but the cluster that it was to replace has been served since, or the plan may have renamed no file. */
function wasPlanOverruled({ world, kept, left, clock }: Comparison): boolean {
  const record = movingRecordOf(world, left);
  if (!record?.successions.some(({ from }) => from.includes(kept.clusterId ?? ""))) return false;
  return kept.hasLeader || wasWrittenAfter(kept, record, clock) || isRenameUnknown(world, record);
}

/** A plan has prepared the kept data, and may have passed its commit point. Clients have not written to the copy since. */
function mayPlanHaveCommitted({ world, kept, left, clock }: Comparison): boolean {
  const record = movingRecordOf(world, kept);
  return record !== undefined && isRenameUnknown(world, record) && !wasWrittenAfter(left, record, clock);
}

/** Returns the record of the plan that has prepared a file, if that plan was interrupted while it moved files. */
function movingRecordOf({ members }: World, copy: Copy): PlanRecord | undefined {
  const records = copy.kind === "prepared" ? members.flatMap(({ disk }) => disk.records) : [];
  return records.find(({ plan, stage }) => plan === copy.plan && (stage === "moved" || stage === "placed"));
}

/** Only a disk that has been lost since could show whether the first rename has happened. */
function isRenameUnknown({ members }: World, { plan, stage }: PlanRecord): boolean {
  const files = members.flatMap(({ disk }) => [...disk.nb.aside, ...disk.sb.aside]);
  const hasLostDisk = members.some(({ disk }) => !disk.records.some((record) => record.plan === plan));
  return stage === "moved" && hasLostDisk && !files.some((file) => file.plan === plan && file.state === "old");
}

function wasWrittenAfter({ data }: Copy, { atMs }: PlanRecord, clock: Clock): boolean {
  return data.writes.some(({ at }) => !(clock(at) <= atMs));
}

/** An operator has chosen the kept data after the copy's last sign of life. A later change of mind has left no trace. */
function wasOverruled({ world, kept, left, copies, clock }: Comparison): boolean {
  const leftMs = lastServedMs(left, copies, clock);
  const isOtherLine = left.kind !== "in use" && left.data.line !== kept.data.line;
  return isOtherLine && world.preferred.some(({ line, atMs }) => line === kept.data.line && atMs > leftMs);
}

/** The kept data was served both before and after the copy, which no member uses. That looks like a wipe that was repaired. */
function wasInterlude({ kept, left, copies, clock }: Comparison): boolean {
  const isLater = lastServedMs(kept, copies, clock) > lastServedMs(left, copies, clock);
  return left.kind !== "in use" && isLater && clock(kept.data.line.began) < clock(left.data.line.began);
}

/** Returns the last time at which any file shows that the copy's cluster was served. */
function lastServedMs(copy: Copy, copies: readonly Copy[], clock: Clock): number {
  const others = copies.filter(({ clusterId }) => clusterId !== undefined && clusterId === copy.clusterId);
  return Math.max(...[copy, ...others].map(({ served }) => clock(served)));
}

function allRows(data: Data): number {
  return 1 + rowsOf(data) + data.derivedRows;
}
