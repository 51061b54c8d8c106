/** Questions to servers: over a socket from this machine, or through `ovsdb-client` and `ovs-appctl` at the member. */
import { type Json, openSession, type TlsSource } from "@ovnha/client";
import { ownClock } from "@ovnha/runner/internal";
import { PlanError } from "../../plan/error.ts";
import type { Host } from "@ovnha/backup/internal";
import type { ClusterStatus, ServerRow } from "@ovnha/cluster/core";
import { readServerAnswer, readStatusAnswer, serverQuestion } from "@ovnha/cluster/internal/core";
import { clientCommand } from "@ovnha/cluster/internal";
import type { ConfiguredServer, ServerFacts } from "../../plan/server.ts";
import type { ServerRef } from "../../plan/step.ts";
import { serverText } from "../../plan/text.ts";

const ASK_MS = 10_000;
/** For a second way to a server that did not answer in the first one: a firewall may drop what is sent there. */
const SECOND_MS = 3_000;

/** A method of RFC 7047 §4.1 with its parameters. `query` is a transaction that only reads. */
export type Request = readonly [method: "query" | "transact" | "get_schema", params: readonly Json[]];

/** With `onMember`, `ovsdb-client` connects on the member, even to a network address. */
export type AskedServer = ServerRef & { readonly onMember?: boolean };

/** Returns the result as it is on the wire. A request that fails at one remote is sent again to the next one. */
export async function callServer(
  tools: Host,
  server: AskedServer,
  request: Request,
  tls: TlsSource | undefined,
): Promise<Json> {
  let failure: unknown;
  for (const [index, remote] of server.remotes.entries()) {
    try {
      return await askAt(remote, index === 0 ? ASK_MS : SECOND_MS, tools, server, request, tls);
    } catch (error) {
      tools.signal?.throwIfAborted();
      failure ??= error;
    }
  }
  throw failure;
}

/** Returns whether this process can connect to a remote itself, so that the member needs no `ovsdb-client`. */
export function isNear(remote: string, { toolPrefix }: ServerRef, tools: Host): boolean {
  return !remote.startsWith("unix:") || (tools.runner.name === "local" && toolPrefix.length === 0);
}

async function askAt(
  remote: string,
  limitMs: number,
  tools: Host,
  server: AskedServer,
  [method, params]: Request,
  tls: TlsSource | undefined,
): Promise<Json> {
  if (server.onMember !== true && isNear(remote, server, tools)) {
    // A call that is given up tells the server so; if only the session ended, it would wait for its limit.
    const { signal } = tools;
    await using session = openSession(remote, { timeoutMs: limitMs, connectMs: limitMs, signal, tls, clock: ownClock });
    return await session.call(method === "query" ? "transact" : method, [...params], { signal });
  }
  const words =
    method === "get_schema" ? ["get-schema", remote, server.databaseName] : [method, remote, JSON.stringify(params)];
  const command = clientCommand({ timeoutMs: limitMs, toolPrefix: server.toolPrefix }, ...words);
  const { exitCode, stdout, stderr } = await tools.exec(command, {
    timeoutMs: limitMs + 5_000,
    readsOnly: method !== "transact",
  });
  if (exitCode === 0) return JSON.parse(stdout) as Json;
  // ovsdb-client ends itself with SIGALRM at its time limit.
  const hasTimedOut = stderr.includes("(Alarm clock)");
  const reason = hasTimedOut ? `no reply within ${limitMs / 1_000} s` : stderr.trim() || `exit code ${exitCode}`;
  throw new PlanError("TOOL_FAILED", `${serverText(server)} is not responding at ${remote}: ${reason}`);
}

/**
 * Returns what the server reports about itself. Undefined: it does not serve the database. Like `selectServer`, it asks again if
 * the row is missing, because the server may be starting.
 * @throws PlanError, ClusterError, or the runner's error, if it does not answer.
 */
export async function askServer(tools: Host, server: AskedServer, tls?: TlsSource): Promise<ServerFacts | undefined> {
  const ask = async (): Promise<ServerRow | undefined> =>
    readServerAnswer(await callServer(tools, server, ["query", serverQuestion(server.databaseName)], tls));
  const row = (await ask()) ?? (await ask());
  return row && serverFacts(row);
}

/** Returns the columns of a `_Server` row that plans use. */
export function serverFacts({ model, connected, leader, cid, sid, index }: ServerRow): ServerFacts {
  return { model, connected, leader, cid, sid, index };
}

/** Returns the answer to a control command that only reads, and takes the name of the database. */
async function askControl(tools: Host, server: ServerRef, name: string): Promise<string> {
  const command = [...server.toolPrefix, "ovs-appctl", "--timeout=10", "-t", server.control, name, server.databaseName];
  const { exitCode, stdout, stderr } = await tools.exec(command, { timeoutMs: ASK_MS + 5_000, readsOnly: true });
  if (exitCode !== 0) throw new PlanError("TOOL_FAILED", `${serverText(server)}: ${name} failed: ${stderr.trim()}`);
  return stdout;
}

/** Returns a member's cluster/status, or undefined if the server prints something else. */
export async function askStatus(tools: Host, server: ServerRef): Promise<ClusterStatus | undefined> {
  const answer = readStatusAnswer(await askControl(tools, server, "cluster/status"));
  return answer.type === "status" ? answer.status : undefined;
}

/** Returns whether a server reports that it could not read a transaction in its database file. */
export async function hasInconsistentData(tools: Host, server: ServerRef): Promise<boolean> {
  return (await askControl(tools, server, "ovsdb-server/get-db-storage-status")).includes("inconsistent data");
}

/** Returns the servers that a member has configured, from its cluster/status. */
export async function configuredServers(tools: Host, server: ServerRef): Promise<ConfiguredServer[]> {
  return configuredIn(await askStatus(tools, server));
}

/** Returns the servers that a cluster/status lists. */
export function configuredIn(status: ClusterStatus | undefined): ConfiguredServer[] {
  return (status?.servers ?? []).map(({ short, address, isSelf }) => ({
    shortId: short,
    address,
    self: isSelf,
  }));
}
