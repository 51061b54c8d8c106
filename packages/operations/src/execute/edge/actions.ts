/** Performs the actions of a plan. Every action can be repeated, wherever it was cut off. */
import { createHash } from "node:crypto";
import { writeSync } from "node:fs";
import { link, open, rm, unlink } from "node:fs/promises";
import { PlanError } from "../../plan/error.ts";
import { UnusablePlanError } from "../step-errors.ts";
import { folderOf, HERE } from "@ovnha/cluster/internal/core";
import { digestFile, type FileOperation, ioError } from "@ovnha/backup/internal";
import { placeOfAction } from "../../plan/places.ts";
import type { Action } from "../../plan/step.ts";
import { refill, resetClient } from "../proof/edge/clients.ts";
import { prove, provedFacts } from "../proof/edge/prove.ts";
import type { Facts } from "../../plan/journal.ts";
import { convertSource, makeJoining, makeMemberFiles } from "./content.ts";
import type { Context } from "./context.ts";
import { createEmptyFile } from "./empty-file.ts";
import { takeFreshBackup } from "./fresh-backup.ts";
import { isThere } from "./local.ts";
import { switchNorthd } from "./northd.ts";
import { runCommand } from "./command.ts";

/** What an action leaves for the journal. */
export interface Outcome {
  readonly facts: Facts;
  readonly notes: readonly string[];
  /** What has happened to files, which is no news once the step is done. */
  readonly moves?: readonly Move[];
  /** Notes that the operator must also see at the end. */
  readonly warnings?: readonly string[];
}

type Move = { readonly at: string; readonly text: string };

/** Returns one line for each move, with all hosts on which it was made. */
export function moveLines({ moves = [] }: Outcome): string[] {
  return [...new Set(moves.map(({ text }) => text))].map(
    (text) => `${moves.flatMap((move) => (move.text === text ? move.at : [])).join(", ")}: ${text}`,
  );
}

const NOTHING: Outcome = { facts: {}, notes: [] };
const note = (text: string): Outcome => ({ facts: {}, notes: [text] });

/** Lanes of actions, which run side by side. Waits for all of them, and then throws the first error. */
export async function sideBySide(
  actions: readonly Action[],
  act: (lane: readonly Action[]) => Promise<Outcome>,
): Promise<Outcome> {
  const lanes = Map.groupBy(actions, (action) => action.lane ?? ("at" in action ? action.at : HERE));
  const ends = await Promise.allSettled([...lanes.values()].map(act));
  const failed = ends.find((end) => end.status === "rejected");
  if (failed !== undefined) throw failed.reason;
  return joined(ends.flatMap((end) => (end.status === "fulfilled" ? [end.value] : [])));
}

/**
 * Performs actions one after the other. Those that follow each other on files of one folder are one command, and the files of one
 * new cluster are written together.
 */
export async function performAll(actions: readonly Action[], context: Context): Promise<Outcome> {
  const outcomes: Outcome[] = [];
  for (let at = 0; at < actions.length;) {
    const batch: FileAction[] = [];
    for (const action of actions.slice(at)) {
      const [first] = batch;
      if (!isFileAction(action) || (first !== undefined && placeOfAction(first) !== placeOfAction(action))) break;
      batch.push(action);
    }
    const [next] = actions.slice(at);
    if (next === undefined) break;
    if (next.kind === "create-cluster" && next.finished !== undefined) {
      const others = actions.slice(at + 1, at + Object.keys(next.finished.servers).length).filter(isCreation);
      outcomes.push(await makeMemberFiles([next, ...others], context.signal));
      at += 1 + others.length;
      continue;
    }
    const outcome = batch.length > 0 ? await changeFiles(batch, context) : await perform(next, context);
    outcomes.push(outcome);
    at += Math.max(1, batch.length);
  }
  return joined(outcomes);
}

function joined(outcomes: readonly Outcome[]): Outcome {
  return {
    facts: Object.fromEntries(outcomes.flatMap(({ facts }) => Object.entries(facts))),
    notes: outcomes.flatMap(({ notes }) => notes),
    moves: outcomes.flatMap(({ moves = [] }) => moves),
    warnings: outcomes.flatMap(({ warnings = [] }) => warnings),
  };
}

/** Performs one action. @throws PlanError, or the runner's error; then the step has failed, and can be tried again. */
async function perform(action: Action, context: Context): Promise<Outcome> {
  switch (action.kind) {
    case "run":
      return { facts: {}, notes: await runCommand(action, context) };
    case "folder":
    case "move":
    case "remove":
      return changeFiles([action], context);
    case "put":
      return putFile(action, context);
    case "fetch":
      return fetchFile(action, context);
    case "convert":
      if (action.schema !== undefined) await createEmptyFile(action, action.schema, context);
      return convertSource(action, context.signal, context.isUploaded?.(action.to));
    case "create-cluster":
      return makeMemberFiles([action], context.signal);
    case "join-cluster":
      return makeJoining(action, context.signal);
    case "backup":
      return { facts: {}, notes: await takeFreshBackup(action, context) };
    case "prove":
      return { notes: await prove(action, context), facts: await provedFacts(action.proof, context) };
    case "reset":
      return { facts: {}, notes: await resetClient(action, context) };
    case "northd":
      return { facts: {}, notes: await switchNorthd(action, context) };
    case "refill":
      return { facts: {}, notes: await refill(action, context) };
    case "tell":
      return note(action.text);
    case "by hand":
      throw new PlanError("REFUSED", `this step needs manual action: ${action.text}`);
    default:
      return action satisfies never;
  }
}

