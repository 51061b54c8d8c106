/** Describes a file without reading its rows. */
import type { Json } from "@ovnha/client/core";
import { DbFileError } from "../../error.ts";
import { refuseJoining } from "../../replay/replay.ts";
import { describe, type Inspection } from "../inspect.ts";
import { isJsonObject } from "../../scan/text.ts";
import type { Span } from "../../scan/window.ts";
import type { UnpackOptions } from "../../form/edge/unpack.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { RecordReader } from "../../record/record-reader.ts";
import { surveyAppended } from "../../survey/appended.ts";
import type { ClusterSurvey, Survey } from "../../survey/survey.ts";
import { type DbFile, type DbFileOrPath, type OpenFileOptions, SYSTEM, withDbFile } from "../../file/edge/db-file.ts";

/** The surveys behind the results that can be continued. */
const surveys = new WeakMap<Inspection, ClusterSurvey>();

/**
 * Describes a file: ids, members, log, commit index and damage. All hashes are checked, but the rows of long records are not
 * parsed, so that 100 MB take a quarter of a second.
 *
 * @throws DbFileError `FORMAT`, `DAMAGED` or `BAD_RECORD` if not even the first record can be used.
 */
export async function inspect(target: DbFileOrPath, options: UnpackOptions = {}): Promise<Inspection> {
  return await withDbFile(
    target,
    async (file) => {
      const survey = await file.skim(options);
      const { path, sizeBytes, modifiedMs, packing } = file.file;
      const inspection = describe(
        survey,
        { path, sizeBytes, modifiedMs, ...(packing && { packing }) },
        schemaFacts(file, survey),
      );
      // The open file goes on using a survey that it has kept.
      if (survey.format === "clustered" && survey.refusal === undefined && !file.isSurveyed)
        surveys.set(inspection, survey);
      return inspection;
    },
    options,
  );
}

/**
 * Describes a member's file that has grown, without reading its beginning again. `bytes` is the rest of the file from
 * `before.damage?.offset ?? before.sizeBytes`. Each result can be continued once, and keeps its `modifiedMs`.
 * Returns undefined if the whole file must be inspected, for example because the schema has changed.
 */
export async function inspectAppended(
  before: Inspection,
  bytes: Uint8Array,
  { signal }: OpenFileOptions = {},
): Promise<Inspection | undefined> {
  const past = surveys.get(before);
  surveys.delete(before);
  if (past === undefined || before.format !== "clustered") return undefined;
  const { endOffset: offset, records: ordinal } = past;
  const sizeBytes = offset + bytes.length;
  const readAt = (at: number, into: Uint8Array): number => {
    const part = bytes.subarray(at - offset, at - offset + into.length);
    into.set(part);
    return part.length;
  };
  const options = { ...SYSTEM, budget: newBudget(), magic: "CLUSTER", offset, ordinal } as const;
  const survey = await runPaced(surveyAppended(past, new RecordReader({ sizeBytes, readAt }, options)), signal);
  if (survey === undefined) return undefined;
  const { path, modifiedMs, name, schemaVersion, schemaCksum } = before;
  const inspection = describe(survey, { path, sizeBytes, modifiedMs }, { name, schemaVersion, schemaCksum });
  surveys.set(inspection, survey);
  return inspection;
}

/** Returns the schema of a file as JSON, without reading its rows. @throws DbFileError as `inspect` does; `JOINING` */
export async function schemaOf(target: DbFileOrPath, options: UnpackOptions = {}): Promise<Json> {
  const read = async (file: DbFile): Promise<Json> => {
    const survey = await file.skim(options);
    refuseJoining(survey);
    const span = schemaSpan(survey);
    if (span === undefined) throw new DbFileError("BAD_RECORD", "the file has no schema");
    return file.json(span);
  };
  return await withDbFile(target, read, options);
}

function schemaFacts(
  file: DbFile,
  survey: Survey,
): { name: string; schemaVersion: string | undefined; schemaCksum: string | undefined } {
  const span = schemaSpan(survey);
  const schema = span === undefined ? undefined : file.json(span);
  const text = (member: string): string | undefined => {
    const value = isJsonObject(schema) ? schema[member] : undefined;
    return typeof value === "string" ? value : undefined;
  };
  return { name: text("name") ?? "", schemaVersion: text("version"), schemaCksum: text("cksum") };
}

function schemaSpan(survey: Survey): Span | undefined {
  if (survey.format === "standalone") return { start: survey.place.bodyOffset, end: survey.place.endOffset };
  return survey.format === "clustered" ? survey.schema : undefined;
}
