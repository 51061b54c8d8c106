/** The first stage of a round: examines the site as `ovnha doctor` does, and saves what later decisions need. */
import { writeClusterNotes } from "@ovnha/backup/internal";
import { observe } from "@ovnha/cluster";
import type { History, Observation } from "@ovnha/cluster/core";
import { databasesOf, diskOf, serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { kubeOvnClusterOf, pollClientPorts, readMasterObstacles, readWorkloadUid } from "@ovnha/cluster/internal";
import type { Examination } from "../../examine/edge/examination.ts";
import { Examiner, FULL_EXTRAS } from "../../examine/edge/examine.ts";
import { presumedClusters } from "../../memory/edge/identity.ts";
import { publishIdentity } from "../../memory/edge/publish.ts";
import { withRescuedBackups } from "../../memory/edge/rescued.ts";
import { surveyForRepair } from "../../planners/recover/edge/survey-recovery.ts";
import { outlineRecovery } from "../../planners/recover/plan.ts";
import { describeAdmissions } from "../../survey/admission.ts";
import { surveyHosts } from "../../survey/edge/hosts.ts";
import { withNorthbounds } from "../../survey/edge/northbounds.ts";
import { OffsiteBackups } from "../../survey/edge/offsite-backups.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { SearchedSite } from "../../survey/edge/site-backups.ts";
import { type ComparedLogs, SiteFiles } from "../../survey/edge/site-files.ts";
import { surveySite } from "../../survey/edge/survey-site.ts";
import { presentClusters } from "../../survey/identity-records.ts";
import { situationsOf } from "../../survey/situation.ts";
import type { Survey } from "../../survey/survey.ts";
import { clusterNotes } from "../cluster-notes.ts";
import { unsurveyed } from "../make-context.ts";
import { learnClusters } from "../observed-clusters.ts";
import { mayBeReplacing } from "../replacement.ts";
import { followMove } from "../set-aside.ts";
import type { KeeperFacts } from "../types.ts";
import { learnVolumes } from "../volumes.ts";
import { replacedOriginals } from "../without-state.ts";
import { type Activity, readActivity } from "./activity.ts";
import { IdentityCheck } from "./identity.ts";
import { KeeperMemory, type MemoryOptions } from "./memory.ts";
import type { SavedState } from "./saved-state.ts";

export type Facts = Omit<KeeperFacts, "actions"> & Activity;

/** A server that takes longer to answer a poll counts as changed, and the full examination follows. In ms. */
const POLL_MS = 1_000;

type Options = MemoryOptions & {
  readonly onEvent?: ((event: { readonly event: "warning"; readonly text: string }) => void) | undefined;
};

export class KeeperExaminer {
  readonly #options: Options;
  readonly #state: SavedState;
  readonly #identity: IdentityCheck;
  #doubts: Pick<Facts, "doubts" | "isNew"> = {};
  #history: History | undefined;
  #previous: Observation | undefined;
  #files: SiteFiles | undefined;
  readonly #logs: ComparedLogs = new Map();
  #isWritingNotes = false;
  #admissionFailures = "";

  constructor(options: Options, state: SavedState) {
    this.#options = options;
    this.#state = state;
    this.#identity = new IdentityCheck(options);
  }

  /** Polls the client ports, and saves the last commit. Returns whether every server is as the last examination found it. */
  async isUnchanged(site: Site): Promise<boolean> {
    const [previous, history] = [this.#previous, this.#history];
    if (previous === undefined || history === undefined) return false;
    const { signal } = this.#options;
    const polled = await pollClientPorts(site, { databases: databasesOf(site), timeoutMs: POLL_MS, signal });
    if (polled === undefined) return false;
    await this.#state.update(({ observed }) => ({ observed: learnClusters(observed, polled, history) }));
    return serverStates(polled) === serverStates(previous);
  }

  /** Examines the site. With a work directory, it also surveys the hosts, as `ovnha recover` does. */
  async examine(site: Site, workFolder: string | undefined): Promise<Facts> {
    const { signal, stateFolder } = this.#options;
    const databases = databasesOf(site);
    const [sample, hosts, activity, presentUid] = await Promise.all([
      observe(site, { databases, extras: FULL_EXTRAS, previous: this.#previous, signal }),
      workFolder === undefined ? undefined : surveyHosts(site, { databases, workFolder, hostsOnly: true, signal }),
      readActivity(site, this.#state),
      site.platform?.workloadUid ?? readWorkloadUid(site, signal),
    ]);
    // Row counts are out of date once files have been moved, as by another keeper, or the members have changed.
    if (this.#previous === undefined || fileClusters(sample) !== fileClusters(this.#previous)) this.#files = undefined;
    await this.#followAdmissions(site, sample);
    const { before, history, verdict, notices } = await this.#identify(site, sample);
    this.#history = history;
    this.#previous = sample;
    const isWorking = situationsOf(site, sample, { history }).every(({ leader }) => leader !== undefined);
    const { volumes, observed, workloadUid } = await this.#state.update((state) => ({
      workloadUid: (isWorking ? presentUid : undefined) ?? state.workloadUid,
      ...(hasLeaders(sample) && {
        endedStops: activity.actions.flatMap(({ id, outcome }) => (outcome === "begun" ? [] : id)),
      }),
      setAside: state.setAside.flatMap((writes) => followMove(site, writes, hosts)),
      volumes: learnVolumes(state.volumes, sample, history),
      observed: learnClusters(state.observed, sample, history),
    }));
    await publishIdentity(await withRescuedBackups(site, stateFolder), sample, history, signal);
    void this.#leaveNotes(site, sample, history);
    const observation = withoutClientLogs(sample);
    const kubernetes = site.platform ?? (await this.#readMasters(site, { observation, history: before }));
    return {
      observation,
      history: before,
      verdict,
      notices,
      hosts,
      volumes,
      observed,
      workloadUid,
      kubernetes,
      ...withAdmissions(activity, site, sample),
      ...this.#doubts,
    };
  }

  /**
   * Adds what only whole files show: the rows of a second cluster and, if `isThorough`, the backups. Each file is read once, and
   * again before an action.
   */
  async addFiles(site: Site, facts: Facts, isThorough: boolean): Promise<Facts> {
    const { signal } = this.#options;
    const { hosts = unsurveyed(site) } = facts;
    this.#files ??= new SiteFiles(placesOf(await this.#withBackups(site), undefined, signal), this.#logs);
    const counted = isThorough
      ? await this.#files.add({ ...facts, hosts, accepted: await this.#memory(site).acceptedClusters() })
      : { rows: await this.#files.countSplit(facts) };
    const complete = { ...facts, ...counted, hosts: facts.hosts };
    if (Object.keys(complete.rows ?? {}).length === 0 && !complete.backups?.length) this.#files = undefined;
    if (facts.hosts === undefined) return complete;
    // This needs the files, which show which cluster is the site's own.
    return withNorthbounds(placesOf(site, undefined, signal), { ...complete, hosts });
  }

  /** Reads everything again just before an action. `isUrgent`: one sample is enough, because the action rests on files alone. */
  async survey(site: Site, workFolder: string, isUrgent: boolean): Promise<Facts & Survey> {
    const { signal } = this.#options;
    const history = this.#history;
    const options = { history, accepted: await this.#memory(site).acceptedClusters(), workFolder, signal };
    const searched = await this.#withBackups(site);
    const survey = await (isUrgent
      ? surveySite(searched, { ...options, hostsOnly: true })
      : surveyForRepair(searched, options));
    this.#files = undefined;
    const { volumes, observed, workloadUid } = await this.#state.update((state) =>
      history === undefined ? {} : { observed: learnClusters(state.observed, survey.observation, history) },
    );
    // A deleted Node may have registered again during the survey.
    const [activity, kubernetes] = await Promise.all([
      readActivity(site, this.#state),
      this.#readMasters(site, survey),
    ]);
    const others = withAdmissions(activity, site, survey.observation);
    return { ...survey, ...others, ...this.#doubts, volumes, observed, workloadUid, kubernetes };
  }

  /** The next round repeats a write that has failed, and warns only if the failure is another one. */
  async #followAdmissions(site: Site, sample: Observation): Promise<void> {
    const failures = (await this.#memory(site).followAdmissions(sample)).join("; ");
    if (failures !== "" && failures !== this.#admissionFailures)
      this.#options.onEvent?.({ event: "warning", text: `after the admitted bootstrap: ${failures}` });
    this.#admissionFailures = failures;
  }

  async #readMasters(site: Site, facts: Pick<Facts, "observation" | "history">): Promise<Facts["kubernetes"]> {
    const at = kubeOvnClusterOf(site);
    if (at === undefined || !mayBeReplacing(situationsOf(site, facts.observation, facts))) return undefined;
    return readMasterObstacles(at, this.#options.signal);
  }

  /**
   * Evaluates a sample, and compares its clusters with the backups. A new keeper takes the bucket's cluster for the site's own if
   * the running one does not continue it. Any other keeper only alerts, because only an operator may override its saved state.
   */
  async #identify(site: Site, sample: Observation): Promise<Examination> {
    const examination = await this.#evaluate(site, sample);
    const { history } = examination;
    const isNew = (await this.#state.read()).isNew === true;
    const doubts = await this.#identity.doubts(site, sample, history, isNew);
    const originals =
      isNew && site.offsite !== undefined ? replacedOriginals(sample, history, doubts) : new Map<string, string>();
    this.#doubts = { isNew, doubts: doubts.filter(({ database }) => !originals.has(database)) };
    if (isNew && doubts.length === 0 && presumedClusters(sample, history).length === databasesOf(site).length)
      await this.#state.update(() => ({ isNew: undefined }));
    if (originals.size === 0) return examination;

    this.#history = await this.#memory(site).replaceClusters(history, originals);
    return await this.#evaluate(site, sample);
  }

  /** A database fault already keeps the keeper from being idle, and its repair must not wait for slower sources such as ovn-northd. */
  async #evaluate(site: Site, sample: Observation): Promise<Examination> {
    const { signal } = this.#options;
    const depth = outlineRecovery(site, sample).problems.length === 0 ? "full" : "databases";
    const options = {
      depth,
      databases: databasesOf(site),
      memory: this.#memory(site),
      history: this.#history,
      signal,
    } as const;
    using examiner = new Examiner(site, options);
    return await examiner.judge(sample);
  }

  async #withBackups(site: Site): Promise<SearchedSite> {
    const { signal, stateFolder } = this.#options;
    const searched = await withRescuedBackups(site, stateFolder);
    if (site.offsite === undefined || stateFolder === undefined) return searched;
    return { ...searched, bucket: new OffsiteBackups(site.offsite, "keeper", { stateFolder, signal }) };
  }

  /** Runs in the background, because a full or hung backup disk must not delay a repair. The next round repeats a failed write. */
  async #leaveNotes({ backups }: Site, sample: Observation, history: History): Promise<void> {
    if (backups === undefined || this.#isWritingNotes) return;
    this.#isWritingNotes = true;
    await writeClusterNotes(backups, clusterNotes(sample, history)).catch(() => {});
    this.#isWritingNotes = false;
  }

  #memory(site: Site): KeeperMemory {
    return new KeeperMemory(site, this.#options);
  }
}

/**
 * An admitted reinstallation is an operation like any other, so the keeper does not even start a server. A split brain is the
 * exception: the keeper must then alert, and `same-installation` keeps it from acting.
 */
function withAdmissions(activity: Activity, site: Site, observation: Observation): Activity {
  if (observation.databases.some((seen) => presentClusters(seen).length > 1)) return activity;
  return { ...activity, otherOperation: activity.otherOperation ?? describeAdmissions(site, observation) };
}

/** Returns what the client ports show of each server, without the log index, which grows with every write. */
function serverStates({ databases }: Observation): string {
  const rows = databases.flatMap(({ members }) => members.map(serverRowOf));
  return JSON.stringify(rows.map((row) => row && [row.model, row.cid, row.sid, row.connected, row.leader]));
}

/** Returns whether every database has a leader, in whichever cluster. */
function hasLeaders({ databases }: Observation): boolean {
  return databases.every(({ members }) => members.some((seen) => serverRowOf(seen)?.leader === true));
}

function fileClusters({ databases }: Observation): string {
  return databases.flatMap(({ members }) => members.map((seen) => [seen.member, diskOf(seen)?.file?.clusterId])).join();
}

/** The planner of `ovnha recover` does not read the clients' logs, because their complaints must not block a repair. */
function withoutClientLogs(observation: Observation): Observation {
  const databases = observation.databases.map(({ database, members }) => ({
    database,
    members: members.map(({ otherLogText: _otherLogText, ...seen }) => seen),
  }));
  return { ...observation, databases };
}
