/** The paths that tell monitoring whether a continuous backup is expected. */

/** Returns the continuous backup's directory. Once it exists, a missing or stale continuous backup is reported. */
export function streamDirectoryIn(backups: string): string {
  return `${backups}/continuous`;
}

/** Returns the file that marks the continuous backup as stopped on purpose. It is ignored once the backup has run again. */
export function stopMarkerIn(backups: string): string {
  return `${streamDirectoryIn(backups)}/stopped`;
}
