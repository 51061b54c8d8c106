/** What one keeper stores on its own machine, because the members' disks may be wiped. */
import { z } from "zod";
import { readState, writeState } from "../../memory/edge/state-files.ts";
import type { Volumes } from "../volumes.ts";

export interface Recollection {
  readonly volumes: Volumes;
  /** The plan id and the beginning, in ms since 1970, of its last rebuild that has come to an end. */
  readonly rebuilt?: { readonly id: string; readonly atMs: number } | undefined;
}

const FILE = "keeper-recollection";
const schema = z.object({
  version: z.literal(1),
  volumes: z.record(
    z.string(),
    z.object({ type: z.string(), sizeBytes: z.number(), isRoot: z.boolean(), serverId: z.string().optional() }),
  ),
  rebuilt: z.object({ id: z.string(), atMs: z.number() }).optional(),
});

export async function readRecollection(folder: string | undefined): Promise<Recollection> {
  return (folder === undefined ? undefined : await readState(folder, FILE, schema)) ?? { volumes: {} };
}

/** A keeper that cannot store it still has it until it ends. The next one then knows less, and so does less. */
export async function writeRecollection(folder: string | undefined, known: Recollection): Promise<void> {
  if (folder !== undefined) await writeState(folder, FILE, { ...known, version: 1 }).catch(() => {});
}
