/** What this machine remembers about a site without being asked. */
import { withRemedy } from "@ovnha/client/util/with-remedy";
import type { History, KnownCluster, Observation, Verdict } from "@ovnha/cluster/core";
import { DATABASE_NAMES, databaseName, EMPTY_DATABASE, type Site } from "@ovnha/cluster/internal/core";
import { z } from "zod";
import type { Plan } from "../../plan/plan.ts";
import { followClusters } from "../../survey/edge/records.ts";
import { selectClusters } from "../acceptance.ts";
import type { DrillRecord } from "../drill-record.ts";
import { decisionSchema, drillsSchema, knownSchema, type LastDecision } from "../formats.ts";
import { observeCandidates, storeAcceptance } from "./accept.ts";
import { readState, stateFolder, writeState } from "./state-files.ts";
import { trackSite } from "../../survey/relays.ts";

/** The files besides the one of each database. Names of schemas cannot contain a hyphen, and OVN has no schema "keeper". */
const FILES = { accepted: "accepted-clusters", drills: "last-drills", decision: "keeper" };
const ACCEPTED_MAX = 20;
/** A year of weekly drills, and some more. */
const DRILLS_MAX = 60;
/** A reason can quote the output of a command. */
const REASON_LENGTH_MAX = 1_000;

/** `before` is the history that the verdict used, and `history` the one for the next observation. */
export type Tracked = { readonly verdict: Verdict; readonly history: History; readonly before: History };

/**
 * The id and the size of the cluster of each database, the clusters that an operator has accepted, the last drills, and the last
 * decision of the keeper. Each call reads the files again, because another process may have changed them.
 */
export class SiteMemory {
  readonly folder: string;
  readonly #site: Site;

  /** Default of `folder`: the one that `ovnha` uses. */
  constructor(site: Site, folder?: string) {
    // With a directory, several methods work without a site.
    this.#site = site;
    this.folder = folder ?? stateFolder(site);
  }

  /**
   * Returns the options of a survey that keep it from giving up the site's own cluster. A machine also learns the id of an
   * accidental cluster if that is the first that it sees, so only `accepted` has ids that a person has confirmed.
   */
  async recall(): Promise<{ readonly history: History; readonly accepted: readonly string[] }> {
    const known = Object.values(DATABASE_NAMES).map(async (name) => [
      name,
      { ...EMPTY_DATABASE, ...(await readState(this.folder, name, knownSchema)) },
    ]);
    const accepted = await this.#accepted();
    return { history: { version: 1, databases: Object.fromEntries(await Promise.all(known)) }, accepted };
  }

  /** Like `track`, with the remembered clusters. It stores what it learns, and also works if it cannot. */
  async track(history: History | undefined, observation: Observation): Promise<Tracked> {
    const databases = { ...history?.databases };
    const stored = new Map<string, string>();
    for (const { database } of observation.databases) {
      const known = await readState(this.folder, database, knownSchema);
      stored.set(database, JSON.stringify(knownPart(known)));
      if (known !== undefined)
        databases[database] = { ...(databases[database] ?? EMPTY_DATABASE), ...knownPart(known) };
    }
    // Another operator may have rebuilt or accepted a cluster.
    const accepted = await this.#accepted();
    const before = await followClusters(this.#site, { version: 1, databases }, observation, undefined, accepted);
    const tracked = trackSite(this.#site, before, observation);
    for (const [database, text] of stored) {
      const known = tracked.history.databases[database] ?? {};
      if (JSON.stringify(knownPart(known)) !== text) await this.#write(database, known);
    }
    return { ...tracked, before };
  }

  /** Records the id of a cluster that was created on purpose; undefined forgets the id. Returns false if it cannot be stored. */
  recordCluster(database: string, clusterId: string | undefined): Promise<boolean> {
    return this.#write(databaseName(database), { clusterId });
  }

  /** Records the clusters that a finished plan has created. The members remember them too, but may lose their disks. */
  async recordPlan({ steps }: Plan): Promise<void> {
    const created = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
    for (const [database, cid] of new Map(created.map((action) => [action.database, action.cid])))
      await this.recordCluster(database, cid);
  }

  /**
   * Accepts the cluster that the members have, as `acceptCluster` does, but without a comparison or a question. A database with
   * several clusters is left as it is. `isLocal` changes only this machine's saved state. Returns one message for each failure.
   */
  async acceptClusters(
    databases?: readonly string[],
    signal?: AbortSignal,
    { isLocal = false }: { readonly isLocal?: boolean } = {},
  ): Promise<string[]> {
    const observation = await observeCandidates(this.#site, databases, signal, isLocal);
    const { selected, refusals } = selectClusters(this.#site, observation, []);
    const failures = await storeAcceptance(this.#site, observation, selected, { memory: this, isLocal, signal });
    return [...refusals.map((refusal) => withRemedy(refusal)), ...failures];
  }

  /**
   * Stores an accepted cluster as the known one, and ends the acceptance of those that it `replaces`. A standalone database has no ID.
   * @throws if the folder cannot be written.
   */
  async recordAccepted(database: string, known: KnownCluster, replaces: readonly string[] = []): Promise<void> {
    await writeState(this.folder, database, knownPart(known));
    const others = (await this.#accepted()).filter((id) => !replaces.includes(id));
    const ids = [known.clusterId ?? [], others].flat();
    await writeState(this.folder, FILES.accepted, [...new Set(ids)].slice(0, ACCEPTED_MAX));
    await this.#expireDecision();
  }

  /** Returns the records of the last drills, the oldest first. */
  async drills(): Promise<readonly DrillRecord[]> {
    return (await readState(this.folder, FILES.drills, drillsSchema))?.drills ?? [];
  }

  /**
   * Adds a record, and drops the oldest ones beyond the limit. A refusal is left out, so that the age of the last record shows
   * how long nothing was proved. @throws if the folder cannot be written.
   */
  async recordDrill(record: DrillRecord): Promise<void> {
    if (record.outcome === "refused") return;
    const short = { ...record, reason: record.reason?.slice(0, REASON_LENGTH_MAX) };
    const drills = [...(await this.drills()), short].slice(-DRILLS_MAX);
    await writeState(this.folder, FILES.drills, { version: 1, drills });
  }

  /** Returns undefined if no keeper has used this folder. */
  lastDecision(): Promise<LastDecision | undefined> {
    return readState(this.folder, FILES.decision, decisionSchema);
  }

  /** @throws if the folder cannot be written. */
  recordDecision(decision: LastDecision): Promise<void> {
    return writeState(this.folder, FILES.decision, decision);
  }

  async #accepted(): Promise<readonly string[]> {
    return (await readState(this.folder, FILES.accepted, z.array(z.string()))) ?? [];
  }

  /** The alert of a keeper on this machine predates the acceptance. Its next round raises it again if a fault remains. */
  async #expireDecision(): Promise<void> {
    const last = await this.lastDecision();
    if (last?.state === "needs-person")
      await this.recordDecision({ ...last, state: "waiting", text: "an operator has accepted the cluster" });
  }

  #write(database: string, known: KnownCluster): Promise<boolean> {
    return writeState(this.folder, database, knownPart(known)).then(
      () => true,
      () => false,
    );
  }
}

/** A history has more about a database than is remembered between runs. */
function knownPart({ clusterId, content, committed, ancestors, acceptedMs }: KnownCluster = {}): KnownCluster {
  return { clusterId, content, committed, ancestors, acceptedMs };
}
