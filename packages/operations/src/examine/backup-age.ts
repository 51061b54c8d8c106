/** How old the last periodic backup may be. */
import type { Site } from "@ovnha/cluster/internal/core";

/** A nightly backup may be two hours late. */
const AGE_MAX_HOURS = 26;

/** Returns the limit of the site file, or the default, in ms. */
export function backupAgeMaxMs({ expected }: Site): number {
  return (expected?.backupAgeHours ?? AGE_MAX_HOURS) * 3_600_000;
}
