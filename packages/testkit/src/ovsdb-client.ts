/** Runs ovsdb-client, the reference client of Open vSwitch. */
import { type Json, stringifyJson } from "@ovnha/client/core";
import { realOvs } from "./environment.ts";
import { runCommand } from "./processes.ts";
import { rawRequest, serverRow } from "./raw-client.ts";
import type { TlsFiles } from "./server.ts";

export type OvsdbClientOptions = {
  /** Limit in ms. Default: 15,000. */
  readonly timeoutMs?: number;
  readonly tls?: TlsFiles;
};

/** Runs `ovsdb-client` with arguments such as `["list-dbs", remote]`, and returns its output. */
export function ovsdbClient(
  args: readonly string[],
  { timeoutMs = 15_000, tls }: OvsdbClientOptions = {},
): Promise<string> {
  const files =
    tls === undefined ? [] : [`--ca-cert=${tls.ca}`, `--certificate=${tls.cert}`, `--private-key=${tls.key}`];
  return runCommand("ovsdb-client", [...files, ...args], timeoutMs);
}

/**
 * Returns the results of one `transact` as the server sends them. A failed operation is a result, not a rejection. Without
 * Open vSwitch it is sent in raw JSON-RPC, which has no TLS.
 */
export async function ovsdbTransact(
  remote: string,
  database: string,
  operations: readonly object[],
  options: OvsdbClientOptions = {},
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const params = stringifyJson([database, ...operations] as Json[]);
  if (realOvs() === "present") return JSON.parse(await ovsdbClient(["transact", remote, params], options));
  const request = `{"id":1,"method":"transact","params":${params}}`;
  const { error, result } = JSON.parse(await rawRequest(await leaderOf(remote, database), request, options.timeoutMs));
  if (error) throw new Error(`${remote} refuses a transaction: ${JSON.stringify(error)}`);
  return result;
}

/** Returns the address of the leader among several, as ovsdb-client chooses it. */
async function leaderOf(remotes: string, database: string): Promise<string> {
  if (!remotes.includes(",")) return remotes;
  for (const remote of remotes.split(","))
    if ((await serverRow(remote, database).catch(() => undefined))?.leader === true) return remote;
  throw new Error(`none of ${remotes} leads ${database}`);
}
