/** Finds the transaction at the end of a member's log whose outcome the file does not show. */
import { type Reread, type Step, steps } from "../replay/replay.ts";
import { scanRows } from "../rows/row-scanner.ts";
import type { Survey } from "../survey/survey.ts";

export type PendingTransaction = {
  readonly index: number;
  /** The number of rows that the transaction deletes, by table. */
  readonly deleted: ReadonlyMap<string, number>;
};

/** A row is an object, and a deletion is `null`. */
const FIRST_BYTE_OF_NULL = 0x6e;

/**
 * Returns the last transaction of a log, unless it is marked as committed. Earlier transactions are committed even without that
 * mark, because ovsdb-server proposes a transaction only after it has applied the previous one.
 */
export function* pendingTransaction(
  survey: Survey,
  reread: Reread,
): Generator<undefined, PendingTransaction | undefined> {
  if (survey.format !== "clustered" || survey.commitIndex >= survey.logEnd - 1) return undefined;
  let last: Step | undefined;
  for (const item of steps(survey, reread)) {
    if (item?.step.transaction !== undefined || item?.step.schema !== undefined) last = item.step;
    yield;
  }
  if (last?.transaction === undefined || last.isCommitted) return undefined;

  const { window } = reread(survey);
  const deleted = new Map<string, number>();
  for (const { name, span } of last.transaction.tables) {
    yield* scanRows(window, name, span, {
      take: (_uuid, row) => {
        if (row[0] === FIRST_BYTE_OF_NULL) deleted.set(name, (deleted.get(name) ?? 0) + 1);
        return row.length;
      },
    });
  }
  return { index: last.index, deleted };
}
