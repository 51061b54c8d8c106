/** The form of a plan that was read from a file. */
import { z } from "zod";
import { type Plan, PLAN_VERSION } from "./plan.ts";

const text = z.string();
const command = z.tuple([text], text);
const key = z.enum(["nb", "sb"]);
const count = z.number().int().nonnegative();
const path = z.string().startsWith("/");
const id = z.string().regex(/^[0-9a-f]{8}$/);
const perDatabase = <T extends z.ZodType>(value: T) => z.partialRecord(key, value);

const server = z.strictObject({
  member: text,
  databaseName: text,
  remotes: z.array(text).min(1),
  control: text,
  toolPrefix: z.array(text),
  isStandalone: z.literal(true).optional(),
});

const counted = z.strictObject({ fact: text });
const proof = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("write"), servers: z.array(server) }),
  z.strictObject({ type: z.literal("loaded"), servers: z.array(server), counted }),
  z.strictObject({ type: z.literal("rows"), server, others: z.array(server).optional(), counted }),
  z.strictObject({ type: z.literal("northd"), nb: server, sb: server }),
  z.strictObject({ type: z.literal("pods"), selector: text, absent: z.array(text) }),
  z.strictObject({ type: z.literal("ping"), command }),
]);

const row = z.record(text, z.json());
const serverSettings = z.strictObject({
  listeners: z.array(z.strictObject({ target: text, columns: row, servesSite: z.boolean() })),
  ssl: row.optional(),
});

const at = { at: text, lane: text.optional() };
const member = { lane: text.optional(), database: key, member: text, to: path, address: text, cid: text, sid: text };
const action = z.discriminatedUnion("kind", [
  z.strictObject({
    ...at,
    kind: z.literal("run"),
    command,
    timeoutMs: count,
    tools: z.literal(true).optional(),
    mayFail: z.boolean().optional(),
    uncut: z.literal(true).optional(),
    makes: path.optional(),
    folder: path.optional(),
  }),
  z.strictObject({ ...at, kind: z.literal("folder"), path }),
  z.strictObject({
    ...at,
    kind: z.literal("move"),
    from: path,
    to: path,
    onlyIf: path.optional(),
    required: z.boolean().optional(),
  }),
  z.strictObject({ ...at, kind: z.literal("remove"), path }),
  z.strictObject({
    ...at,
    kind: z.literal("put"),
    from: path,
    to: path,
    sha256: z.strictObject({ fact: text }),
    owner: z.strictObject({ user: text, group: text }),
    mode: count.max(0o777),
  }),
  z.strictObject({ ...at, kind: z.literal("fetch"), from: path, to: path, mayGrow: z.literal(true).optional() }),
  z.strictObject({
    ...at,
    kind: z.literal("northd"),
    verb: z.enum(["pause", "resume"]),
    folder: path,
    settleMs: count,
  }),
  z.strictObject({
    kind: z.literal("convert"),
    lane: text.optional(),
    database: key,
    from: path,
    to: path,
    expect: z.strictObject({
      databaseName: text,
      clusterId: text.optional(),
      index: count.optional(),
      term: count.optional(),
      sha256: text.optional(),
      sizeBytes: count,
      contentBytes: count.optional(),
      schemaVersion: text.optional(),
      rows: z.record(text, count).optional(),
    }),
    includeUncommitted: z.boolean(),
    keptSettings: serverSettings.optional(),
    schema: z.strictObject({ at: text, command }).optional(),
  }),
  z.strictObject({
    ...member,
    kind: z.literal("create-cluster"),
    from: path,
    electionTimerMs: count.optional(),
    finished: z
      .strictObject({ servers: z.record(text, text), index: count, entryId: text, dateMs: z.number() })
      .optional(),
  }),
  z.strictObject({ ...member, kind: z.literal("join-cluster"), remotes: z.array(text) }),
  z.strictObject({
    kind: z.literal("backup"),
    lane: text.optional(),
    databases: z.array(key),
    remotes: perDatabase(z.array(text)),
    sources: perDatabase(path),
  }),
  z.strictObject({ kind: z.literal("prove"), proof, waitMs: count, remedy: text }),
  z.strictObject({ kind: z.literal("reset"), who: text, places: z.array(text), commands: z.array(command) }),
  z.strictObject({ kind: z.literal("refill"), members: z.array(text), template: path, file: path }),
  z.strictObject({ kind: z.literal("tell"), lane: text.optional(), text }),
  z.strictObject({ kind: z.literal("by hand"), lane: text.optional(), text }),
]);

