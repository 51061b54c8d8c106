/** Replaces ovsdb-tool: `@ovnha/dbfile` reads and writes the files. */
import { open, readFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { describeStray, findUndecoded } from "@ovnha/client/util/stray-characters";
import { textOfBytes } from "@ovnha/client/util/text";
import {
  checkCluster,
  clusterToStandalone,
  compact,
  createCluster,
  createStandalone,
  type DatabaseContent,
  type FileRow,
  type Inspection,
  inspect,
  joinCluster,
  readRecords,
  replay,
} from "@ovnha/dbfile";
import { type DatabaseSchema, formatSchema, type Json, parseJsonExact, parseSchema } from "@ovnha/client/core";
import { entryCount } from "../../counts.ts";
import { BackupError } from "../../error.ts";
import { compareVersions } from "../compare-versions.ts";
import { VERSION } from "../../version.ts";
import { runPaced } from "../../verify/edge/pace.ts";
import { translated } from "../../take/edge/from-file.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { showLog } from "./show-log.ts";
import type { CallOptions, OvsdbTool } from "./types.ts";

/** The subcommands of the native engine. `query` and `transact` need a database engine, and only Kube-OVN's build has `fix-cluster`. */
export const NATIVE_COMMANDS: ReadonlySet<string> = new Set([
  ..."create create-cluster join-cluster compact convert needs-conversion cluster-to-standalone".split(" "),
  ..."db-name db-version db-cksum db-cid db-sid db-local-address db-is-clustered db-is-standalone".split(" "),
  ..."schema-name schema-version schema-cksum check-cluster show-log compare-versions".split(" "),
  ..."db-raft-header rejoin-cluster".split(" "),
]);

const TORN_REMEDY =
  "if a server is writing the file, try again; if it is a copy, copy it again; after a crash, start its server, or use @ovnha/ovsdb/dbfile to skip the incomplete record";

/** Returns the native engine. */
export function nativeTool(): OvsdbTool {
  return {
    engine: "native",
    version: async () => ({ version: VERSION, commands: NATIVE_COMMANDS }),

    create: ({ target, schema }, call) =>
      translated(target, async () => {
        await createStandalone({ path: target, schema: await schemaOf(schema), signal: call?.signal });
      }),

    createCluster: ({ target, contents, localAddress, electionTimerMs }, call) =>
      translated(contents, async () => {
        const member = { path: target, localAddress, electionTimerMs, signal: call?.signal };
        const isDatabase = (await firstBytes(contents)).startsWith("OVSDB ");
        if (!isDatabase) return void (await createCluster({ ...member, schema: await schemaOf(contents) }));
        refuseDamage(contents, await about(contents, call), "use an intact file");
        await createCluster({ ...member, source: contents });
      }),

    joinCluster: ({ target, database, localAddress, remoteAddresses, clusterId, serverId }, call) =>
      translated(target, async () => {
        await joinCluster({
          path: target,
          name: database,
          localAddress,
          remotes: remoteAddresses,
          clusterId,
          serverId,
          signal: call?.signal,
        });
      }),

    compact: ({ target, source }, call) =>
      translated(source, async () => {
        if (!(await beginsWithSchema(source, call))) await standalone(source, call);
        await compact({ target, source, signal: call?.signal });
      }),

    convert: ({ target, source, schema }, call) =>
      translated(source, async () => {
        refuseDamage(source, await standalone(source, call), "use a backup");
        const { content } = await replay(source, { signal: call?.signal });
        const converted = await runPaced(content.convert(formatSchema(await schemaOf(schema))), call?.signal);
        const comment = `converted from ${content.schema.version ?? "no version"} to ${converted.schema.version ?? "no version"}`;
        const rows = rowsOf(converted);
        await createStandalone({ path: target, schema: converted.schema, rows, comment, signal: call?.signal });
      }),

    clusterToStandalone: ({ target, source }, call) =>
      translated(source, async () => {
        const about = await inspect(source, call);
        refuseDamage(source, about, "use the file of another member");
        const made = await clusterToStandalone(source, target, { signal: call?.signal });
        const notices: string[] = [];
        if (about.format === "clustered" && about.left) notices.push(`${source}: the server left the cluster`);
        if (made.overwritten > 0)
          notices.push(`${source}: skipped ${entryCount(made.overwritten)} that a later leader replaced`);
        return { notices };
      }),

    needsConversion: ({ file, schema }, call) =>
      translated(file, async () => {
        await standalone(file, call);
        const { content } = await replay(file, { index: 0, signal: call?.signal });
        return !isDeepStrictEqual(formatSchema(content.schema), formatSchema(await schemaOf(schema)));
      }),
    databaseName: async (file, call) => (await about(file, call)).name,
    databaseVersion: async (file, call) => (await standalone(file, call)).schemaVersion,
    databaseCksum: async (file, call) => (await standalone(file, call)).schemaCksum,
    clusterId: async (file, call) => (await clustered(file, call)).clusterId,
    serverId: async (file, call) => (await clustered(file, call)).serverId,
    localAddress: async (file, call) => (await clustered(file, call)).localAddress,
    isClustered: async (file, call) => (await about(file, call)).format !== "standalone",
    isStandalone: async (file, call) => (await about(file, call)).format === "standalone",
    schemaName: async (schema) => (await schemaOf(schema)).name,
    schemaVersion: async (schema) => (await schemaOf(schema)).version,
    schemaCksum: async (schema) => (await schemaOf(schema)).cksum,

    checkCluster: async (files, call) => {
      if (files.length === 0) throw new BackupError("ARGUMENT", "no file was given");
      return translated(files[0] ?? "", async () => {
        const { findings, sound, files: checked } = await checkCluster(files, call);
        const errors = findings.filter(({ severity }) => severity === "error");
        const lines = (of: typeof findings): string[] => of.map(({ file, message }) => `${file}: ${message}`);
        return {
          ok: sound,
          ...(sound ? {} : { problem: lines(errors).join("\n") }),
          notices: lines(findings.filter((finding) => !errors.includes(finding))),
          removed: checked.filter(({ left }) => left).map(({ path }) => path),
        };
      });
    },
    showLog: ({ file, more = 0 }, call) => translated(file, () => showLog(file, more, call?.signal)),
    compareVersions: async ({ left, operator, right }) => compareVersions(left, operator, right),

    query: () => unsupported("query"),
    transact: () => unsupported("transact"),
    fixCluster: () => unsupported("fix-cluster"),
    raftHeader: async (file, call) => {
      const { serverId, clusterId, name, localAddress } = await clustered(file, call);
      return JSON.stringify({ server_id: serverId, cluster_id: clusterId, name, local_address: localAddress });
    },
    rejoinCluster: ({ target, header, localAddress, remoteAddresses }, call) =>
      translated(header, async () => {
        const { server_id, cluster_id, name } = JSON.parse(await readFile(header, "utf8")) as {
          [member: string]: unknown;
        };
        if (
          typeof server_id !== "string" ||
          typeof cluster_id !== "string" ||
          typeof name !== "string" ||
          /^[0-]+$/.test(cluster_id)
        )
          throw new BackupError("ARGUMENT", `${header} is missing the server ID, cluster ID or database name`, {
            path: header,
          });
        const ids = { serverId: server_id, clusterId: cluster_id };
        await joinCluster({ path: target, name, localAddress, remotes: remoteAddresses, ...ids, signal: call?.signal });
      }),
  };
}

async function unsupported(subcommand: string): Promise<never> {
  throw new BackupError("UNSUPPORTED", `the native engine does not support ${subcommand}`, {
    remedy: 'set the engine option to "ovsdb-tool"',
  });
}

/** A copy would lack every transaction after the damage. A file that was copied only in part looks like an interrupted write. */
function refuseDamage(path: string, { damage }: Inspection, remedy: string): void {
  if (damage === undefined) return;
  throw new BackupError("DAMAGED", `${path} is damaged: ${damage.message}`, {
    path,
    remedy: damage.isTorn ? TORN_REMEDY : remedy,
  });
}

function about(file: string, call: CallOptions | undefined): Promise<Inspection> {
  return translated(file, () => inspect(file, { signal: call?.signal, unpack: false }));
}

/** Only a standalone file does, so this spares a pass over the whole file. */
async function beginsWithSchema(file: string, call: CallOptions | undefined): Promise<boolean> {
  for await (const { type } of readRecords(file, { signal: call?.signal })) return type === "schema";
  return false;
}

async function standalone(
  file: string,
  call: CallOptions | undefined,
): Promise<Extract<Inspection, { format: "standalone" }>> {
  const found = await about(file, call);
  if (found.format === "standalone") return found;
  throw new BackupError("ARGUMENT", `${file} is a clustered file, but this call needs a standalone one`, {
    path: file,
  });
}

async function clustered(
  file: string,
  call: CallOptions | undefined,
): Promise<Exclude<Inspection, { format: "standalone" }>> {
  const found = await about(file, call);
  if (found.format !== "standalone") return found;
  throw new BackupError("ARGUMENT", `${file} is a standalone file, but this call needs a clustered one`, {
    path: file,
  });
}

async function schemaOf(path: string): Promise<DatabaseSchema> {
  let json: Json;
  try {
    const text = textOfBytes(await readFile(path));
    const stray = findUndecoded(text);
    if (stray !== undefined) throw new SyntaxError(describeStray(text, stray));
    json = parseJsonExact(text);
    return parseSchema(json);
  } catch (cause) {
    if (cause instanceof Error && "syscall" in cause) throw ioError(cause, path);
    throw new BackupError("ARGUMENT", `${path} is not a valid schema: ${(cause as Error).message}`, { path, cause });
  }
}

async function firstBytes(path: string): Promise<string> {
  const handle = await open(path, "r");
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(6), 0, 6, 0);
    return buffer.toString("latin1", 0, bytesRead);
  } finally {
    await handle.close();
  }
}

async function* rowsOf(content: DatabaseContent): AsyncGenerator<FileRow> {
  for (const table of content.tables.values())
    for (const uuid of table.uuids()) yield { table: table.name, uuid, columns: table.json(uuid) ?? {} };
}
