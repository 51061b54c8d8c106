/** What standalone files and the files of members have in common (ovsdb(5)). */
import { hash } from "node:crypto";
import { closeSync, fsyncSync, openSync, rmSync } from "node:fs";
import { formatRecordHeader, type Magic } from "@ovnha/dbfile/core";

/** The mode of a new file, as with ovsdb-tool. */
const MODE = 0o640;

export function sha1Hex(content: string | Uint8Array): string {
  return hash("sha1", content, "hex");
}

/** A whole record. For short records, `Buffer` is several times as fast as the `TextEncoder` of `formatRecord`. */
export function recordBytes(magic: Magic, json: string): Uint8Array {
  const body = `${json}\n`;
  return Buffer.from(formatRecordHeader({ magic, bodyBytes: Buffer.byteLength(body), sha1: sha1Hex(body) }) + body);
}

/** Opens a new file in the place of whatever has this name. A symbolic link is removed, not followed. */
export function createAnew(path: string): number {
  rmSync(path, { force: true });
  return openSync(path, "wx", MODE);
}

/** Reports a last record that was not written to its end. */
export function warnTorn(path: string, bytes: number): void {
  process.emitWarning(
    `${path} ends with an incomplete record of ${bytes} bytes, which is ignored; if the file is a copy, copy it again`,
    { code: "OVNHA_TORN_TAIL" },
  );
}

/** Makes a new name in this folder durable. */
export function syncFolder(path: string): void {
  const folder = openSync(path, "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
