/** Answers ovnha's lowest reads from the model. Everything above them, including the choice of the files to read, is ovnha's own code. */
import * as backup from "@ovnha/backup";
import * as backupInternal from "@ovnha/backup/internal";
import * as cluster from "@ovnha/cluster";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { vi } from "vitest";
import { catalogue, liveNames, notes, servedData } from "@ovnha/backup/test/edges";
import * as conditions from "../../src/survey/conditions.ts";
import * as clusterFacts from "../../src/survey/edge/cluster-facts.ts";
import * as hosts from "../../src/survey/edge/hosts.ts";
import * as memberFile from "../../src/survey/edge/member-file.ts";
import * as northbounds from "../../src/survey/edge/northbounds.ts";
import * as places from "../../src/survey/edge/places.ts";
import * as raftLog from "../../src/survey/edge/raft-log.ts";
import * as source from "../../src/survey/edge/source.ts";
import * as setAside from "../../src/survey/edge/spares.ts";
import type { RowReference, SourceFacts } from "../../src/survey/facts.ts";
import { type Backups, sourceFactsOf, tablesOf } from "./backups.ts";
import { FILE_BYTES, hostFactsOf, observationOf, pathOf, setAsidePath } from "./observation.ts";
import { type ClusterFile, type Data, rowsOf, type World } from "./world.ts";

const { judge } = conditions;
const judgements = new WeakMap<object, { history: unknown; expected: string; result: ReturnType<typeof judge> }[]>();

/** A survey judges the same observation many times, which would take a third of the property's time. */
function judgeOnce(...[observation, options]: Parameters<typeof judge>): ReturnType<typeof judge> {
  const [seen, second] = observation.databases;
  if (seen === undefined || second !== undefined) return judge(observation, options);
  const [history, expected] = [options?.history, JSON.stringify(options?.expected)];
  const known = judgements.getOrInsert(seen, []);
  const found = known.find((one) => one.history === history && one.expected === expected);
  if (found === undefined) known.push({ history, expected, result: judge(observation, options) });
  return (found ?? known.at(-1)!).result;
}

/** Replaces the reads and the clock until the result is disposed of. No host has a runner, so nothing can be reached. */
export function mockReads(world: World, backups: Backups): Disposable {
  const host = (name: string) => ({ name }) as backupInternal.Host;
  const list = async (database: string) => backups.entries(keyOf(database));
  const mocks = [
    vi.spyOn(Date, "now").mockImplementation(() => world.nowMs),
    vi.spyOn(places, "placesOf").mockImplementation((site) => ({ site, host, tools: host, tls: undefined })),
    vi.spyOn(northbounds, "withNorthbounds").mockImplementation(async (_places, survey) => survey),
    vi.spyOn(cluster, "observe").mockImplementation(async (_site, options) => {
      const { databases, ...times } = observationOf(world);
      const wanted = (options?.databases ?? DATABASE_KEYS).map((name) => DATABASE_NAMES[name as DatabaseKey] ?? name);
      return { ...times, databases: databases.filter(({ database }) => wanted.includes(database)) };
    }),
    vi.spyOn(hosts, "surveyHosts").mockImplementation(async (_site, { sources = [] } = {}) => {
      const facts = sources as readonly SourceFacts[];
      const references = facts.flatMap(({ database }) => rowReference(world, database));
      return { ...hostFactsOf(world), sources: facts, references };
    }),
    vi.spyOn(clusterFacts, "readCluster").mockImplementation(async ({ name }, key, { path }, firstUsedMs) => {
      const file = fileAt(world, name, key, path);
      return file && countCluster(key, file, firstUsedMs);
    }),
    vi.spyOn(setAside, "readSetAside").mockImplementation(async (_places, { key }) => ({
      sources: setAsideSources(world, key),
      unread: [],
    })),
    vi.spyOn(memberFile, "withMemberFile").mockImplementation(({ name }, path, _size, read) => read(`${name}:${path}`)),
    vi.spyOn(backupInternal, "rowsIn").mockImplementation(async (place) => {
      const [name = "", path] = place.split(":");
      return namesOf((path === undefined ? backups.at(place) : fileAt(world, name, "nb", path))!.data);
    }),
    vi.spyOn(raftLog, "readRaftLog").mockImplementation(async (place, wanted) => {
      const [name = "", path = ""] = place.split(":");
      return raftLogOf(fileAt(world, name, path === pathOf("nb") ? "nb" : "sb", path)!, wanted);
    }),
    vi.spyOn(setAside, "handMadeOf").mockResolvedValue([]),
    vi.spyOn(source, "readSource").mockImplementation(async (path) => sourceFactsOf(backups.at(path)!, world)),
    vi
      .spyOn(servedData, "readFromServers")
      .mockImplementation(async (_servers, request) => servedDataOf(world, request)),
    vi.spyOn(liveNames, "hasNamedRowsOf").mockImplementation(async (path, _servers, running) => {
      const [saved, served] = [namesOf(backups.at(path)!.data), namesOf(quorumOf(world, running).data)];
      return saved.size === 0 ? undefined : saved.isSubsetOf(served);
    }),
    vi
      .spyOn(notes, "readAcceptance")
      .mockImplementation(async (_directory, database) => world.acceptances[keyOf(database)]),
    vi.spyOn(notes, "readClusterNotes").mockResolvedValue([]),
    vi.spyOn(catalogue, "withGlobalRows").mockImplementation(async (entries) => [...entries]),
    vi.spyOn(catalogue, "directoryStore").mockReturnValue({ list, readSiteCopy: async () => undefined }),
    vi.spyOn(conditions, "judge").mockImplementation(judgeOnce),
    vi.spyOn(backup, "listBackups").mockResolvedValue({ backups: [], broken: [] } as never),
    vi.spyOn(backupInternal, "findUnreadableStream").mockResolvedValue(undefined),
  ];
  return {
    [Symbol.dispose]: () => {
      for (const mock of mocks) mock.mockRestore();
    },
  };
}

