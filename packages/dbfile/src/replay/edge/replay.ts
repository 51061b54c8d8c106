/** Reads the rows of a file. */
import { DbFileError } from "../../error.ts";
import { replay as replayCore, type Replayed, type ReplayOptions, type Strictness } from "../replay.ts";
import { type DbFileOrPath, type OpenFileOptions, withDbFile } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";

/**
 * Reads the rows of a file, at its end or at an earlier moment. The rows stay in memory as JSON, and are decoded when you
 * read them. Memory is about the size of the rows in the file; `LIMIT` is thrown if they need more than half of the heap size
 * of Node.js. With `rowsInFile`, a row needs about 45 bytes.
 *
 * @throws DbFileError `JOINING`, `NOT_FOUND` for a moment that is not in the file, `LIMIT`, `BAD_RECORD` or `BAD_TRANSACTION`
 * where ovsdb-server would stop reading (see `untilBad`). A damaged end is ignored, as ovsdb-server does.
 */
export async function replay(
  target: DbFileOrPath,
  options: ReplayOptions & Strictness & OpenFileOptions = {},
): Promise<Replayed> {
  if (options.rowsInFile === true && typeof target === "string")
    throw new DbFileError("ARGUMENT", `rowsInFile needs a file that stays open; open ${target} with openDbFile first`);
  return await withDbFile(
    target,
    async (file) => {
      const survey = await file.survey(options);
      return await runPaced(
        replayCore(survey, (of) => file.reread(of), options, newBudget()),
        options.signal,
      );
    },
    { signal: options.signal },
  );
}
