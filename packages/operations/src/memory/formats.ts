/** The forms in which this machine stores what it remembers. */
import type { History, KnownCluster } from "@ovnha/cluster/core";
import type { SetAsideWrites } from "@ovnha/cluster/internal";
import { z } from "zod";
import { PlanError } from "../plan/error.ts";
import type { DrillRecord } from "./drill-record.ts";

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
  content: z.object({ cells: z.number(), networkRows: z.number().optional(), atMs: z.number() }).optional(),
  committed: z
    .object({ index: z.number(), term: z.number(), atMs: z.number(), cutTo: z.number().optional() })
    .optional(),
  ancestors: z.array(z.string()).optional(),
  acceptedMs: z.number().optional(),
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

/**
 * Checks the parsed JSON of a stored history. `path` names the file in the message.
 * @throws PlanError `ARGUMENT` if it is something else, or a history that is damaged or newer.
 */
export function parseHistory(json: unknown, path: string): History {
  const { version } = (json ?? {}) as { readonly version?: unknown };
  if (typeof version === "number" && version > 1)
    throw new PlanError(
      "ARGUMENT",
      `${path} was written by a newer ovnha (format version ${version}). Upgrade ovnha to read it`,
      { path },
    );
  const result = historySchema.safeParse(json);
  if (result.success) return result.data as History;
  const place = result.error.issues[0]?.path.join(".") || "top level";
  throw new PlanError("ARGUMENT", `${path} is corrupt, or is not an ovnha history file (invalid value at ${place})`, {
    path,
  });
}

const pauseSchema = z.object({
  database: z.string(),
  fault: z.enum(["hand-over", "follower restart", "leader restart"]),
  member: z.string(),
  writeMs: z.number(),
  readMs: z.number(),
});
export const drillsSchema: z.ZodType<{ version: 1; drills: DrillRecord[] }> = z.object({
  version: z.literal(1),
  drills: z.array(
    z.object({
      atMs: z.number(),
      outcome: z.enum(["passed", "slower", "failed"]),
      reason: z.string().optional(),
      pauses: z.array(pauseSchema),
    }),
  ),
});

const KEEPER_STATES = ["idle", "waiting", "proposing", "acting", "stopped", "needs-person"] as const;

/** The last decision of the keeper on this machine. */
export interface LastDecision {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly state: (typeof KEEPER_STATES)[number];
  readonly text: string;
  /** While the keeper is waiting: when its repair is due, or why none will follow. Versions before 0.6.0 record neither. */
  readonly dueMs?: number | undefined;
  readonly obstacle?: string | undefined;
  /** Of all keepers of the cluster, in the last 24 hours. */
  readonly actionsToday: number;
  readonly actionsPerDay: number;
  /** The acknowledged writes that this keeper has set aside in the last 24 hours. */
  readonly setAside?: readonly SetAsideWrites[] | undefined;
  /** The names of the protections whose loss this keeper has reported. */
  readonly lostProtection?: readonly string[] | undefined;
  /** The text of the notice `pods-rejected`. The keeper stays idle with it for as long as the databases are healthy. */
  readonly podRejection?: string | undefined;
  /** The receivers whose last delivery has failed. `sinceMs` is the time of the first failure in a row, and `text` has no secret. */
  readonly failedDeliveries?:
    | readonly { readonly receiver: "webhook" | "alertmanager"; readonly sinceMs: number; readonly text: string }[]
    | undefined;
  readonly hasExited?: boolean | undefined;
  /** The keeper's ovnha version. Versions before 0.5.0 do not record it. */
  readonly version?: string | undefined;
}

export const setAsideSchema: z.ZodType<SetAsideWrites> = z.object({
  clusterId: z.string(),
  rows: z.number(),
  member: z.string(),
  path: z.string(),
  atMs: z.number(),
});

export const decisionSchema: z.ZodType<LastDecision> = z.object({
  atMs: z.number(),
  state: z.enum(KEEPER_STATES),
  text: z.string(),
  dueMs: z.number().optional(),
  obstacle: z.string().optional(),
  actionsToday: z.number(),
  actionsPerDay: z.number(),
  setAside: z.array(setAsideSchema).optional(),
  lostProtection: z.array(z.string()).optional(),
  podRejection: z.string().optional(),
  failedDeliveries: z
    .array(z.object({ receiver: z.enum(["webhook", "alertmanager"]), sinceMs: z.number(), text: z.string() }))
    .optional(),
  hasExited: z.boolean().optional(),
  version: z.string().optional(),
});
