/** Stores an acceptance in every place that remembers a cluster: saved state, the members, the backups and the disk guards. */
import { existsSync } from "node:fs";
import { noteAcceptance, readAcceptedData } from "@ovnha/backup/internal";
import { observe } from "@ovnha/cluster";
import {
  type DatabaseObservation,
  type History,
  type KnownCluster,
  type Observation,
  track,
} from "@ovnha/cluster/core";
import type { AcceptedData } from "@ovnha/cluster/internal";
import { EMPTY_DATABASE, type Site } from "@ovnha/cluster/internal/core";
import { countDataRows } from "@ovnha/dbfile/internal";
import { standaloneAcceptedMs } from "../../survey/identity-records.ts";
import { findRelays, markRelays } from "../../survey/relays.ts";
import type { Selection } from "../acceptance.ts";
import { newAcceptance, withAcceptedData } from "../member-updates.ts";
import { updateGuards } from "./guards.ts";
import { newestFileOf, withNewestFile } from "./newest-file.ts";
import { publishAcceptance } from "./publish.ts";

/** The part of a `SiteMemory` that an acceptance uses. */
type SavedState = {
  readonly folder: string;
  recall(): Promise<{ readonly history: History }>;
  recordAccepted(database: string, known: KnownCluster, replaces: readonly string[]): Promise<void>;
};

export type StoreOptions = {
  readonly memory: SavedState;
  /** Changes only the saved state. */
  readonly isLocal?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Observes the servers and, unless `isLocal`, their files, which show the clusters of the servers that are down. */
export async function observeCandidates(
  site: Site,
  databases: readonly string[] | undefined,
  signal: AbortSignal | undefined,
  isLocal = false,
): Promise<Observation> {
  const observation = await observe(site, { databases, extras: isLocal ? ["memory"] : ["memory", "disk"], signal });
  return markRelays(observation, findRelays(site, observation, {}));
}

/** Returns one message for each place that could not be updated. A failure does not keep the other places from being updated. */
export async function storeAcceptance(
  site: Site,
  observation: Observation,
  selected: readonly Selection[],
  options: StoreOptions,
): Promise<string[]> {
  const failures: string[] = [];
  for (const selection of selected) {
    const seen = observation.databases.find(({ database }) => database === selection.database);
    if (seen === undefined) continue;
    const own = await storeOne(site, observation, seen, selection, options);
    failures.push(...own.map((text) => `${selection.database}: ${text}`));
  }
  return failures;
}

async function storeOne(
  site: Site,
  observation: Observation,
  seen: DatabaseObservation,
  selection: Selection,
  { memory, isLocal = false, signal }: StoreOptions,
): Promise<string[]> {
  const { database, kept, discards } = selection;
  const { clusterId } = kept;
  const saved = (await memory.recall()).history.databases[database];
  const served = isLocal ? undefined : await readAcceptedData(site, database, clusterId, signal);
  const running = currentState(observation, seen, selection);
  const inFiles = served === undefined ? committedInFiles(seen, selection, observation.endedMs) : undefined;
  const current = { ...running, committed: running.committed ?? inFiles };
  // The operator has agreed to what the observation showed, and may have taken a while to answer.
  const observedMs = Math.max(observation.endedMs, (standaloneAcceptedMs(seen) ?? 0) + 1);
  const record =
    clusterId === undefined
      ? ({ version: 1, model: "standalone", acceptedMs: observedMs } as const)
      : newAcceptance(seen, { ...current, clusterId }, saved, observedMs, discards);
  const replaces = "replaces" in record ? record.replaces : [saved?.clusterId ?? []].flat();
  const failures: string[] = [];

  // A keeper passes this time on to the backups, which would publish a local acceptance.
  const acceptedMs = isLocal ? undefined : record.acceptedMs;
  const ancestors = saved?.clusterId === clusterId ? saved?.ancestors : undefined;
  const saveLocally = (): Promise<unknown> =>
    memory
      .recordAccepted(database, { ...current, ancestors, acceptedMs }, replaces)
      .catch(() => failures.push(`cannot write to ${memory.folder}. Set XDG_STATE_HOME to a writable directory`));
  if (isLocal) {
    await saveLocally();
    return failures;
  }

  const count = (path: string) => countDataRows(path, { signal, includeUncommitted: true, untilBad: true });
  // The observation has the index of the moment that was accepted. A server's own is the one that later checks compare.
  const indexes = [current.committed?.index, served?.index].filter((index) => index !== undefined);
  const data: AcceptedData = {
    rows: served?.rows ?? (await withNewestFile(site, seen, kept, count, signal))?.rows,
    index: indexes.length === 0 ? undefined : Math.min(...indexes),
    nbCfg: served?.nbCfg,
  };
  const reason = await publishAcceptance(site, seen, withAcceptedData(record, data), signal);
  if (reason !== undefined)
    failures.push(
      `no member could store the acceptance for the keeper and other machines (${reason}). ` +
        "Repeat the command with write access to the members, or on the machine that runs ovnha keep",
    );
  await saveLocally();
  failures.push(...(await updateGuards(site, seen, kept, signal)));
  // The directory can be on another machine, whose backups then learn of the acceptance from the members or the keeper.
  const { backups } = site;
  if (backups === undefined || !existsSync(backups)) return failures;
  const note = { database, clusterId, acceptedMs: record.acceptedMs, ...data };
  await noteAcceptance(backups, note, replaces).catch((error: Error) =>
    failures.push(`cannot note the acceptance in ${backups} (${error.message}). Repeat the command as its owner`),
  );
  return failures;
}

/** Returns the last commit that the cluster's newest file has recorded. */
function committedInFiles(seen: DatabaseObservation, { kept }: Selection, atMs: number): KnownCluster["committed"] {
  const { commitIndex: index, lastTerm: term } = newestFileOf(seen, kept) ?? {};
  return index === undefined || term === undefined ? undefined : { index, term, atMs };
}

/** Returns the size and the last commit of the accepted cluster. Both are unknown while its servers are down. */
function currentState(
  observation: Observation,
  seen: DatabaseObservation,
  { database, kept }: Selection,
): KnownCluster {
  const { clusterId } = kept;
  const own = { ...seen, members: seen.members.filter(({ member }) => kept.members.includes(member)) };
  const before: History = { version: 1, databases: { [database]: { ...EMPTY_DATABASE, clusterId } } };
  const { content, committed } = track(before, { ...observation, databases: [own] }).history.databases[database] ?? {};
  return { clusterId, content, committed };
}
