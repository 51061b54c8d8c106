/**
 * Decides which writes a command may leave behind without asking. It uses the true history and the true clock, and none of ovnha's
 * code or records. A write is wanted until an operator gives it up, and only two kinds of loss need no answer.
 */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Copy } from "./copies.ts";
import { type Batch, DAY_MS, type Line, rowsOf, type World } from "./world.ts";

export type Loss = { readonly copy: Copy; readonly batches: readonly Batch[] };

export interface Choice {
  readonly world: World;
  readonly key: DatabaseKey;
  readonly kept: Copy | undefined;
  /** For Southbound: the Northbound lines that the site does not continue with. */
  readonly discardedNorthbound: readonly Line[];
}

/** Returns the wanted batches that a copy has and the kept data lacks. */
export function missingFrom({ world, key, kept }: Pick<Choice, "world" | "key" | "kept">, copy: Copy): Batch[] {
  const present = new Set(kept?.data.writes.map(({ batch }) => batch));
  return copy.data.writes
    .map(({ batch }) => batch)
    .filter((batch) => world.isWanted(key, batch, copy.served.trueMs) && !present.has(batch));
}

/** Returns the copies among `leftBehind` whose loss needs the operator's answer. */
export function forbiddenLosses(choice: Choice, leftBehind: readonly Copy[]): Loss[] {
  const { kept } = choice;
  const isAllowed = (left: Copy): boolean =>
    kept !== undefined && (hasOnlyStrayWrites(choice, kept, left) || isOldSouthbound(choice, kept, left));
  return leftBehind
    .map((copy) => ({ copy, batches: missingFrom(choice, copy) }))
    .filter(({ copy, batches }) => batches.length > 0 && !isAllowed(copy));
}

/**
 * The founding outage must heal without a question, so the few writes of one day after a wipe may be lost. So may those of a small
 * second cluster that splits off from a working one. The copy must really have begun empty, in place of other data.
 */
function hasOnlyStrayWrites({ world, key, discardedNorthbound }: Choice, kept: Copy, left: Copy): boolean {
  const { line, writes } = left.data;
  if (line === kept.data.line || !line.isReplacement) return false;
  // A cluster that an operator has given up and then put back is in use anew.
  const sinceMs = Math.max(writes[0]!.at.trueMs, world.wantedAgainMs(key, writes[0]!.batch));
  const usedMs = writes.at(-1)!.at.trueMs - sinceMs;
  const isSmall = 3 * rowsOf(left.data) <= rowsOf(kept.data) + kept.data.derivedRows;
  const isFromSameWipe = discardedNorthbound.some(({ began }) => Math.abs(began.trueMs - line.began.trueMs) < DAY_MS);
  const isRefill = key === "sb" && (kept.hasLeader || isFromSameWipe);
  return (isSmall || isRefill) && (usedMs < DAY_MS || kept.hasLeader);
}

/** The chassis register again in whichever Southbound is in service, so an earlier one that no member uses has nothing to add. */
function isOldSouthbound({ key }: Choice, kept: Copy, left: Copy): boolean {
  const isEarlier = kept.kind === "in use" || left.kind === "prepared" || left.served.trueMs <= kept.served.trueMs;
  return key === "sb" && left.kind !== "in use" && isEarlier;
}
