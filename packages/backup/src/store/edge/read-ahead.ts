/**
 * Reads thousands of small files in a worker thread, where synchronous calls cost a tenth of asynchronous ones. A file server that
 * hangs stops only that thread. Parallel asynchronous reads would instead occupy all threads that Node.js has for files and DNS.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";

/** By path. A file that is absent here must be read in the usual way, which also explains a failure. */
export type ReadAhead = {
  readonly texts: ReadonlyMap<string, string>;
  readonly sizes: ReadonlyMap<string, number>;
};

/** Starting a thread costs about as much as reading this many files without one. */
export const READ_AHEAD_FILES_MIN = 200;
const TEXT_BYTES_MAX = 16 * 1024;
const NOTHING: ReadAhead = { texts: new Map(), sizes: new Map() };

/** Without O_NONBLOCK, opening a pipe that has just replaced a file never ends. */
const PROGRAM = `
const { closeSync, constants, openSync, readSync, statSync } = process.getBuiltinModule("node:fs");
const { parentPort, workerData } = process.getBuiltinModule("node:worker_threads");
const buffer = Buffer.alloc(${TEXT_BYTES_MAX});

function textOf(path) {
  const about = statSync(path);
  if (!about.isFile() || about.size >= buffer.length) return undefined;
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return readSync(descriptor, buffer) === about.size ? buffer.toString("utf8", 0, about.size) : undefined;
  } finally {
    closeSync(descriptor);
  }
}

function collect(paths, read) {
  const found = new Map();
  for (const path of paths) {
    try {
      const value = read(path);
      if (value !== undefined) found.set(path, value);
    } catch {}
  }
  return found;
}

parentPort.postMessage({
  texts: collect(workerData.textPaths, textOf),
  sizes: collect(workerData.sizePaths, (path) => statSync(path).size),
});`;

/** Returns the texts of some small files, and the sizes of other files. Returns nothing for a few files, or if no thread can start. */
export async function readAhead(textPaths: readonly string[], sizePaths: readonly string[]): Promise<ReadAhead> {
  if (textPaths.length < READ_AHEAD_FILES_MIN) return NOTHING;
  try {
    const worker = new Worker(PROGRAM, { eval: true, execArgv: [], env: {}, workerData: { textPaths, sizePaths } });
    const [found] = await once(worker, "message");
    return found as ReadAhead;
  } catch {
    return NOTHING;
  }
}
