/** Recognizes the form of a file by its first bytes. Its name is never used, because people rename files. */
import { isTarHeader } from "./tar-header.ts";

/** How many bytes {@link recognize} needs. The name of a database is within its schema, which has about 30 KB in OVN. */
export const HEAD_BYTES: number = 1 << 17;

export type Compression = "gzip" | "zstd" | "brotli";

export type Form =
  | { readonly kind: "database" | "tar" | "zip" }
  | { readonly kind: "compressed"; readonly method: Compression }
  /** It may hold a good database. `filter` is a shell command from standard input to standard output that removes the form. */
  | {
      readonly kind: "unopened";
      readonly what: string;
      readonly filter: string | undefined;
      readonly tool?: "7z";
      /** It is compressed or encrypted, so it cannot be read as text. */
      readonly isOpaque?: true;
    }
  | { readonly kind: "damaged" | "other"; readonly what: string };

const unopened = (what: string, filter: string | undefined): Form => ({ kind: "unopened", what, filter });
const opaque = (what: string, filter: string): Form => ({ kind: "unopened", what, filter, isOpaque: true });
const other = (what: string): Form => ({ kind: "other", what });

const GPG = opaque("is encrypted with gpg", "gpg --decrypt");
const AGE = opaque("is encrypted with age", "age --decrypt --identity KEY_FILE");
/** PowerShell writes UTF-16 with CR LF when output is redirected. */
const utf16 = (encoding: string): Form =>
  unopened("was saved as UTF-16", `iconv -f ${encoding} -t UTF-8 | tr -d '\\r'`);

export const ZSTD_UNREAD: Form = opaque("has unreadable data after a zstd frame", "zstd -dc");

/** The first bytes of each form, one character for each byte. */
const BEGINNINGS: readonly (readonly [string, Form])[] = [
  ["\x1f\x8b", { kind: "compressed", method: "gzip" }],
  ["\x28\xb5\x2f\xfd", { kind: "compressed", method: "zstd" }],
  ["PK\x03\x04", { kind: "zip" }],
  // pzstd begins with a skippable frame.
  ["\x50\x2a\x4d\x18", { kind: "compressed", method: "zstd" }],
  ["\xfd7zXZ\0", opaque("is compressed with xz", "xz -dc")],
  ["\x5d\0\0", opaque("is compressed with lzma", "xz -dc --format=lzma")],
  ["BZh", opaque("is compressed with bzip2", "bzip2 -dc")],
  ["\x04\x22\x4d\x18", opaque("is compressed with lz4", "lz4 -dc")],
  ["\x02\x21\x4c\x18", opaque("is compressed with lz4", "lz4 -dc")],
  ["\x1f\x9d", opaque("is compressed with compress", "gzip -dc")],
  ["7z\xbc\xaf\x27\x1c", { kind: "unopened", what: "is a 7z archive", filter: undefined, tool: "7z", isOpaque: true }],
  ["-----BEGIN PGP MESSAGE-----", GPG],
  ["age-encryption.org/", AGE],
  ["-----BEGIN AGE ENCRYPTED FILE-----", AGE],
  ["Salted__", opaque("is encrypted with openssl enc", "openssl enc -d CIPHER_OPTIONS")],
  ["\xff\xfeO\0V\0S\0D\0B\0", utf16("UTF-16")],
  ["\xfe\xff\0O\0V\0S\0D\0B", utf16("UTF-16")],
  ["O\0V\0S\0D\0B\0", utf16("UTF-16LE")],
  ["\0O\0V\0S\0D\0B", utf16("UTF-16BE")],
  ["\xef\xbb\xbfOVSDB ", unopened("begins with a byte order mark", "tail -c +4 | tr -d '\\r'")],
];

