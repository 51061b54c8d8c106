/** Finds the other kind of backup that a restore could use: the continuous one for a periodic one, and the reverse. */
import { dirname } from "node:path";
import { listBackups } from "@ovnha/backup";
import { type Manifest, mayBeOld } from "@ovnha/backup/core";
import { listStreams, mostRecentFirst } from "@ovnha/backup/internal";
import type { SearchedSite } from "../../../survey/edge/continuous.ts";
import type { SourceFacts } from "../../../survey/facts.ts";

type Selection = {
  /** The operator has named the source's file. */
  readonly isNamed: boolean;
  /** The site whose backups were searched, if the operator has named no source. */
  readonly searched?: SearchedSite | undefined;
};

/** Returns the source with its `alternative`, if the backup directory has one. */
export async function withAlternative(source: SourceFacts, { isNamed, searched }: Selection): Promise<SourceFacts> {
  const backups = searched?.configuredBackups ?? dirname(source.path);
  const found = await (source.isContinuous === true ? periodicBackup(source) : continuousBackup(source, backups));
  return found === undefined ? source : { ...source, alternative: { ...found, isDeclined: isNamed } };
}

type Found = Omit<NonNullable<SourceFacts["alternative"]>, "isDeclined"> | undefined;

async function continuousBackup({ databaseName }: SourceFacts, backups: string): Promise<Found> {
  // An unreadable alternative must not prevent the restore.
  const streams = await listStreams(backups).catch(() => []);
  const stream = mostRecentFirst(streams, Date.now()).find(({ state }) => state.database === databaseName);
  if (stream === undefined) return undefined;
  const { currentMs: takenMs, clusterId: cid, index } = stream.state;
  return { path: stream.path, takenMs, cid, index };
}

/** Only a verified backup is offered, because the backup of a newly bootstrapped empty cluster is never marked as verified. */
async function periodicBackup({ path, databaseName, cid, index = 0 }: SourceFacts): Promise<Found> {
  const listed = await listBackups(dirname(dirname(path))).catch(() => undefined);
  // The copy of a lagging member is dated when it was made, so its later time does not mean later changes.
  const isLaggingCopy = ({ source, cluster }: Manifest): boolean =>
    (source.kind === "file" || mayBeOld(source)) && cluster?.cid === cid && (cluster?.index ?? 0) < index;
  const backup = listed?.backups.find(
    ({ manifest, verified }) =>
      manifest.database === databaseName && verified !== undefined && !isLaggingCopy(manifest),
  );
  if (backup === undefined) return undefined;
  const { createdAt, cluster } = backup.manifest;
  return { path: backup.path, takenMs: Date.parse(createdAt), cid: cluster?.cid, index: cluster?.index };
}
