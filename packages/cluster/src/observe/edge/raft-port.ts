/** Recognizes a Raft port, which accepts a client's connection but never answers its requests. */
import { openSession, type RawSession, type RawSessionOptions } from "@ovnha/client";
import { ownClock } from "@ovnha/runner/internal";
import { ClusterError } from "../../error.ts";
import { wasDropped } from "./dropped.ts";

/** A server that answers sooner gets no further requests. */
const CHECK_AFTER_MS = 500;

/**
 * Returns the reply to the first request of a session.
 * @throws ClusterError `UNREACHABLE` with the reason `RAFT_PORT`, instead of waiting for a reply that will not come.
 */
export function unlessRaftPort<T>(session: RawSession, reply: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = ownClock.after(CHECK_AFTER_MS, async () => {
      if (await isRaftPort(session)) reject(raftPortError());
    });
    void reply.then(resolve, reject).finally(cancel);
  });
}

/** A client port answers these requests in order, however busy it is. A Raft port answers only the echo. */
function isRaftPort(session: RawSession): Promise<boolean> {
  const listed = session.call("list_dbs", []).then(() => false);
  const echoed = session.call("echo", []).then(() => true);
  // If the connection fails, the first request reports that.
  return Promise.race([listed, echoed]).catch(() => false);
}

/**
 * Examines a port whose server has dropped the connection. Returns the error to report if it is a Raft port, which answers an echo
 * and hangs up at any other request. It does so since Open vSwitch 3.7.0, 3.6.2, 3.5.3, 3.4.5 and 3.3.10.
 */
export async function findClosingRaftPort(
  remote: string | string[],
  options: RawSessionOptions,
  timeoutMs: number,
): Promise<ClusterError | undefined> {
  await using session = openSession(remote, options);
  let hasEchoed = false;
  try {
    await session.call("echo", [], { timeoutMs });
    hasEchoed = true;
    await session.call("list_dbs", [], { timeoutMs });
    return undefined;
  } catch (error) {
    return hasEchoed && wasDropped(error) ? raftPortError() : undefined;
  }
}

function raftPortError(): ClusterError {
  return new ClusterError("UNREACHABLE", "this is a Raft port, not a client port", { reason: "RAFT_PORT" });
}
