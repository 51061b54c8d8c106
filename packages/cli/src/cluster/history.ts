/** `--history FILE`: what earlier runs observed. The file is replaced as a whole, and never overwritten in place. */
import { randomBytes } from "node:crypto";
import { open, realpath, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { z } from "zod";
import type { History, KnownCluster } from "@ovnha/cluster/core";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { parseJson, readText } from "../terminal/read.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The largest histories have some hundred KiB. */
const BYTES_MAX = 16_777_216;
const REMEDY = "give another file, or move this one away";

const ofEach = <T extends z.ZodType>(value: T): z.ZodRecord<z.ZodString, T> => z.record(z.string(), value);
const member = z.looseObject({
  serverId: z.string().optional(),
  term: z.number().optional(),
  lastIndex: z.number().optional(),
  applied: z.number().optional(),
  disconnections: z.number().optional(),
  rowIndex: z.number().optional(),
  isJoining: z.boolean().optional(),
});
const sample = z.looseObject({
  atMs: z.number(),
  wallMs: z.number().optional(),
  monotonicMs: z.number().optional(),
  boot: z.string().optional(),
  term: z.number().optional(),
  leader: z.string().optional(),
  leaderReason: z.string().optional(),
  leaderLogStart: z.number().optional(),
  leaderLastIndex: z.number().optional(),
  members: ofEach(member),
  linked: z.array(z.string()).optional(),
  matched: ofEach(z.number()),
});
const known = {
  clusterId: z.string().optional(),
  content: z.object({ cells: z.number(), atMs: z.number() }).optional(),
};
export const knownSchema: z.ZodType<KnownCluster> = z.object(known);
const database = z.looseObject({
  ...known,
  findings: ofEach(z.looseObject({ firstMs: z.number(), lastMs: z.number(), sightings: z.number() })),
  serverIds: ofEach(z.string()),
  idOfMember: ofEach(z.string()),
  reached: ofEach(z.looseObject({ term: z.number(), acknowledged: z.number(), atMs: z.number().optional() })),
  elections: z.array(z.number()),
  transfers: z.array(z.number()),
  samples: z.array(sample),
});
const historySchema = z.object({ version: z.literal(1), databases: ofEach(database) });

/** @throws UsageError if the file holds something else, or a history that is damaged or newer */
export async function readHistory(path: string | undefined): Promise<History | undefined> {
  if (path === undefined) return undefined;
  const text = await readText(path, { bytesMax: BYTES_MAX, remedy: REMEDY, isOptional: true });
  if (text === undefined) return undefined;
  const json = parseJson(text, path, REMEDY);
  const { version } = (json ?? {}) as { readonly version?: unknown };
  if (typeof version === "number" && version > 1)
    throw new UsageError(`${path} was written by a newer ovnha (version ${version}); ${REMEDY}`);
  const result = historySchema.safeParse(json);
  if (result.success) return result.data as History;
  const [issue] = result.error.issues;
  throw new UsageError(
    `${path} is not a history, or it is damaged (${issue?.path.join(".") || "at the top"}); ${REMEDY}`,
  );
}

/**
 * Writes the history, if there is a file for it, and returns the exit code. A history that cannot be written does not hide
 * the verdict: it is reported, and turns "good" into a warning.
 */
export async function keepHistory(
  path: string | undefined,
  history: History,
  terminal: Terminal,
  code: number,
): Promise<number> {
  if (path === undefined) return code;
  try {
    await replaceFile(path, `${JSON.stringify(history)}\n`);
    return code;
  } catch (error) {
    terminal.err(
      `ovnha: ${path} could not be written: ${(error as Error).message}; give a file in a folder that this user can write\n`,
    );
    return Math.max(code, EXIT.warning);
  }
}

/** Writes a new file and gives it the old one's name. A symbolic link stays a link. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const draft = `${target}.${randomBytes(4).toString("hex")}`;
  try {
    const file = await open(draft, "wx", 0o640);
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(draft, target);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
  const folder = await open(dirname(target), "r");
  await folder.sync().finally(() => folder.close());
}
