/**
 * The requests of the off-site copy over a simulated day. A large and a small database each gain 20 rows a second, so the small
 * one starts about a hundred files. The uploader and the download are real; the writer, the clock and the bucket are simulated.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { Readable } from "node:stream";
import { type Bucket, downloadBucket } from "@ovnha/backup";
import { StreamUploader, UPLOAD_STEP_MS } from "@ovnha/backup/internal";
import { temporaryFolder } from "@ovnha/testkit";
import { ContinuousFile, flowsRecord } from "./support/continuous-file.ts";
import { limitRow, type Row } from "./support/table.ts";

const MEGABYTES = Number(process.env["MEGABYTES"] ?? 100);
const BUSY_MINUTES = 60 * Number(process.env["HOURS"] ?? 24);
const IDLE_MINUTES = 60;
const START_MS = Date.UTC(2025, 0, 1);
/** As in the real writer, a new file starts when the changes are larger than both the snapshot and this. */
const LOG_BYTES_MIN = 4 * 2 ** 20;
const PAGE_KEYS = 1_000;

type Objects = Map<string, Buffer>;

export async function run(): Promise<Row[]> {
  const objects: Objects = new Map();
  // A disk would spend minutes on the state files.
  const backups = mkdtempSync("/dev/shm/ovnha-bench-");
  try {
    const uploads = await Promise.all([
      uploadRows(objects, backups, "OVN_Southbound", MEGABYTES),
      uploadRows(objects, backups, "OVN_Northbound", 0.25),
    ]);
    return [...uploads.flat(), await restoreRow(objects)];
  } finally {
    rmSync(backups, { recursive: true });
  }
}

async function uploadRows(objects: Objects, backups: string, database: string, megabytes: number): Promise<Row[]> {
  const bucket = countingBucket(objects);
  let nowMs = START_MS;
  const startFile = (index: number) =>
    new ContinuousFile(backups, { database, startMs: nowMs, index }, megabytes * 1e6);
  let file = startFile(0);
  let previous: ContinuousFile | undefined;
  const onProblem = (error: Error): never => {
    throw error;
  };
  const uploader = new StreamUploader({ bucket, backups, database, expired: () => [], onProblem, now: () => nowMs });
  const requestsInMinute = async (change?: Buffer): Promise<number> => {
    bucket.requests = 0;
    for (const endMs = nowMs + 60_000; nowMs < endMs; nowMs += UPLOAD_STEP_MS) {
      file.advance(nowMs, change);
      const { syncedBytes, snapshotBytes, index } = file.state;
      if (syncedBytes - snapshotBytes > Math.max(snapshotBytes, LOG_BYTES_MIN)) {
        previous?.remove();
        [previous, file] = [file, startFile(index)];
      }
      await uploader.step();
    }
    return bucket.requests;
  };

  let [busiest, idle] = [0, 0];
  for (let minute = 0; minute < BUSY_MINUTES; minute++)
    busiest = Math.max(busiest, await requestsInMinute(flowsRecord((20 * UPLOAD_STEP_MS) / 1_000)));
  for (let minute = 0; minute < IDLE_MINUTES; minute++) idle += await requestsInMinute();
  return [
    limitRow(`upload of ${megabytes} MB: the busiest minute`, busiest / 60, 1, "requests/s"),
    limitRow(`upload of ${megabytes} MB: an idle hour`, idle / IDLE_MINUTES, 2, "requests/min"),
  ];
}

/** A restore to a point in time costs the most, because it also downloads the most recent files. */
async function restoreRow(objects: Objects): Promise<Row> {
  const bucket = countingBucket(objects);
  const atMs = START_MS + (BUSY_MINUTES * 60_000) / 3;
  const { entries, problems } = await downloadBucket(bucket, { into: temporaryFolder(), atMs });
  const current = entries.filter(({ index }) => index === (BUSY_MINUTES * 60_000) / UPLOAD_STEP_MS);
  if (problems.length > 0 || current.length < 2) throw new Error("the download lacks the last write");
  return limitRow(`restore of both databases after ${BUSY_MINUTES / 60} h`, bucket.requests, 500, "requests");
}

function countingBucket(objects: Objects): Bucket & { requests: number } {
  return {
    address: "s3://memory",
    requests: 0,
    async *list(prefix) {
      const listed = [...objects].filter(([key]) => prefix !== "" && key.startsWith(prefix));
      this.requests += 1 + Math.floor(listed.length / PAGE_KEYS);
      for (const [key, { length }] of listed) yield { key, bytes: length };
    },
    async get(key) {
      this.requests++;
      return Readable.from([objects.get(key)]);
    },
    async put(key, body) {
      this.requests++;
      const pieces: Buffer[] = [];
      for await (const piece of body()) pieces.push(Buffer.from(piece));
      objects.set(key, Buffer.concat(pieces));
    },
    async delete(keys) {
      this.requests += Math.ceil(keys.length / PAGE_KEYS);
      for (const key of keys) objects.delete(key);
    },
  };
}
