/** Collects what a recovery is planned from. It changes nothing. */
import { setTimeout as pause } from "node:timers/promises";
import { listBackups } from "@ovnha/backup";
import { observe } from "@ovnha/cluster";
import { databasesOf, emptyHistory, type History, type Observation, type Site, track } from "@ovnha/cluster/core";
import { placesOf } from "./places.ts";
import { countRows } from "./rows.ts";
import { readSource } from "./source.ts";
import { type SurveyOptions, surveyRestore } from "./hosts.ts";
import type { SourceFacts } from "../facts.ts";
import { decide } from "../../planners/recover/decide.ts";
import { clientRows } from "../client-rows.ts";
import { clustersOf } from "../clusters.ts";
import type { RecoveryFacts } from "../../planners/recover/plan.ts";
import { newestFirst } from "../server.ts";
import type { Decision } from "../../steps/decision.ts";

type Options = Pick<SurveyOptions, "databases" | "workFolder" | "signal"> & {
  /** What earlier observations have shown, above all the ids of the clusters. */
  readonly history?: History | undefined;
};

/** Findings need three samples, a second apart. A repaired link is used again within 8 s, and a join is stuck after 10 s. */
const SAMPLES = { least: 3, links: 12, most: 21, intervalMs: 1_000 };
/** How many backups of a database are verified before the search is given up. */
const BACKUPS_MAX = 3;

/**
 * Observes all members several times, reads their files, and looks for backups if a database has no quorum. A host that cannot
 * be reached is a fact, not an error.
 */
export async function surveyRecovery(site: Site, options: Options = {}): Promise<RecoveryFacts> {
  const { databases = databasesOf(site), workFolder, signal } = options;
  const [hosts, { observation, history, rows }] = await Promise.all([
    surveyRestore(site, { databases, workFolder, signal, hostsOnly: true }),
    sample(site, { ...options, databases }),
  ]);
  const backups: SourceFacts[] = [];
  for (const decision of decide(site, observation, { history, rows })) {
    const own = await backupOf(site, decision, signal);
    const isNeeded = decision.works
      ? rows[decision.key]?.[decision.clusterId ?? ""] === 0
      : own.length > 0 || decision.questions.some(({ code }) => code === "NO_FILE");
    backups.push(...own, ...(isNeeded ? await otherBackup(site, decision, signal) : []));
  }
  return { observation, history, hosts, rows, backups };
}

type Rows = Record<string, Record<string, number>>;
type Sampled = { readonly observation: Observation; readonly history: History; readonly rows: Rows };

async function sample(site: Site, options: Options): Promise<Sampled> {
  const { databases, signal } = options;
  let history = options.history ?? emptyHistory();
  let previous: Observation | undefined;
  const rows: Rows = {};
  for (let number = 1; ; number++) {
    // Reading a disk costs far more than asking a server, so only every third sample can be the last.
    const isWhole = number % SAMPLES.least === 0;
    const observation = await observe(site, {
      databases,
      extras: isWhole ? ["storage", "memory", "version", "log", "disk"] : ["storage", "memory", "log"],
      previous,
      signal,
    });
    if (isWhole) {
      for (const decision of decide(site, observation, { history }))
        rows[decision.key] = await rowsOf(site, decision, rows[decision.key], signal);
      if (number >= samplesFor(decide(site, observation, { history, rows }))) return { observation, history, rows };
    }
    history = track(history, observation, { expected: site.expected }).history;
    previous = observation;
    await pause(SAMPLES.intervalMs, undefined, { signal });
  }
}

function samplesFor(decisions: readonly Decision[]): number {
  if (decisions.some(isChanging)) return SAMPLES.most;
  const isUrgent = decisions.some(({ repair, rebuild }) => rebuild !== undefined || (repair?.first.length ?? 0) > 0);
  const hasCut = decisions.some(({ questions }) => questions.some(({ code }) => code === "CUT_OFF"));
  if (hasCut && !isUrgent) return SAMPLES.links;
  // The host of a server that answers is up. It may only have been too busy to show its disk.
  const isUnread = decisions.some(({ servers }) =>
    servers.some(({ state, view }) => state === "answers" && view.seen.disk?.ok === false),
  );
  return isUnread ? 2 * SAMPLES.least : SAMPLES.least;
}

