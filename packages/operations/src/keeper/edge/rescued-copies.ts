/** Verifies new emergency backups, and removes the earlier ones that they replace. */
import { dirname } from "node:path";
import { type TakenBackup, verifyBackup } from "@ovnha/backup";
import { readableEntries, removeBackup } from "@ovnha/backup/internal";
import type { CheckedCopy, SavedState } from "./saved-state.ts";

/** From worst to best. A `smaller` copy is intact but has lost many rows, which clients may have deleted on purpose. */
const RESULTS: readonly CheckedCopy["result"][] = ["damaged", "smaller", "verified"];

/**
 * Records a new backup set, and returns the paths that failed verification. Only a set that passes as a whole replaces the last
 * good set. A copy from any other set is kept until the same cluster has a newer copy that is at least as good.
 */
export async function recordCopies(
  backups: readonly TakenBackup[],
  state: SavedState,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const copies: CheckedCopy[] = [];
  for (const backup of backups) copies.push(await verifyCopy(backup, signal));
  const failed = copies.filter(({ result }) => result !== "verified").map(({ path }) => path);
  const isGoodSet = failed.length === 0;

  for (const copy of copies) {
    const { database, clusterId, index, path } = copy;
    const before = await state.read();
    const earlier = await Promise.all(before.rejected.map(withAcceptance));
    const replaced = earlier.filter((other) => replaces(copy, other));
    const kept = earlier.filter((other) => !replaced.includes(other));
    await state.update(({ rescued }) =>
      isGoodSet
        ? { rejected: kept, rescued: { ...rescued, [database]: { clusterId, index, path } } }
        : { rejected: [...kept, copy] },
    );
    const lastGood = before.rescued[database];
    if (isGoodSet && lastGood?.clusterId === clusterId) await removeBackup(lastGood.path);
    for (const other of replaced) await removeBackup(other.path);
  }
  return failed;
}

/** A copy that cannot be read counts as damaged, so that it too is removed later. */
async function verifyCopy({ path, manifest }: TakenBackup, signal: AbortSignal | undefined): Promise<CheckedCopy> {
  const { cid: clusterId = "", index = 0 } = manifest.cluster ?? {};
  const copy = { database: manifest.database, clusterId, index, path };
  const report = await verifyBackup(path, { record: true, signal }).catch(() => undefined);
  if (report?.ok === true) return { ...copy, result: "verified" };
  const isIntact = report?.problems.every(({ severity, code }) => severity === "warning" || code === "LOSS");
  return { ...copy, result: isIntact === true ? "smaller" : "damaged" };
}

/** An operator may have marked the copy as verified since it was made. */
async function withAcceptance(copy: CheckedCopy): Promise<CheckedCopy> {
  const entries = await readableEntries([dirname(copy.path)], copy.database);
  const isAccepted = entries.some((entry) => entry.path === copy.path && entry.trust === "verified");
  return isAccepted ? { ...copy, result: "verified" } : copy;
}

function replaces(copy: CheckedCopy, earlier: CheckedCopy): boolean {
  const isSameCluster = copy.database === earlier.database && copy.clusterId === earlier.clusterId;
  return isSameCluster && RESULTS.indexOf(copy.result) >= RESULTS.indexOf(earlier.result);
}
