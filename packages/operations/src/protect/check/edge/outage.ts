/** The summary at the end of `ovnha doctor`, for programs. */
import { ClusterError, type Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { AdvisedExamination } from "../../../examine/edge/advise.ts";
import { isOutage, type OutageCause, outageCauses, type OutageRisk, outageRisks } from "../../../examine/outage.ts";
import { SiteMemory } from "../../../memory/edge/site-memory.ts";
import { surveySetup, type UnprotectedOptions } from "../../edge/unprotected.ts";
import { forecastKeeper, type KeeperForecast } from "../forecast.ts";
import { findOnHosts } from "./on-hosts.ts";
import { findOnKubernetes } from "./on-kubernetes.ts";

export interface OutageSummary {
  /** The worst first. */
  readonly causes: readonly OutageCause[];
  readonly risks: readonly OutageRisk[];
  readonly keeper: KeeperForecast;
}

/** The diagnosis waits at most this long for the keeper's state, in ms. */
const SEARCH_MS = 20_000;

/**
 * Returns the causes of an outage, what is at risk, and whether the keeper will act. Returns undefined, without any request, if the
 * site is neither down nor in need of a recovery. It looks for the keeper where `checkProtection` does, and changes nothing.
 * @throws ClusterError `ABORTED` by the signal.
 */
export async function summarizeOutage(
  site: Site,
  examination: AdvisedExamination,
  { memory = new SiteMemory(site), signal }: UnprotectedOptions = {},
): Promise<OutageSummary | undefined> {
  if (!isOutage(examination)) return undefined;
  const limit = AbortSignal.any([AbortSignal.timeout(SEARCH_MS), ...(signal === undefined ? [] : [signal])]);
  const keeper = await findKeeper(site, examination, memory, limit).catch(
    ({ message }: Error): KeeperForecast => ({ state: "unknown", text: message }),
  );
  if (signal?.aborted === true) throw new ClusterError("ABORTED", "the search for the keeper was interrupted");
  return { causes: outageCauses(examination), risks: outageRisks(examination.verdict), keeper };
}

async function findKeeper(
  site: Site,
  { observation, operations }: AdvisedExamination,
  memory: SiteMemory,
  signal: AbortSignal,
): Promise<KeeperForecast> {
  // A host that has just failed to answer would only delay the report.
  const silent = site.members.filter(({ name, tools }) => tools.kind !== "pod" && isHostSilent(observation, name));
  const reachable = { ...site, members: site.members.filter((member) => !silent.includes(member)) };
  const setup = await surveySetup(reachable, memory, signal);
  const failures = [...setup.failures, ...silent.map(({ name }) => `${name} could not be searched for one.`)];
  const search = { site, observation, memory, hasDecided: setup.hasDecided, isQuick: true, signal };
  return forecastKeeper(
    setup.chart === undefined
      ? await findOnHosts(search, { ...setup, failures: setup.hasDecided ? [] : failures }, undefined)
      : await findOnKubernetes(search, setup.chart),
    operations,
  );
}

function isHostSilent({ databases }: Observation, name: string): boolean {
  const answers = databases.flatMap(({ members }) => members.filter(({ member }) => member === name));
  return answers.length > 0 && answers.every(({ disk, status }) => disk?.ok === false && status?.ok !== true);
}
