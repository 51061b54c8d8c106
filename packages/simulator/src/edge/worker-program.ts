/** What a sweep forks. The single file `ovnha.mjs` is built with another version of this module, and forks itself. */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

export type WorkerProgram = {
  readonly module: string;
  readonly args: readonly string[];
  /** Arguments of Node.js itself. */
  readonly execArgv: readonly string[];
};

/** The name of the built worker. A user's bundle may well have a `worker.js` of its own beside it, which must not be started. */
export const WORKER = "ovnha-sweep-worker";

/** Returns nothing inside a user's bundle, which has no worker beside it, and as CommonJS does not even know its place. */
export function workerProgram(): WorkerProgram | undefined {
  const here: string | undefined = import.meta.url;
  if (here?.startsWith("file:") !== true) return undefined;
  const isSource = here.endsWith(".ts");
  const module = fileURLToPath(new URL(isSource ? "./worker.ts" : `./${WORKER}.js`, here));
  const execArgv = isSource ? ["--conditions=ovnha-source"] : [];
  return existsSync(module) ? { module, args: [], execArgv } : undefined;
}
