/**
 * Events that the client publishes through `node:diagnostics_channel`. They are created only if there is a subscriber.
 */
import { type Channel, channel } from "node:diagnostics_channel";
import type { OvsdbError } from "../../error/index.ts";
import type { LifecycleEvent, SessionStatus } from "../../session/index.ts";
import type { Json } from "../../wire/json.ts";
import type { JsonRpcMessage } from "../../wire/message.ts";
import type { Endpoint } from "../../connection/remote.ts";

/** Channel `ovnha:ovsdb:frame`: one message, sent or received. Rows taken on arrival of a large reply are not in it. */
export type FrameEvent = {
  /** The `clientName` of the client; undefined for other connections, such as those of an embedded server. */
  readonly client?: string | undefined;
  readonly direction: "in" | "out";
  readonly endpoint: Endpoint;
  /** Size on the wire in bytes. */
  readonly bytes: number;
  readonly message: JsonRpcMessage;
};

/** Channel `ovnha:ovsdb:transaction`: one transaction ended. A retried edit has several. */
export type TransactionEvent = {
  /** The `clientName` of the client. */
  readonly client: string;
  readonly database: string;
  /** The address of the server that received it, if it was sent. */
  readonly endpoint?: string | undefined;
  /** How many operations it had. */
  readonly operations: number;
  /** The duration of the attempt, in milliseconds. */
  readonly durationMs: number;
  /** A successful read or dry run is "committed" too. */
  readonly outcome: "committed" | "failed" | "unknown";
};

/** Channel `ovnha:ovsdb:state`: the connection, a replica or the schema changed. Check `type` to narrow the other fields. */
export type StateEvent = (
  | LifecycleEvent
  | (SessionStatus & { readonly type: "status" })
  | { readonly type: "notification"; readonly method: string; readonly params: Json }
) & {
  /** The `clientName` of the client. */
  readonly client: string;
  readonly database: string;
  readonly [detail: string]: unknown;
};

/** Channel `ovnha:ovsdb:latency`: one call was answered. */
export type LatencyEvent = {
  /** The `clientName` of the client. */
  readonly client: string;
  readonly method: string;
  readonly durationMs: number;
};

/**
 * Channel `ovnha:ovsdb:warning`: something works, but probably not as intended. For example, the server lacks a replicated column,
 * or the TLS files could not be reloaded. A warning never accompanies a wrong result.
 */
export type WarningEvent = {
  /** The `clientName` of the client; undefined for TLS files and listeners, which clients can share. */
  readonly client?: string | undefined;
  readonly message: string;
  readonly error?: OvsdbError | undefined;
};

export const frameChannel: Channel<FrameEvent> = channel("ovnha:ovsdb:frame") as Channel<FrameEvent>;
export const transactionChannel: Channel<TransactionEvent> = channel(
  "ovnha:ovsdb:transaction",
) as Channel<TransactionEvent>;
export const stateChannel: Channel<StateEvent> = channel("ovnha:ovsdb:state") as Channel<StateEvent>;
export const latencyChannel: Channel<LatencyEvent> = channel("ovnha:ovsdb:latency") as Channel<LatencyEvent>;
export const warningChannel: Channel<WarningEvent> = channel("ovnha:ovsdb:warning") as Channel<WarningEvent>;

/** Publishes a message that was sent or received. */
export function publishFrame(
  client: string | undefined,
  direction: FrameEvent["direction"],
  endpoint: Endpoint,
  bytes: number,
  message: JsonRpcMessage,
): void {
  if (frameChannel.hasSubscribers) frameChannel.publish({ client, direction, endpoint, bytes, message });
}

/** Publishes the end of a transaction. */
export function publishTransaction(event: TransactionEvent): void {
  if (transactionChannel.hasSubscribers) transactionChannel.publish(event);
}

/** Publishes a change of the connection, a replica or the schema. */
export function publishState(event: StateEvent): void {
  stateChannel.publish(event);
}

/** Publishes the duration of a call. */
export function publishLatency(client: string, method: string, durationMs: number): void {
  if (latencyChannel.hasSubscribers) latencyChannel.publish({ client, method, durationMs });
}

/** Publishes a warning. */
export function publishWarning(message: string, error?: OvsdbError, client?: string): void {
  if (warningChannel.hasSubscribers) warningChannel.publish({ client, message, error });
}
