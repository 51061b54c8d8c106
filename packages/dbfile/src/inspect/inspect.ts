/** The description of a file. */
import type { Servers } from "@ovnha/raft";
import type { Damage } from "../record/record.ts";
import {
  CommittedOverwriteError,
  type ClusterSurvey,
  type JoiningSurvey,
  type StandaloneSurvey,
  type Survey,
} from "../survey/survey.ts";

type Common = {
  readonly path: string;
  readonly sizeBytes: number;
  /** Milliseconds since 1970. */
  readonly modifiedMs: number;
  /** Only of a packed file: its layers, the outermost first. Sizes and offsets are those of the unpacked database. */
  readonly packing?: readonly string[];
  /** The name of the schema. */
  readonly name: string;
  /** The number of complete records. */
  readonly records: number;
  /** Damage at the end of the file. ovsdb-server ignores it, and removes it with its next write. */
  readonly damage: Damage | undefined;
  /** Why ovsdb-server would refuse the file; undefined if no reason was found. */
  readonly refusal: string | undefined;
  /**
   * The reason for `refusal` as a stable code. With `left` and `not-a-member`, the file is that of a former member. With
   * `unloadable`, the server starts, but without the rows of the file's snapshot.
   */
  readonly refusalCode?: "bad-record" | "overwrites-committed" | "left" | "not-a-member" | "unloadable";
};

export type SchemaFacts = {
  readonly schemaVersion: string | undefined;
  /** The checksum in the schema. */
  readonly schemaCksum: string | undefined;
};

export type StandaloneInspection = Common &
  SchemaFacts & {
    readonly format: "standalone";
    readonly transactions: number;
    readonly firstDateMs: number | undefined;
    readonly lastDateMs: number | undefined;
  };

export type JoiningInspection = Common & {
  readonly format: "joining";
  readonly serverId: string;
  readonly clusterId: string | undefined;
  readonly localAddress: string;
  readonly remoteAddresses: readonly string[];
};

export type ClusterInspection = Common &
  SchemaFacts & {
    readonly format: "clustered";
    readonly serverId: string;
    readonly clusterId: string;
    readonly localAddress: string;
    /** The newest configuration, committed or not. */
    readonly members: Servers;
    /** True if this server is a member. Otherwise ovsdb-server does not start. */
    readonly isMember: boolean;
    readonly term: number;
    readonly vote: string | undefined;
    readonly leader: { readonly sid: string; readonly term: number } | undefined;
    readonly electionTimerMs: number;
    readonly snapshot: {
      readonly index: number;
      readonly term: number;
      readonly eid: string;
      readonly bytes: number;
      readonly dateMs: number | undefined;
    };
    /** Index of the first entry behind the snapshot. */
    readonly logStart: number;
    /** One past the index of the last entry. */
    readonly logEnd: number;
    readonly lastTerm: number;
    readonly lastEid: string;
    readonly commitIndex: number;
    /** The number of entries behind the commit index. This file does not show whether they are committed. */
    readonly uncommitted: number;
    /** The number of entries that a later leader has overwritten. */
    readonly overwritten: number;
    /** True if the server has left its cluster. */
    readonly left: boolean;
    readonly lastDateMs: number | undefined;
    /** Like `lastDateMs`, without the transactions that change only the clients' write keys. */
    readonly lastWriteMs: number | undefined;
  };

export type Inspection = StandaloneInspection | JoiningInspection | ClusterInspection;

export type FileFacts = Pick<Common, "path" | "sizeBytes" | "modifiedMs" | "packing">;

/** Returns the description of a surveyed file. */
export function describe(survey: Survey, file: FileFacts, schema: SchemaFacts & { readonly name: string }): Inspection {
  const { records, damage } = survey;
  const common = { ...file, records, damage, ...refusalOf(survey) };
  switch (survey.format) {
    case "standalone":
      return describeStandalone(survey, { ...common, ...schema });
    case "joining":
      return describeJoining(survey, common);
    case "clustered":
      return describeCluster(survey, { ...common, ...schema });
  }
}

function describeStandalone(survey: StandaloneSurvey, common: Common & SchemaFacts): StandaloneInspection {
  const { format, transactions, firstDateMs, lastDateMs } = survey;
  return { format, ...common, transactions, firstDateMs, lastDateMs };
}

function describeJoining({ format, header }: JoiningSurvey, common: Omit<Common, "name">): JoiningInspection {
  return {
    format,
    ...common,
    name: header.name,
    serverId: header.server_id,
    clusterId: header.cluster_id,
    localAddress: header.local_address,
    remoteAddresses: header.remote_addresses,
  };
}

function describeCluster(survey: ClusterSurvey, common: Common & SchemaFacts): ClusterInspection {
  const { header, snapshot, format, term, vote, leader, electionTimerMs, servers } = survey;
  const { logStart, logEnd, lastTerm, lastEid, commitIndex, overwritten, left, lastDateMs, lastWriteMs } = survey;
  return {
    format,
    ...common,
    name: header.name,
    serverId: header.server_id,
    clusterId: header.cluster_id,
    localAddress: header.local_address,
    members: servers,
    isMember: Object.hasOwn(servers, header.server_id),
    term,
    vote,
    leader,
    electionTimerMs,
    snapshot: {
      index: header.prev_index,
      term: header.prev_term,
      eid: header.prev_eid,
      bytes: snapshot === undefined ? 0 : snapshot.span.end - snapshot.span.start,
      dateMs: snapshot?.transaction?.dateMs,
    },
    logStart,
    logEnd,
    lastTerm,
    lastEid,
    commitIndex,
    uncommitted: logEnd - 1 - commitIndex,
    overwritten,
    left,
    lastDateMs,
    lastWriteMs,
  };
}

function refusalOf(survey: Survey): Pick<Inspection, "refusal" | "refusalCode"> {
  if (survey.refusal !== undefined) {
    const refusalCode = survey.refusal instanceof CommittedOverwriteError ? "overwrites-committed" : "bad-record";
    return { refusal: survey.refusal.message, refusalCode };
  }
  if (survey.unloadable !== undefined) return { refusal: survey.unloadable.message, refusalCode: "unloadable" };
  if (survey.format !== "clustered") return { refusal: undefined };
  if (survey.left)
    return {
      refusal: "the server has left its cluster, and cannot rejoin with the same server ID",
      refusalCode: "left",
    };
  if (!Object.hasOwn(survey.servers, survey.header.server_id))
    return {
      refusal: "the server's own ID is not in the file's latest Raft configuration",
      refusalCode: "not-a-member",
    };
  return { refusal: undefined };
}
