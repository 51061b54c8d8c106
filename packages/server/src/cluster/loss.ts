import type { Json } from "@ovnha/client/core";
import { isContinuityCheck, isKeyPreparation } from "@ovnha/client/internal";
import type { JsonRpcMessage } from "@ovnha/client/transport";

/** Whether a loss applies to this message. It is meant for a program's transaction, and not for the client's own reads. */
export function takesLoss(message: JsonRpcMessage): boolean {
  if (!("method" in message) || message.method !== "transact") return false;
  const params = (message.params ?? []) as readonly Json[];
  return !isKeyPreparation(params) && !isContinuityCheck(params);
}
