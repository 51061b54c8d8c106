/** Steps that make the files of a new cluster in the work folder, while the old servers still run. */
import { firstIndex } from "@ovnha/backup/internal";
import { DATABASE_NAMES, type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import { memberOf } from "../plan/site.ts";
import { type Action, type FinishedCluster, type Step, step } from "../plan/step.ts";
import type { SourceFacts } from "../survey/facts.ts";
import { createsCluster, fileWord, type PlanContext, serving, type Target, workFile } from "./context.ts";

export interface NewCluster {
  readonly source: SourceFacts;
  /** Whether entries of a member's file count that it does not mark as committed. */
  readonly includeUncommitted: boolean;
  /** The operator has chosen a member's file over the rest of its cluster, so it replaces the rows as a backup does. */
  readonly isChosen?: boolean | undefined;
  /** The highest log index of which anything is known. */
  readonly highestIndex: number;
  /** When the plan is made, in ms since 1970. */
  readonly atMs: number;
}

/** In the work folder: the rows of the new cluster. */
export function standaloneFile(context: PlanContext, key: DatabaseKey): string {
  return workFile(context, `${key}.standalone.db`);
}

/** In the work folder: the new file of one member. */
export function memberFile(context: PlanContext, { member, key }: Target): string {
  return workFile(context, `${key}.${fileWord(member.name)}.db`);
}

/** Fetches the source, converts it, and makes a finished file for every member if the plan creates the cluster. */
export function prepareSteps(context: PlanContext, cluster: NewCluster): Step[] {
  const { source } = cluster;
  const extract = source.kind === "schema" ? [emptyStep(context, source)] : extractSteps(context, cluster);
  return createsCluster(context, source.database) ? [...extract, createStep(context, cluster)] : extract;
}

function emptyStep(context: PlanContext, source: SourceFacts): Step {
  const { database: key, databaseName, at, path, sizeBytes, schemaVersion } = source;
  // If the survey has not found the schema on the host, it is in the container that has the tools.
  const prefix = schemaVersion === undefined ? (memberOf(context.site, at)?.databases[key].toolPrefix ?? []) : [];
  const [program = "cat", ...args] = [...prefix, "cat", "--", path];
  return step({
    id: `convert.${key}`,
    phase: "prepare",
    title: `Create an empty ${databaseName} from the schema on ${at}`,
    do: [
      {
        kind: "convert",
        database: key,
        from: path,
        to: standaloneFile(context, key),
        expect: { databaseName, sizeBytes, schemaVersion, sha256: undefined, contentBytes: undefined, rows: undefined },
        includeUncommitted: false,
        schema: { at, command: [program, ...args] },
      },
    ],
    acts: false,
  });
}

function extractSteps(context: PlanContext, { source, includeUncommitted }: NewCluster): Step[] {
  const {
    database: key,
    databaseName,
    sha256,
    sizeBytes,
    schemaVersion,
    kind,
    at,
    path,
    cid: clusterId,
    index,
  } = source;
  const standalone = standaloneFile(context, key);
  const fetched = at === HERE ? path : workFile(context, `${key}.source.db`);
  // A server may append to its file until that is copied. A backup must have all its rows, also if its damage was accepted: it is
  // one transaction, so damage leaves none of them.
  const contentBytes = kind === "backup" ? source.contentBytes : undefined;
  const rows = kind === "backup" ? (source.storedRows ?? source.rows) : undefined;
  const term = kind === "clustered file" ? source.term : undefined;
  const fetch = step({
    id: `fetch.${key}`,
    phase: "prepare",
    title: `Fetch ${path} from ${at}`,
    do: [{ kind: "fetch", at, from: path, to: fetched, mayGrow: true }],
    acts: false,
  });
  const convert = step({
    id: `convert.${key}`,
    phase: "prepare",
    title: `Extract the ${DATABASE_NAMES[key]} data into ${standalone}`,
    do: [
      {
        kind: "convert",
        database: key,
        from: fetched,
        to: standalone,
        expect: { databaseName, clusterId, index, term, sha256, sizeBytes, contentBytes, schemaVersion, rows },
        includeUncommitted,
        ...(source.keptSettings && { keptSettings: source.keptSettings }),
      },
    ],
    acts: false,
  });
  return at === HERE ? [convert] : [fetch, convert];
}

function createStep(context: PlanContext, cluster: NewCluster): Step {
  const { database: key, electionTimerMs } = cluster.source;
  const { ids, site } = context;
  const members = serving(site, key);
  const cid = ids.cid(key);
  const finished: FinishedCluster = {
    servers: Object.fromEntries(members.map(({ name, addresses }) => [ids.sid(key, name), addresses[key] ?? ""])),
    index: firstIndex(cluster),
    entryId: ids.entryId(key),
    dateMs: cluster.source.takenMs,
  };
  return step({
    id: `create.${key}`,
    phase: "prepare",
    title: `Create and verify a new ${DATABASE_NAMES[key]} database file for each member`,
    do: members.map(
      (member): Action => ({
        kind: "create-cluster",
        database: key,
        member: member.name,
        from: standaloneFile(context, key),
        to: memberFile(context, { member, key }),
        address: member.addresses[key] ?? "",
        electionTimerMs,
        cid,
        sid: ids.sid(key, member.name),
        finished,
      }),
    ),
    acts: false,
  });
}
