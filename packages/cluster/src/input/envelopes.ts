/** Takes lines out of what carries them: a saved mail, a record of Docker or the journal, a box, or panes side by side. */

const QUOTED_PRINTABLE = /^Content-Transfer-Encoding: quoted-printable|_index=3D\d/im;
const BORDER = /[│┃║]/;
const PANES_MAX = 8;

/** Decodes the lines of a mail (RFC 2045 §6.7). A line that was joined to the next one is undefined, so the numbers stay. */
export function withoutMailEncoding(lines: readonly string[]): readonly (string | undefined)[] {
  if (!lines.some((line) => QUOTED_PRINTABLE.test(line))) return lines;
  const decoder = new TextDecoder();
  const decode = (run: string): string =>
    decoder.decode(Uint8Array.from(run.slice(1).split("="), (hex) => Number.parseInt(hex, 16)));
  let start = "";
  return lines.map((line) => {
    const isBroken = line.endsWith("=");
    const whole = start + (isBroken ? line.slice(0, -1) : line);
    start = isBroken ? whole : "";
    if (isBroken) return undefined;
    // Another part of the mail may be plain, and its numbers look like codes.
    return /_index=\d+\b/.test(whole) ? whole : whole.replace(/(?:=[0-9A-F]{2}){1,1000}/g, decode);
  });
}

/** Returns the message of a record of Docker's log or of `journalctl -o json`, behind its time. Any other line stays. */
export function withoutRecord(line: string): string {
  if (!line.startsWith('{"') || !/"(?:log|MESSAGE)" ?:/.test(line)) return line;
  try {
    const { log, MESSAGE, PRIORITY, time, __REALTIME_TIMESTAMP: micros } = JSON.parse(line) as Record<string, unknown>;
    const message = log ?? MESSAGE;
    const stamp = micros === undefined ? time : new Date(Number(micros) / 1000).toISOString();
    if (typeof message !== "string") return line;
    // The lines of Open vSwitch have their own level.
    const level = /^[0-3]$/.test(String(PRIORITY)) && !message.includes("|") ? " ERROR" : "";
    return `${stamp ?? ""}${level} stdout F ${message.trimEnd()}`;
  } catch {
    return line;
  }
}

/** Returns the line of each pane without borders. The name of a pane keeps its lines together, like the name of a host. */
export function panesOf(line: string): string[] {
  const bare = line.trim();
  const isBoxed = /^[│┃║|]\s/.test(bare) && bare.at(-1) === bare[0];
  const panes = (isBoxed ? bare.slice(1, -1) : line).split(BORDER, PANES_MAX);
  return panes.map((pane, index) => (index === 0 || pane.trim() === "" ? pane : `pane-${index + 1}: ${pane}`));
}
