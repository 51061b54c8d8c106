/** Commits the transactions of an undelete, and verifies each before the next. */
import { setTimeout as pause } from "node:timers/promises";
import { type Database, OutcomeUnknownError } from "@ovnha/client";
import type { JsonObject } from "@ovnha/client/core";
import { plural } from "@ovnha/client/util/plural";
import { errorTagIn, refusalIn } from "../../execute/probe/edge/write.ts";
import { PlanError } from "../../plan/error.ts";
import { byUuid } from "../draft.ts";
import { type NorthdPace, UNMARK } from "./northd-pace.ts";
import type { UndeletePlan } from "./request.ts";

/** One switch may come back with thousands of ports. In ms. */
const TRANSACTION_MS = 120_000;
const PAUSE_MS_MAX = 5_000;

const REFUSALS: Readonly<Record<string, string>> = {
  "timed out": "another client changed an affected row in the meantime",
  "duplicate uuid": "another client has restored some of these rows in the meantime",
};

type Failure = { readonly isRefused: boolean; readonly text: string };

export type UndeleteOptions = {
  readonly signal?: AbortSignal | undefined;
  /** Called after each transaction of a plan that has several, with the number of restored rows and of all rows. */
  readonly onProgress?: ((restored: number, rows: number) => void) | undefined;
};

/** @throws PlanError `REFUSED` if nothing was written, or `INCONSISTENT` */
export async function commitPlan(
  db: Database,
  plan: UndeletePlan,
  pace: NorthdPace | undefined,
  { signal, onProgress }: UndeleteOptions,
): Promise<void> {
  const [first] = plan.rows;
  const subject = plan.deletions ? plural(plan.rows.length, "row") : `${first?.table} ${first?.name ?? first?.uuid}`;
  const comment = { op: "comment", comment: `ovnha undelete ${subject}` };
  let [start, restored, lastMs] = [0, 0, 0];
  const stopped = (reason: string | undefined, cause?: unknown): PlanError =>
    new PlanError(
      "INCONSISTENT",
      `stopped after ${restored} of ${plan.rows.length} rows${reason ? `: ${reason}` : ""}`,
      {
        remedy: "to restore the rest, run the command again for the same period",
        cause,
      },
    );
  for (const [number, size] of plan.transactions.entries()) {
    const operations = plan.operations.slice(start, start + size);
    // The last transaction also removes a marker that a killed restore has left.
    const marker = number < plan.transactions.length - 1 ? (pace?.mark() ?? []) : [UNMARK];
    let failure: Failure | undefined;
    try {
      // The other clients get at least half of the servers' time.
      await pause(Math.min(lastMs, PAUSE_MS_MAX), undefined, { signal });
      if (number > 0) await pace?.catchUp(signal);
      const beganMs = performance.now();
      failure = await commit(db, [
        ...operations,
        ...(plan.deletions && db.server.schema.tables.has("Address_Set") ? marker : []),
        comment,
      ]);
      lastMs = performance.now() - beganMs;
    } catch (error) {
      throw restored === 0 ? error : stopped(signal?.aborted ? undefined : (error as Error).message, error);
    }
    if (failure !== undefined) throw restored === 0 ? firstError(failure) : stopped(failure.text);
    start += size;
    restored += operations.filter(({ op }) => op === "insert").length;
    if (plan.transactions.length > 1) onProgress?.(restored, plan.rows.length);
  }
}

function firstError({ isRefused, text }: Failure): PlanError {
  const remedy = "run the command again";
  return isRefused
    ? new PlanError("REFUSED", `nothing was written: ${text}`, { remedy })
    : new PlanError("INCONSISTENT", text, { remedy });
}

async function commit(db: Database, operations: JsonObject[]): Promise<Failure | undefined> {
  const send = (sent: JsonObject[]) => db.transactRaw(sent, { timeoutMs: TRANSACTION_MS });
  // After a lost reply, the rows themselves show the outcome.
  const reply = await send(operations).catch((error: unknown) => {
    if (!(error instanceof OutcomeUnknownError)) throw error;
  });
  const tag = errorTagIn(reply ?? []);
  if (tag !== undefined) {
    const errors = (reply ?? []).filter((result) => errorTagIn([result]) !== undefined);
    return { isRefused: true, text: REFUSALS[tag] ?? refusalIn(errors) ?? tag };
  }
  const inserts = operations.filter(({ op, uuid }) => op === "insert" && uuid !== undefined);
  const read = await send(
    inserts.map(({ table = "", uuid }) => ({ op: "select", table, where: byUuid(String(uuid)), columns: ["_uuid"] })),
  );
  if (inserts.every((_row, index) => (read[index] as { rows?: readonly unknown[] } | null)?.rows?.length === 1))
    return undefined;
  const text =
    reply === undefined
      ? "the server's reply was lost, and the rows have not reappeared yet"
      : "the rows were restored, but another client has deleted some of them again";
  return { isRefused: false, text };
}
