/** What a server reports about itself, as far as plans need it. */
import type { ServerRow } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey, majorityOf, type SiteMember } from "@ovnha/cluster/internal/core";
import type { ServerRef } from "./step.ts";

/** The row of `_Server.Database` (ovsdb-server(5)). */
export interface ServerFacts {
  readonly model: ServerRow["model"];
  readonly connected: boolean;
  readonly leader: boolean;
  readonly cid: string | undefined;
  readonly sid: string | undefined;
  readonly index: number | undefined;
}

/** One line of the `Servers:` of cluster/status. */
export interface ConfiguredServer {
  /** The first four digits of its id. */
  readonly shortId: string;
  readonly address: string;
  readonly self: boolean;
}

export function isWorking(server: ServerFacts | undefined): server is ServerFacts {
  return server?.connected === true && server.model === "clustered";
}

/** Returns whether a server that a plan has started serves its database. A start script may turn a standalone file into a cluster. */
export function servesAsPlanned({ isStandalone }: ServerRef, server: ServerFacts | undefined): server is ServerFacts {
  return server?.model === "standalone" ? isStandalone === true : isWorking(server);
}

/** Whether the connected servers are a majority of `size` members. If their leader is frozen, they elect another one soon. */
export function hasQuorum(connected: readonly unknown[], size: number): boolean {
  return connected.length >= majorityOf(size);
}

/**
 * How a member's server of a database is asked: at its Unix socket through the member's tools, and if that fails, where
 * clients reach it. A server counts as silent only if it answers in neither way. `standalone`: the databases that get a standalone file.
 */
export function serverRef(member: SiteMember, key: DatabaseKey, standalone: readonly DatabaseKey[] = []): ServerRef {
  const { clientSocket, controlSocket, toolPrefix } = member.databases[key];
  const client = member.isPodOnly === true ? undefined : member.remotes[key];
  const socket = `unix:${clientSocket}`;
  return {
    member: member.name,
    databaseName: DATABASE_NAMES[key],
    remotes: client === undefined ? [socket] : client.startsWith("unix:") ? [client] : [socket, client],
    control: controlSocket,
    toolPrefix,
    ...(standalone.includes(key) && { isStandalone: true }),
  };
}
