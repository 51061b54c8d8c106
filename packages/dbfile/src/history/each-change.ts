/** Replays a file, and reports what the chosen transactions do to each row. */
import type { AnyRow } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { contentAfter, refuseJoining, type Reread, steps } from "../replay/replay.ts";
import type { DatabaseContent } from "../rows/database-content.ts";
import type { RowBefore, TableRows } from "../rows/table-rows.ts";
import type { Survey } from "../survey/survey.ts";

export type TransactionFacts = {
  readonly index: number;
  readonly dateMs: number | undefined;
  readonly comment: string | undefined;
};

/** `before` is undefined for a new row, and `after` for a deleted one. Of a large row that stays, both have only what changes. */
export type RowSides = {
  readonly table: TableRows["schema"];
  readonly before: AnyRow | undefined;
  readonly after: AnyRow | undefined;
};

export type ChangeVisitor = {
  readonly isWanted: (transaction: TransactionFacts) => boolean;
  readonly onChange: (transaction: TransactionFacts, row: RowSides) => void;
};

/** Includes the entries that may not be committed, but no snapshot. @throws DbFileError `JOINING`, `BAD_TRANSACTION`, `LIMIT` */
export function* eachChange(
  survey: Survey,
  reread: Reread,
  { isWanted, onChange }: ChangeVisitor,
  budget: Budget,
): Generator<undefined, void> {
  refuseJoining(survey);
  let content: DatabaseContent | undefined;
  for (const item of steps(survey, reread)) {
    yield undefined;
    if (item === undefined) continue;
    const { step, reader } = item;
    const { index, transaction } = step;
    const facts = { index, dateMs: transaction?.dateMs, comment: transaction?.comment };
    const isSnapshot = step.schema !== undefined || (survey.format === "standalone" && index === 1);
    if (content === undefined || transaction === undefined || isSnapshot || !isWanted(facts)) {
      content = yield* contentAfter(content, step, reader, budget, true);
      continue;
    }
    const changed: (readonly [TableRows, string, RowBefore])[] = [];
    yield* content.apply(transaction, reader.window, (...change) => changed.push(change));
    for (const [rows, uuid, old] of changed) {
      const [before, after] = yield* rows.sidesOf(uuid, old);
      const decoded = { before: before && rows.decode(uuid, before), after: after && rows.decode(uuid, after) };
      onChange(facts, { table: rows.schema, ...decoded });
      yield undefined;
    }
  }
}
