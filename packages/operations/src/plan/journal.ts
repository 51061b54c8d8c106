/** The journal of a restore: one JSON line per event, only ever appended to, so that a crash loses at most its last line. */
import { z } from "zod";
import { PlanError } from "./error.ts";

/** Facts that a step found or made, such as the id of the new cluster. */
export type Facts = Readonly<Record<string, string>>;

export type JournalEvent =
  /** A process took the journal up. `planSha256` ties it to its plan. */
  | { readonly type: "opened"; readonly planId: string; readonly planSha256: string; readonly by: string }
  /** `clientAddresses`: those that worked before the operation. */
  | {
      readonly type: "begun";
      readonly step: string;
      readonly attempt: number;
      readonly clientAddresses?: readonly string[] | undefined;
    }
  /** `found`: it was done already. */
  | {
      readonly type: "done";
      readonly step: string;
      readonly how: "acted" | "found";
      readonly facts: Facts;
      readonly notes?: readonly string[] | undefined;
    }
  | { readonly type: "failed"; readonly step: string; readonly reason: string; readonly facts?: Facts | undefined }
  | { readonly type: "undo-begun"; readonly step: string; readonly attempt: number }
  | { readonly type: "undone"; readonly step: string; readonly notes?: readonly string[] | undefined }
  | { readonly type: "closed"; readonly outcome: "done" | "undone" };

export type JournalLine = JournalEvent & {
  /** Milliseconds since 1970. */
  readonly atMs: number;
};

const facts = z.record(z.string(), z.string());
const atMs = z.number();
/** The journals of plan format 1 have "restored". */
const outcome = z.enum(["done", "undone", "restored"]).transform((word) => (word === "restored" ? "done" : word));
const line: z.ZodType<JournalLine> = z.discriminatedUnion("type", [
  z.object({ type: z.literal("opened"), planId: z.string(), planSha256: z.string(), by: z.string(), atMs }),
  z.object({
    type: z.literal("begun"),
    step: z.string(),
    attempt: z.number().int().min(1),
    clientAddresses: z.array(z.string()).optional(),
    atMs,
  }),
  z.object({
    type: z.literal("done"),
    step: z.string(),
    how: z.enum(["acted", "found"]),
    facts,
    notes: z.array(z.string()).optional(),
    atMs,
  }),
  z.object({ type: z.literal("failed"), step: z.string(), reason: z.string(), facts: facts.optional(), atMs }),
  z.object({ type: z.literal("undo-begun"), step: z.string(), attempt: z.number().int().min(1), atMs }),
  z.object({ type: z.literal("undone"), step: z.string(), notes: z.array(z.string()).optional(), atMs }),
  z.object({ type: z.literal("closed"), outcome, atMs }),
]);

export function formatLine(event: JournalLine): string {
  return `${JSON.stringify(event)}\n`;
}

export interface ParsedJournal {
  readonly events: readonly JournalLine[];
  /** The text ends within a line, so the next process must begin with a line feed. */
  readonly torn: boolean;
}

/**
 * Reads a journal. An incomplete line after a crash is skipped: it is the last one, or the one before an `opened`, with which
 * the next process began. The process that wrote it had not begun to act on it. A complete last line without its line feed
 * counts, because the next process adds the line feed.
 *
 * @throws PlanError `JOURNAL` for damage anywhere else.
 */
export function parseJournal(text: string, path: string): ParsedJournal {
  const lines = text.split("\n");
  const torn = lines.at(-1) !== "";
  const events: JournalLine[] = [];
  let damaged: { readonly at: number; readonly reason: string } | undefined;
  for (const [index, content] of lines.entries()) {
    if (content === "") continue;
    const read = parseLine(content);
    if (typeof read === "string") {
      damaged ??= { at: index + 1, reason: read };
      continue;
    }
    if (damaged !== undefined && read.type !== "opened")
      throw new PlanError("JOURNAL", `${path}:${damaged.at}: the operation's journal is corrupt: ${damaged.reason}`, {
        path,
        remedy: "compare the plan's steps with the state of the hosts, and finish the remaining steps manually",
      });
    damaged = undefined;
    events.push(read);
  }
  return { events, torn };
}

function parseLine(content: string): JournalLine | string {
  let json: unknown;
  try {
    json = JSON.parse(content);
  } catch (error) {
    return (error as Error).message;
  }
  const read = line.safeParse(json);
  return read.success ? read.data : (read.error.issues[0]?.message ?? "not a journal event");
}