type Of<K extends Action["kind"]> = Extract<Action, { readonly kind: K }>;

type FileAction = Of<"folder"> | Of<"move"> | Of<"remove">;

function isCreation(action: Action): action is Of<"create-cluster"> {
  return action.kind === "create-cluster";
}

function isFileAction(action: Action): action is FileAction {
  return ["folder", "move", "remove"].includes(action.kind);
}

/** Performs actions on files of one folder, in one command: while the servers are stopped, every command counts. */
async function changeFiles(actions: readonly FileAction[], context: Context): Promise<Outcome> {
  const [first] = actions;
  if (first === undefined) return NOTHING;
  const operations = actions.map((action): FileOperation => {
    if (action.kind === "move") return ["move", action.from, action.to, action.onlyIf ?? ""];
    return [action.kind, action.path];
  });
  const host = context.host(first.at);
  const answers = await host.files(placeOfAction(first), operations);
  const texts = actions.flatMap((action, index) => {
    if (action.kind !== "move") return [];
    // A server that starts without a file may make an empty database.
    if (answers[index] === "missing" && action.required === true)
      throw host.error(
        "NOT_FOUND",
        action.from,
        `${action.from} does not exist`,
        "undo the operation to return to the old database files",
      );
    if (answers[index] === "moved") return [`moved ${action.from} to ${action.to}`];
    return answers[index] === "missing" ? [`${action.from} does not exist`] : [];
  });
  return { ...NOTHING, moves: texts.map((text) => ({ at: first.at, text })) };
}

async function putFile(action: Of<"put">, context: Context): Promise<Outcome> {
  const { from, to, owner, mode } = action;
  const sha256 = context.fact(action.sha256);
  try {
    await context.host(action.at).put(from, to, sha256, owner, mode, placeOfAction(action));
    return NOTHING;
  } catch (cause) {
    context.signal?.throwIfAborted();
    // The host keeps a file only if it has this hash, so the one here is read again only to tell where it was damaged.
    const local = await digestFile(from, context.signal);
    if (local.sha256 === sha256) throw cause;
    throw new UnusablePlanError(
      "DAMAGED",
      `${from} has changed since ovnha created it (SHA-256 ${local.sha256}, expected ${sha256})`,
      {
        path: from,
        remedy: "start a new operation instead of resuming this one",
      },
    );
  }
}

/** Reads a file of a member into one here that appears when it is whole. */
async function fetchFile({ at, from, to, mayGrow }: Of<"fetch">, context: Context): Promise<Outcome> {
  const host = context.host(at);
  if (mayGrow === true) await rm(to, { force: true });
  const wanted = mayGrow === true ? undefined : await host.hash(from);
  if (wanted === undefined && mayGrow !== true) throw host.error("NOT_FOUND", from, `${from} does not exist`);
  if (await isThere(to)) {
    const { sha256 } = await digestFile(to, context.signal);
    if (sha256 === wanted) return NOTHING;
    throw host.error(
      "EXISTS",
      to,
      `cannot download ${from}: ${to} already exists with different content`,
      "start a new operation instead of resuming this one",
    );
  }
  const partial = `${to}.${process.pid}.partial`;
  const hash = createHash("sha256");
  const file = await open(partial, "w", 0o600);
  try {
    // Written at once, so that nothing piles up here: a slow disk slows the pipe.
    let refused: unknown;
    const write = (chunk: Uint8Array): void => {
      try {
        for (let done = 0; done < chunk.length;) done += writeSync(file.fd, chunk, done);
      } catch (error) {
        refused = error;
      }
    };
    await host.files(folderOf(from), [["send", from]], {
      timeoutMs: 3_600_000,
      onStdout: (chunk) => {
        if (wanted !== undefined) hash.update(chunk);
        if (refused === undefined) write(chunk);
      },
    });
    if (refused !== undefined) throw refused;
    const arrived = hash.digest("hex");
    if (arrived !== (wanted ?? arrived))
      throw host.error(
        "DAMAGED",
        from,
        `the downloaded copy of ${from} has the wrong checksum (SHA-256 ${arrived}, expected ${wanted})`,
        "check whether a server is writing to the file, and try again",
      );
    await file.sync();
    await file.close();
    await link(partial, to);
  } catch (error) {
    throw ioError(error, to);
  } finally {
    await file.close().catch(() => {});
    await unlink(partial).catch(() => {});
  }
  return wanted === undefined ? NOTHING : note(`downloaded ${to} (SHA-256 ${wanted})`);
}
