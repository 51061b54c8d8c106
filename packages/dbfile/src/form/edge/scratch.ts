/** Private copies of what was unpacked. */
import { randomUUID } from "node:crypto";
import { closeSync, openSync, statfsSync, unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DbFileError } from "../../error.ts";
import { type ReadableFile, readableOf } from "../../file/edge/file.ts";
import type { FormOptions, Place } from "./walk.ts";

export type ScratchOptions = FormOptions & {
  /** The folder for the unpacked copy. Default: the system's temporary folder. */
  readonly scratch?: string | undefined;
};

/** The part of the free space that is kept for other programs. */
const ROOM_KEPT = 0.1;

/** The copy loses its name before it gets any content, so nothing is left behind, not even after SIGKILL. */
export async function copyOf(
  path: string,
  inside: Pick<Place, "layers" | "modifiedMs">,
  bytes: AsyncIterable<Uint8Array>,
  scratch: string,
): Promise<ReadableFile> {
  const noRoom = (reason: string, cause?: unknown): DbFileError =>
    new DbFileError(
      "IO",
      `cannot unpack ${path} into ${scratch}: ${reason}; free space there, or set TMPDIR to another directory`,
      { path, cause },
    );
  let fd: number | undefined;
  try {
    const { bavail, bsize } = statfsSync(scratch);
    const roomBytes = Math.floor(bavail * bsize * (1 - ROOM_KEPT));
    const name = join(scratch, `.ovnha-${randomUUID()}`);
    fd = openSync(name, "wx+", 0o600);
    unlinkSync(name);
    let sizeBytes = 0;
    for await (const piece of bytes) {
      sizeBytes += piece.length;
      if (sizeBytes > roomBytes)
        throw noRoom(`the content needs more than the available ${Math.floor(roomBytes / 2 ** 20)} MiB`);
      writeFileSync(fd, piece);
    }
    const packing = inside.layers.map(({ form }) => form);
    return readableOf(fd, { path, sizeBytes, modifiedMs: inside.modifiedMs, packing });
  } catch (cause) {
    if (fd !== undefined) closeSync(fd);
    throw cause instanceof DbFileError ? cause : noRoom((cause as Error).message, cause);
  }
}
