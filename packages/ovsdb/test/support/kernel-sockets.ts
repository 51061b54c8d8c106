import { readFileSync } from "node:fs";
import type { OpenedInfo } from "../../src/connection/connection.ts";

const hex = (port = 0): string => port.toString(16).toUpperCase().padStart(4, "0");

/**
 * Whether the kernel still holds this TCP connection, also if it is closed and has undelivered data (proc_net_tcp(5)). While other
 * programs open and close sockets, the list can miss a line, so only `true` is certain. Linux only.
 */
export function isHeldByKernel({ localPort, remotePort }: OpenedInfo): boolean {
  const line = new RegExp(`^ *\\d+: [0-9A-F]+:${hex(localPort)} [0-9A-F]+:${hex(remotePort)} `, "m");
  return ["/proc/net/tcp", "/proc/net/tcp6"].some((file) => line.test(readFileSync(file, "utf8")));
}
