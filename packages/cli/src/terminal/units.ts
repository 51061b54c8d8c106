/** Sizes for people. Every command loads this file, so it imports nothing. */

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Returns `512 B` or `1.5 MiB`. */
export function size(bytes: number): string {
  const power = bytes < 1024 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${UNITS[power]}`;
}
