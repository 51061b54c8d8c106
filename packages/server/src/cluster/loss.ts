import type { Json } from "@ovnha/client/core";
import { isKeyPreparation } from "@ovnha/client/internal";
import type { JsonRpcMessage } from "@ovnha/client/transport";

/** Whether a loss applies to this message. It is meant for a program's transaction, and not for the client's read of its write key. */
export function takesLoss(message: JsonRpcMessage): boolean {
  return (
    "method" in message && message.method === "transact" && !isKeyPreparation((message.params ?? []) as readonly Json[])
  );
}
