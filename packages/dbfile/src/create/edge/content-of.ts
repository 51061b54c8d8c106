/** Reads the content of a database file for a new file. */
import { basename } from "node:path";
import type { Content, FileRow, FromFile } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import type { Damage } from "../../record/record.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { SLICE_BYTES } from "../../scan/slices.ts";
import type { DatabaseContent } from "../../rows/database-content.ts";
import { openDbFile } from "../../file/edge/db-file.ts";
import { refuseLostSnapshot } from "../../survey/lost-snapshot.ts";
import { replay } from "../../replay/edge/replay.ts";

/**
 * Reads all rows into memory.
 *
 * @throws DbFileError `DAMAGED` if complete records are lost, so that a new cluster never starts without them
 */
export async function readContent(
  { source, includeUncommitted = true, comment, dateMs }: FromFile,
  signal: AbortSignal | undefined,
): Promise<Content & { readonly damage: Damage | undefined }> {
  using file = await openDbFile(source, { signal });
  const survey = await file.survey({ signal });
  const { damage } = survey;
  refuseLost(source, damage);
  refuseLostSnapshot(source, survey);
  const { content } = await replay(file, { signal, includeUncommitted });
  return {
    damage,
    schema: content.schema,
    rows: rowsOf(content),
    comment: comment ?? `created from ${basename(source)}`,
    dateMs,
  };
}

/** @throws DbFileError `DAMAGED` if complete records are lost. */
export function refuseLost(source: string, damage: Damage | undefined): void {
  if (damage?.isTorn === false)
    throw new DbFileError(
      "DAMAGED",
      `${source} is corrupt: ${damage.message}. Use another member's file, or convert the readable part with clusterToStandalone first`,
      { path: source, offset: damage.offset },
    );
}

/** Yields all rows, table by table. Asynchronous, so that they are not checked for duplicates. */
export async function* rowsOf(content: DatabaseContent): AsyncGenerator<FileRow> {
  for (const table of content.tables.values()) {
    for (const [uuid, bytes] of table.entries()) {
      const isLong = bytes.length > SLICE_BYTES;
      const columns = isLong ? await runPaced(table.parseInSlices(uuid, bytes)) : table.json(uuid);
      yield { table: table.name, uuid, columns: columns ?? {} };
    }
  }
}
