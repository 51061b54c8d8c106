/** Takes one picture of the whole site: every member, every file, every backup, and ovn-northd. It changes nothing. */
import { setTimeout as pause } from "node:timers/promises";
import { observe } from "@ovnha/cluster";
import { type History, type Observation, track } from "@ovnha/cluster/core";
import { type DatabaseKey, databasesOf, emptyHistory, majorityOf, type Site } from "@ovnha/cluster/internal/core";
import { mergeRecords, type PlanRecord } from "../../plan/record.ts";
import { serverRef } from "../../plan/server.ts";
import { findRelays, withoutRelays } from "../relays.ts";
import { clustersOf } from "../clusters.ts";
import { contestedClusters } from "../contested.ts";
import { memberTimers } from "../election-timer.ts";
import type { RestoreFacts } from "../facts.ts";
import { writtenSince } from "../lost-entries.ts";
import { withSharedIdentity } from "../shared-identity.ts";
import { readableServer, type Situation, situationsOf } from "../situation.ts";
import type { Survey } from "../survey.ts";
import { withBoundPorts } from "./bound-ports.ts";
import { type SurveyOptions, surveyHosts } from "./hosts.ts";
import { withNorthbounds } from "./northbounds.ts";
import { globalRowIn, readNorthd } from "./northd.ts";
import { type Places, placesOf } from "./places.ts";
import { callServer } from "./servers.ts";
import { withIdentifiedSources } from "./identify-sources.ts";
import { acceptedInBackups, timersInBackups } from "./site-backups.ts";
import { SiteFiles } from "./site-files.ts";

export interface SiteSurveyOptions extends Omit<SurveyOptions, "runners" | "databases"> {
  /** The databases that a plan may change. Both are surveyed in any case. Default: those of the sources, or else all. */
  readonly databases?: readonly DatabaseKey[] | undefined;
  /** What earlier observations have shown, above all the ids of the clusters. */
  readonly history?: History | undefined;
  /** Ids of clusters of which the operator has said that they are meant to be as they are. */
  readonly accepted?: readonly string[] | undefined;
  /** What this machine knows of earlier plans, in addition to what the members remember. */
  readonly records?: readonly PlanRecord[] | undefined;
  /** The `AWS_*` variables. A source of an unknown cluster is compared with the off-site copy. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Returns how many samples, a second apart, are needed to be sure of what the survey shows so far. Default: one. */
  readonly samplesFor?: ((survey: Survey) => number) | undefined;
  /** Adds the facts that settle which data is the site's. `readFiles` then adds the files that this data may need. */
  readonly settle?: ((survey: Survey, readFiles: (survey: Survey) => Promise<Survey>) => Promise<Survey>) | undefined;
}

/** Findings need three samples. Reading a disk costs far more than asking a server, so only every third sample reads them. */
export const SAMPLES_LEAST = 3;
const INTERVAL_MS = 1_000;

/** Surveys a site. A host that cannot be reached is a fact, not an error. */
export async function surveySite(site: Site, options: SiteSurveyOptions = {}): Promise<Survey> {
  const { signal, samplesFor, sources = [] } = options;
  const databases =
    options.databases ?? (sources.length > 0 ? sources.map(({ database }) => database) : databasesOf(site));
  const places = placesOf(site, undefined, signal);
  const files = new SiteFiles(places);
  let history = options.history ?? emptyHistory();
  let previous: Observation | undefined;
  const sample = (isWhole: boolean): Promise<Observation> =>
    observe(site, {
      databases: databasesOf(site),
      extras: isWhole ? ["storage", "memory", "version", "log", "disk"] : ["storage", "memory", "log"],
      previous,
      signal,
    });
  const first = sample(samplesFor === undefined);
  const asked = surveyHosts(site, { ...options, databases }, first).then((hosts) => ({
    ...hosts,
    records: mergeRecords([...(options.records ?? []), ...(hosts.records ?? [])]),
  }));
  // An error of the first observation must not leave this one unhandled.
  asked.catch(() => {});
  const ifSure = async (observation: Observation, number: number): Promise<Survey | undefined> => {
    const hosts = number > SAMPLES_LEAST ? await withNorthdAgain(places, await asked) : await asked;
    const accepted = [...(options.accepted ?? []), ...(await acceptedInBackups(site))];
    history = withSharedIdentity(history, observation, hosts.records, accepted);
    const found = await files.add({ observation, history, hosts, accepted, notedTimers: await timersInBackups(site) });
    const survey = await withNorthdPast(places, (await options.settle?.(found, (more) => files.add(more))) ?? found);
    if (number < (samplesFor?.(survey) ?? 1)) return undefined;
    const queried = await withBoundPorts(places, await withNorthbounds(places, survey));
    return withRestoreFacts(site, await withIdentifiedSources(site, queried, options));
  };
  for (let number = 1; ; number++) {
    const isWhole = samplesFor === undefined || number % SAMPLES_LEAST === 0;
    const observation = await (number === 1 ? first : sample(isWhole));
    const survey = isWhole ? await ifSure(observation, number) : undefined;
    if (survey !== undefined) return survey;
    const interval = pause(INTERVAL_MS, false, { signal });
    interval.catch(() => {});
    // This sample comes too soon after the first to confirm a finding, so it does not enter the history.
    const mayBeSure =
      number === 1 && (await Promise.race([interval, asked.then((hosts) => lacksMostFiles(site, hosts))]));
    const early = mayBeSure ? await ifSure(await sample(true), number) : undefined;
    if (early !== undefined) return early;
    history = track(history, observation, { expected: site.expected }).history;
    previous = observation;
    await interval;
  }
}

