/** The last decision of the keeper on this machine, which `ovnha metrics` exports. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { z } from "zod";
import { replaceFile } from "../cluster/history.ts";
import { stateFolder } from "../cluster/memory.ts";
import { readText } from "../terminal/read.ts";
import type { Terminal } from "../terminal/terminal.ts";

export const KEEPER_STATES = ["idle", "waiting", "proposing", "acting", "stopped", "needs-person"] as const;

export interface LastDecision {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly state: (typeof KEEPER_STATES)[number];
  readonly text: string;
  /** Of all keepers of the cluster, in the last 24 hours. */
  readonly actionsToday: number;
  readonly actionsPerDay: number;
}

const schema: z.ZodType<LastDecision> = z.object({
  atMs: z.number(),
  state: z.enum(KEEPER_STATES),
  text: z.string(),
  actionsToday: z.number(),
  actionsPerDay: z.number(),
});

const NAME = "keeper.json";

export async function storeDecision(
  site: Site,
  environment: Terminal["environment"],
  last: LastDecision,
): Promise<void> {
  const folder = stateFolder(site, environment);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await replaceFile(join(folder, NAME), `${JSON.stringify(last)}\n`);
}

/** Undefined: no keeper of this user has run for this site. */
export async function lastDecision(
  site: Site,
  environment: Terminal["environment"],
): Promise<LastDecision | undefined> {
  try {
    const text = await readText(join(stateFolder(site, environment), NAME), { bytesMax: 65_536, remedy: "" });
    return schema.parse(JSON.parse(text ?? ""));
  } catch {
    return undefined;
  }
}
