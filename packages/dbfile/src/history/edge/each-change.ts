/** Reads the rows that some transactions of a file change. */
import { type DbFile, type OpenFileOptions, placed } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { type ChangeVisitor, eachChange as eachChangeCore } from "../each-change.ts";

/** Replays a file once, and calls the visitor for each row that a wanted transaction changes. */
export async function eachChange(file: DbFile, visitor: ChangeVisitor, { signal }: OpenFileOptions): Promise<void> {
  const survey = await file.survey({ signal });
  const work = eachChangeCore(survey, (of) => file.reread(of), visitor, newBudget());
  await placed(file.path, () => runPaced(work, signal));
}
