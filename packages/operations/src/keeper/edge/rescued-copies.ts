/** Verifies new emergency backups, and removes the earlier ones that they replace. */
import { type CatalogueEntry, type TakenBackup, verifyBackup } from "@ovnha/backup";
import { planDeletions, readEmergencyEntry, removeBackup } from "@ovnha/backup/internal";
import type { CheckedCopy, SavedState } from "./saved-state.ts";

/** Records a new backup set, removes the copies that it replaces, and returns the paths that failed verification. */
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
    const lastGood = before.rescued[database];
    const earlier = [...before.rejected];
    if (lastGood !== undefined) earlier.push({ ...lastGood, database, result: "verified" });
    const { deleted } = planDeletions(await Promise.all(earlier.map(entryOf)), {
      cause: "replaced",
      by: await entryOf(copy),
      isGoodSet,
      lastGoodPath: lastGood?.path,
    });
    const kept = before.rejected.filter((other) => deleted.every((entry) => entry.path !== other.path));
    await state.update(({ rescued }) =>
      isGoodSet
        ? { rejected: kept, rescued: { ...rescued, [database]: { clusterId, index, path } } }
        : { rejected: [...kept, copy] },
    );
    for (const entry of deleted) await removeBackup(entry.path);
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

/** Describes a copy for the catalogue. A `smaller` copy is intact but has lost many rows, which clients may have deleted on purpose. */
function entryOf(copy: CheckedCopy): Promise<CatalogueEntry> {
  return readEmergencyEntry(copy, copy.result === "smaller" ? "unverified" : copy.result);
}
