/** Converts a clustered file exactly as `ovsdb-tool cluster-to-standalone` does. */
import type { FileHandle } from "node:fs/promises";
import { readSchema } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import type { DataPlace, FileRecord } from "../../record/file-record.ts";
import { applyStep, refuseJoining, steps } from "../../replay/replay.ts";
import type { DatabaseContent } from "../../rows/database-content.ts";
import { parseBytes } from "../../scan/text.ts";
import type { ClusterSurvey } from "../../survey/survey.ts";
import type { ToStandaloneResult } from "../to-standalone.ts";
import { appliesSchemaChanges } from "../tool-versions.ts";
import { writeContent } from "./content-writer.ts";
import { type DbFile, readRecords } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { placeNew } from "../../file/edge/place.ts";
import { RecordCopier } from "../../record/edge/record-copier.ts";

/** The last schema in the log. */
type LastSchema = { readonly ordinal: number; readonly data: DataPlace };

/** If ovsdb-tool would fail, there is no target. */
export async function translateAsOvsdbTool(
  file: DbFile,
  target: string,
  version: true | string,
  signal: AbortSignal | undefined,
): Promise<ToStandaloneResult> {
  const base = version === true || appliesSchemaChanges(version) ? await lastSchema(file, signal) : undefined;
  const converted = base?.data.transaction === undefined ? await convertedAt(file, base, signal) : undefined;
  const seen = { index: 0, term: 0, eid: "", dateMs: undefined as number | undefined };
  let ids = { clusterId: "", serverId: "" };
  let written = { sizeBytes: 0, records: 0 };
  const path = await placeNew(target, async (handle) => {
    const begun = converted === undefined ? 0 : await begin(handle, converted);
    const copier = new RecordCopier(handle, file.file, "JSON", begun);
    const copy = async (
      { place }: FileRecord & { type: "header" | "log" },
      data: DataPlace | undefined,
    ): Promise<void> => {
      if (data?.transaction !== undefined) seen.dateMs = data.transaction.dateMs ?? seen.dateMs;
      if (data === undefined || (base !== undefined && place.ordinal < base.ordinal)) return;
      const isBase = place.ordinal === (base?.ordinal ?? 0);
      if (isBase && converted === undefined && data.schema !== undefined) await copier.copy(data.schema);
      if (data.transaction !== undefined) await copier.copy(data.transaction.span);
    };
    for await (const record of goodRecords(file, signal)) {
      if (record.type === "header") {
        if (record.header.remote_addresses !== undefined) throw joining();
        const { header, data } = record;
        ids = { clusterId: header.cluster_id, serverId: header.server_id };
        [seen.index, seen.term, seen.eid] = [header.prev_index, header.prev_term, header.prev_eid];
        if (data?.schema === undefined || data.transaction === undefined)
          throw new DbFileError("BAD_RECORD", "the header's snapshot must be [schema, transaction]", { offset: 0 });
        readSchema(parseBytes(file.bytes(data.schema)));
        await copy(record, data);
      } else if (record.type === "log" && record.record.type === "entry") {
        [seen.index, seen.term] = [record.record.index, record.record.term];
        if (record.data !== undefined) seen.eid = record.record.eid;
        await copy(record, record.data);
      }
    }
    await copier.finish();
    written = { sizeBytes: copier.sizeBytes, records: copier.records + (converted === undefined ? 0 : 2) };
  });
  return { path, ...written, ...ids, ...seen, uncommitted: 0, overwritten: 0, damage: undefined, stoppedBy: undefined };
}

async function* goodRecords(file: DbFile, signal: AbortSignal | undefined): AsyncGenerator<FileRecord, void> {
  for await (const record of readRecords(file, { signal })) {
    if (record.type === "damage")
      throw new DbFileError("DAMAGED", record.damage.message, { offset: record.damage.offset });
    if (record.type === "invalid") throw record.error;
    if (record.type === "schema") refuseStandalone("standalone", file.path);
    yield record;
  }
}

async function lastSchema(file: DbFile, signal: AbortSignal | undefined): Promise<LastSchema | undefined> {
  let last: LastSchema | undefined;
  for await (const record of goodRecords(file, signal)) {
    if (record.type !== "log" || record.data?.schema === undefined) continue;
    readSchema(parseBytes(file.bytes(record.data.schema)));
    last = { ordinal: record.place.ordinal, data: record.data };
  }
  return last;
}

/** Returns the rows before a schema that has none (since 3.2). ovsdb-tool includes overwritten entries. */
async function convertedAt(
  file: DbFile,
  base: LastSchema | undefined,
  signal: AbortSignal | undefined,
): Promise<DatabaseContent | undefined> {
  if (base === undefined) return undefined;
  const survey = await file.survey({ signal });
  refuseJoining(survey);
  if (survey.format === "standalone") return undefined;
  return await runPaced(contentAt(file, survey, base.ordinal), signal);
}

function* contentAt(file: DbFile, survey: ClusterSurvey, ordinal: number): Generator<undefined, DatabaseContent> {
  const budget = newBudget();
  let content: DatabaseContent | undefined;
  for (const item of steps(survey, (of) => file.reread(of), { withOverwritten: true })) {
    if (item === undefined) {
      yield undefined;
      continue;
    }
    if (item.step.place.ordinal > ordinal) break;
    content = yield* applyStep(content, item.step, item.reader, budget);
    if (item.step.place.ordinal === ordinal) return content;
  }
  throw survey.refusal ?? new DbFileError("BAD_RECORD", "the rows before the last schema cannot be read");
}

function begin(handle: FileHandle, content: DatabaseContent): Promise<number> {
  return writeContent(handle, content, { comment: "converted by ovsdb-tool", dateMs: Date.now(), isDiff: true });
}

export function refuseStandalone(format: string, path: string): void {
  if (format !== "standalone") return;
  throw new DbFileError("WRONG_FORMAT", `${path} is already a standalone file; copy it instead`, { path });
}

function joining(): DbFileError {
  return new DbFileError(
    "JOINING",
    "the file has no data, because its server has not joined a cluster yet. Use another member's file",
  );
}
