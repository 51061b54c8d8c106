/**
 * Translates a stored restore plan of format 1 into a plan of today, with the same steps, so that its journal stays valid.
 * That format has no rehearsal and does not look at the cluster again, so only those directions are offered that are safe anyway.
 */
import { baseName, DATABASE_KEYS, DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { z } from "zod";
import type { JournalLine } from "./journal.ts";
import { type Plan, type PlanFinding, PLAN_VERSION } from "./plan.ts";
import { checkPlan } from "./schema.ts";
import { serverRef } from "./server.ts";
import { commandText } from "./text.ts";

const text = z.string();
/** What is passed on unchanged is checked by the schema of today's plans. */
const part = z.looseObject({ kind: text });
const parts = z.array(part);
const storedStep = z.object({
  id: text,
  phase: text,
  title: text,
  before: parts,
  actions: parts,
  after: parts,
  waitMs: z.number(),
  always: z.boolean(),
  acts: z.boolean(),
  undo: z.looseObject({ kind: text, before: parts.optional(), actions: parts.optional() }),
});
const storedPlan = z.looseObject({
  formatVersion: z.literal(1),
  kind: z.enum(["whole-cluster", "one-member"]),
  workFolder: text,
  members: z.array(z.looseObject({ name: text })),
  databases: z.array(z.enum(["nb", "sb"])),
  sources: z.array(z.looseObject({ database: text, path: text })),
  findings: z.array(z.object({ code: text, message: text, remedy: text })),
  steps: z.array(storedStep),
});
const storedServer = z.object({ member: text, databaseName: text });

type Part = z.infer<typeof part>;
type Stored = z.infer<typeof storedPlan>;

/** The file in the work folder that describes the members. */
export const DESCRIPTION_FILE = "cluster.json";

export function isFirstFormat(value: unknown): boolean {
  return z.object({ format: z.literal("ovnha-restore") }).safeParse(value).success;
}

export interface FirstFormatFolder {
  readonly site: Site;
  readonly events: readonly JournalLine[];
  /** Of the stored plan, as the journal names it. */
  readonly sha256: string;
}

/** Returns the translated plan, or the reason why the value is not a plan of format 1. */
export function translatePlan(value: unknown, { site, events, sha256 }: FirstFormatFolder): Plan | string {
  const read = storedPlan.safeParse(value);
  if (!read.success) return `${read.error.issues[0]?.path.join(".")}: ${read.error.issues[0]?.message}`;
  const stored = read.data;
  const { findings, members, databases, steps, kind, ...same } = stored;
  const unknown = members.find(({ name }) => !site.members.some((member) => member.name === name));
  if (unknown !== undefined) return `${DESCRIPTION_FILE} has no member ${unknown.name}`;
  return checkPlan({
    ...same,
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    storedSha256: sha256,
    kind: kind === "one-member" ? "replace" : "restore",
    databases: databases.map((key) => DATABASE_NAMES[key]),
    members: members.map((member) => ({ ...member, hadFiles: true })),
    isDone: false,
    blockers: reasonsNotToResume(stored, site, events),
    warnings: findings.map(({ message, ...finding }) => ({ ...finding, text: message })),
    witnesses: [],
    steps: steps.map((step) => stepOf(step, stored, site)),
  });
}

function reasonsNotToResume(stored: Stored, site: Site, events: readonly JournalLine[]): PlanFinding[] {
  const { kind, steps, sources, workFolder } = stored;
  if (events.some((event) => event.type === "closed" && event.outcome === "undone")) return [];
  const begun = steps.filter(({ id }) => events.some((event) => event.type === "begun" && event.step === id));
  if (hasPods(site) && begun.some(({ acts }) => acts))
    return [
      {
        code: "CHANGE_UNDER_WAY",
        text:
          "an older version started this operation. This version cannot continue it, " +
          "because it accesses files in pods differently",
        remedy:
          "run the ovn-backup version that started the operation with --resume or --undo. " +
          "Alternatively, repair the site from its current state: " +
          commandText(["ovnha", "recover", "--site", site.source]),
      },
    ];
  if (events.some(({ type }) => type === "closed" || type === "undo-begun")) return [];
  const undo = `ovnha restore --undo ${commandText([workFolder])}`;
  if (kind === "one-member") {
    const member = steps[0]?.id.replace(/^preflight\./, "") ?? "";
    const open = stored.databases.filter(
      (key) => !events.some((event) => event.type === "done" && event.step === `verify.${key}`),
    );
    const only = open.length === 1 ? ["--db", ...open] : [];
    const replace = commandText(["ovnha", "replace", member, ...only, "--site", site.source]);
    const isFinal = begun.some(({ phase }) => CHANGES_MEMBERSHIP.includes(phase));
    return [
      {
        code: "CHANGE_UNDER_WAY",
        text:
          "an older version started this operation, " +
          "and its steps do not check that the cluster keeps its quorum without the member",
        remedy: isFinal
          ? `finish the replacement by running \`${replace}\``
          : `first undo the operation (\`${undo}\`). If the member still needs replacing, then run \`${replace}\``,
      },
    ];
  }
  // From the first move on, all new files are ready, and a server that runs on an old file stops the plan.
  if (begun.some(({ phase }) => phase === "move away")) return [];
  const restore = commandText(["ovnha", "restore", ...sources.map(({ path }) => path), "--site", site.source]);
  return [
    {
      code: "STILL_ALIVE",
      text: "an older version started this restore and moved no files, so the old cluster may have newer data by now",
      remedy: `first undo the restore (\`${undo}\`). If you still need to restore, then run \`${restore}\``,
    },
  ];
}

/** The stored paths may be those of a host, and a command for such a member would now run in its pod. */
function hasPods({ members }: Site): boolean {
  return members.some(({ tools }) => tools.kind === "pod");
}

/** A supervisor may start a file that joins as soon as it is in place. */
const CHANGES_MEMBERSHIP = ["remove", "place"];

function stepOf(step: Stored["steps"][number], stored: Stored, site: Site): object {
  const { always, actions, before, after, undo, phase, ...same } = step;
  const checks = (list: readonly Part[] = []): Part[] => list.flatMap((check) => checksOf(check, site));
  const translated = (list: readonly Part[] = []): Part[] => list.flatMap((action) => actionsOf(action, stored));
  // `put` refuses a file that is in its way. Where the start script makes the file, a command looks for one.
  const absent = actions.some(({ kind }) => kind === "put") ? [] : before.filter(({ kind }) => kind === "absent");
  const reason = reasonNotToUndo(step, stored, site);
  return {
    ...same,
    phase: phase === "keep" ? "stop" : phase,
    before: checks(before),
    do: [
      ...absent.map(({ at, path }) => ({ kind: "run", at, command: ["test", "!", "-e", path], timeoutMs: 60_000 })),
      ...translated(actions),
    ],
    after: checks(after),
    during: [],
    ...(always && { ifDone: "act" }),
    isDestructive: ["stop", "move away", "remove"].includes(phase),
    undo:
      reason !== undefined
        ? { kind: "impossible", reason }
        : undo.kind === "actions"
          ? { ...undo, before: checks(undo.before), actions: translated(undo.actions) }
          : undo,
  };
}

function reasonNotToUndo({ phase, acts }: Stored["steps"][number], { kind }: Stored, site: Site): string | undefined {
  if (acts && hasPods(site)) return "an older version ran this step on servers in pods";
  if (kind === "one-member" && CHANGES_MEMBERSHIP.includes(phase))
    return "the Raft configuration may have changed, so the old database file cannot be used again";
  return undefined;
}

function checksOf(check: Part, site: Site): Part[] {
  // The actions that send and move files check these themselves.
  if (check.kind === "hash" || check.kind === "absent") return [];
  const serverOf = (value: unknown): unknown => {
    const { member: name, databaseName } = storedServer.safeParse(value).data ?? {};
    const member = site.members.find((each) => each.name === name);
    const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === databaseName);
    return member === undefined || key === undefined ? value : serverRef(member, key);
  };
  const { server, servers } = check;
  if (Array.isArray(servers)) return [{ ...check, servers: servers.map(serverOf) }];
  return [server === undefined ? check : { ...check, server: serverOf(server) }];
}

function actionsOf(action: Part, { workFolder, sources }: Stored): Part[] {
  switch (action.kind) {
    // Copies are made before the first move, and no plan is resumed there.
    case "copy":
      return [];
    case "convert":
      return [{ ...action, expect: { ...(action["expect"] as object), sizeBytes: 0 } }];
    // A server that was started meanwhile has made a new lock file, and the move would refuse two of them.
    case "move":
      return baseName(String(action["from"])).endsWith(".~lock~") ? [] : [action];
    case "put": {
      const { via: _via, ...same } = action;
      return [same];
    }
    case "compare-rows":
      return [{ kind: "tell", text: "the rows are compared later, when the fresh backup is taken" }];
    case "backup": {
      const files = sources.map(({ database }) => [database, `${workFolder}/${database}.standalone.db`]);
      return [{ ...action, sources: Object.fromEntries(files) }];
    }
    default:
      return [action];
  }
}
