/** `-` among the backups of a command: an archive on standard input. */
import { join } from "node:path";
import { receiveArchive, scratchFolder } from "@ovnha/backup/internal";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

export const INPUT_FILE = "standard-input.tar";

/** Stores standard input in a folder that goes with the result, and returns the paths with that file in the place of `-`. */
export async function withInput(
  paths: readonly string[],
  terminal: Terminal,
  makeFolder: typeof scratchFolder = scratchFolder,
): Promise<Disposable & { readonly paths: readonly string[]; readonly path?: string }> {
  if (!paths.includes("-")) return { paths, [Symbol.dispose]: () => {} };
  const input = terminal.pipeIn?.();
  if (input === undefined)
    throw new UsageError(
      '"-" reads an archive from standard input, but nothing is piped in. Pipe an archive in, or pass a file',
    );
  const folder = makeFolder();
  const stored = join(folder.path, INPUT_FILE);
  await receiveArchive(input, stored, { signal: terminal.signal }).catch((error: unknown) => {
    folder[Symbol.dispose]();
    throw error;
  });
  return { ...folder, paths: paths.map((path) => (path === "-" ? stored : path)) };
}
