/** Parses the timestamps that people paste from logs, file names and `date`. */

const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

const FRACTION = String.raw`(?:[.,](?<fraction>\d{1,9}))?`;
const CLOCK = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)${FRACTION})?(?: (?<half>[ap]m))?`;
/** Other zone names are ambiguous: CST is used in both China and America. */
const ZONE = String.raw`(?: ?(?<zone>z|utc|gmt|(?<zoneHours>[+-]\d\d)(?::?(?<zoneMinutes>\d\d))?))?`;

const FORMATS = [
  // 2026-12-11 9:01, 2026-12-11T09:01:39.123456789Z
  String.raw`(?<year>\d{4})-(?<month>\d\d)-(?<day>\d\d)[t ]${CLOCK}${ZONE}`,
  // 20261211T090139.123Z
  String.raw`(?<year>\d{4})(?<month>\d\d)(?<day>\d\d)t(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d)${FRACTION}${ZONE}`,
  // Fri Dec 11 09:01:39 UTC 2026
  String.raw`[a-z]{3} (?<month>[a-z]{3}) (?<day>\d\d?) ${CLOCK}${ZONE} (?<year>\d{4})`,
  // Fri 11 Dec 09:01:39 UTC 2026
  String.raw`[a-z]{3} (?<day>\d\d?) (?<month>[a-z]{3}) ${CLOCK}${ZONE} (?<year>\d{4})`,
  // Fri, 11 Dec 2026 09:01:39 +0000
  String.raw`[a-z]{3},? (?<day>\d\d?) (?<month>[a-z]{3}) (?<year>\d{4}) ${CLOCK}${ZONE}`,
];

/** Returns a timestamp in ms since 1970, or undefined if it is not valid. Without a zone, it is read as UTC. Fractions are rounded down. */
export function parseTimestamp(text: string): { readonly ms: number; readonly hasZone: boolean } | undefined {
  const plain = text.trim().replace(/\s+/g, " ").toLowerCase();
  const fields = FORMATS.map((format) => new RegExp(`^${format}$`).exec(plain)?.groups).find(Boolean);
  if (fields === undefined) return undefined;
  const { year, month = "", day = "", hour = "", minute, second = "00", fraction = "", half } = fields;
  const { zoneHours = "+00", zoneMinutes = "00" } = fields;
  if (half !== undefined && Number(hour) > 12) return undefined;
  const hour24 = half === undefined ? hour : (Number(hour) % 12) + (half === "pm" ? 12 : 0);
  const date = `${year}-${twoDigits(MONTHS.indexOf(month) + 1 || month)}-${twoDigits(day)}`;
  const clock = `${twoDigits(hour24)}:${minute}:${second}.${fraction.padEnd(3, "0").slice(0, 3)}`;
  const ms = Date.parse(`${date}T${clock}${zoneHours}:${zoneMinutes}`);
  // Date.parse takes February 30 for a day of March.
  const isValid = !Number.isNaN(ms) && new Date(`${date}T00:00Z`).toISOString().startsWith(date);
  return isValid ? { ms, hasZone: fields["zone"] !== undefined } : undefined;
}

function twoDigits(value: string | number): string {
  return String(value).padStart(2, "0");
}
