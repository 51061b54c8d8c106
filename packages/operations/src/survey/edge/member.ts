/** The facts about a member's server and database file. They come from the observation wherever it has a reliable answer. */
import type { Host } from "@ovnha/backup/internal";
import type { DiskFacts, Observation } from "@ovnha/cluster/core";
import {
  type DatabaseKey,
  type DatabaseLayout,
  diskOf,
  serverRowOf,
  type SiteMember,
  statusOf,
} from "@ovnha/cluster/internal/core";
import { inspect } from "@ovnha/dbfile";
import { serverRef } from "../../plan/server.ts";
import type { MemberDatabaseFacts } from "../facts.ts";
import { readCertificates } from "./certificates.ts";
import type { Places } from "./places.ts";
import { askServer, askStatus, configuredIn, serverFacts } from "./servers.ts";

/** Reads one database of a member. A gap in the observation may be this machine's fault, so the member's own tools fill it. */
export async function readMember(
  places: Places,
  member: SiteMember,
  key: DatabaseKey,
  observation: Observation | undefined,
): Promise<Partial<MemberDatabaseFacts>> {
  const layout = member.databases[key];
  const ref = serverRef(member, key);
  const tools = places.tools(member.name);
  const observed = observation?.databases.find(({ database }) => database === ref.databaseName);
  const seen = observed?.members.find((one) => one.member === member.name);
  const row = seen && serverRowOf(seen);
  const status = seen && statusOf(seen);
  // The row comes from the client address, which a load balancer may route to another member.
  const isOwnRow = row?.sid !== undefined && row.sid === status?.serverId?.uuid;
  const usesTls = places.site.members.some(({ addresses }) => addresses[key]?.startsWith("ssl:"));
  const [server, ids, certificates] = await Promise.all([
    isOwnRow ? serverFacts(row) : askServer(tools, ref, places.tls).catch(() => undefined),
    fileIds(places.host(member.name), layout, seen && diskOf(seen)).catch(() => undefined),
    usesTls ? readCertificates(tools, layout).catch(() => undefined) : undefined,
  ]);
  if (server?.model !== "clustered") return { ...ids, server, certificates };
  const configured = configuredIn(status ?? (await askStatus(tools, ref).catch(() => undefined)));
  return { ...ids, server, certificates, configured };
}

type FileIds = Pick<MemberDatabaseFacts, "fileSid" | "fileCid" | "fileDatabase">;

/** Returns the IDs in a database file. Unlike an observation, the host's ovsdb-tool needs no copy of the file on this machine. */
async function fileIds(host: Host, layout: DatabaseLayout, disk: DiskFacts | undefined): Promise<FileIds | undefined> {
  if (disk !== undefined) {
    const { format, serverId, clusterId, database } = disk.file ?? {};
    // Without a format, the first record is damaged, and no hash confirms its IDs.
    return format && { fileSid: serverId, fileCid: clusterId, fileDatabase: database };
  }
  const { file, toolFile = file, toolPrefix } = layout;
  if (host.runner.name === "local") {
    const found = await inspect(file, { signal: host.signal, unpack: false });
    if (found.format === "standalone") return { fileSid: undefined, fileDatabase: found.name };
    return { fileSid: found.serverId, fileCid: found.clusterId, fileDatabase: found.name };
  }
  const ask = async (command: string): Promise<string | undefined> => {
    const { exitCode, stdout } = await host.run([...toolPrefix, "ovsdb-tool", command, toolFile]);
    return exitCode === 0 ? stdout.trim() : undefined;
  };
  const [sid, cid, name] = await Promise.all(["db-sid", "db-cid", "db-name"].map(ask));
  const isUuid = (text: string | undefined): boolean => /^[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}$/.test(text ?? "");
  return {
    fileSid: isUuid(sid) ? sid : undefined,
    fileCid: isUuid(cid) ? cid : undefined,
    fileDatabase: /^[A-Za-z_][A-Za-z0-9_]*$/.test(name ?? "") ? name : undefined,
  };
}
