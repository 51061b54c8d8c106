/**
 * Two small files beside a database file that tell every machine which cluster is the site's own. They are separate files so that
 * a keeper never overwrites an operator's decision. The database user can write them too, so no text from them is ever executed or
 * opened as a path.
 */
import { z } from "zod";
import { baseName, folderOf } from "../../site/profile.ts";
import type { IdentityRecords } from "../identity-types.ts";

export const RECORD_BYTES_MAX = 4_096;

const clusterId = z.string().regex(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
const count = z
  .number()
  .min(0)
  .max(2 ** 50);
const common = {
  version: z.literal(1),
  clusterId,
  content: z.object({ cells: count, networkRows: count.optional(), atMs: count }).optional(),
};
const siteSchema = z.object({
  ...common,
  ancestors: z.array(clusterId).optional(),
  others: z.array(clusterId),
  backups: z
    .object({ host: z.string().regex(/^[\w.-]{1,253}$/), directory: z.string().regex(/^[\w./@+-]{1,300}$/) })
    .optional()
    .catch(undefined),
});
const acceptance = {
  acceptedMs: count,
  rows: z.record(z.string(), count).optional().catch(undefined),
  index: count.optional().catch(undefined),
  nbCfg: count.optional().catch(undefined),
};
const acceptedSchema = z.object({
  ...common,
  ...acceptance,
  replaces: z.array(clusterId),
  discards: z.array(z.string()).optional(),
  committed: z.object({ index: count, term: count, atMs: count }).optional(),
});
const standaloneSchema = z.object({ version: z.literal(1), model: z.literal("standalone"), ...acceptance });

/** Returns the path of a record. Its name begins with a dot, because start scripts change the mode of all other entries. */
export function identityRecordPath(databaseFile: string, kind: "site" | "accepted"): string {
  return `${folderOf(databaseFile)}/.ovnha-${kind}.${baseName(databaseFile)}.json`;
}

/** Parses the text of both records. A damaged record counts as missing. Returns undefined if both are missing. */
export function parseIdentityRecords(
  siteText: string | undefined,
  acceptedText: string | undefined,
): IdentityRecords | undefined {
  const site = parse(siteText, siteSchema);
  const accepted = parse(acceptedText, acceptedSchema);
  const acceptedStandalone = parse(acceptedText, standaloneSchema);
  if ((site ?? accepted ?? acceptedStandalone) === undefined) return undefined;
  return { ...(site && { site }), ...(accepted && { accepted }), ...(acceptedStandalone && { acceptedStandalone }) };
}

function parse<T>(text: string | undefined, schema: z.ZodType<T>): T | undefined {
  if (text === undefined) return undefined;
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
