/** The keeper's limits where the site file sets none. A survey uses them to tell which backups the keeper could restore. */
export const KEEPER_DEFAULTS = {
  evidenceSeconds: 300,
  actionsPerDay: 6,
  restoreMaxAgeSeconds: 3_600,
  restoreMaxLostEntries: 0,
} as const;
