/** What standalone files and the files of members have in common (ovsdb(5)). */
import { hash } from "node:crypto";
import { closeSync, fsyncSync, openSync } from "node:fs";
import { formatRecordHeader, type Magic } from "@ovnha/dbfile/core";

/** The mode of a new file, as with ovsdb-tool. */
export const MODE = 0o640;

export function sha1Hex(content: string | Uint8Array): string {
  return hash("sha1", content, "hex");
}

/** A whole record. For short records, `Buffer` is several times as fast as the `TextEncoder` of `formatRecord`. */
export function recordBytes(magic: Magic, json: string): Uint8Array {
  const body = `${json}\n`;
  return Buffer.from(formatRecordHeader({ magic, bodyBytes: Buffer.byteLength(body), sha1: sha1Hex(body) }) + body);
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
