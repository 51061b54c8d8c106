/** Recognizes a failed connection in the error of any client: the OVS tools, libovsdb, ovsdbapp, or ovnha itself. */
import { explainConnectError, explainTlsError } from "../findings/socket-errors.ts";

/** Every client names the OVSDB remote before the error. This tells its errors from those about other services. */
export const FAILED_REMOTE: RegExp =
  /\b(?:tcp|ssl|unix):\S{1,300}(?::|"| to retrieve schema:| \([^()]{1,100}\):)(?: |$)/;
/** Python's TLS errors name no remote. */
const PYTHON_TLS = /\bssl\.SSL\w{0,30}Error: /;
const OVS_MODULE = /\|\d{5,15}\|(\w{1,80})/;

/** Returns the cause and remedy of the failed connection that a line reports, or undefined. */
export function explainClientError(line: string): string | undefined {
  const module = OVS_MODULE.exec(line)?.[1];
  if (module === "stream_ssl") return explainTlsError(line);
  // The finding connect-failed reads the other lines of a daemon, and also notices a later success.
  if (module !== undefined && module !== "stream_tcp") return undefined;
  const start = FAILED_REMOTE.exec(line) ?? PYTHON_TLS.exec(line);
  return start === null ? undefined : explainConnectError(line.slice(start.index + start[0].length));
}