const condition = z.strictObject({
  type: z.enum([
    "one-leader",
    "leads",
    "follows",
    "no-leader",
    "spare",
    "answers",
    "unheard",
    "has-file",
    "same-cluster",
    "no-newer-file",
    "quorum-without",
    "tolerance",
    "caught-up",
    "others-live",
    "absent",
    "silent",
    "timer",
    "staying",
    "no-change-under-way",
    "stopped",
    "healthy",
  ]),
  database: text,
  member: text.optional(),
  server: text.optional(),
  except: z.array(text).optional(),
  serverId: text.optional(),
  clusterId: text.optional(),
  away: z.array(text).optional(),
  than: text.optional(),
  lastWriteMs: z.number().optional(),
  index: count.optional(),
  least: count.optional(),
  ms: count.optional(),
});

const cid = text.optional();
const check = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("observed"), condition }),
  z.strictObject({
    kind: z.literal("gate"),
    member: text,
    accept: z.array(text).optional(),
    staysUp: z.literal(true).optional(),
  }),
  z.strictObject({ kind: z.literal("reachable"), at: text }),
  z.strictObject({ kind: z.literal("space"), at: text, path, bytes: count }),
  z.strictObject({ kind: z.literal("writable"), at: text, path }),
  z.strictObject({ kind: z.literal("no rows"), at: text, database: key, path, atMost: count.optional() }),
  z.strictObject({ kind: z.literal("copied"), at: text, path, copy: path }),
  z.strictObject({ kind: z.literal("placed"), at: text, path }),
  z.strictObject({ kind: z.literal("unlocked"), at: text, path }),
  z.strictObject({ kind: z.literal("lost"), servers: z.array(server), cid, acceptedUntilMs: count.optional() }),
  z.strictObject({ kind: z.literal("silent"), server }),
  z.strictObject({ kind: z.literal("connected"), server, cid }),
  z.strictObject({ kind: z.literal("majority"), servers: z.array(server), cid: text }),
  z.strictObject({ kind: z.literal("together"), servers: z.array(server), cid }),
  z.strictObject({ kind: z.literal("forgotten"), server, sid: text }),
]);

const checks = z.array(check);
const actions = z.array(action);
// Only rehearsals read effects, and those change no server.
const effects = z.array(z.looseObject({ type: text })).optional();
const step = z.strictObject({
  id: text,
  phase: text,
  title: text,
  database: text.optional(),
  member: text.optional(),
  before: checks,
  patienceMs: count.optional(),
  do: actions,
  effects,
  after: checks,
  waitMs: count,
  repeatMs: count.min(1).optional(),
  during: checks,
  ifDone: z.enum(["skip", "act"]).optional(),
  fence: z.array(text).optional(),
  acts: z.boolean(),
  isDestructive: z.boolean(),
  note: text.optional(),
  undo: z.discriminatedUnion("kind", [
    z.strictObject({ kind: z.literal("actions"), title: text, before: checks, actions, effects }),
    z.strictObject({ kind: z.literal("nothing") }),
    z.strictObject({ kind: z.literal("impossible"), reason: text }),
  ]),
});

const addresses = perDatabase(text);
const advice = z.looseObject({ text, command: z.object({ name: text, args: z.array(text) }).optional() });
const findings = z.array(
  z.strictObject({
    code: text,
    text,
    remedy: text.optional(),
    advice: z.array(advice).optional(),
    flags: z.array(text).optional(),
  }),
);

/** Recipes add what is worth showing; only what `execute` reads is checked. */
const plan = z.looseObject({
  format: z.literal("ovnha-plan"),
  formatVersion: z.literal(PLAN_VERSION),
  id,
  createdMs: z.number(),
  kind: z.enum(["restart", "drill", "kick", "leave", "timer", "recovery", "restore", "replace", "keeper"]),
  title: text,
  databases: z.array(text),
  clusterIds: z.record(text, text).optional(),
  givesUp: z.record(text, z.array(text)).optional(),
  keptIndexes: z.record(text, z.number()).optional(),
  accidental: z.array(text).optional(),
  chosen: z.array(text).optional(),
  recreatesBindings: z.boolean().optional(),
  standalone: z.array(text).optional(),
  schemaVersions: z.record(text, text).optional(),
  supersedes: z.array(text).optional(),
  undoes: id.optional(),
  leftPaused: z.array(text).optional(),
  isDone: z.boolean(),
  blockers: findings,
  warnings: findings,
  steps: z.array(step),
  witnesses: z.array(text),
  order: z.array(z.strictObject({ member: text, leads: z.array(text) })).optional(),
  workFolder: path.optional(),
  members: z
    .array(z.strictObject({ name: text, where: text, addresses, bootstraps: z.boolean(), hadFiles: z.boolean() }))
    .optional(),
  clients: z.array(z.strictObject({ who: text, command, note: text, at: text.optional() })).optional(),
});

/** Returns the plan, or the reason why the value is not one. The value itself is returned, because its hash matters. */
export function checkPlan(value: unknown): Plan | string {
  const read = plan.safeParse(value);
  if (read.success) return value as Plan;
  const [issue] = read.error.issues;
  return `${issue?.path.join(".") || "top level"}: ${issue?.message ?? "not a plan"}`;
}
