/** Answers ovnha's lowest reads from the model. Everything above them, including the choice of the files to read, is ovnha's own code. */
import * as backup from "@ovnha/backup";
import * as backupInternal from "@ovnha/backup/internal";
import * as cluster from "@ovnha/cluster";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import * as clusterInternal from "@ovnha/cluster/internal";
import { vi } from "vitest";
import * as clusterFacts from "../../src/survey/edge/cluster-facts.ts";
import * as hosts from "../../src/survey/edge/hosts.ts";
import * as northbounds from "../../src/survey/edge/northbounds.ts";
import * as places from "../../src/survey/edge/places.ts";
import * as source from "../../src/survey/edge/source.ts";
import * as setAside from "../../src/survey/edge/spares.ts";
import type { RowReference, SourceFacts } from "../../src/survey/facts.ts";
import { type Backups, sourceFactsOf, tablesOf } from "./backups.ts";
import { FILE_BYTES, hostFactsOf, observationOf, pathOf, setAsidePath } from "./observation.ts";
import { addressOf, type ClusterFile, rowsOf, SITE_FILE, site, type World } from "./world.ts";

/** Replaces the reads and the clock until the result is disposed of. No host has a runner, so nothing can be reached. */
export function mockReads(world: World, backups: Backups): Disposable {
  const host = (name: string) => ({ name }) as backupInternal.Host;
  const list = async (database: string) => backups.entries(database === DATABASE_NAMES.nb ? "nb" : "sb");
  const mocks = [
    vi.spyOn(Date, "now").mockImplementation(() => world.nowMs),
    vi.spyOn(places, "placesOf").mockImplementation((site) => ({ site, host, tools: host, tls: undefined })),
    vi.spyOn(northbounds, "withNorthbounds").mockImplementation(async (_places, survey) => survey),
    vi.spyOn(cluster, "observe").mockImplementation(async () => observationOf(world)),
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
    vi.spyOn(setAside, "handMadeOf").mockResolvedValue([]),
    vi.spyOn(source, "readSource").mockImplementation(async (path) => sourceFactsOf(backups.at(path)!, world.nowMs)),
    vi.spyOn(backupInternal, "directoryStore").mockReturnValue({ list, readSiteCopy: async () => SITE_FILE }),
    // Every backup has the same copy of the site file, and parsing it would take much of the time.
    vi.spyOn(clusterInternal, "parseSite").mockReturnValue(site),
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
  const sources = world.members.flatMap(({ name, disk }) =>
    disk[key].aside.map((each): SourceFacts => {
      const { clusterId, index, term, lastWrite, servers } = each.file;
      return {
        ...{ database: key, databaseName: DATABASE_NAMES[key], at: name, path: setAsidePath(key, each) },
        ...{ kind: "clustered file", schemaVersion: undefined, sizeBytes: FILE_BYTES, contentBytes: FILE_BYTES },
        ...{ sha256: undefined, rows: undefined, verifiedMs: undefined, problems: [], setId: undefined },
        ...{ takenMs: lastWrite.recordedMs, cid: clusterId, index, term, uncommitted: 0, left: false },
        addresses: Object.values(servers).map((member) => addressOf(member, key)),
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
