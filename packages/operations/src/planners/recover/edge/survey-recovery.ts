/** A survey that samples for as long as a recovery needs to be sure. */
import { majorityOf, type Site } from "@ovnha/cluster/core";
import type { Decision } from "../../../steps/decision.ts";
import { SAMPLES_LEAST, type SiteSurveyOptions, surveySite } from "../../../survey/edge/survey-site.ts";
import type { Survey } from "../../../survey/survey.ts";
import { decide } from "../decide.ts";
import type { RecoveryFacts } from "../plan.ts";

/** Samples are a second apart. A server or ovn-northd connects again within 8 s, and a join is stuck after 10 s. */
const SAMPLES = { links: 12, most: 21 };

/**
 * Observes all members several times, reads their files, and looks for other files if a database may need them. A host that
 * cannot be reached is a fact, not an error.
 */
export function surveyRecovery(
  site: Site,
  options: Pick<SiteSurveyOptions, "databases" | "workFolder" | "signal" | "history" | "accepted" | "records"> = {},
): Promise<RecoveryFacts> {
  return surveySite(site, { ...options, hostsOnly: true, samplesFor: (survey) => samplesFor(site, survey) });
}

function samplesFor(site: Site, survey: Survey): number {
  const decisions = decide(site, survey.observation, survey, survey.hosts.databases);
  if (decisions.length > 0 && decisions.every(isProvedLost)) return 1;
  if (decisions.some(isChanging)) return SAMPLES.most;
  const isUrgent = decisions.some(({ repair, rebuild }) => rebuild !== undefined || (repair?.first.length ?? 0) > 0);
  const hasCut = decisions.some(({ questions }) => questions.some(({ code }) => code === "CUT_OFF"));
  const northd = Object.values(survey.hosts.northd ?? {});
  const mayBeStale = northd.includes("cut off") && !northd.includes("active") && decisions.every(({ works }) => works);
  if ((hasCut || mayBeStale) && !isUrgent) return SAMPLES.links;
  // The host of a server that answers is up. It may only have been too busy to show its disk.
  const isUnread = decisions.some(({ servers }) =>
    servers.some(({ state, view }) => state === "answers" && view.seen.disk?.ok === false),
  );
  return isUnread ? 2 * SAMPLES_LEAST : SAMPLES_LEAST;
}

/** The disks show that the cluster cannot come back: each member still answers, or has neither a process nor a file. */
function isProvedLost({ works, servers, rebuild, questions }: Decision): boolean {
  const gone = servers.filter(
    ({ state, disk }) => state === "stopped" && disk !== undefined && disk.file === undefined,
  );
  const left = servers.filter(
    ({ state, disk, flaw }) => state === "answers" && disk !== undefined && flaw === undefined,
  );
  const isPlain = !works && questions.length === 0 && gone.length + left.length === servers.length;
  return isPlain && left.length < majorityOf(servers.length) && left.some((server) => server === rebuild?.source);
}

/** A server is joining, or one has only just gone silent. */
function isChanging({ works, servers, repair, questions }: Decision): boolean {
  const isJoining = servers.some(
    (server) =>
      server.isJoining && server.state === "answers" && !repair?.renewals.some((one) => one.server === server),
  );
  return (works && isJoining) || questions.some(({ code }) => code === "NOT_SILENT");
}
