/** Leads the client addresses of a site file to test servers, so that the file can be used exactly as `init` wrote it. */
import { formatEndpoint, parseEndpoint } from "../../../packages/ovsdb/src/core.ts";
import { type Dialer, socketDialer } from "../../../packages/ovsdb/src/connection/edge/transport.ts";

/** The Unix socket of the test server behind each address. */
export const routes: Map<string, string> = new Map();

/** Replaces the real `dialerOf`. It never connects to the address itself. */
export function dialerOf(): Dialer {
  const dial = socketDialer({});
  return (endpoint, events, sink) => {
    const socket = routes.get(formatEndpoint(endpoint));
    if (socket === undefined) throw new Error(`no test server has the address ${formatEndpoint(endpoint)}`);
    return dial(parseEndpoint(socket), events, sink);
  };
}
