/** The state of a database on the members before a restore. */
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { hasQuorum, isWorking, type ServerFacts } from "../../plan/server.ts";
import { serving } from "../../steps/context.ts";
import type { StorageModel } from "../../steps/storage-model.ts";
import { clientRows } from "../../survey/client-rows.ts";
import { hostFacts, type RestoreFacts, type RowReference } from "../../survey/facts.ts";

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

const MODELS: readonly StorageModel[] = ["standalone", "clustered"];

/** Returns the model of each member's server, or else of its file. A file that names its database but no server is standalone. */
export function presentModels(facts: RestoreFacts, key: DatabaseKey): StorageModel[] {
  return facts.members.flatMap(({ name }): StorageModel[] => {
    const { server, fileSid, fileCid, fileDatabase } = hostFacts(facts, name, key) ?? {};
    if (server !== undefined) return MODELS.filter((model) => model === server.model);
    if ((fileSid ?? fileCid) !== undefined) return ["clustered"];
    return fileDatabase === undefined ? [] : ["standalone"];
  });
}

/** Summarizes what the survey has found of one database. The only server of a standalone site is its quorum. */
export function currentDatabase(site: Site, facts: RestoreFacts, key: DatabaseKey): CurrentDatabase {
  const members = facts.members.map(({ name }) => ({ name, ...hostFacts(facts, name, key) }));
  const ids = members.flatMap(({ fileCid, server }) => [fileCid, server?.cid]).filter((id) => id !== undefined);
  const servers = members.flatMap(({ name, server }) => (server === undefined ? [] : [{ ...server, name }]));
  const silent = members.filter(({ lock, server }) => lock === "held" && server === undefined).map(({ name }) => name);
  const size = serving(site, key).length;
  const connected = servers.filter((server) => (size === 1 && server.model === "standalone") || isWorking(server));
  const mayWork = hasQuorum([...connected, ...silent], size);
  const quorum = hasQuorum(connected, size) ? "present" : mayWork ? "possible" : "lost";
  return { clusterIds: [...new Set(ids)], servers, silent, quorum };
}

/** Returns the largest of the members' files, if clients have stored rows in it. */
export function membersFile({ references = [] }: RestoreFacts, key: DatabaseKey): RowReference | undefined {
  return references.find(({ database, member, rows }) => database === key && member && clientRows(key, rows) > 0);
}

/** Returns whether the source is a member's present standalone file, or a copy. Such a file grows with every write. */
export function isCopyOfMemberFile(facts: RestoreFacts, key: DatabaseKey): boolean {
  const source = facts.sources.find(({ database }) => database === key);
  if (source?.kind !== "standalone file") return false;
  return facts.members.some(({ name }) => hostFacts(facts, name, key)?.file?.sizeBytes === source.sizeBytes);
}
