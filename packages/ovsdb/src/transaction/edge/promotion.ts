/**
 * Stops waiting for a request whose server has become the leader since it was sent.
 *
 * A follower forwards a write to the leader. If that leader fails, the follower runs the write again after a timeout. But
 * ovsdb-server checks this timeout only when it sends heartbeats, and a leader that commits several times a second sends none.
 * So if the follower wins the election, the request may never be answered.
 */
import type { InnerOptions } from "../../session/edge/calls.ts";
import type { Decision } from "../decision.ts";
import type { Call } from "./call.ts";
import { type Request, sendOnce } from "./request.ts";

const CHECK_EVERY_MS = 1_000;

/** Like `sendOnce`. After a promotion the decision is "unknown", so use it only for a write that can be sent again. */
export async function sendUntilPromotion(
  call: Call,
  request: Request,
  whileDown: InnerOptions["whileDown"],
): Promise<Decision> {
  const { host, options } = call;
  const promoted = new AbortController();
  let wasFollower = false;
  let disarm = (): void => {};
  const check = (): void => {
    const isLeader = host.isOnLeader();
    if (wasFollower && isLeader) return promoted.abort(new Error("the server has become the leader meanwhile"));
    wasFollower = !isLeader;
    disarm = host.clock.after(CHECK_EVERY_MS, check);
  };
  const onSent: Request["onSent"] = (connection) => {
    request.onSent(connection);
    disarm();
    wasFollower = false;
    check();
  };
  const signal = AbortSignal.any([promoted.signal, options.signal ?? []].flat());
  try {
    return await sendOnce(call, { ...request, onSent }, whileDown, signal);
  } finally {
    disarm();
  }
}
