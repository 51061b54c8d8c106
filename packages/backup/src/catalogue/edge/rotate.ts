/** Removes the backups that a policy does not keep. By default it only reports them. */
import { BackupError } from "../../error.ts";
import { checkRetention } from "../../safety.ts";
import { manifestName } from "../../store/names.ts";
import type { Manifest } from "../../store/manifest.ts";
import { planDeletions } from "../deletion.ts";
import { manifestEntry } from "../entry.ts";
import { lineageOf } from "../order.ts";
import type { RotationPlan, RotationPolicy } from "../rotation.ts";
import { membersOf } from "../rotation-sets.ts";
import { digestFile } from "../../store/edge/digest.ts";
import { syncDirectory } from "@ovnha/client/util/edge/files";
import { removeBackup } from "../../store/edge/remove.ts";
import { type BackupFolder, type ListedBackup, listBackups } from "./list.ts";
import { archiveAround } from "../../store/edge/stored.ts";

export type RotateOptions = {
  readonly folder: string;
  readonly policy: RotationPolicy;
  /** False removes files. Default: true, which only returns the plan. */
  readonly dryRun?: boolean | undefined;
  /** The present, in ms since 1970. Default: now. */
  readonly nowMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type Rotated = RotationPlan & {
  readonly dryRun: boolean;
  /** Files that are removed, or would be removed. */
  readonly files: readonly string[];
  /** Manifests that cannot be read. Their files are never removed. */
  readonly broken: BackupFolder["broken"];
  /** Files that killed processes left at least a day ago. They are removed too. */
  readonly debris: readonly string[];
};

const DAY_MS = 86_400_000;

/**
 * Removes backups by a policy. Before that, it hashes the verified backups that stay.
 *
 * @throws BackupError `DAMAGED` if one of them has changed; then nothing is removed
 */
export async function rotate(options: RotateOptions): Promise<Rotated> {
  checkRetention("rotate", options);
  const { folder, policy, dryRun = true, nowMs = Date.now(), signal } = options;
  if ((await archiveAround(`${folder}/`, signal)) !== undefined)
    throw new BackupError("ARGUMENT", `cannot rotate backups inside the archive ${folder}`, {
      remedy: "pass a directory",
    });
  const { backups, broken, debris } = await listBackups(folder, nowMs);
  const { rotation: plan } = planDeletions(backups.map(manifestEntry), { cause: "rotation", policy, nowMs });
  const keptSets = plan.keep.map(({ set }) => set);
  const kept = membersOf(keptSets, backups);
  const removed = membersOf(plan.remove, backups);
  const old = debris.filter(({ modifiedMs }) => modifiedMs < nowMs - DAY_MS).map(({ path }) => path);
  const files = removed.flatMap(({ path, sitePath }) => [
    path,
    ...(sitePath === undefined ? [] : [sitePath]),
    manifestName(path),
  ]);
  if (!dryRun) {
    if (removed.length > 0) await checkPillars(kept, removed, signal);
    for (const path of [...removed.map(({ path }) => path), ...old]) {
      if (signal?.aborted) throw new BackupError("ABORTED", "the rotation was canceled", { cause: signal.reason });
      await removeBackup(path);
    }
    await syncDirectory(folder);
  }
  return { ...plan, dryRun, files, broken, debris: old };
}

/** Backups are removed because newer verified ones of the same database and cluster exist, so these must be intact. */
async function checkPillars(
  kept: readonly ListedBackup[],
  removed: readonly ListedBackup[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const needed = new Set(removed.flatMap(({ manifest }) => [manifest.database, keyOf(manifest)]));
  const pillars = new Set<ListedBackup>();
  for (const backup of kept)
    for (const key of [backup.manifest.database, keyOf(backup.manifest)])
      if (backup.verified !== undefined && needed.delete(key)) pillars.add(backup);
  for (const { path, manifest, verified } of pillars) {
    const { sha256 } = await digestFile(path, signal);
    if (sha256 === manifest.file.sha256) continue;
    throw new BackupError(
      "DAMAGED",
      `${path} has changed since it was verified at ${verified?.verifiedAt}, so no backups were deleted`,
      {
        path,
        remedy: "check the disk, verify the other backups, and take a new backup",
      },
    );
  }
}

function keyOf({ database, cluster }: Manifest): string {
  return lineageOf({ database, cid: cluster?.cid, createdMs: 0 });
}
