/** Durations and sizes as people write them, and as ovnha prints them. Flags, rules and scenarios all use these parsers. */

const TIME_UNITS: readonly (readonly [RegExp, number])[] = [
  [/^[uµμ]s$/, 0.001],
  [/^(ms|msecs?|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, 1e3],
  // A capital M means months in other programs.
  [/^m$/, 6e4],
  [/^(mins?|minutes?)$/i, 6e4],
  [/^(h|hrs?|hours?)$/i, 3.6e6],
  [/^(d|days?)$/i, 8.64e7],
  [/^(w|weeks?)$/i, 6.048e8],
  [/^(y|years?)$/i, 3.1536e10],
];

/**
 * Returns the milliseconds of `500ms`, `40 s`, `1.5h`, `2 minutes` or `1m30s`; undefined for other text.
 * Each number needs a unit, and larger units come first. A year has 365 days.
 */
export function parseDuration(text: string): number | undefined {
  const part = /(\d+(?:\.\d+)?|\.\d+)\s*(\p{L}+)\s*/uy;
  const whole = text.trim();
  let [ms, unitBefore] = [0, Number.POSITIVE_INFINITY];
  do {
    const [, number, name = ""] = part.exec(whole) ?? [];
    const unit = TIME_UNITS.find(([names]) => names.test(name))?.[1];
    if (unit === undefined || unit >= unitBefore) return undefined;
    ms += Number(number) * unit;
    unitBefore = unit;
  } while (part.lastIndex < whole.length);
  return Number.isFinite(ms) ? ms : undefined;
}

/**
 * Returns the whole bytes of `512 B`, `10g`, `1.5G`, `10Gi` or `1.5 MiB`; undefined for other text, and for a number
 * without a unit. Units count in steps of 1024, except that `kB`, `MB`, `GB` and `TB` count in steps of `kilobyte`.
 */
export function parseSize(text: string, kilobyte: 1000 | 1024 = 1024): number | undefined {
  const match = /^(\d+(?:\.\d+)?|\.\d+)\s*(?:b|bytes?|([kmgt])(i?b?))$/i.exec(text.trim());
  if (match === null) return undefined;
  const [, number, prefix = " ", rest = ""] = match;
  const step = rest.toLowerCase() === "b" ? kilobyte : 1024;
  const bytes = Math.round(Number(number) * step ** " kmgt".indexOf(prefix.toLowerCase()));
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** Returns `40 ms`, `4.1 s`, `90 s`, `3 min`, `2 h` or `5 d`. */
export function formatDuration(ms: number): string {
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 9_950) return `${(ms / 1_000).toFixed(1)} s`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} d`;
}
