/** Sends the operations of a call to the server, once. */
import { ClosedError } from "../../error/index.ts";
import type { InnerOptions, SentOn } from "../../session/edge/calls.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { changesData, type Decision, decideByError, decideByReply, type SentTransaction } from "../decision.ts";
import { judgeReply } from "../judge.ts";
import type { LaidOperation } from "../layout.ts";
import { withoutKeyRow } from "../sequence/place.ts";
import type { Call } from "./call.ts";

/** A dry run commits nothing, but the server does the work of a write, so it can end a server too. */
const DRY_RUN_TRIES = 1;
/** A write with `retryWrites` may be what ends the servers, so it must not visit every member of a large cluster. */
export const BROKEN_CONNECTIONS_MAX: number = 3;

export type Request = SentTransaction & {
  readonly onSent: (connection: SentOn | undefined) => void;
};

/** Never rejects: an error becomes a decision too. */
export function sendOnce(
  call: Call,
  request: Request,
  whileDown: InnerOptions["whileDown"],
  signal: AbortSignal | undefined = call.options.signal,
): Promise<Decision> {
  const { host, options } = call;
  const { operations, dryRun, onSent } = request;
  return host
    .call("transact", paramsOf(call, request), call.leftMs, {
      signal,
      whileDown,
      holding: options.lock?.signal,
      triesMax: dryRun ? DRY_RUN_TRIES : undefined,
      changes: !dryRun && changesData(operations),
      onSent,
    })
    .then((reply) => decideByReply(request, reply), decideByError);
}

function paramsOf({ host, options: { comment } }: Call, { operations, dryRun }: SentTransaction): Json[] {
  const params: Json[] = [host.database];
  const place = host.keyPlace();
  for (const { role, json } of operations) params.push(role === "sequence" ? json : withoutKeyRow(place, json));
  const text = host.comment && comment ? `${host.comment}: ${comment}` : host.comment || comment;
  if (text) params.push(host.encoder().comment(text));
  if (dryRun) params.push({ op: "abort" });
  return params;
}

/** Sends operations that end in `abort`, and returns the reply. */
export function sendAborting({ host, options, leftMs, mode }: Call, operations: readonly JsonObject[]): Promise<Json> {
  return host.call("transact", [host.database, ...operations], leftMs, {
    signal: options.signal,
    whileDown: options.whileDown,
    holding: options.lock?.signal,
    triesMax: mode === "retry" ? BROKEN_CONNECTIONS_MAX : DRY_RUN_TRIES,
  });
}

/** Runs operations that end in `abort`. An error before that is the transaction's own. */
export async function probe(call: Call, operations: readonly JsonObject[]): Promise<readonly Json[]> {
  const reply = (await sendAborting(call, operations)) as readonly Json[];
  const laid: LaidOperation[] = operations.slice(0, -1).map((json, id) => ({
    id,
    role: "caller",
    op: String(json["op"]),
    table: undefined,
    json,
    expectation: undefined,
  }));
  const failed = reply.slice(0, -1).some((result) => (result as JsonObject | null)?.["error"] != null);
  if (failed) {
    const verdict = judgeReply(laid, reply);
    throw verdict.type === "failed" ? verdict.error : new ClosedError("the dry run failed");
  }
  return reply;
}
