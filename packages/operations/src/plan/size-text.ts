/** Sizes in messages. */

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Returns `512 B` or `1.5 MiB`. Round free space down, so that it never looks equal to a larger requirement. */
export function sizeText(bytes: number, round: (tenths: number) => number = Math.ceil): string {
  const power = bytes < 1024 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${round((bytes / 1024 ** power) * 10) / 10} ${UNITS[power]}`;
}
