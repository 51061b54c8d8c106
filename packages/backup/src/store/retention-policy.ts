/** How much history the continuous backup keeps of one database. Each store holds its own policy beside its files. */
import { z } from "zod";

export type RetentionPolicy = {
  /** The size limit for all files together. */
  readonly bytesMax: number;
  /** A file expires this long after its end. Default: never. */
  readonly ageMsMax?: number | undefined;
  /** Nobody has chosen the size limit, so it can grow with the free space. */
  readonly hasDefaultSize?: boolean | undefined;
};

/** The cluster ID and the global row show whose policy it is, in case another site has written to the same store. */
export type StoredPolicy = RetentionPolicy & {
  readonly clusterId?: string | undefined;
  readonly globalRow?: string | undefined;
};

const policySchema: z.ZodType<StoredPolicy> = z.object({
  clusterId: z.string().optional(),
  globalRow: z.string().optional(),
  bytesMax: z.number().min(0),
  ageMsMax: z.number().positive().optional(),
  hasDefaultSize: z.boolean().optional(),
});

/** Returns the name of the file that stores a database's policy. */
export function policyName(database: string): string {
  return `.${database}.retention.json`;
}

/** Parses a stored policy. Returns undefined for any other text. */
export function parsePolicy(text: string): StoredPolicy | undefined {
  try {
    return policySchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

/** Returns the text that stores a policy. */
export function formatPolicy(policy: StoredPolicy): string {
  // JSON cannot express Infinity.
  const bytesMax = Math.min(policy.bytesMax, Number.MAX_SAFE_INTEGER);
  return `${JSON.stringify({ ...policy, bytesMax }, undefined, 2)}\n`;
}
