/** Returns `1 row` or `3 rows`. */
export function rowCount(rows: number): string {
  return rows === 1 ? "1 row" : `${rows} rows`;
}

/** Returns `1 log entry` or `3 log entries`. */
export function entryCount(entries: number): string {
  return entries === 1 ? "1 log entry" : `${entries} log entries`;
}

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Returns `512 B`, `64 MiB` or `1.5 GiB`. */
export function sizeText(bytes: number): string {
  const power = bytes < 1024 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${UNITS[power]}`;
}
