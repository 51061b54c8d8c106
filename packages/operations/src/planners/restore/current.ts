/** The state of a database on the members before a restore. */
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { hasQuorum, isWorking, type ServerFacts } from "../../plan/server.ts";
import { serving } from "../../steps/context.ts";
import { hostFacts, type RestoreFacts } from "../../survey/facts.ts";

export interface CurrentDatabase {
  /** The clusters that the members' files and servers belong to. */
  readonly clusterIds: readonly string[];
  /** The servers that respond, each with its member's name. */
  readonly servers: readonly (ServerFacts & { readonly name: string })[];
  /** The members whose server holds the file lock, but does not respond. */
  readonly silent: readonly string[];
  /** `possible`: a majority is connected if the silent servers are. */
  readonly quorum: "present" | "possible" | "lost";
}

/** Summarizes what the survey has found of one database. */
export function currentDatabase(site: Site, facts: RestoreFacts, key: DatabaseKey): CurrentDatabase {
  const members = facts.members.map(({ name }) => ({ name, ...hostFacts(facts, name, key) }));
  const ids = members.flatMap(({ fileCid, server }) => [fileCid, server?.cid]).filter((id) => id !== undefined);
  const servers = members.flatMap(({ name, server }) => (server === undefined ? [] : [{ ...server, name }]));
  const silent = members.filter(({ lock, server }) => lock === "held" && server === undefined).map(({ name }) => name);
  const connected = servers.filter(isWorking);
  const size = serving(site, key).length;
  const mayWork = hasQuorum([...connected, ...silent], size);
  const quorum = hasQuorum(connected, size) ? "present" : mayWork ? "possible" : "lost";
  return { clusterIds: [...new Set(ids)], servers, silent, quorum };
}
