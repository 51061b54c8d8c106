/** Finds and reads the key file. No error repeats any of its text. */
import { readFileSync, type Stats, statSync } from "node:fs";
import { describeStray, findNul } from "@ovnha/client/util/stray-characters";
import { textOfBytes, withUnixLines } from "@ovnha/client/util/text";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import type { Variables } from "../s3-settings.ts";
import { choosesStore, KEY_FILE_VARIABLE, parseKeyFile, withKeyFile, withoutQuotes } from "../s3-variables.ts";

const BYTES_MAX = 65_536;

export type KeyFile = {
  readonly variables: Variables;
  readonly stats: Stats;
  /** Whether it has a byte order mark or is UTF-16, so that systemd and shells misread it. */
  readonly needsDecoding: boolean;
};

/** Reads a key file in UTF-8 or UTF-16. @throws BackupError `ARGUMENT` if it is invalid, `NOT_FOUND`, `IO` */
export function readKeyFile(path: string): KeyFile {
  const refuse = (why: string): never => {
    throw new BackupError("ARGUMENT", `${path} ${why}`, { path });
  };
  try {
    const stats = statSync(path);
    if (!stats.isFile() || stats.size > BYTES_MAX)
      refuse("must be a small text file with lines of the form NAME=value");
    // A user who can change the endpoint could redirect the backups.
    if ((stats.mode & 0o022) !== 0) refuse(`is writable by other users. Run \`chmod 600 ${path}\``);
    const bytes = readFileSync(path);
    const needsDecoding = bytes.includes(0) || bytes.includes("\uFEFF");
    const text = withUnixLines(textOfBytes(bytes));
    const nul = findNul(text);
    if (nul !== undefined) throw new SyntaxError(describeStray(text, nul));
    return { variables: parseKeyFile(text), stats, needsDecoding };
  } catch (cause) {
    if (cause instanceof SyntaxError) throw new BackupError("ARGUMENT", `${path}: ${cause.message}`, { path });
    throw ioError(
      cause,
      path,
      "create it with mode 600, and set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and AWS_ENDPOINT_URL or AWS_REGION in it",
    );
  }
}

/**
 * Returns the variables for a bucket, and the key file that they came from. A file that the environment names comes first,
 * then the environment itself, and then `defaultFile`.
 * @throws BackupError `ARGUMENT`
 */
export function bucketVariables(
  given: Variables,
  defaultFile: string | undefined,
): { readonly env: Variables; readonly keyFile?: string } {
  const env = withoutQuotes(given);
  const named = env[KEY_FILE_VARIABLE] || undefined;
  const keyFile = named ?? (choosesStore(env) ? undefined : defaultFile);
  if (keyFile === undefined) return { env };
  try {
    return { env: withKeyFile(env, readKeyFile(keyFile).variables), keyFile };
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    if (named === undefined && cause.code === "NOT_FOUND") return { env };
    // A running service keeps the keys that systemd gave it, even if the file is lost.
    if (cause.code !== "ARGUMENT" && choosesStore(env)) return { env };
    throw new BackupError("ARGUMENT", `cannot read the keys of the off-site copy: ${cause.reason}`, {
      cause,
      path: keyFile,
      remedy: cause.code === "IO" ? "run the command as root, or set the AWS_* variables" : cause.remedy,
    });
  }
}
