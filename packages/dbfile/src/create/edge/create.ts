/** Creates database files. */
import { randomBytes } from "node:crypto";
import { type DatabaseSchema, randomUuid, stringifyJson, type Json } from "@ovnha/client/core";
import { createClusterImage, encodeHeader, encodeRecord, joinClusterImage } from "@ovnha/raft";
import type { LeftOut } from "../../content/content-rules.ts";
import {
  type Content,
  type FromFile,
  readSchema,
  RowCounts,
  schemaText,
  transactionText,
  withoutEphemeral,
} from "../../content/content.ts";
import { checkOptions } from "../../safety.ts";
import {
  checkAddress,
  checkElectionTimer,
  checkId,
  checkIndex,
  checkName,
  checkRemotes,
  checkServers,
} from "../new-member.ts";
import type { Damage } from "../../record/record.ts";
import { readContent } from "./content-of.ts";
import { Pace, paced } from "../../file/edge/pace.ts";
import { placeNew, refuseTaken } from "../../file/edge/place.ts";
import { RecordWriter } from "../../record/edge/record-writer.ts";

export type Created = {
  readonly path: string;
  readonly sizeBytes: number;
  /** The number of rows in each table that has any. */
  readonly rows: ReadonlyMap<string, number>;
  /** What ovsdb-server removes when it reads the file; undefined if the rows were not checked. */
  readonly leftOut?: LeftOut | undefined;
};