/** A server is joining, or one has only just gone silent. */
function isChanging({ works, servers, repair, questions }: Decision): boolean {
  const isJoining = servers.some(
    (server) =>
      server.isJoining && server.state === "answers" && !repair?.renewals.some((one) => one.server === server),
  );
  return (works && isJoining) || questions.some(({ code }) => code === "NOT_SILENT");
}

/** Counts what clients have stored in each cluster, if a member or the newest backup has another one than the operator's. */
export async function rowsOf(
  site: Site,
  decision: Decision,
  known: Rows[string] | undefined,
  signal: AbortSignal | undefined,
): Promise<Rows[string]> {
  const clusters = [...clustersOf(decision.servers)];
  const isAlone = clusters.every(([id]) => id === decision.clusterId);
  if (isAlone && (!decision.works || (await otherPath(site, decision)) === undefined)) return {};
  const { host } = placesOf(site, undefined, signal);
  const rows = { ...known };
  // Any file will do, because the plan counts each one again before it moves it.
  for (const [id, own] of clusters)
    for (const { name, file, flaw } of own.sort(newestFirst)) {
      if (id in rows || file === undefined || flaw !== undefined) continue;
      const counted = await countRows(host(name), file.path, file.sizeBytes ?? 0, signal).catch(() => undefined);
      if (counted !== undefined) rows[id] = clientRows(decision.key, counted.rows);
    }
  signal?.throwIfAborted();
  return rows;
}

/** The path of the newest backup, if it is of another cluster than the operator's. */
async function otherPath({ backups: folder }: Site, { database, clusterId }: Decision): Promise<string | undefined> {
  if (folder === undefined || clusterId === undefined) return undefined;
  const { backups } = await listBackups(folder).catch(() => ({ backups: [] }));
  const newest = backups.find(({ manifest }) => manifest.database === database);
  return newest?.manifest.cluster?.cid === clusterId ? undefined : newest?.path;
}

/** If the operator's cluster is empty or gone, a backup of another one may have the rows. It is named, and never used. */
async function otherBackup(site: Site, decision: Decision, signal: AbortSignal | undefined): Promise<SourceFacts[]> {
  const path = await otherPath(site, decision);
  const source = path === undefined ? undefined : await readSource(path, { signal }).catch(() => undefined);
  signal?.throwIfAborted();
  return source === undefined ? [] : [source];
}

/** The newest sound backup of this cluster, if it has more than the members' files. */
async function backupOf(
  { backups: folder }: Site,
  decision: Decision,
  signal: AbortSignal | undefined,
): Promise<SourceFacts[]> {
  const { database, clusterId, servers, repair } = decision;
  if (folder === undefined || repair !== undefined) return [];
  const { backups } = await listBackups(folder).catch(() => ({ backups: [] }));
  const own = backups.filter(
    ({ manifest }) => manifest.database === database && manifest.cluster?.cid === (clusterId ?? manifest.cluster?.cid),
  );
  if (new Set(own.map(({ manifest }) => manifest.cluster?.cid)).size !== 1) return [];
  const usable = servers.filter(
    (server) => server.clusterId === clusterId && server.flaw === undefined && !server.isJoining,
  );
  const newer = own.filter(({ manifest }) => usable.every(({ log }) => (manifest.cluster?.index ?? 0) > log.index));
  for (const { path } of newer.slice(0, BACKUPS_MAX)) {
    const source = await readSource(path, { signal }).catch(() => undefined);
    signal?.throwIfAborted();
    if (source?.problems.length === 0) return [source];
  }
  return [];
}
