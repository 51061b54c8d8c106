/** What a keeper sees in each round, and what it keeps of that for the next one. */
import { observe } from "@ovnha/cluster";
import { databasesOf, diskOf, type History, type Observation, type Site, track } from "@ovnha/cluster/core";
import { operationsUnderWay } from "../../execute/lock/edge/under-way.ts";
import { publishIdentity } from "../../memory/edge/publish.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { surveyRecovery } from "../../planners/recover/edge/survey-recovery.ts";
import { surveyHosts } from "../../survey/edge/hosts.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { followClusters } from "../../survey/edge/records.ts";
import { SiteFiles } from "../../survey/edge/site-files.ts";
import { surveySite } from "../../survey/edge/survey-site.ts";
import type { Survey } from "../../survey/survey.ts";
import type { KeeperFacts } from "../types.ts";
import { mayDo } from "../limits.ts";
import { learnVolumes } from "../volumes.ts";
import { type Entry, readLedger } from "./ledger.ts";
import { type Recollection, readRecollection, writeRecollection } from "./recollection.ts";

export interface LookoutOptions {
  /** The folder of a `SiteMemory`, such as `stateFolder(site)`. Default: the keeper forgets the clusters when it ends. */
  readonly stateFolder?: string | undefined;
  /** Ends a round. A command that runs on a member is finished first. */
  readonly signal?: AbortSignal | undefined;
  /** Replaces `track`, for a program that stores what it knows. `before` is the history that the observation is judged by. */
  readonly track?:
    | ((history: History | undefined, observation: Observation) => Promise<{ before?: History; history: History }>)
    | undefined;
}

export type Facts = Omit<KeeperFacts, "actions"> & { readonly actions: readonly Entry[] };

export class Lookout {
  readonly #options: LookoutOptions;
  #history: History | undefined;
  #previous: Observation | undefined;
  #files: SiteFiles | undefined;
  #known: Recollection | undefined;

  constructor(options: LookoutOptions) {
    this.#options = options;
  }

  /** Observes the members. With a work folder, it also surveys their hosts, as a recovery does. */
  async look(site: Site, workFolder?: string): Promise<Facts> {
    const { signal } = this.#options;
    const databases = databasesOf(site);
    const [observation, hosts, others] = await Promise.all([
      observe(site, { databases, extras: ["storage", "memory", "log", "disk"], previous: this.#previous, signal }),
      workFolder === undefined ? undefined : surveyHosts(site, { databases, workFolder, hostsOnly: true, signal }),
      this.#othersWork(site),
    ]);
    // What was read is out of date once files have been moved, as by another keeper that has died in its plan.
    if (clustersIn(observation) !== (this.#previous && clustersIn(this.#previous))) this.#files = undefined;
    const history = await this.#track(site, observation);
    const facts = { observation, history, ...others, volumes: this.#known?.volumes };
    // Counting reads whole files, so it is done once while a second cluster exists, and again before an action.
    this.#files ??= new SiteFiles(placesOf(site, undefined, signal));
    const counted =
      hosts === undefined
        ? { rows: await this.#files.countSplit(facts) }
        : await this.#files.add({ ...facts, hosts, accepted: await this.#accepted(site) });
    if (Object.keys(counted.rows ?? {}).length === 0) this.#files = undefined;
    return { ...facts, ...counted };
  }

  /** Reads everything again, for an action. `isUrgent`: one sample is enough, because the action rests on files alone. */
  async survey(site: Site, workFolder: string, isUrgent: boolean): Promise<Facts & Survey> {
    const { signal } = this.#options;
    const options = { history: this.#history, accepted: await this.#accepted(site), workFolder, signal };
    const survey = await (isUrgent ? surveySite(site, { ...options, hostsOnly: true }) : surveyRecovery(site, options));
    this.#files = undefined;
    return { ...survey, ...(await this.#othersWork(site)), volumes: this.#known?.volumes };
  }

  /** The next wipe may take every copy of the ledger with it. */
  async recordRebuild(id: string, atMs: number): Promise<void> {
    await this.#remember({ ...(await this.#recall()), rebuilt: { id, atMs } });
  }

  async #track(site: Site, observation: Observation): Promise<History | undefined> {
    const tracked = await (this.#options.track?.(this.#history, observation) ??
      this.#memory(site)?.track(this.#history, observation));
    const before =
      tracked?.before ??
      (this.#history && (await followClusters(site, this.#history, observation, this.#options.signal)));
    this.#history = (tracked ?? track(before, observation, { expected: site.expected })).history;
    this.#previous = observation;
    await publishIdentity(site, observation, this.#history, this.#options.signal);
    const known = await this.#recall();
    const volumes = learnVolumes(known.volumes, observation, this.#history);
    if (volumes !== known.volumes) await this.#remember({ ...known, volumes });
    return before;
  }

  async #othersWork(site: Site): Promise<Pick<Facts, "actions" | "otherOperation" | "halfDone">> {
    const [{ entries }, claims, { rebuilt }] = await Promise.all([
      readLedger(site),
      operationsUnderWay(site),
      this.#recall(),
    ]);
    const isForgotten = rebuilt !== undefined && !entries.some(({ id }) => id === rebuilt.id);
    const actions: Entry[] = isForgotten
      ? [...entries, { id: rebuilt.id, key: "rebuild", outcome: "done", ageMs: Math.abs(Date.now() - rebuilt.atMs) }]
      : entries;
    const own = claims.filter(
      ({ state, plan }) =>
        state === "unfinished" &&
        mayDo(site, "rebuild") &&
        entries.some(({ id, key }) => id === plan && key === "rebuild"),
    );
    const otherOperation = claims.find((claim) => !own.includes(claim))?.text;
    return { actions, otherOperation, halfDone: own.flatMap(({ plan }) => plan ?? []) };
  }

  #memory(site: Site): SiteMemory | undefined {
    const { stateFolder } = this.#options;
    return stateFolder === undefined ? undefined : new SiteMemory(site, stateFolder);
  }

  async #accepted(site: Site): Promise<readonly string[] | undefined> {
    return (await this.#memory(site)?.recall())?.accepted;
  }

  async #recall(): Promise<Recollection> {
    this.#known ??= await readRecollection(this.#options.stateFolder);
    return this.#known;
  }

  async #remember(known: Recollection): Promise<void> {
    this.#known = known;
    await writeRecollection(this.#options.stateFolder, known);
  }
}

function clustersIn({ databases }: Observation): string {
  return databases.flatMap(({ members }) => members.map((seen) => diskOf(seen)?.file?.clusterId)).join();
}
