/** Chooses how a transaction travels: plainly, with the client's write key, or outside the order of its writes. */
import { changesData } from "../decision.ts";
import type { LaidOperation } from "../layout.ts";
import type { Call } from "./call.ts";
import { dropKey, sendKeyed } from "./keyed-write.ts";
import { type Sent, sendPlain } from "./plain-write.ts";
import type { Request } from "./request.ts";
import { newWriteKey } from "./write-key.ts";

export function send(call: Call, request: Request): Promise<Sent> {
  const mayBlock = request.operations.some(canBlock);
  if (call.mode !== "plain" && needsKey(call, request.operations))
    return mayBlock ? sendBlocking(call, request) : sendKeyed(call.host.key, call, request);
  return sendPlain(call, mayBlock ? steppingAside(call, request) : request);
}

/**
 * An edit that writes nothing only verifies what it has read. A member that was cut off a moment ago would confirm outdated
 * rows, but it cannot commit a change of the key.
 */
function needsKey({ host, mode }: Call, operations: readonly LaidOperation[]): boolean {
  if (changesData(operations)) return true;
  const isStandalone = host.sentOn()?.isStandalone === true;
  const onlyVerifies = operations.every(({ role, op }) => role !== "caller" || op === "comment");
  return mode === "retry" && onlyVerifies && !isStandalone;
}

/** Whether the server may keep the transaction waiting at this operation. */
export function canBlock({ op, json }: LaidOperation): boolean {
  return op === "wait" && json["timeout"] !== 0;
}

/**
 * A transaction that waits for rows keeps its place in the order only if they are already there. Otherwise it steps aside,
 * because a later write of the same client may be what it waits for. It then needs a key of its own.
 */
async function sendBlocking(call: Call, request: Request): Promise<Sent> {
  const { host } = call;
  const sent = call.isAside ? undefined : await sendUnlessBlocked(call, request);
  if (sent !== undefined) return sent;
  const key = newWriteKey(host.clock);
  const result = await sendKeyed(key, call, steppingAside(call, request));
  await dropKey(key, host, call.leftMs);
  return result;
}

/** Returns undefined if the transaction would have had to wait. */
async function sendUnlessBlocked(call: Call, request: Request): Promise<Sent | undefined> {
  const operations = request.operations.map((each) =>
    canBlock(each) ? { ...each, json: { ...each.json, timeout: 0 } } : each,
  );
  const sent = await sendKeyed(call.host.key, call, { ...request, operations });
  const isBlocked =
    sent.type === "failed" && request.operations.some((each) => each.id === sent.failed?.id && canBlock(each));
  return isBlocked ? undefined : sent;
}

/** The server must have the request before a later write changes the rows. */
function steppingAside(call: Call, request: Request): Request {
  const onSent: Request["onSent"] = (connection) => {
    request.onSent(connection);
    call.stepAside();
  };
  return { ...request, onSent };
}