const RECORD = /OVSDB (?:JSON|CLUSTER) \d+ [0-9a-f]{40}(\r*)\n/;
/** What is left of a first record whose beginning is destroyed. */
const REMAINS = /[0-9a-f]{40}\r*\n\{"|"(?:columns|server_id|prev_data)":/;
/** "OVSDB ", gzip, zstd, xz, bzip2 and zip in base64. */
const BASE64 = /^(?:T1ZTREIg|H4sI|KLUv\/|\/Td6WFoA|Qlpo|UEsDB)[A-Za-z0-9+/=\r\n]*$/;
/** A packet with a session key, by tag, length and version (RFC 9580 §4.2, §5.1, §5.3). */
const OPENPGP = /^(?:[\x84\x8c\xc3].|\x85..|\xc1..?)(.)/s;
const DUMP = /^(?:\w+ table\r?\n_uuid|_uuid +: [0-9a-f-]{36}|\{"(?:caption|data|headings)":)/;
const NOT_RESTORABLE = 'which cannot be restored; take a backup with "ovnha backup take" or "ovsdb-client backup"';

/** Returns one character for each byte. */
function textOf(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += 4096) text += String.fromCharCode(...bytes.subarray(at, at + 4096));
  return text;
}

/** Returns true if the file needs no unpacking. `head` has at least its first line. */
export function isPlainDatabase(head: Uint8Array): boolean {
  const text = textOf(head.subarray(0, 128));
  return text.startsWith("OVSDB ") && !/^OVSDB \w+ \d+ [0-9a-f]{40}\r+\n/.test(text);
}

/** Returns the form of a file that begins with `head`. Brotli has no signature, so it is never the result. */
export function recognize(head: Uint8Array): Form {
  if (head.length === 0) return other("is empty; the command that wrote it has probably failed");
  if (isTarHeader(head)) return { kind: "tar" };
  if (isPlainDatabase(head)) return { kind: "database" };
  const text = textOf(head);
  const known = BEGINNINGS.find(([beginning]) => text.startsWith(beginning));
  if (known !== undefined) return known[1];
  if (BASE64.test(text)) return unopened("is encoded with base64", "tr -d '\\r' | base64 -d");
  const version = OPENPGP.exec(text)?.[1]?.charCodeAt(0) ?? 0;
  if (version >= 3 && version <= 6) return GPG;
  return changedDatabase(text) ?? otherFile(text);
}

/** A database that went through a terminal or got the messages of a command, or whose beginning is destroyed. */
function changedDatabase(text: string): Form | undefined {
  const record = RECORD.exec(text);
  const gzip = text.indexOf("\n\x1f\x8b\x08") + 1;
  const start = record?.index ?? (gzip > 0 ? gzip : undefined);
  const before = text.slice(0, start);
  const hasCr = (record?.[1] ?? "") !== "";
  if (start === 0)
    return unopened("has CRLF line endings, probably from a terminal (kubectl exec -t, ssh -t)", "tr -d '\\r'");
  if (start !== undefined && !before.includes("\0") && !REMAINS.test(before) && (record !== null || isAscii(before)))
    return unopened(
      `has text before the database (${JSON.stringify(before.trim().slice(0, 60))})`,
      `tail -c +${start + 1}${hasCr ? " | tr -d '\\r'" : ""}`,
    );
  if (record === null && !"OVSDB ".startsWith(text) && !/^.{0,40}[0-9a-f]{40}\n\{"/s.test(text)) return undefined;
  return { kind: "damaged", what: `is a database whose first record is damaged: ${beginningOf(text)}` };
}

function isAscii(text: string): boolean {
  return /^[\t-\r -~]*$/.test(text);
}

function otherFile(text: string): Form {
  if (DUMP.test(text)) return other(`is the output of "ovsdb-client dump" or of a list command, ${NOT_RESTORABLE}`);
  if (/^\s*\{/.test(text) && /"tables"\s*:/.test(text) && /"columns"\s*:/.test(text))
    return other("is a schema file, not a database");
  if (/^\s*(?:\{\s*"|\[\s*[[{"])/.test(text)) return other(`is JSON, ${NOT_RESTORABLE}`);
  return other(`is not a database: ${beginningOf(text)}`);
}

function beginningOf(text: string): string {
  const line = text.slice(0, 60).split("\n")[0] ?? "";
  const shown = JSON.stringify(isAscii(line) && line !== "" ? line : text.slice(0, 8));
  return `it begins with ${shown}, but an OVSDB database file begins with "OVSDB JSON" or "OVSDB CLUSTER"`;
}

/** Returns what the beginning of a database shows. The schema precedes all rows, and its columns are objects. */
export function describeHead(head: Uint8Array): {
  readonly database: string | undefined;
  readonly format: "standalone" | "clustered";
} {
  const text = textOf(head);
  return {
    database: /"name"\s*:\s*"(\w{1,200})"/.exec(text)?.[1],
    format: text.startsWith("OVSDB CLUSTER") ? "clustered" : "standalone",
  };
}
