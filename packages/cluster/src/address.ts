/** Addresses of servers as text, such as `tcp:10.0.0.1:6643` and `ssl:[fd00::1]:6641`. */
import { type Endpoint, formatEndpoint, parseEndpoint } from "@ovnha/client/core";

/** Returns the host of an address, without brackets and in lower case; undefined for a Unix socket. */
export function hostOf(address: string): string | undefined {
  return networkEndpoint(address)?.host.toLowerCase();
}

/** Returns an address in the form in which two are compared: Kube-OVN writes brackets around IPv4 addresses too. */
export function comparable(address: string): string {
  const endpoint = networkEndpoint(address);
  return endpoint === undefined ? address : formatEndpoint(endpoint);
}

/** Returns a host as it is written in an address: an IPv6 address gets brackets. */
export function hostInAddress(host: string): string {
  return host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
}

/** Returns how clients reach a remote such as `pssl:6641:[::]`; undefined for other remotes, and if the system picks the port. */
export function listenerOf(remote: string): { readonly scheme: "tcp" | "ssl"; readonly port: number } | undefined {
  const endpoint = endpointOf(remote);
  if ((endpoint?.kind !== "ptcp" && endpoint?.kind !== "pssl") || endpoint.port === 0) return undefined;
  return { scheme: endpoint.kind === "pssl" ? "ssl" : "tcp", port: endpoint.port };
}

/** Parses a `tcp:` or `ssl:` address. Returns undefined for anything else. */
export function networkEndpoint(address: string): Extract<Endpoint, { kind: "tcp" | "ssl" }> | undefined {
  const endpoint = endpointOf(address);
  return endpoint?.kind === "tcp" || endpoint?.kind === "ssl" ? endpoint : undefined;
}

/** Parses a TCP or TLS address. Addresses come from servers and files too, so one that is not valid is not an error here. */
export function endpointOf(address: string): Endpoint | undefined {
  if (!/^p?(tcp|ssl):/.test(address)) return undefined;
  try {
    return parseEndpoint(address);
  } catch {
    return undefined;
  }
}

/** Returns whether two Raft addresses have the same host and port. `tcp:` and `ssl:` cannot be two servers on one port. */
export function isSameAddress(a: string | undefined, b: string | undefined): boolean {
  const endpoint = (address: string): string => comparable(address).replace(/^ssl:/, "tcp:");
  return a !== undefined && b !== undefined && (a === b || endpoint(a) === endpoint(b));
}

/** Returns whether two lists of Raft addresses have a server in common. */
export function sharesAddress(some: readonly string[], others: readonly string[]): boolean {
  return some.some((address) => others.some((other) => isSameAddress(address, other)));
}
