/** Writes a file under a temporary name first, so that another process never reads a part of it. It does not sync. */
import { closeSync, ftruncateSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { draftPath } from "@ovnha/client/util/edge/files";

/** The new content of a file. Unless it is committed, disposing of it leaves the old file as it was. */
export class Replacement implements Disposable {
  readonly #path: string;
  readonly #partial: string;
  readonly #fd: number;
  #sizeBytes: number = 0;

  constructor(path: string, mode: number = 0o600) {
    this.#path = path;
    this.#partial = draftPath(path);
    this.#fd = openSync(this.#partial, "ax", mode);
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Writes synchronously, so that a slow disk slows down the sender. */
  append(bytes: Uint8Array): void {
    writeFileSync(this.#fd, bytes);
    this.#sizeBytes += bytes.length;
  }

  truncate(sizeBytes: number): void {
    ftruncateSync(this.#fd, sizeBytes);
    this.#sizeBytes = sizeBytes;
  }

  commit(): void {
    renameSync(this.#partial, this.#path);
  }

  [Symbol.dispose](): void {
    closeSync(this.#fd);
    rmSync(this.#partial, { force: true });
  }
}

/** Replaces the text of a small file that can be made again. Use `storeText` for one that must survive a crash. */
export function replaceText(path: string, text: string, mode?: number): void {
  using file = new Replacement(path, mode);
  file.append(Buffer.from(text));
  file.commit();
}
