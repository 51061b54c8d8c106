/** Reads transactions from the lines of a database file (ovsdb(5)), without the rows that they change. */

export type Fields = Readonly<Record<string, unknown>>;

/** Reports are copied into tickets, so the values of such columns and map keys are hidden. */
export const SECRET: RegExp = /psk|passw|secret|token|private|credential|auth/i;

const COMMENT_CHARACTERS_MAX = 100;
/** Only the start of a comment is examined, because it can be a command line of several megabytes. */
const EXAMINED_CHARACTERS_MAX = 2_000;
/** These options of ovn-nbctl and ovn-sbctl would push the command itself out of a shortened comment. */
const CONNECTION_OPTION = /^--(?:db|timeout|no-leader-only|private-key|certificate|ca-cert)(?:=|$)/;

/** A standalone record is the transaction itself, and a Raft entry has it in `data`. Any other line has no fields. */
export function parseTransaction(line: string): Fields {
  if (!line.startsWith("{")) return {};
  try {
    const record = fieldsOf(JSON.parse(line));
    return Array.isArray(record["data"]) ? fieldsOf(record["data"][1]) : record;
  } catch {
    // The server may still be writing the last line.
    return {};
  }
}

export function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
}

/** Returns the first word of a transaction's comment, which by convention names the client. */
export function programOf(comment: unknown): string | undefined {
  return typeof comment === "string" ? /^[\w./][\w./-]{0,59}/.exec(comment)?.[0] : undefined;
}

/** Selects the transactions whose comment names no client. */
export const NO_CLIENT = "none";

/** Selects the transactions that are only in the continuous backup, which records no comments. */
export const UNKNOWN_CLIENT = "unknown";

/** Returns whether a list of clients, separated by commas, includes {@link UNKNOWN_CLIENT}. Without a list, every client counts. */
export function selectsUnknown(clients: string | undefined): boolean {
  return clients?.split(",").includes(UNKNOWN_CLIENT) ?? true;
}

/** Each of the `clients` is the start of a comment. Further on, another client's comment can have that text in the name of a row. */
export function isByClient(comment: string | undefined, clients: string): boolean {
  return clients
    .split(",")
    .some(
      (client) =>
        (client === NO_CLIENT && programOf(comment) === undefined) ||
        (comment?.startsWith(client) === true && programOf(comment) === programOf(client)),
    );
}

/** Returns a comment for a report: on one line, shortened, and without the values of secret settings. */
export function commentText(comment: string): string {
  const text = comment
    .slice(0, EXAMINED_CHARACTERS_MAX)
    .split(/\s+/)
    .filter((word) => !CONNECTION_OPTION.test(word))
    .join(" ");
  const secret = new RegExp(`(?:${SECRET.source})[^\\s=]*=`, "i").exec(text);
  const end = Math.min(COMMENT_CHARACTERS_MAX, secret === null ? text.length : secret.index + secret[0].length);
  return end < text.length ? `${text.slice(0, end).toWellFormed()}…` : text;
}
