const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/**
 * Formats a size for a message, such as `512 B`, `1.5 KiB` or `256 MiB`. It rounds up by default. Round a limit or the free space down,
 * so that it never looks equal to a size that exceeds it.
 */
export function formatBytes(bytes: number, round: (tenths: number) => number = Math.ceil): string {
  const power = bytes < 1024 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${round((bytes / 1024 ** power) * 10) / 10} ${UNITS[power]}`;
}
