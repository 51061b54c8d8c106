/** The rows of an OVN database that configure its servers: listeners in the Connection table, and key files in the SSL table. */
import { endpointOf } from "@ovnha/cluster/internal";
import type { JsonObject } from "@ovnha/client/core";

export interface ListenerSetting {
  /** Such as `ptcp:6641:10.0.0.1`. */
  readonly target: string;
  /** The other columns of its Connection row, in the notation of RFC 7047. */
  readonly columns: JsonObject;
  /** Whether it serves a client address of the site. */
  readonly servesSite: boolean;
}

/** Settings that running servers read from their database, and that a restore would therefore replace. */
export interface ServerSettings {
  readonly listeners: readonly ListenerSetting[];
  /** The row of the SSL table, in the notation of RFC 7047. */
  readonly ssl?: JsonObject | undefined;
}

type StoredRow = { readonly uuid: string; readonly columns: Readonly<Record<string, unknown>> };

/** The Connection and SSL rows of a backup. */
export type StoredSettings = { readonly connections: readonly StoredRow[]; readonly ssl: readonly StoredRow[] };

export const SSL_FILE_COLUMNS = ["private_key", "certificate", "ca_cert"] as const;

type Listener = { readonly kind: "ptcp" | "pssl"; readonly port: number; readonly host: string };

/** Returns undefined for a target that is not a network listener. */
export function parseListener(target: unknown): Listener | undefined {
  // Any client that can write a Connection row chooses this text, and plans print it.
  const endpoint = typeof target === "string" && /^[\w.:%[\]-]{1,300}$/.test(target) ? endpointOf(target) : undefined;
  if (endpoint?.kind !== "ptcp" && endpoint?.kind !== "pssl") return undefined;
  return { kind: endpoint.kind, port: endpoint.port, host: endpoint.host?.toLowerCase() || "0.0.0.0" };
}

/** Whether two targets listen on the same port. */
export function isSamePort(first: unknown, second: unknown): boolean {
  const port = parseListener(first)?.port;
  return port !== undefined && port === parseListener(second)?.port;
}

/**
 * Returns the current settings that a backup would close or change, or undefined if there are none. Listeners on one port compete
 * for it, so each port gets either all current rows or all rows of the backup.
 */
export function settingsToKeep(current: ServerSettings, backup: StoredSettings): ServerSettings | undefined {
  const stored = backup.connections.flatMap(({ columns }) => parseListener(columns["target"]) ?? []);
  const closed = current.listeners.filter(({ target, servesSite }) => {
    const listener = parseListener(target);
    if (listener === undefined) return false;
    const onPort = stored.filter(({ port }) => port === listener.port);
    const dropsTls = listener.kind === "ptcp" && onPort.some(({ kind }) => kind === "pssl");
    return !onPort.some((other) => covers(other, listener)) && (servesSite || !dropsTls);
  });
  const listeners = current.listeners.filter(({ target }) => closed.some((other) => isSamePort(other.target, target)));

  const { ssl } = current;
  if (ssl !== undefined && SSL_FILE_COLUMNS.some((column) => ssl[column] !== backup.ssl[0]?.columns[column]))
    return { listeners, ssl };
  return listeners.length > 0 ? { listeners } : undefined;
}

/** Whether `wide` accepts every client of `narrow`, which has the same port. */
function covers(wide: Listener, narrow: Listener): boolean {
  const isWildcard = wide.host === "::" || (wide.host === "0.0.0.0" && !narrow.host.includes(":"));
  return wide.kind === narrow.kind && (isWildcard || wide.host === narrow.host);
}

/** Returns a phrase such as "the current listener pssl:6641 and SSL row". */
export function describeSettings({ listeners, ssl }: ServerSettings): string {
  const targets = listeners.map(({ target }) => target);
  const parts = [
    ...(targets.length === 0 ? [] : [`${targets.length === 1 ? "listener" : "listeners"} ${targets.join(", ")}`]),
    ...(ssl === undefined ? [] : ["SSL row"]),
  ];
  return `the current ${parts.join(" and ")}`;
}
