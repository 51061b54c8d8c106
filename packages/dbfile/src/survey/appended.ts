/** Continues the survey of a member's file with the records that its server has appended. */
import { decodeOutlined } from "../record/file-record.ts";
import type { RecordReader } from "../record/record-reader.ts";
import { LastWrite } from "./last-write.ts";
import type { ClusterSurvey } from "./survey.ts";

/**
 * `reader` starts at the end of `before`, which must not be continued twice. Returns undefined if only the whole file gives
 * the result: after a refused record, another schema, or overwritten data.
 */
export function* surveyAppended(
  before: ClusterSurvey,
  reader: RecordReader,
): Generator<undefined, ClusterSurvey | undefined> {
  const { log } = before;
  let { records, endOffset, lastDateMs } = before;
  const lastWrite = new LastWrite(reader.window.source, before.lastWriteMs);
  for (;;) {
    const walked = reader.near() ?? (yield* reader.next());
    if (walked.type !== "record") {
      const { lastEid, ...result } = log.result();
      if (lastEid === undefined || result.schema !== before.schema) return undefined;
      const damage = walked.type === "damage" ? walked.damage : undefined;
      return { ...before, ...result, lastEid, records, endOffset, lastDateMs, lastWriteMs: lastWrite.find(), damage };
    }
    const record = decodeOutlined("CLUSTER", walked, reader.window, true);
    if (record.type !== "log" || log.take(record) !== undefined) return undefined;
    records++;
    endOffset = walked.place.endOffset;
    lastDateMs = record.data?.transaction?.dateMs ?? lastDateMs;
    lastWrite.add(record.data?.transaction);
  }
}