/** Whether all hosts answer, and no database has a file on a majority. Waiting brings no quorum back then. */
function lacksMostFiles(site: Site, facts: RestoreFacts): boolean {
  const { members, databases } = withoutRelays(site, facts).hosts;
  const hosts = members.filter((member) => member.reachable);
  const isLost = (key: DatabaseKey): boolean => {
    const found = hosts.flatMap((host) => host.databases[key] ?? []);
    const files = found.filter(({ file }) => file !== undefined).length;
    return files < majorityOf(found.length);
  };
  return hosts.length === members.length && databases.every(isLost);
}

/** A restore compares its source with the members' clusters, and also with the files that a plan has moved away. */
function withRestoreFacts(site: Site, survey: Survey): Survey {
  const { hosts, setAside = [], rows } = survey;
  if (hosts.sources.length === 0) return survey;
  const aside = setAside.map(({ database, at, path, cid, index }) => ({
    database,
    what: `${at}'s file ${path}`,
    rows: {},
    isSetAside: true,
    cid,
    index,
  }));
  const situations = situationsOf(site, survey.observation, survey);
  // The file whose rows were counted is the largest, which need not be the newest, or even of the same cluster.
  const stopped = situations.flatMap(({ key, servers }) =>
    servers
      .filter(({ state, file }) => state !== "answers" && file?.format === "clustered")
      .map(({ name, file }) => ({
        database: key,
        what: `${name}'s file ${file?.path}`,
        rows: {},
        cid: file?.clusterId,
        index: file?.lastIndex,
      })),
  );
  const timers = situations.flatMap(memberTimers);
  const known = situations.filter(({ isKnown }) => isKnown);
  const clusterIds = Object.fromEntries(
    known.map((situation) => [situation.database, ownOrAncestor(situation, hosts)]),
  );
  const accidental = known.flatMap(({ key, servers, clusterId, accidental: small, options: { accepted } }) =>
    [...clustersOf(servers).keys()].filter(
      (id) => small.includes(id) || (id !== clusterId && rows?.[key]?.[id] === 0 && !accepted?.includes(id)),
    ),
  );
  const references = [...(hosts.references ?? []), ...stopped, ...aside];
  const relays = findRelays(site, survey.observation, survey);
  const contested = contestedClusters(situations, hosts.sources, survey.observation.endedMs);
  const diverged = hosts.sources.flatMap((source) => {
    const { servers = [] } = situations.find(({ key }) => key === source.database) ?? {};
    return writtenSince(source, servers).map(({ name }) => ({ database: source.database, member: name }));
  });
  return { ...survey, hosts: { ...hosts, relays, references, clusterIds, accidental, contested, diverged, timers } };
}

/** The last backup may predate a rebuild whose record was wiped. The planner sees only the records, so it gets that backup's cluster. */
function ownOrAncestor({ key, clusterId, servers, lineage }: Situation, { sources }: RestoreFacts): string | undefined {
  if (clusterId === undefined || clustersOf(servers).has(clusterId) || lineage.originOf(clusterId) !== undefined)
    return clusterId;
  const family = lineage.generations(clusterId);
  return sources.find(({ database, cid = "" }) => database === key && family.includes(cid))?.cid ?? clusterId;
}

async function withNorthdAgain(places: Places, hosts: RestoreFacts): Promise<RestoreFacts> {
  const reachable = hosts.members.filter((member) => member.reachable).map(({ name }) => name);
  return { ...hosts, northd: await readNorthd(places, reachable) };
}

/** Databases that ovn-northd has never served do not miss it. That is asked only if no instance is active. */
async function withNorthdPast(places: Places, survey: Survey): Promise<Survey> {
  const states = Object.values(survey.hosts.northd ?? {});
  if (states.length === 0 || states.includes("active")) return survey;
  const north = situationsOf(places.site, survey.observation, survey).find(({ key }) => key === "nb");
  const server = north && readableServer(north);
  if (north === undefined || server === undefined) return survey;
  const select = [north.database, { op: "select", table: "NB_Global", where: [] }];
  const hadNorthd = await callServer(
    places.tools(server.name),
    serverRef(server.member, "nb"),
    ["query", select],
    places.tls,
  )
    .then((reply) => globalRowIn(reply)?.hadNorthd === true)
    .catch(() => undefined);
  return { ...survey, hadNorthd };
}
