/** `ovnha protect --check` for programs. */
import { observe } from "@ovnha/cluster";
import { ClusterError, type Observation } from "@ovnha/cluster/core";
import { databaseName, databasesOf, emptyHistory, type Site } from "@ovnha/cluster/internal/core";
import { readLedger } from "../../../keeper/edge/ledger.ts";
import { findClusterDoubts } from "../../../memory/edge/identity.ts";
import { SiteMemory } from "../../../memory/edge/site-memory.ts";
import { listUnprotected, surveySetup, type UnprotectedOptions } from "../../edge/unprotected.ts";
import { describeAdmissions } from "../../../survey/admission.ts";
import { evaluateProtection, runningClusters } from "../evaluate.ts";
import type { CheckFacts } from "../facts.ts";
import type { ProtectionCheck } from "../types.ts";
import { findOnHosts } from "./on-hosts.ts";
import { findOnKubernetes } from "./on-kubernetes.ts";
import { READ_MS } from "./service-files.ts";

export type CheckProtectionOptions = UnprotectedOptions & {
  /** `[USER@]HOST[:PORT]` of the host that runs the services, if that is neither this machine nor a member. */
  readonly ssh?: string | undefined;
  /** A recent observation of the site, on hosts with the extra `disk`. Default: a new one. */
  readonly observation?: Observation | undefined;
  /**
   * Only looks for faults, as the keeper does: it skips the exporter's scrape, the check for storage in RAM, and the keeper's
   * permissions and past actions. The state is then `unprotected` or `unknown`.
   */
  readonly quick?: boolean | undefined;
};

/**
 * Checks that everything that was set up to protect a site is working, and returns what a wipe of all members would cost.
 * It changes nothing. What it cannot read is reported in the result, and never counts as working.
 * @throws ClusterError `INVALID_CONFIG`, or `ABORTED` by the signal.
 */
export function checkProtection(site: Site, options: CheckProtectionOptions = {}): Promise<ProtectionCheck> {
  return check(site, options, options.quick !== true);
}

/** Like {@link checkProtection}, beside a full examination. That compares the clusters with the backups, so this does not. */
export function checkServices(site: Site, options: CheckProtectionOptions): Promise<ProtectionCheck> {
  return check(site, options, false);
}

async function check(site: Site, options: CheckProtectionOptions, comparesClusters: boolean): Promise<ProtectionCheck> {
  const { memory = new SiteMemory(site), quick: isQuick = false, ssh, signal } = options;
  const databases = databasesOf(site).map(databaseName);
  const [setup, observation] = await Promise.all([
    surveySetup(site, memory, signal),
    observationOf(site, databases, options),
  ]);
  if (ssh !== undefined && setup.chart !== undefined)
    throw new ClusterError("INVALID_CONFIG", "ssh names a systemd host, but this site runs in Kubernetes. Omit it");
  const search = { site, observation, memory, hasDecided: setup.hasDecided, isQuick, signal };
  const comparison = { history: emptyHistory(), stateFolder: memory.folder, bucketMs: READ_MS, signal };
  const [found, actions, unprotected, doubts] = await Promise.all([
    setup.chart === undefined ? findOnHosts(search, setup, ssh) : findOnKubernetes(search, setup.chart),
    isQuick ? new Error("a quick check does not read its past actions") : readActions(site),
    listUnprotected(site, setup, memory, signal),
    comparesClusters ? findClusterDoubts(site, observation, comparison).catch(() => []) : [],
  ]);
  if (signal?.aborted === true) throw new ClusterError("ABORTED", "the check was interrupted");
  const clusters = runningClusters(databases, observation);
  const admission = describeAdmissions(site, observation);
  const answer = evaluateProtection({ ...found, actions, admission, doubts, clusters });
  // On hosts, the gate is a command and not a service.
  const parts = answer.parts.filter(({ name }) => name !== "gate" || setup.chart !== undefined);
  return { ...answer, parts, state: isQuick && answer.state !== "unprotected" ? "unknown" : answer.state, unprotected };
}

/** Returns an observation of exactly these databases. */
async function observationOf(
  site: Site,
  databases: readonly string[],
  { observation, signal }: CheckProtectionOptions,
): Promise<Observation> {
  const seen = observation?.databases.filter(({ database }) => databases.includes(database));
  // On hosts, the disk guards' verdicts come with the disks. The database files need not be read for that.
  const needsDisks = site.members.every(({ tools }) => tools.kind !== "pod");
  const lacksDisks =
    needsDisks && seen?.some(({ members }) => members.length > 0 && members.every(({ disk }) => !disk));
  if (observation !== undefined && seen?.length === databases.length && !lacksDisks)
    return { ...observation, databases: seen };
  return await observe(site, { databases, extras: needsDisks ? ["disk"] : [], fileBytesMax: 0, signal });
}

async function readActions(site: Site): Promise<CheckFacts["actions"]> {
  const { entries, isWhole } = await readLedger(site);
  return isWhole ? entries : new Error("its past actions could not be read from a majority of the members");
}
