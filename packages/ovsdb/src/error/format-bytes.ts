/** Formats a size for an error message, such as `512 B`, `1.5 KiB` or `256 MiB`. */
export function formatBytes(bytes: number): string {
  const power = [3, 2, 1].find((each) => bytes >= 1024 ** each) ?? 0;
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${["B", "KiB", "MiB", "GiB"][power]}`;
}
