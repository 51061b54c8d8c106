/** What ovsdb-server requires of a schema and of the first rows under it, besides a valid syntax. */
import { addressFault } from "@ovnha/raft/internal";
import { Budget } from "../budget.ts";
import { checkContent } from "../content/check-content.ts";
import { DbFileError } from "../error.ts";
import { countSoundRows } from "../quick-check/quick-check.ts";
import type { TransactionPlace } from "../record/file-record.ts";
import type { DatabaseContent } from "../rows/database-content.ts";
import type { Span, Window } from "../scan/window.ts";
import type { ClusterSurvey, StandaloneSurvey } from "../survey/survey.ts";

type Applied = {
  readonly eid: string | undefined;
  readonly schema: Span | undefined;
  readonly transaction: TransactionPlace | undefined;
};

/**
 * Checks a step that is not an ordinary commit, after it was applied to `content`. Its rows are checked only if
 * `isFollowed`, because later transactions may then overwrite a fault. Returns true if it found rows or weak references that
 * the server drops.
 *
 * @throws DbFileError `BAD_SCHEMA`, `BAD_RECORD`, `BAD_TRANSACTION`
 */
export function* checkLoadable(
  survey: ClusterSurvey | StandaloneSurvey,
  { eid, schema, transaction }: Applied,
  content: DatabaseContent,
  window: Window,
  isFollowed: boolean,
): Generator<undefined, boolean> {
  if (eid !== undefined && schema === undefined && transaction === undefined)
    throw new DbFileError("BAD_RECORD", "the entry's data has neither a schema nor a transaction");
  if (survey.format === "clustered") checkAddress(survey.header.local_address);
  const fault = schema === undefined ? undefined : schemaFault(survey, content);
  if (fault !== undefined) throw new DbFileError("BAD_SCHEMA", fault);
  return transaction !== undefined && isFollowed && (yield* checkRows(content, transaction, window));
}

function checkAddress(address: string): void {
  const fault = addressFault(address);
  if (fault !== undefined)
    throw new DbFileError("BAD_RECORD", `the server's address ${JSON.stringify(address)} ${fault}`);
}

function schemaFault(survey: ClusterSurvey | StandaloneSurvey, { schema }: DatabaseContent): string | undefined {
  if (schema.name.startsWith("_"))
    return `the database is named ${schema.name}, but ovsdb-server reserves names that begin with "_"`;
  if (survey.format !== "clustered") return undefined;
  if (schema.name !== survey.header.name)
    return `the schema is named ${schema.name}, but the file's header says ${survey.header.name}`;
  for (const table of schema.tables.values())
    for (const column of table.columns.values())
      if (column.ephemeral)
        return `column ${column.name} of table ${table.name} is ephemeral, which a clustered database does not allow`;
  return undefined;
}

function* checkRows(
  content: DatabaseContent,
  { span }: TransactionPlace,
  window: Window,
): Generator<undefined, boolean> {
  if ((yield* countSoundRows(content.schema, window.source, span, new Budget())) !== undefined) return false;
  let isCorrected = false;
  for (const fault of checkContent(content)) {
    yield undefined;
    if (fault === undefined) continue;
    if (fault.code !== "WEAK_REFERENCE" && fault.code !== "UNREFERENCED")
      throw new DbFileError("BAD_TRANSACTION", fault.message);
    isCorrected = true;
  }
  return isCorrected;
}
