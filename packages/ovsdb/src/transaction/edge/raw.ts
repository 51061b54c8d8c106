/** Sends requests that the program has encoded itself. */
import { canWrite, checkRequestOptions } from "../../safety.ts";
import type { CallOptions } from "../../session/edge/calls.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { Call } from "./call.ts";
import type { OnSent, TransactHost } from "./host.ts";

export function callRaw(
  host: TransactHost,
  method: string,
  params: readonly Json[],
  options: CallOptions,
): Promise<Json> {
  checkRequestOptions(method, params, options);
  // By default, these are not sent a second time when the reply is lost.
  const changes = options.changes ?? (method === "transact" || method === "convert");
  return host.call(method, params, options.timeoutMs ?? host.transactMs, { ...options, changes });
}

/** The transaction has no write key, but it does not overtake the client's earlier writes. */
export function transactRaw(
  host: TransactHost,
  operations: readonly JsonObject[],
  options: CallOptions,
  onSent: OnSent,
): Promise<Json> {
  const params = [host.database, ...operations];
  checkRequestOptions("transact", params, options);
  const call = new Call(host, { ...options, once: false });
  const changes = options.changes ?? true;
  const send = (): Promise<Json> => host.call("transact", params, call.leftMs, { ...options, changes, onSent });
  return canWrite("transact", params) ? call.inTurn(send) : send();
}
