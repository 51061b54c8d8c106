/** The part of a survey that runs only if it is open which data is the site's: it compares the rows, and applies the operator's answer. */
import type { Site } from "@ovnha/cluster/internal/core";
import { PlanError } from "../../../plan/error.ts";
import type { Decision } from "../../../steps/decision.ts";
import { judgeOther } from "../../../survey/clusters.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import type { SiteSurveyOptions } from "../../../survey/edge/survey-site.ts";
import { RowComparer, type RowComparison } from "../../../survey/edge/unique-rows.ts";
import { sidesOf } from "../../../survey/sides.ts";
import { type Situation, situationsOf } from "../../../survey/situation.ts";
import type { Survey } from "../../../survey/survey.ts";
import { nameOf } from "../answers.ts";
import { decide } from "../decide.ts";

/** A comparison can settle one question and show the next, as when a third cluster is left, or make the survey find a better file. */
const ROUNDS_MAX = 3;

/** Returns the `settle` option of a survey. `keep` has the words of one of the answers that an earlier plan has offered. */
export function questionSettler(
  site: Site,
  keep: readonly string[],
  signal: AbortSignal | undefined,
): NonNullable<SiteSurveyOptions["settle"]> {
  const comparer = new RowComparer(placesOf(site, undefined, signal));
  return async (found, readFiles) => {
    let survey = found;
    let decisions = decide(site, survey.observation, survey);
    let compared = "";
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const { sides = [] } = decisions.find(({ key }) => key === "nb") ?? {};
      const files = sides.map(({ id, at, path }) => `${id} ${at} ${path}`).join();
      if (sides.length < 2 || files === compared) break;
      compared = files;
      survey = await readFiles({ ...survey, ...merge(survey, await comparer.compare(sides)) });
      decisions = decide(site, survey.observation, survey);
    }
    return keep.length === 0 ? survey : await readFiles({ ...survey, kept: keptBy(site, survey, decisions, keep) });
  };
}

function merge(earlier: RowComparison, later: RowComparison): RowComparison {
  const comparedRows = { ...earlier.comparedRows, ...later.comparedRows };
  const rows = Object.keys(comparedRows).map((id) => [id, { ...earlier.uniqueRows?.[id], ...later.uniqueRows?.[id] }]);
  return { comparedRows, uniqueRows: Object.fromEntries(rows) };
}

/**
 * An answer counts only while its question is open. For example, an operator keeps a backup, and pastes the same command again on
 * the next day. The site already continues that data, so the backup is not restored a second time.
 */
function keptBy(site: Site, survey: Survey, decisions: readonly Decision[], keep: readonly string[]): Survey["kept"] {
  const isAsked = decisions.some(({ report }) => report.choice !== undefined);
  const offered = decisions.flatMap(({ key, sides = [] }) => (isAsked ? sides.map((side) => ({ key, side })) : []));
  const situations = situationsOf(site, survey.observation, survey);
  const continued = situations.flatMap(({ clusterId, lineage }) => (clusterId ? lineage.upTo(clusterId) : []));
  const shown = offered.map(({ side }) => side.kept.clusterId);
  const related = [...shown, ...situations.flatMap(dispensableClusters)];
  const unshown = situations.flatMap((situation, at) =>
    (decisions[at]?.outcome.questions ?? []).flatMap(({ rivals = [] }) =>
      rivals.filter((id) => sidesOf(situation, [id]).length === 0),
    ),
  );
  const chosen = keep.flatMap((name) => {
    const match = offered.find(({ side }) => nameOf(side) === name || side.id === name);
    if (match !== undefined) return match;
    if (continued.some((id) => [id, id.slice(0, 8)].includes(name))) return [];
    throw new PlanError("NOT_FOUND", `${name} is not among the data that ovnha asks you to choose from`, {
      remedy: "run `ovnha recover` without --keep to see the present state",
    });
  });
  if (new Set(chosen.map(({ key }) => key)).size < chosen.length)
    throw new PlanError("ARGUMENT", "--keep names two sides of the same database", { remedy: "choose one answer" });
  return Object.fromEntries(chosen.map(({ key, side }) => [key, { ...side.kept, related, unshown }]));
}

/** Returns the clusters on the members that an answer may discard without having shown them: those of this site, and empty ones. */
function dispensableClusters(situation: Situation): string[] {
  const { key, servers, options } = situation;
  return servers.flatMap((server) => {
    const { clusterId = "" } = server;
    return options.rows?.[key]?.[clusterId] === 0 || judgeOther(server, situation) !== "foreign" ? clusterId : [];
  });
}
