/** Passes each message from a server to the part of the session machine that it is for. */
import { errorFromResult, type OvsdbError, ProtocolError } from "../error/index.ts";
import { IndexUpdate } from "../wire/commit-messages.ts";
import { type Json, stringifyJson } from "../wire/json.ts";
import {
  echoReply,
  ErrorObject,
  errorValue,
  messageKind,
  paramsOf,
  type JsonRpcMessage,
  type NotificationObject,
  type SuccessObject,
} from "../wire/message.ts";
import {
  isServerMonitor,
  onServerMonitorCanceled,
  onIndexUpdate,
  onLegacySchema,
  onSchemaChecked,
  onServerMonitorError,
  onServerReply,
  onServerUpdate,
  takeSchema,
} from "./greet.ts";
import { onGlobalCheck, onSampleCheck } from "./continuity.ts";
import { isGlobalMonitor, onGlobalMonitorCanceled, onGlobalReply, onGlobalUpdate } from "./global-row.ts";
import { onLockError, onLockNotification, onLockReply } from "./locks.ts";
import { request } from "./messages.ts";
import {
  checkSchema,
  endDoubts,
  onConditionsReply,
  onMonitorCanceled,
  onMonitorError,
  onMonitorReply,
  onUpdate,
  reportReply,
} from "./monitors.ts";
import type { LinkState, Pending, SessionState } from "./types.ts";
import { noteNotification } from "./time.ts";

/** @throws ProtocolError if the message violates the protocol. */
export function onMessage(state: SessionState, link: LinkState, message: JsonRpcMessage): void {
  const kind = messageKind(message);
  if (kind === "request") {
    const reply = echoReply(message);
    if (reply !== undefined) state.out.push({ type: "send", link: link.id, message: reply });
    return;
  }
  if (kind === "notification") {
    noteNotification(state, link);
    return onNotification(state, link, message as NotificationObject);
  }
  const { id } = message as SuccessObject;
  const pending = typeof id === "number" ? link.pending.get(id) : undefined;
  if (pending === undefined || typeof id !== "number") {
    if (id === "echo") return;
    throw new ProtocolError(
      `the server sent a reply to a request that was never sent, id ${stringifyJson((id ?? null) as Json).slice(0, 100)}`,
    );
  }
  link.pending.delete(id);
  link.owed.delete(id);
  link.answeredMs = state.nowMs;
  if (pending.kind === "monitor") link.progressMs = state.nowMs;
  if (message instanceof ErrorObject) return onError(state, link, pending, errorFromResult(errorValue(message)));
  onResult(state, link, id, pending, (message as SuccessObject).result as Json);
}

function onResult(state: SessionState, link: LinkState, id: number, pending: Pending, result: Json): void {
  if (pending.kind !== "call" && pending.kind !== "probe" && pending.kind !== "ignored") state.linksTouched = true;
  switch (pending.kind) {
    case "server-monitor":
      return onServerReply(state, link, result);
    case "legacy-schema":
      return onLegacySchema(link, result);
    case "schema":
      return takeSchema(state, link, stringifyJson(result));
    case "schema-check":
      return onSchemaChecked(state, link, stringifyJson(result));
    case "global-row":
      return onGlobalReply(state, link, result);
    case "global-check":
      return onGlobalCheck(state, link, result);
    case "sample-check":
      return onSampleCheck(state, link, pending, result);
    case "monitor":
      return onMonitorReply(state, link, id, pending, result);
    case "conditions":
      return onConditionsReply(state, link, pending);
    case "lock":
      return onLockReply(state, pending.name, pending.generation, result);
    case "call":
      if (state.calls.get(pending.token)?.method === "convert") checkSchema(state, link);
      if (state.calls.delete(pending.token)) reportReply(state, { type: "reply", token: pending.token, result });
      return;
    case "probe":
    case "ignored":
      return;
    default:
      pending satisfies never;
  }
}

function onError(state: SessionState, link: LinkState, pending: Pending, error: OvsdbError): void {
  if (pending.kind !== "call") state.linksTouched = true;
  switch (pending.kind) {
    case "server-monitor":
      return onServerMonitorError(state, link);
    case "monitor":
      return onMonitorError(state, link, pending, error);
    case "call":
      if (state.calls.delete(pending.token)) reportReply(state, { type: "replyError", token: pending.token, error });
      return;
    case "legacy-schema":
    case "schema":
    case "conditions":
    case "global-check":
    case "sample-check":
      throw new ProtocolError(`${link.at.name} refused a standard OVSDB request: ${error.message}`, {
        cause: error,
      });
    case "schema-check":
      link.unconfirmed = false;
      return endDoubts(state);
    case "lock":
      return onLockError(state, pending.name, pending.generation, error);
    case "global-row":
    case "probe":
    case "ignored":
      return;
    default:
      pending satisfies never;
  }
}

function onNotification(state: SessionState, link: LinkState, message: NotificationObject): void {
  if (message instanceof IndexUpdate && onIndexUpdate(state, link, message)) return;
  const params = paramsOf(message);
  switch (message.method) {
    case "update":
    case "update2":
    case "update3":
      if (isServerMonitor(params[0])) return onServerUpdate(state, link, params[1] ?? null);
      if (isGlobalMonitor(params[0])) return onGlobalUpdate(state, link, params[1]);
      return onUpdate(state, message.method, params);
    case "monitor_canceled":
      state.linksTouched = true;
      if (isServerMonitor(params[0])) {
        onServerMonitorCanceled(state, link);
      } else if (isGlobalMonitor(params[0])) {
        onGlobalMonitorCanceled(state, link);
      } else if (onMonitorCanceled(state, params[0]) && link.id === state.active && !link.schemaPending) {
        // The new schema can still be on its way in `_Server`. The present one is requested.
        link.schemaPending = true;
        request(state, link, "get_schema", [state.options.database], { kind: "schema" });
      }
      return;
    case "locked":
    case "stolen":
      return onLockNotification(state, message.method, params[0]);
    default:
      state.out.push({ type: "notification", method: message.method, params });
  }
}
