/** Returns `1 row` or `3 rows`. */
export function rowCount(rows: number): string {
  return rows === 1 ? "1 row" : `${rows} rows`;
}

/** Returns `1 log entry` or `3 log entries`. */
export function entryCount(entries: number): string {
  return entries === 1 ? "1 log entry" : `${entries} log entries`;
}
