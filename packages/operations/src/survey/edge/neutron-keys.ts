/** Recognizes a Northbound database that OpenStack Neutron manages. */
import { hasUnrequestedTag, PORT_TABLE } from "../vlan-tags.ts";
import { countRows, type DbFile, DbFileError, openDbFile } from "@ovnha/dbfile";
import { type DatabaseSchema, RowCodec } from "@ovnha/client/core";
import type { Uuid } from "@ovnha/client";
import type { SourceFacts } from "../facts.ts";
import { ForeignRows, ownershipColumns } from "../foreign-rows.ts";

/** The start of a map entry such as `neutron:revision_number`. Inside a string, the quote would be escaped. */
const KEY_START = '["neutron:';

/** Returns whether a file contains one of Neutron's keys. It searches the bytes, which is much faster than decoding the rows. */
export async function hasNeutronKeys(file: DbFile, signal: AbortSignal | undefined): Promise<boolean> {
  let tail: Uint8Array = new Uint8Array();
  for await (const piece of file.pieces({ signal })) {
    const bytes = Buffer.concat([tail, piece]);
    if (bytes.includes(KEY_START)) return true;
    tail = bytes.subarray(-KEY_START.length);
  }
  return false;
}

type NeutronFacts = Pick<SourceFacts, "isNeutron" | "foreignRows" | "unrequestedTags">;

/** Reads whether Neutron manages a file's rows, and which it does not. Verification reports an unreadable file, so this ignores it. */
export async function readNeutronFacts(path: string, signal: AbortSignal | undefined): Promise<NeutronFacts> {
  try {
    using file = await openDbFile(path, { signal });
    if (!(await hasNeutronKeys(file, signal))) return {};
    // Without a count, the advice assumes that there are foreign rows.
    const counts = await countSpecialRows(file, signal).catch(() => void signal?.throwIfAborted());
    return { isNeutron: true, ...counts };
  } catch (error) {
    if (error instanceof DbFileError && signal?.aborted !== true) return {};
    throw error;
  }
}

async function countSpecialRows(file: DbFile, signal: AbortSignal | undefined): Promise<NeutronFacts> {
  const tagged = new Set<string>();
  const foreign = new ForeignRows();
  const codecs = new Map<string, RowCodec>();
  const decoder = new TextDecoder();
  const onSchema = (schema: DatabaseSchema): void => {
    for (const [name, table] of schema.tables) {
      const hasTags = name === PORT_TABLE && table.columns.has("tag_request");
      const columns = hasTags ? ["tag", "tag_request"] : ownershipColumns(schema).get(name);
      if (columns !== undefined) codecs.set(name, new RowCodec(table, columns, () => "auto"));
    }
  };
  const onRow = (table: string, uuid: string, json: Uint8Array): void => {
    const row = codecs.get(table)?.decodeFull(uuid as Uuid, JSON.parse(decoder.decode(json)));
    if (row === undefined) return;
    foreign.add(table, row);
    if (hasUnrequestedTag(table, row)) tagged.add(uuid);
    else tagged.delete(uuid);
  };
  await countRows(file, { onSchema, onRow, includeUncommitted: true, untilBad: true, signal });
  return { foreignRows: foreign.counts(), unrequestedTags: tagged.size };
}
