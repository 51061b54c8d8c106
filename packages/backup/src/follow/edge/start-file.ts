/** Starts a file of a continuous backup: a snapshot, followed by the changes that arrived while it was read. */
import { withoutKeyRows } from "@ovnha/client/internal/core";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { ZERO_UUID } from "@ovnha/client/core";
import { BackupError } from "../../error.ts";
import { draftPath } from "@ovnha/client/util/edge/files";
import { publish, writePartial } from "../../store/edge/publish.ts";
import { backupName, siteName, streamStateName } from "../../store/names.ts";
import { takeFromSession } from "../../take/edge/from-server.ts";
import type { StreamState } from "../../store/stream-state.ts";
import { fileTransaction } from "../transaction.ts";
import type { SnapshotSource } from "./choose-source.ts";
import type { FollowJob } from "./job.ts";
import { RecordLog } from "./record-log.ts";
import { freeBytesIn, LowSpaceError, snapshotBytesMax } from "./space.ts";
import { StreamFile } from "./stream-file.ts";

const CATCH_UP_MS = 5_000;

type Predecessor = { readonly previous: StreamState | undefined; readonly overlaps: boolean };

/**
 * Returns a new, synced file to which the source's feed is appending. The file gets its name only when it is complete.
 * `previous` is the state of the file before it. `overlaps` says that this file is still growing, so there is no gap.
 */
export async function startFile(
  job: FollowJob,
  source: SnapshotSource,
  { previous, overlaps }: Predecessor,
): Promise<StreamFile> {
  const path = join(job.directory, backupName(job.database, new Date(), false));
  const draft = draftPath(path);
  let file: StreamFile | undefined;
  try {
    file = await writeDraft(job, source, { path, draft }, { previous, overlaps });
    file.reachIndex(await source.feed.readIndex(source.clusterId));
    await file.sync();
    const { siteCopy } = job.source();
    if (siteCopy !== undefined) await writePartial(siteName(path), siteCopy.text, siteCopy.mode);
    await publish([{ partial: draft, path }]);
    return file;
  } catch (error) {
    source.feed.close();
    file?.[Symbol.dispose]();
    for (const part of [draft, siteName(path), streamStateName(path)]) await rm(part, { force: true });
    throw source.feed.failure ?? error;
  }
}

/**
 * The monitor starts first, on the snapshot's own connection. Resuming after the snapshot would fail on a busy cluster, because
 * a server remembers only its last 100 transactions.
 */
async function writeDraft(
  { database, directory, signal }: FollowJob,
  { feed, candidate, inBatches, clusterId, globalRow, label }: SnapshotSource,
  { path, draft }: { readonly path: string; readonly draft: string },
  { previous, overlaps }: Predecessor,
): Promise<StreamFile> {
  const freeBytes = await freeBytesIn(directory);
  const bytesMax = snapshotBytesMax(freeBytes);
  const expectedBytes = previous?.snapshotBytes ?? 0;
  if (bytesMax <= expectedBytes) throw new LowSpaceError(directory, freeBytes, expectedBytes);
  const spoolPath = draftPath(path);
  using spool = new RecordLog(spoolPath, "wx+");
  await rm(spoolPath);

  let lastTransaction: string = ZERO_UUID;
  /** The snapshot already includes the changes before this offset in the spool. */
  let spoolOffset = 0;
  feed.onChange = (tables, transaction) => {
    if (spool.sizeBytes > bytesMax / 2) throw new LowSpaceError(directory, freeBytes, bytesMax);
    spool.append(fileTransaction(tables, Date.now()));
    lastTransaction = transaction;
  };
  // The last monitor reply before the rows are read marks the snapshot's moment.
  feed.onMonitorReply = ({ transaction }) => {
    spoolOffset = spool.sizeBytes;
    lastTransaction = transaction;
  };
  const onBatches = (): void => {
    feed.onMonitorReply = undefined;
  };

  let log: RecordLog | undefined;
  try {
    await feed.monitor();
    const options = { inBatches, onBatches, bytesMax, catchUpMs: CATCH_UP_MS, signal };
    const taken = await takeFromSession(feed.session, candidate, database, draft, options);
    log = new RecordLog(draft, "r+");
    log.appendFrom(spool, spoolOffset);
    const startMs = taken.createdAt.getTime();
    const fromMs = overlaps ? startMs : (previous?.currentMs ?? startMs);
    const state: StreamState = {
      format: "ovnha-stream",
      formatVersion: 1,
      database,
      clusterId,
      globalRow,
      ...label,
      startMs,
      currentMs: startMs,
      index: taken.cluster?.index ?? 0,
      snapshotIndex: taken.cluster?.index,
      snapshotRows: withoutKeyRows(taken),
      electionTimerMs: previous?.clusterId === clusterId ? previous?.electionTimerMs : taken.cluster?.electionTimerMs,
      snapshotBytes: taken.bytes,
      syncedBytes: taken.bytes,
      gaps: fromMs < startMs ? [{ fromMs, toMs: startMs }] : [],
    };
    const file = new StreamFile(path, log, state, feed.schemaText, lastTransaction);
    feed.onMonitorReply = undefined;
    feed.onChange = (tables, transaction) => file.append(tables, transaction);
    return file;
  } catch (error) {
    feed.close();
    log?.[Symbol.dispose]();
    throw error instanceof BackupError && error.code === "LIMIT"
      ? new LowSpaceError(directory, freeBytes, bytesMax)
      : error;
  }
}
