/** Simulated files have no dates, so tests of a site's history add them. */
import type { Survey } from "../../src/survey/survey.ts";

/** Returns the survey with the time of the last write in each member's files, by cluster ID. */
export function withLastWrites(survey: Survey, lastWrites: Readonly<Record<string, number>>): Survey {
  const observation = structuredClone(survey.observation);
  for (const { disk } of observation.databases.flatMap(({ members }) => members)) {
    const file = disk?.ok === true ? disk.value.file : undefined;
    if (file !== undefined) Object.assign(file, { lastWriteMs: lastWrites[file.clusterId ?? ""] });
  }
  return { ...survey, observation };
}
