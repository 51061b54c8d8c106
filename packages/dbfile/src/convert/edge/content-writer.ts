/** Writes rows as the first two records of a standalone file. */
import type { FileHandle } from "node:fs/promises";
import { stringifyJson } from "@ovnha/client/core";
import type { DatabaseContent } from "../../rows/database-content.ts";
import { paced } from "../../file/edge/pace.ts";
import { textPieces } from "../../scan/slices.ts";
import { transactionEnd } from "../../record/annotations.ts";
import { RecordWriter } from "../../record/edge/record-writer.ts";

/** Annotations of the transaction. `dateMs`: milliseconds since 1970. For new rows, `isDiff` changes nothing. */
export type ContentNote = {
  readonly comment: string;
  readonly dateMs: number | undefined;
  readonly isDiff?: boolean;
};

/** Returns the offset behind the records. */
export async function writeContent(handle: FileHandle, content: DatabaseContent, note: ContentNote): Promise<number> {
  const writer = new RecordWriter(handle, "JSON");
  await writer.write(stringifyJson(content.schemaJson));
  await writer.write(paced(contentText(content, note), undefined));
  return writer.sizeBytes;
}

function* contentText(content: DatabaseContent, note: ContentNote): Generator<string> {
  yield "{";
  for (const [name, table] of content.tables) {
    if (table.size === 0) continue;
    let open = `${JSON.stringify(name)}:{`;
    for (const [uuid, bytes] of table.entries()) {
      yield `${open}"${uuid}":`;
      yield* textPieces(bytes);
      open = ",";
    }
    yield "},";
  }
  yield transactionEnd(note);
}