export type CreateStandaloneOptions = Content & {
  readonly path: string;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Creates a standalone database file with a schema and rows. Values, references and indexes are checked against the schema, see
 * {@link ContentCheck}.
 *
 * @throws DbFileError `EXISTS`, `LOCKED`, `BAD_SCHEMA`, `BAD_TRANSACTION` with row and column, `IO`, `ABORTED`. After an
 * error there is no file.
 */
export async function createStandalone(options: CreateStandaloneOptions): Promise<Created> {
  const schema = readSchema(options.schema);
  const rows = new RowCounts();
  let sizeBytes = 0;
  const path = await placeNew(options.path, async (file) => {
    const pace = new Pace(options.signal);
    const writer = new RecordWriter(file, "JSON");
    await writer.write(schemaText(schema));
    pace.check();
    if (options.rows !== undefined || options.comment !== undefined)
      await writer.write(paced(contentText(schema, options, rows), options.signal));
    sizeBytes = writer.sizeBytes;
  });
  return { path, sizeBytes, rows, leftOut: rows.leftOut };
}

export type MemberOptions = {
  readonly path: string;
  /** The address for other members: `tcp:HOST:PORT`, `ssl:HOST:PORT` or `unix:PATH`. Do not use the port of the clients. */
  readonly localAddress: string;
  /** Default: random. Never use a server id twice. */
  readonly serverId?: string | undefined;
  readonly clusterId?: string | undefined;
};

export type CreateClusterOptions = MemberOptions & {
  /** Milliseconds, from 100 to 600,000. Default: 1,000, as in ovsdb-server. */
  readonly electionTimerMs?: number | undefined;
  /**
   * The Raft addresses of all members by server id, this one included. The cluster then starts with all of them, and none joins.
   * Create one file for each, with the same `clusterId`, `entryId`, `index`, election timer and content.
   */
  readonly servers?: Readonly<Record<string, string>> | undefined;
  /** The log index of the snapshot, up to 2^52. Clients refuse a cluster below the highest index that they have seen. Default: 1. */
  readonly index?: number | undefined;
  /** The id of the snapshot, which clients see as the id of the last transaction. Never use it for other rows. Default: random. */
  readonly entryId?: string | undefined;
  readonly signal?: AbortSignal | undefined;
} & (Content | FromFile);

export type CreatedMember = Created & {
  readonly serverId: string;
  /** Undefined if the server learns it when it joins. */
  readonly clusterId: string | undefined;
  /** Damage at the end of the source, which was ignored, as ovsdb-server does. */
  readonly damage?: Damage | undefined;
};

/**
 * Creates the file of the first server of a new cluster. All other servers join it, see {@link joinCluster}, unless
 * `servers` lists them. With the same rows, `dateMs` and `comment`, the snapshots of all listed servers have the same bytes.
 *
 * @throws DbFileError `ARGUMENT`, `EXISTS`, `LOCKED`, `BAD_SCHEMA`, `BAD_TRANSACTION`, `IO`. After an error there is no file.
 */
export async function createCluster(options: CreateClusterOptions): Promise<CreatedMember> {
  const localAddress = checkAddress(options.localAddress, "the local address");
  const electionTimerMs = checkElectionTimer(options.electionTimerMs);
  const index = checkIndex(options.index);
  const listed = options.servers === undefined ? undefined : checkServers({ ...options, servers: options.servers });
  const serverId = listed?.serverId ?? checkId(options.serverId ?? drawUuid(), "server ID");
  const eid = checkId(options.entryId ?? drawUuid(), "entry ID");
  const clusterId = options.clusterId === undefined ? drawUuid() : checkId(options.clusterId, "cluster ID");
  // What takes long comes after what is refused quickly.
  await refuseTaken(options.path);
  const read = "source" in options ? await readContent(options, options.signal) : undefined;
  const content = read ?? (options as Content);
  const schema = readSchema(content.schema);
  const rows = new RowCounts();
  const image = createClusterImage({
    sid: serverId,
    cid: clusterId,
    eid,
    servers: listed?.servers,
    index,
    name: schema.name,
    address: localAddress,
    data: null,
    ...(electionTimerMs === undefined ? {} : { electionTimerMs }),
  });
  let sizeBytes = 0;
  const path = await placeNew(options.path, async (file) => {
    const writer = new RecordWriter(file, "CLUSTER");
    await writer.write(paced(headerText(encodeHeader(image.header), schema, content, rows), options.signal));
    for (const record of image.records) await writer.write(stringifyJson(encodeRecord(record)));
    sizeBytes = writer.sizeBytes;
  });
  return { path, sizeBytes, rows, leftOut: rows.leftOut, serverId, clusterId, damage: read?.damage };
}

export type JoinClusterOptions = MemberOptions & {
  /** The name of the database, such as `OVN_Northbound`. */
  readonly name: string;
  /** Addresses of members. One reachable member is enough. */
  readonly remotes: readonly string[];
  readonly signal?: AbortSignal | undefined;
};

/**
 * Creates the file of a server that joins a cluster when it starts. This does not contact the cluster. With a `clusterId`,
 * the server joins no other cluster.
 *
 * @throws DbFileError `ARGUMENT`, `ABORTED`, `EXISTS`, `LOCKED`, `IO`. After an error there is no file.
 */
export async function joinCluster(options: JoinClusterOptions): Promise<CreatedMember> {
  checkOptions("joinCluster", options);
  const localAddress = checkAddress(options.localAddress, "the local address");
  const serverId = options.serverId === undefined ? drawUuid() : checkId(options.serverId, "server ID");
  const clusterId = options.clusterId === undefined ? undefined : checkId(options.clusterId, "cluster ID");
  const pace = new Pace(options.signal);
  const { header } = joinClusterImage({
    sid: serverId,
    cid: clusterId,
    name: checkName(options.name),
    address: localAddress,
    remotes: checkRemotes(options.remotes, localAddress),
  });
  let sizeBytes = 0;
  const path = await placeNew(options.path, async (file) => {
    const writer = new RecordWriter(file, "CLUSTER");
    await writer.write(stringifyJson(encodeHeader(header)));
    sizeBytes = writer.sizeBytes;
    pace.check();
  });
  return { path, sizeBytes, rows: new Map(), serverId, clusterId };
}

async function* headerText(
  header: Json,
  schema: DatabaseSchema,
  content: Content,
  rows: RowCounts,
): AsyncGenerator<string> {
  const hasContent = content.rows !== undefined || content.comment !== undefined;
  const transaction = hasContent ? contentText(schema, content, rows) : ["{}"];
  yield* snapshotText(header, schemaText(withoutEphemeral(schema)), transaction);
}

/** Yields a header with a snapshot in the place of its empty `prev_data`. */
export async function* snapshotText(
  header: Json,
  schema: string,
  transaction: Iterable<string> | AsyncIterable<string>,
): AsyncGenerator<string> {
  const marker = '"prev_data":null';
  const text = stringifyJson(header);
  const at = text.indexOf(marker);
  yield `${text.slice(0, at)}"prev_data":[${schema},`;
  yield* transaction;
  yield `]${text.slice(at + marker.length)}`;
}

function contentText(schema: DatabaseSchema, content: Content, rows: RowCounts): AsyncGenerator<string> {
  const annotations = { comment: content.comment, dateMs: content.dateMs ?? Date.now() };
  return transactionText(schema, content.rows ?? [], annotations, rows, content.check);
}

/** Returns a random UUID. */
export function drawUuid(): string {
  return randomUuid(randomBytes(16));
}
