/** The part of a survey that reads whole files: the rows of rival clusters, files that were set aside, and backups. */
import type { Continuity, ContinuousEntry, SiteCatalogue } from "@ovnha/backup/internal";
import { type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import { clientRows } from "../client-rows.ts";
import { clustersOf } from "../clusters.ts";
import { hostFacts, type RestoreFacts, type SourceFacts } from "../facts.ts";
import { offsiteNeed } from "../offsite-need.ts";
import { newestFirst } from "../server.ts";
import {
  checkedLeader,
  isBeingReplaced,
  abandonedRestores,
  mayBeNew,
  mayNeedSource,
  preparedAhead,
  type Situation,
  situationsOf,
} from "../situation.ts";
import type { ClusterBackups, ClusterFacts, HandMadeFile, LogComparison, Survey, UnreadFile } from "../survey.ts";
import { backupsBeforeCut } from "./backups-before-cut.ts";
import { type Counted, readCluster } from "./cluster-facts.ts";
import { filesAheadOfMembers, readFirstIntact, unreadContinuousFiles } from "./continuous.ts";
import { compareLogs, logQuestionOf } from "./log-comparison.ts";
import type { OffsiteBackups, OffsiteRequest } from "./offsite-backups.ts";
import type { Places } from "./places.ts";
import { clusterBackupsIn, continuityOf, isServing, type SearchedSite, siteCatalogue } from "./site-backups.ts";
import { asideFiles, handMadeOf, ownBackup, readBackup, readSetAside, type SetAside } from "./spares.ts";
import { whyBackupsUnread } from "./unreadable-backups.ts";

type ComparedLog = { readonly question: string; readonly atMs: number; readonly answer: LogComparison | undefined };
export type ComparedLogs = Map<DatabaseKey, ComparedLog>;

/** A file that could not be copied adds no evidence, so a comparison is repeated after this time, in ms. */
const COMPARISON_MS = 15 * 60_000;

/** Reads the files that a decision may need. Each is read once, because that takes long for a large database. */
export class SiteFiles {
  readonly #places: Places;
  readonly #counted = new Map<string, Counted | undefined>();
  readonly #setAside = new Map<DatabaseKey, SetAside>();
  readonly #unreadContinuous = new Map<DatabaseKey, UnreadFile[]>();
  readonly #handMade = new Map<DatabaseKey, HandMadeFile[]>();
  readonly #clusterBackups = new Map<DatabaseKey, ClusterBackups[]>();
  readonly #continuity = new Map<DatabaseKey, { readonly question: string; readonly answer: Continuity }>();
  readonly #logs: ComparedLogs;
  #backupFailure: string | undefined;
  /** By what was looked for. */
  readonly #backups = new Map<string, SourceFacts | undefined>();
  /** By database and cluster ID. `position` is how far the backup had got when it was read. */
  readonly #continuous = new Map<string, { readonly position: string; readonly file: SourceFacts | undefined }>();

  /** `logs` can outlive this object, so that a keeper does not copy the leader's file in every round. */
  constructor(places: Places, logs: ComparedLogs = new Map()) {
    this.#logs = logs;
    this.#places = places;
  }

  /** Returns the survey with the rows of rival clusters, and with the files from which a lost cluster could be made. */
  async add(survey: Survey): Promise<Survey> {
    const local = await this.#addLocal(survey);
    const bucket = this.#bucket;
    if (bucket === undefined) return local;
    const hasNewFiles = await bucket.fetch(await this.#offsiteRequests(local));
    if (hasNewFiles) {
      this.#backups.clear();
      this.#continuous.clear();
    }
    const complete = hasNewFiles ? await this.#addLocal(survey) : local;
    return { ...complete, unread: [...(complete.unread ?? []), ...bucket.unread] };
  }

  get #bucket(): OffsiteBackups | undefined {
    return (this.#places.site as SearchedSite).bucket;
  }

  async #offsiteRequests(survey: Survey): Promise<OffsiteRequest[]> {
    const { site } = this.#places;
    const requests: OffsiteRequest[] = [];
    for (const situation of situationsOf(site, survey.observation, survey)) {
      const local = (await siteCatalogue(site, situation)).verified();
      const catalogueWith = (directory: string): Promise<SiteCatalogue> => siteCatalogue(site, situation, [directory]);
      const need = offsiteNeed(site, situation, local, Date.now());
      if (need !== undefined) requests.push({ situation, need, local, catalogueWith });
    }
    return requests;
  }

  async #addLocal(survey: Survey): Promise<Survey> {
    const { site } = this.#places;
    for (const situation of situationsOf(site, survey.observation, survey)) {
      const catalogue = await siteCatalogue(site, situation);
      this.#clusterBackups.set(situation.key, clusterBackupsIn(catalogue, situation.key, survey.observation.startedMs));
    }
    for (const situation of situationsOf(site, survey.observation, this.#addedTo(survey)))
      await this.#readRivals(situation, survey.hosts);
    for (const { backup: path } of Object.values(survey.kept ?? {}))
      if (path !== undefined) await this.#addBackup(path, () => readBackup({ path }, this.#signal));
    // The rivals may have shown that the site's own cluster is another one.
    for (const situation of situationsOf(site, survey.observation, this.#addedTo(survey)))
      if (mayNeedSource(situation) || isBeingReplaced(situation)) await this.#readSources(situation, survey.hosts);
      else await this.#readBeforeCut(situation);
    const situations = situationsOf(site, survey.observation, this.#addedTo(survey));
    await this.#checkContinuity(situations);
    // A restore continues with its sources, and not with a member's log.
    if (survey.hosts.sources.length === 0) for (const situation of situations) await this.#compareLogs(situation);
    return this.#addedTo(survey);
  }

  /** A keeper adds to many surveys, between which a database can get another cluster, or an acceptance. */
  async #checkContinuity(situations: readonly Situation[]): Promise<void> {
    const isOutage = !situations.every(isServing);
    for (const situation of situations) {
      const { key, database, options } = situation;
      const leader = checkedLeader(situation);
      const question = `${leader?.clusterId} ${options.history?.databases[database]?.acceptedMs}`;
      if (leader === undefined && !isServing(situation)) this.#continuity.delete(key);
      else if (this.#continuity.get(key)?.question !== question)
        this.#continuity.set(key, {
          question,
          answer: await continuityOf(this.#places.site, situation, isOutage, this.#signal),
        });
    }
  }

  /** The answer holds until a stopped member's file changes, or the others hold an election, as they must after a rollback. */
  async #compareLogs(situation: Situation): Promise<void> {
    const asked = logQuestionOf(situation);
    if (asked === undefined) return void this.#logs.delete(situation.key);
    const { clusterId, reference, others, transactions } = asked;
    const ends = others.map(({ name, log }) => [name, log]);
    const question = JSON.stringify([clusterId, reference.name, reference.log.term, ends, transactions]);
    const [known, atMs] = [this.#logs.get(situation.key), Date.now()];
    if (known?.question !== question || Math.abs(atMs - known.atMs) > COMPARISON_MS)
      this.#logs.set(situation.key, { question, atMs, answer: await compareLogs(this.#places, asked) });
  }

  /** Counts what clients have stored in each cluster that the members have, if there are several. */
  async countSplit(survey: Pick<Survey, "observation" | "history">): Promise<Survey["rows"]> {
    const split = situationsOf(this.#places.site, survey.observation, survey).filter(
      ({ servers }) => clustersOf(servers).size > 1,
    );
    for (const situation of split) await this.#countPresent(situation, undefined);
    return split.length === 0 ? {} : this.#byCluster(({ rows }) => rows);
  }

  #addedTo(survey: Survey): Survey {
    const backups = [...[...this.#continuous.values()].map(({ file }) => file), ...this.#backups.values()];
    return {
      ...survey,
      rows: this.#byCluster(({ rows }) => rows),
      clusters: this.#byCluster(({ facts }): ClusterFacts => facts),
      backups: [...new Map(backups.flatMap((one) => (one ? [[one.path, one]] : []))).values()],
      clusterBackups: Object.fromEntries(this.#clusterBackups),
      continuity: Object.fromEntries([...this.#continuity].map(([key, { answer }]) => [key, answer])),
      logs: Object.fromEntries([...this.#logs].map(([key, { answer }]) => [key, answer])),
      backupFailure: this.#backupFailure,
      handMade: [...this.#handMade.values()].flat(),
      setAside: [...this.#setAside.values()].flatMap(({ sources }) => sources),
      unread: [...this.#setAside.values()].flatMap(({ unread }) => unread).concat(...this.#unreadContinuous.values()),
    };
  }

  #byCluster<T>(of: (counted: Counted) => T): Record<string, Record<string, T>> {
    const found: Record<string, Record<string, T>> = {};
    for (const [name, counted] of this.#counted) {
      const [key, id] = [name.slice(0, 2), name.slice(3)];
      if (counted !== undefined) found[key] = { ...found[key], [id]: of(counted) };
    }
    return found;
  }

  async #readRivals(situation: Situation, hosts: RestoreFacts): Promise<void> {
    const { key, servers, clusterId = "", lineage } = situation;
    const present = [...clustersOf(servers).keys()];
    const catalogue = await siteCatalogue(this.#places.site, situation);
    const last = catalogue.lastData(present);
    const isOther =
      situation.clusterId === undefined || !lineage.generations(clusterId).includes(last?.clusterId ?? "");
    const { full: backup, continuous: followed = [] } = (isOther ? last : undefined) ?? {};
    const isAlone = present.every((id) => id === clusterId) && situation.alternatives.length === 0;
    // The members may have been started without a file, after a plan had moved the real ones away.
    const hasUnusedRestore = abandonedRestores(situation).length > 0;
    // An answer for a rival cluster continues with its best file, wherever that is.
    const hasRival = present.some((id) => id !== clusterId && !situation.bootstraps.includes(id));
    const mayHideFiles =
      asideFiles(situation, hosts).length > 0 &&
      (hasUnusedRestore ||
        hasRival ||
        preparedAhead(situation).length > 0 ||
        (!lineage.wasChosen(clusterId) && mayBeNew(situation)));
    // The source of a restore counts like any backup, also if the site file does not name its folder.
    const source = hosts.sources.find(({ database, cid }) => database === key && !present.includes(cid ?? ""));
    if (isAlone && !mayHideFiles && backup === undefined && source === undefined && followed.length === 0) return;
    if (isAlone && lineage.wasChosen(clusterId) && !mayHideFiles) return;
    await this.#countPresent(situation, hosts);
    if (source !== undefined) await this.#addBackup(`${key} ${source.path}`, async () => source);
    await this.#addContinuous(followed.filter(({ state }) => !present.includes(state.clusterId ?? "")));
    if (backup !== undefined) await this.#addBackup(`${key} ${backup.path}`, () => readBackup(backup, this.#signal));
    if (mayHideFiles) await this.#readSetAside(situation, hosts);
  }

  async #readSources(situation: Situation, hosts: RestoreFacts): Promise<void> {
    const catalogue = await siteCatalogue(this.#places.site, situation);
    const { continuous, full: backups } = catalogue.sources();
    this.#backupFailure = await whyBackupsUnread(this.#places.site);
    // While a leader commits, the continuous backup is ahead of every observation, and would be read again each time.
    if (situation.leader === undefined) {
      this.#unreadContinuous.set(situation.key, await unreadContinuousFiles(this.#places.site, situation));
      await this.#addContinuous(filesAheadOfMembers(continuous, situation));
    }
    await this.#addBackup(`${situation.key} ${situation.clusterId}`, () => ownBackup(backups, situation, this.#signal));
    if (!this.#handMade.get(situation.key)?.length)
      this.#handMade.set(situation.key, await handMadeOf(this.#places.site, situation, this.#signal));
    await this.#readSetAside(situation, hosts);
  }

  async #readBeforeCut(situation: Situation): Promise<void> {
    for (const backup of await backupsBeforeCut(this.#places.site, situation))
      await this.#addBackup(backup.path, () => readBackup(backup, this.#signal));
  }

  get #signal(): AbortSignal | undefined {
    return this.#places.host(HERE).signal;
  }

  /** Any file of a cluster will do, because the plan counts each one again before it moves it. */
  async #countPresent({ key, servers }: Situation, hosts: RestoreFacts | undefined): Promise<void> {
    for (const [id, own] of clustersOf(servers)) {
      // One host may have been installed again, so the oldest folder tells the age of the cluster.
      const [firstUsedMs] = own
        .flatMap(({ name }) => hostFacts(hosts, name, key)?.firstUsedMs ?? [])
        .sort((a, b) => a - b);
      for (const { name, file, flaw } of own.sort(newestFirst)) {
        if (this.#counted.get(`${key} ${id}`) !== undefined || file === undefined || flaw !== undefined) continue;
        this.#counted.set(`${key} ${id}`, await readCluster(this.#places.host(name), key, file, firstUsedMs));
      }
    }
  }

  async #addBackup(name: string, read: () => Promise<SourceFacts | undefined>): Promise<void> {
    if (this.#backups.has(name)) return;
    const backup = await read();
    this.#backups.set(name, backup);
    this.#countBackup(backup);
  }

  /** Reads the best of these files. It is read again if it has grown, because the last sync can follow the outage. */
  async #addContinuous(files: readonly ContinuousEntry[]): Promise<void> {
    const [best] = files;
    if (best === undefined) return;
    const { database, clusterId, index, syncedBytes } = best.state;
    const [name, position] = [`${database} ${clusterId}`, `${best.path} ${index} ${syncedBytes}`];
    if (this.#continuous.get(name)?.position === position) return;
    const file = await readFirstIntact(files, this.#signal);
    this.#continuous.set(name, { position, file });
    if (file?.problems.length === 0) this.#countBackup(file);
  }

  #countBackup(backup: SourceFacts | undefined): void {
    if (backup?.cid === undefined || this.#counted.has(`${backup.database} ${backup.cid}`)) return;
    const { database, cid, rows = {}, takenMs } = backup;
    const totalRows = Object.values(rows).reduce((sum, count) => sum + count, 0);
    const facts: ClusterFacts = { totalRows, bornMs: undefined, began: "unknown", lastWriteMs: takenMs, written: [] };
    this.#counted.set(`${database} ${cid}`, {
      rows: clientRows(database, rows),
      facts: { ...facts, isOfBackup: true },
    });
  }

  async #readSetAside(situation: Situation, hosts: RestoreFacts): Promise<void> {
    const { key, servers } = situation;
    if (this.#setAside.has(key)) return;
    const found = await readSetAside(this.#places, situation, hosts);
    this.#setAside.set(key, found);
    // Their rows matter only if a cluster in place competes with them.
    if (clustersOf(servers).size === 0 || !(mayBeNew(situation) || abandonedRestores(situation).length > 0)) return;
    for (const source of found.sources) {
      const name = `${key} ${source.cid}`;
      if (!this.#counted.has(name))
        this.#counted.set(name, await readCluster(this.#places.host(source.at), key, source, undefined));
    }
  }
}
