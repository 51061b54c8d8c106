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
