import type { DatabaseSchema } from "../../schema/schema.ts";
import type { Effect, LifecycleEvent, SessionStatus } from "../../session/index.ts";
import type { Calls } from "../../session/edge/calls.ts";
import type { ConnectionReports } from "../../session/edge/events.ts";
import type { Locks } from "../../session/edge/locks.ts";
import type { Replicas } from "../../replica/edge/replicas.ts";

/** The parts of a client that the effects of the session machine are for. */
export type Receivers = {
  readonly calls: Calls;
  readonly locks: Locks;
  readonly replicas: Replicas;
  readonly reports: ConnectionReports;
  onStatus(status: SessionStatus): void;
  onLifecycle(event: LifecycleEvent): void;
  onSchema(schema: DatabaseSchema, changed: boolean): void;
};

/** Passes an effect on to the part of the client that it is for. */
export function deliver(effect: Exclude<Effect, { type: "dial" | "hangUp" | "send" }>, to: Receivers): void {
  switch (effect.type) {
    case "status":
      return to.onStatus(effect.status);
    case "lifecycle":
      return to.onLifecycle(effect.event);
    case "schema":
      return to.onSchema(effect.schema, effect.changed);
    case "snapshot":
      return to.replicas.get(effect.monitor)?.onSnapshot(effect);
    case "update":
      return to.replicas.get(effect.monitor)?.onUpdate(effect.version, effect.updates, effect.lastId, effect.cause);
    case "sampleWanted":
      return to.replicas.sample(effect.link);
    case "monitorFailed":
      return to.replicas.failed(effect.monitor, effect.error);
    case "conditionsAcked":
      return to.replicas.acked(effect.monitor, effect.seqno);
    case "reply":
      return to.calls.replied(effect.token, { result: effect.result });
    case "replyError":
      return to.calls.replied(effect.token, { error: effect.error });
    case "callLost":
      return to.calls.lost(effect.token, effect.error);
    case "notReady":
      return to.calls.notReady(effect.token);
    case "lock":
      return to.locks.onState(effect);
    case "notification":
      return to.reports.onNotification(effect.method, effect.params);
    default:
      effect satisfies never;
  }
}
