/** The objects of the chart's disk guard. */
import { z } from "zod";
import { DATABASE_KEYS, type DatabaseKey } from "../../site/profile.ts";

/** The name of the ConfigMap with the guard's script, and of the volume that the patch adds to ovn-central. */
export const DISK_GUARD = "ovnha-disk-guard";
/** The ConfigMap which records that this installation has had databases. Without it, the guard blocks nothing. */
export const DISK_GUARD_RECORD = "ovnha-disk-guard-record";

/** What `kubectl get` is asked for. The guard blocks nothing unless both exist. */
export const DISK_GUARD_OBJECTS: readonly string[] = [`configmap/${DISK_GUARD}`, `configmap/${DISK_GUARD_RECORD}`];

/** An admission is valid for this long around its time, so that a wrong clock cannot extend it. disk-guard.sh has the same limit. */
export const ADMISSION_MS: number = 60 * 60_000;

const admissionTime = z.iso.datetime({ offset: true });
const configMapSchema = z.object({
  metadata: z.object({ name: z.string() }),
  data: z.record(z.string(), z.string()).default({}),
});

/** Returns the data of the ConfigMap `name`, or undefined if it is not among `objects`. */
export function configMapData(objects: readonly unknown[], name: string): Readonly<Record<string, string>> | undefined {
  return objects.map((each) => configMapSchema.safeParse(each).data).find((each) => each?.metadata.name === name)?.data;
}

/** Returns the merge patch for the record that admits one bootstrap of `databases`. */
export function admissionPatch(databases: readonly DatabaseKey[], nowMs: number): string {
  const time = new Date(nowMs).toISOString();
  return JSON.stringify({ data: Object.fromEntries(databases.map((key) => [`admit-${key}`, time])) });
}

/** Returns the databases whose admission has not expired. `configMaps` are the guard's. */
export function admittedIn(configMaps: readonly unknown[], nowMs: number): DatabaseKey[] {
  const record = configMapData(configMaps, DISK_GUARD_RECORD);
  return DATABASE_KEYS.filter((key) => {
    const time = admissionTime.safeParse(record?.[`admit-${key}`]).data;
    return time !== undefined && Math.abs(nowMs - Date.parse(time)) < ADMISSION_MS;
  });
}
