/** Passes messages between clients and real servers, and causes the faults that ovsdb-server has no command for. */
import { type Json, parseEndpoint, stringifyJson, ZERO_UUID } from "@ovnha/client/core";
import {
  type AcceptedConnection,
  type ConnectionEvents,
  type JsonRpcMessage,
  request,
  socketDialer,
} from "@ovnha/client/transport";
import { takesLoss } from "../../cluster/loss.ts";
import type { Loss } from "../../cluster/types.ts";
import { Output } from "../../session/edge/output.ts";
import type { Reply } from "../../session/session.ts";

/** Bytes that may arrive for a client while it is behind. More close its connection. */
const BEHIND_BYTES_MAX = 256 * 1024 * 1024;
/** More than the history of ovsdb-server, which has 100 transactions. */
const RECENT_MAX = 1_000;

/** One for all members of a cluster. */
export class ClientRelay {
  /** What happens to the next transaction. */
  loss: Loss | undefined;
  chunkBytes: number | undefined;
  /** The transactions that clients have learned of since {@link forgetHistory}. Undefined: nothing was forgotten. */
  #recent: Set<Json | undefined> | undefined;

  /** From now on, a monitor that continues from an earlier transaction asks the server for all rows instead. */
  forgetHistory(): void {
    this.#recent = new Set();
  }

  /** Connects a client to the server at `remote`, until one of them closes its connection. */
  take(connect: (events: ConnectionEvents) => AcceptedConnection, remote: string): void {
    const outbox: Reply[] = [];
    let behindBytes = 0;
    let isServerGone = false;
    /** The id of the request whose reply ends the connection. */
    let lostId: string | undefined;
    const flush = (): void => {
      output.send(this.chunkBytes);
      if (behindBytes > BEHIND_BYTES_MAX || (isServerGone && output.hasEnded())) client.close();
    };
    const server = socketDialer()(parseEndpoint(remote), {
      opened: () => client.hold(false),
      bytes: () => {},
      message: (message, bytes) => {
        const reply = replyOf(message);
        if ("id" in reply && stringifyJson(reply.id) === lostId) return server.close();
        this.#remember(reply);
        behindBytes = output.isBehind ? behindBytes + bytes : 0;
        outbox.push(reply);
        flush();
      },
      closed: () => {
        isServerGone = true;
        flush();
      },
    });
    const client = connect({
      opened: () => {},
      bytes: () => {},
      message: (message) => {
        const isTransaction = "id" in message && takesLoss(message);
        const loss = isTransaction ? this.loss : undefined;
        if (isTransaction && loss !== undefined) [this.loss, lostId] = [undefined, stringifyJson(message.id as Json)];
        if (loss !== "request") server.send(this.#withoutForgotten(message));
        if (loss === "request") server.close();
        if (loss === "request" || loss === "reply before commit") client.close();
      },
      // A transaction whose reply is lost goes on until the server answers.
      closed: () => lostId === undefined && server.close(),
    });
    client.hold(true);
    const output = new Output(client, outbox, flush);
  }

  #remember(reply: Reply): void {
    const recent = this.#recent;
    if (reply.type === "notification" && reply.method === "update3") recent?.add(reply.params[1]);
    if (recent !== undefined && recent.size > RECENT_MAX) recent.delete(recent.values().next().value);
  }

  #withoutForgotten(message: JsonRpcMessage): JsonRpcMessage {
    if (!("method" in message && "id" in message) || message.method !== "monitor_cond_since") return message;
    const params = message.params as readonly Json[];
    if (params.length !== 4 || this.#recent?.has(params[3]) !== false) return message;
    return request(message.id as Json, message.method, [...params.slice(0, 3), ZERO_UUID]);
  }
}

/** The only request of ovsdb-server to a client is its probe. */
function replyOf(message: JsonRpcMessage): Reply {
  if ("result" in message) return { type: "result", id: message.id as Json, result: message.result as Json };
  if ("error" in message)
    return { type: "error", id: message.id as Json, error: (message.error.data ?? message.error.message) as Json };
  if ("id" in message) return { type: "probe" };
  return { type: "notification", method: message.method, params: message.params as readonly Json[] };
}
