/** What a manifest or a state file says about the identity of its cluster. */
import { z } from "zod";

export type IdentityLabel = {
  /** Why the cluster may not be the site's own. Such a backup does not count as good unless the cluster is confirmed. */
  readonly doubt?: string | undefined;
  /** `accepted`: an operator or a plan had chosen the cluster. `unknown`: the `doubt` is only a lack of evidence. */
  readonly identity?: "accepted" | "unknown" | undefined;
};

/** The label's keys, for the schemas of both formats. */
export const LABEL_SHAPE: {
  readonly doubt: z.ZodOptional<z.ZodString>;
  readonly identity: z.ZodOptional<z.ZodType<"accepted" | "unknown">>;
} = { doubt: z.string().optional(), identity: z.enum(["accepted", "unknown"]).optional() };

const LOSS_KINDS = ["rolled-back", "replaced", "emptied", "shrunk"] as const;

/** How the data in service fails to continue a backup. */
export type LossKind = "rolled-back" | "replaced" | "emptied" | "shrunk";

/** What the continuity check found when a backup was taken. Times are in ms since 1970. */
export type ContinuityLabel = {
  /** The backup lacks data of the one that ended at `sinceMs`. `reason` is the rest of a sentence that begins with the database. */
  readonly loss?: { readonly kind: LossKind; readonly reason: string; readonly sinceMs: number } | undefined;
  /** It lacks data of an earlier backup, but an operator accepted that at this time. A `loss` is one beyond that acceptance. */
  readonly acceptedMs?: number | undefined;
};

/** The keys of a {@link ContinuityLabel}, for the manifest's schema. */
export const CONTINUITY_SHAPE: {
  readonly loss: z.ZodOptional<z.ZodType<NonNullable<ContinuityLabel["loss"]>>>;
  readonly acceptedMs: z.ZodOptional<z.ZodNumber>;
} = {
  loss: z.object({ kind: z.enum(LOSS_KINDS), reason: z.string(), sinceMs: z.number() }).optional(),
  acceptedMs: z.number().optional(),
};