/** Returns a member's file in use, or one that a plan has set aside. */
function fileAt(world: World, name: string, key: DatabaseKey, path: string): ClusterFile | undefined {
  const { file, aside } = world.member(name).disk[key];
  return path === pathOf(key) ? file : aside.find((each) => setAsidePath(key, each) === path)?.file;
}

const keyOf = (database: string): DatabaseKey => (database === DATABASE_NAMES.nb ? "nb" : "sb");

function quorumOf(world: World, running: Pick<servedData.ServedRequest, "database" | "clusterId">): ClusterFile {
  return world.quorums(keyOf(running.database)).find(({ file }) => file.clusterId === running.clusterId)!.file;
}

/** A server remembers the transactions since its last compaction, but no more than this many. */
const HISTORY_MAX = 100;

function servedDataOf(world: World, request: servedData.ServedRequest): backupInternal.ServedData {
  const { database, clusterId, countsRows } = request;
  const { index, term, data, election, snapshotIndex = 0, transactions = [] } = quorumOf(world, request);
  const lacks = request.transactions.filter((id) => !transactions.includes(id) && !id.startsWith("0000"));
  return {
    ...{ database, clusterId, index, atMs: world.nowMs, globalRow: data.line.globalRow },
    counted: countsRows ? { rows: tablesOf(keyOf(database), data) } : undefined,
    ...(lacks.length > 0 && {
      history: { length: Math.min(HISTORY_MAX, index - snapshotIndex), lacks },
      election: election && { term, ...election },
    }),
  };
}

/** A compacted file knows only the last of its earlier transactions. */
function raftLogOf(file: ClusterFile, wanted: readonly string[]): raftLog.RaftLog {
  const { index, snapshotIndex = 0, transactions = [], compacted = 0 } = file;
  const known = transactions.slice(Math.max(0, compacted - 1));
  const lacks = wanted.filter((id) => !known.includes(id) && !id.startsWith("0000"));
  return { snapshotIndex, lastIndex: index, commitIndex: index, lastCommitted: transactions.at(-1), lacks };
}

function namesOf({ writes, derivedRows }: Data): Set<string> {
  const batches = [...writes.map(({ batch }) => batch), { name: "derived", rows: derivedRows }];
  return new Set(batches.flatMap(({ name, rows }) => Array.from({ length: rows }, (_, at) => `Row ${name}.${at}`)));
}

function countCluster(key: DatabaseKey, file: ClusterFile, firstUsedMs: number | undefined): clusterFacts.Counted {
  const { data, firstEntry, created, lastWrite } = file;
  const facts = {
    began: firstEntry ?? "unknown",
    bornMs: firstEntry === undefined ? firstUsedMs : created.recordedMs,
    totalRows: 1 + rowsOf(data) + data.derivedRows,
    datapaths: key === "nb" ? rowsOf(data) : data.derivedRows,
    lastWriteMs: lastWrite.recordedMs,
    written: data.writes.map(({ batch }) => `${key === "nb" ? "Logical_Switch" : "Chassis"} ${batch.name}`),
    globalRow: data.line.globalRow,
  } as const;
  return { rows: rowsOf(data), facts };
}

function setAsideSources(world: World, key: DatabaseKey): SourceFacts[] {
  const sources = world.reachable.flatMap(({ name, disk }) =>
    disk[key].aside.map((each): SourceFacts => {
      const { clusterId, index, term, lastWrite, servers } = each.file;
      return {
        ...{ database: key, databaseName: DATABASE_NAMES[key], at: name, path: setAsidePath(key, each) },
        ...{ kind: "clustered file", schemaVersion: undefined, sizeBytes: FILE_BYTES, contentBytes: FILE_BYTES },
        ...{ sha256: undefined, rows: undefined, verifiedMs: undefined, problems: [], setId: undefined },
        ...{ takenMs: lastWrite.recordedMs, cid: clusterId, index, term, uncommitted: 0, left: false },
        addresses: Object.entries(servers).map(([id, member]) => world.listedAddress(id, member, key)),
      };
    }),
  );
  return sources.sort((a, b) => b.takenMs - a.takenMs);
}

/** A restore compares its source with the largest file on the members. */
function rowReference(world: World, key: DatabaseKey): RowReference[] {
  const [file] = world.files(key).sort((a, b) => rowsOf(b.data) - rowsOf(a.data));
  if (file === undefined) return [];
  return [
    { database: key, what: "a member's file", cid: file.clusterId, index: file.index, rows: tablesOf(key, file.data) },
  ];
}
