/** A survey that samples for as long as a recovery needs to be sure. */
import { setTimeout as pause } from "node:timers/promises";
import { observe } from "@ovnha/cluster";
import { track } from "@ovnha/cluster/core";
import { databasesOf, emptyHistory, majorityOf, type Site } from "@ovnha/cluster/internal/core";
import { checkOptions } from "../../../safety.ts";
import { changesOf, type Decision, hasQuestion, isRebuilt } from "../../../steps/decision.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import { withKeptSettings } from "../../../survey/edge/server-settings.ts";
import { SAMPLES_LEAST, type SiteSurveyOptions, surveySite } from "../../../survey/edge/survey-site.ts";
import type { Survey } from "../../../survey/survey.ts";
import { restoredBackup } from "../continuous.ts";
import { decide } from "../decide.ts";
import type { RecoveryFacts } from "../plan.ts";
import { questionSettler } from "./settle-question.ts";

/** Samples are a second apart. A server or ovn-northd connects again within 8 s, and a join is stuck after 10 s. */
const SAMPLES = { links: 12, most: 21 };

type Options = Pick<SiteSurveyOptions, "databases" | "workFolder" | "signal" | "history" | "accepted" | "records"> & {
  /** The `keep` of the answer that the operator has chosen from an earlier plan's `choice`. */
  readonly keep?: readonly string[] | undefined;
};

/**
 * Observes all members several times, reads their files, and looks for other files if a database may need them. A host that
 * cannot be reached is a fact, not an error.
 */
export async function surveyRecovery(site: Site, options: Options = {}): Promise<RecoveryFacts> {
  checkOptions("surveyRecovery", options);
  const [survey, otherDatabases] = await Promise.all([surveyForRepair(site, options), sampleOthers(site, options)]);
  return { ...survey, otherDatabases };
}

/** Like {@link surveyRecovery}, without the facts that only an operator can act on. They must not delay or block a keeper. */
export async function surveyForRepair(site: Site, options: Options): Promise<RecoveryFacts> {
  const survey = await surveySite(site, {
    ...options,
    hostsOnly: true,
    samplesFor: (now) => samplesFor(site, now),
    settle: questionSettler(site, options.keep ?? [], options.signal),
  });
  return await withCurrentSettings(site, survey, options.signal);
}

/** A survey has backups only for the databases that may need one, so other repairs do not wait for this comparison. */
async function withCurrentSettings(site: Site, survey: Survey, signal: AbortSignal | undefined): Promise<Survey> {
  if (!survey.backups?.length) return survey;
  const places = placesOf(site, undefined, signal);
  const decisions = decide(site, survey.observation, survey, survey.hosts.databases);
  const backups = survey.backups.map((backup) => {
    const decision = decisions.find(({ key }) => key === backup.database);
    if (decision === undefined) return backup;
    // The operator's answer to a question can still lead to any backup.
    const mayBeUsed = decision.outcome.questions.length > 0 || restoredBackup(decision)?.path === backup.path;
    const candidates = decision.servers.map(({ member, view }) => ({ member, connected: view.row?.connected }));
    return mayBeUsed ? withKeptSettings(places, backup, candidates, signal) : backup;
  });
  return { ...survey, backups: await Promise.all(backups) };
}

/** Samples the databases besides Northbound and Southbound, unless the caller has selected only a part of the site. */
async function sampleOthers(site: Site, options: Options): Promise<Survey["otherDatabases"]> {
  const { signal } = options;
  const databases = [...new Set(site.members.flatMap(({ others }) => Object.keys(others)))];
  if (databases.length === 0 || databasesOf(site).some((key) => options.databases?.includes(key) === false))
    return undefined;
  let history = options.history ?? emptyHistory();
  const endMs = performance.now() + SAMPLES_LEAST * 1_000;
  for (let number = 1; ; number++) {
    const observation = await observe(site, { databases, extras: ["storage", "disk"], signal });
    const tracked = track(history, observation, { expected: site.expected });
    // Servers that time out are not asked again, because an urgent repair may be waiting.
    if (number >= SAMPLES_LEAST || performance.now() >= endMs) return { observation, verdict: tracked.verdict };
    history = tracked.history;
    await pause(1_000, undefined, { signal });
  }
}

function samplesFor(site: Site, survey: Survey): number {
  const decisions = decide(site, survey.observation, survey, survey.hosts.databases);
  if (decisions.length > 0 && decisions.every(isProvedLost)) return 1;
  if (decisions.some(isChanging)) return SAMPLES.most;
  const isUrgent = decisions.some((one) => isRebuilt(one) || changesOf(one).startFirst.length > 0);
  const hasCut = decisions.some((one) => hasQuestion(one, "CUT_OFF"));
  const northd = Object.values(survey.hosts.northd ?? {});
  const mayBeStale = northd.includes("cut off") && !northd.includes("active") && decisions.every(({ works }) => works);
  if ((hasCut || mayBeStale) && !isUrgent) return SAMPLES.links;
  // The host of a server that answers is up. It may only have been too busy to show its disk.
  const isUnread = decisions.some(({ servers }) =>
    servers.some(({ state, view }) => state === "answers" && view.seen.disk?.ok === false),
  );
  return isUnread ? 2 * SAMPLES_LEAST : SAMPLES_LEAST;
}

/**
 * The disks show that the cluster cannot come back: each member still answers, or has neither a process nor a file. If none answers,
 * their guards must have blocked them, because a start script may otherwise be about to bootstrap a cluster.
 */
function isProvedLost({ works, servers, outcome }: Decision): boolean {
  if (outcome.kind !== "rebuild") return false;
  const gone = servers.filter(
    ({ state, disk }) => state === "stopped" && disk !== undefined && disk.file === undefined,
  );
  const left = servers.filter(
    ({ state, disk, flaw }) => state === "answers" && disk !== undefined && flaw === undefined,
  );
  const isPlain = !works && outcome.questions.length === 0 && gone.length + left.length === servers.length;
  if (left.length === 0) return isPlain && gone.every(({ disk }) => disk?.guard?.verdict === "wiped");
  return isPlain && left.length < majorityOf(servers.length) && left.some((server) => server === outcome.source);
}

/** A server is joining, or one has only just gone silent. */
function isChanging(decision: Decision): boolean {
  const { rejoins } = changesOf(decision);
  const isJoining = decision.servers.some(
    (server) => server.isJoining && server.state === "answers" && !rejoins.some((one) => one.server === server),
  );
  return (decision.works && isJoining) || hasQuestion(decision, "NOT_SILENT");
}
