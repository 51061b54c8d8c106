/** Sends a transaction without a write key. It is never sent again after a lost reply, and only its rows can show a commit. */
import { type OutcomeResolution, OutcomeUnknownError, type Resolve } from "../../error/index.ts";
import type { Decision } from "../decision.ts";
import { type InsertGuard, insertWaits, selectRows } from "../insert-guard.ts";
import type { Call } from "./call.ts";
import { type Request, sendOnce } from "./request.ts";
import { resolverOf } from "./resolve.ts";

/** What became of a write, when all its requests have ended. */
export type Sent =
  Exclude<Decision, { type: "unknown" }> | { readonly type: "unknown"; readonly error: OutcomeUnknownError };

const USE_OPTION = "The option retryWrites lets a write survive a failover";

/** `advice` says how to get a write key. */
export async function sendPlain(call: Call, request: Request, advice: string = USE_OPTION): Promise<Sent> {
  const { guard, operations } = request;
  const waits = guard === undefined ? [] : insertWaits(guard, operations);
  const guarded = waits.length === 0 ? request : { ...request, operations: [...waits, ...operations] };
  const decision = await sendOnce(call, guarded, call.options.whileDown);
  if (decision.type !== "unknown") return decision;
  // Rows with the caller's uuids may be older than the transaction.
  const proof = guard?.chosen === false ? guard : undefined;
  const fields = {
    cause: decision.cause,
    resolve: resolveByRows(call, proof, advice),
    canAskAgain: proof !== undefined,
  };
  return { type: "unknown", error: new OutcomeUnknownError(`${decision.why}. ${advice}`, fields) };
}

/** Never answers `false`: a missing row may have been deleted since, or the request may still be on its way. */
function resolveByRows({ host }: Call, guard: InsertGuard | undefined, advice: string): Resolve {
  const unknown = (why: string): OutcomeResolution => ({
    committed: "unknown",
    canAskAgain: false,
    why: `${why}. ${advice}`,
  });
  return resolverOf(host, async ({ signal, timeoutMs }) => {
    if (guard === undefined) return unknown("the transaction has inserted no row that could show a commit");
    const params = [host.database, ...selectRows(guard)];
    const reply = await host.withLeader(signal, (leader) => leader.call("transact", params, timeoutMs, { signal }));
    if (Array.isArray(reply) && reply.some((result) => Object(result).rows?.length > 0)) return { committed: true };
    return unknown("the inserted rows are missing, but they may have been deleted since, or may still be committed");
  });
}
