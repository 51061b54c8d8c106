/** What standalone files and the files of members have in common (ovsdb(5)). */
import { hash } from "node:crypto";
import { closeSync, fsyncSync, openSync, rmSync, writeSync } from "node:fs";
import type { Magic } from "@ovnha/dbfile/core";
import { formatRecordHeader } from "@ovnha/dbfile/internal/core";

/** The mode of a new file, as with ovsdb-tool. */
const MODE = 0o640;

export function sha1Hex(content: string | Uint8Array): string {
  return hash("sha1", content, "hex");
}

/** Writes a record at `offset`, and returns the offset behind it. If this throws, a part of the record may be in the file. */
export function writeRecord(file: number, magic: Magic, json: string, offset: number): number {
  const body = `${json}\n`;
  const bodyBytes = Buffer.byteLength(body);
  const header = formatRecordHeader({ magic, bodyBytes, sha1: sha1Hex(body) });
  const text = header + body;
  const bytes = header.length + bodyBytes;
  let done = writeSync(file, text, offset);
  while (done < bytes) done += writeSync(file, Buffer.from(text), done, bytes - done, offset + done);
  return offset + bytes;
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
