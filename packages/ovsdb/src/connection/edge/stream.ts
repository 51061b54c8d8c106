/** Opens connections on streams that are not sockets of this machine, such as the input and output of a program. */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { OvsdbError } from "../../error/index.ts";
import type { Dialer } from "../connection.ts";
import type { Endpoint } from "../remote.ts";
import { type LinkLimits, SocketLink } from "./link.ts";
import { connectError } from "./socket-error.ts";

/** Returns a dialer whose connections use the stream that `open` resolves with. The signal aborts an attempt that is given up. */
export function streamDialer(
  open: (endpoint: Endpoint, signal: AbortSignal) => Promise<Duplex>,
  limits: LinkLimits = {},
): Dialer {
  return (endpoint, events, sink) => {
    const link = new SocketLink(endpoint, events, sink, limits);
    const attempt = new AbortController();
    link.opening(() => attempt.abort());
    (async () => open(endpoint, attempt.signal))().then(
      // Without a TCP socket below it, a link uses only what every stream has.
      (stream) => (attempt.signal.aborted ? stream.destroy() : link.attach(stream as Socket, undefined, {})),
      (error: unknown) => {
        if (!attempt.signal.aborted)
          link.fail(error instanceof OvsdbError ? error : connectError(endpoint, error as Error));
      },
    );
    return link;
  };
}
